package io.odradek;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** The JSON of the broker's HTTP port. A library for it could clash with the application's. */
final class Json {
    /** Stands for a null that {@link #write} must not leave out. */
    static final Object NULL = new Object();

    private final String text;
    private int at;

    private Json(String text) {
        this.text = text;
    }

    /** Values are maps, lists, strings, Long, Double, Boolean and null. */
    static Map<String, Object> parseObject(String text) {
        try {
            return new Json(text).object();
        } catch (IndexOutOfBoundsException | NumberFormatException error) {
            throw new OdradekException("the broker's response is not JSON: " + text, error);
        }
    }

    /** Takes maps, lists, strings, numbers and booleans. Leaves out members that are null. */
    static String write(Object value) {
        if (value == NULL) return "null";
        if (value instanceof String) return quote((String) value);
        if (value instanceof List) return ((List<?>) value).stream().map(Json::write).collect(Collectors.joining(",", "[", "]"));
        if (!(value instanceof Map)) return value.toString();
        StringJoiner object = new StringJoiner(",", "{", "}");
        ((Map<?, ?>) value).forEach((name, member) -> {
            if (member != null) object.add(write(name) + ":" + write(member));
        });
        return object.toString();
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            quoted.append(c < ' ' || c == '"' || c == '\\' ? String.format("\\u%04x", (int) c) : c);
        }
        return quoted.append('"').toString();
    }

    private char peek() {
        while (Character.isWhitespace(text.charAt(at))) at++;
        return text.charAt(at);
    }

    private boolean skip(char c) {
        if (peek() != c) return false;
        at++;
        return true;
    }

    private void expect(char c) {
        if (!skip(c)) throw new NumberFormatException("no " + c + " at " + at);
    }

    private Object value() {
        if (peek() == '{') return object();
        if (peek() == '[') return array();
        if (peek() == '"') return string();
        int begin = at;
        while (",]} \n".indexOf(text.charAt(at)) < 0) at++;
        String word = text.substring(begin, at);
        if (word.equals("null")) return null;
        if (word.equals("true") || word.equals("false")) return Boolean.valueOf(word);
        if (word.matches("-?\\d+")) return Long.valueOf(word);
        return Double.valueOf(word);
    }

    private Map<String, Object> object() {
        Map<String, Object> members = new LinkedHashMap<>();
        expect('{');
        while (!skip('}')) {
            if (!members.isEmpty()) expect(',');
            String name = string();
            expect(':');
            members.put(name, value());
        }
        return members;
    }

    private List<Object> array() {
        List<Object> items = new ArrayList<>();
        expect('[');
        while (!skip(']')) {
            if (!items.isEmpty()) expect(',');
            items.add(value());
        }
        return items;
    }

    private String string() {
        StringBuilder string = new StringBuilder();
        expect('"');
        for (char c = text.charAt(at++); c != '"'; c = text.charAt(at++)) {
            string.append(c == '\\' ? escaped() : c);
        }
        return string.toString();
    }

    private char escaped() {
        char c = text.charAt(at++);
        if (c != 'u') return "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(c));
        at += 4;
        return (char) Integer.parseInt(text.substring(at - 4, at), 16);
    }
}
