// Prints what the jars of releases of Apache Kafka say about their APIs, features and configs.
// Arguments: VERSION LISTENER CLASSPATH, for each release. One line a fact, with tabs between its fields.
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

public class ReleaseFacts {
    private final String version;
    private final ClassLoader jars;

    ReleaseFacts(String version, ClassLoader jars) {
        this.version = version;
        this.jars = jars;
    }

    public static void main(String[] arguments) throws Exception {
        for (int i = 0; i < arguments.length; i += 3) {
            String[] paths = arguments[i + 2].split(":");
            URL[] urls = new URL[paths.length];
            for (int j = 0; j < paths.length; j++) urls[j] = Path.of(paths[j]).toUri().toURL();
            try (URLClassLoader jars = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader())) {
                Thread.currentThread().setContextClassLoader(jars);
                ReleaseFacts facts = new ReleaseFacts(arguments[i], jars);
                facts.printApis(arguments[i + 1]);
                if (arguments[i + 1].equals("BROKER")) facts.printFeatures();
                facts.printConfigs();
            }
        }
        System.exit(0);  // static initializers of some releases start threads
    }

    void printApis(String listener) throws Exception {
        for (Object api : find("org.apache.kafka.common.protocol.ApiKeys").getEnumConstants()) {
            short key = (short) field(api, "id");
            if (method(api.getClass(), "latestVersion") == null) {  // before 1.0
                Class<?> protocol = find("org.apache.kafka.common.protocol.Protocol");
                print("api", key, ((short[]) field(protocol, "MIN_VERSIONS"))[key], ((short[]) field(protocol, "CURR_VERSION"))[key]);
            } else if (isOffered(api, listener)) {
                boolean knowsUnstable = method(api.getClass(), "latestVersion", boolean.class) != null;
                Object last = knowsUnstable ? api.getClass().getMethod("latestVersion", boolean.class).invoke(api, false) : call(api, "latestVersion");
                print("api", key, call(api, "oldestVersion"), last);
            }
        }
    }

    boolean isOffered(Object api, String listener) throws Exception {
        if (method(api.getClass(), "enabledApis") != null) return ((Collection<?>) api.getClass().getMethod("enabledApis").invoke(null)).contains(api);  // 2.7
        if (method(api.getClass(), "zkBrokerApis") == null && method(api.getClass(), "brokerApis") == null) return true;
        return ((Collection<?>) call(field(api, "messageType"), "listeners")).stream().anyMatch(each -> each.toString().equals(listener));
    }

    void printFeatures() throws Exception {
        Class<?> type = find("org.apache.kafka.server.BrokerFeatures", "kafka.server.BrokerFeatures");
        Method create = method(type, "createDefault", boolean.class);
        Object features = create != null ? create.invoke(null, false) : type.getMethod("createDefault").invoke(null);
        for (Map.Entry<?, ?> feature : ((Map<?, ?>) call(call(features, "supportedFeatures"), "features")).entrySet()) {
            Object max = call(feature.getValue(), "max");
            print("feature", feature.getKey(), call(feature.getValue(), "min"), max, feature.getKey().equals("metadata.version") ? max : levelOfNewCluster(feature.getKey()));
        }
    }

    Object levelOfNewCluster(Object name) throws Exception {
        Class<?> metadataVersion = find("org.apache.kafka.server.common.MetadataVersion");
        Class<?> type = find("org.apache.kafka.server.common.Feature", "org.apache.kafka.server.common.Features");
        Method level = method(type, "defaultLevel", metadataVersion);
        if (level == null) level = type.getMethod("defaultValue", metadataVersion);
        for (Object feature : type.getEnumConstants()) {
            if (call(feature, "featureName").equals(name)) return level.invoke(feature, field(metadataVersion, "LATEST_PRODUCTION"));
        }
        throw new IllegalStateException(version + " has no feature " + name);
    }

    void printConfigs() throws Exception {
        Collection<?> broker = configKeys(find("kafka.server.KafkaConfig$"));
        printDefaults(broker);
        printDefinitions("broker", broker);
        printDefinitions("topic", configKeys(find("org.apache.kafka.storage.internals.log.LogConfig", "kafka.log.LogConfig$")));
        for (Object name : dynamicConfigs()) print("dynamic", name);
    }

    // The names of the broker configs that can change while the broker runs (KIP-226).
    List<?> dynamicConfigs() throws Exception {
        if (jars.getResource("kafka/server/DynamicBrokerConfig$.class") == null) return List.of();
        Class<?> type = find("org.apache.kafka.server.config.DynamicBrokerConfig", "kafka.server.DynamicBrokerConfig$");
        if (!type.getName().endsWith("$")) return List.copyOf((Collection<?>) field(type, "ALL_DYNAMIC_CONFIGS"));
        Object names = call(field(type, "MODULE$"), "AllDynamicConfigs");  // a Scala set
        return List.of(((String) names.getClass().getMethod("mkString", String.class).invoke(names, " ")).split(" "));
    }

    // Of the ConfigDef of a Java class or a Scala object.
    Collection<?> configKeys(Class<?> type) throws Exception {
        // Scala gives the field a prefix in some releases.
        String name = Stream.of(type.getDeclaredFields()).map(Field::getName).filter(each -> each.endsWith("configDef") || each.equals("CONFIG")).findAny().orElseThrow();
        Object definition = field(type.getName().endsWith("$") ? field(type, "MODULE$") : type, name);
        Field keys = find("org.apache.kafka.common.config.ConfigDef").getDeclaredField("configKeys");
        keys.setAccessible(true);
        return ((Map<?, ?>) keys.get(definition)).values();
    }

    void printDefinitions(String scope, Collection<?> keys) throws Exception {
        for (Object key : keys) {
            Object validator = field(key, "validator");
            boolean isInternal = Stream.of(key.getClass().getFields()).anyMatch(each -> each.getName().equals("internalConfig")) && (boolean) field(key, "internalConfig");
            print(scope, field(key, "name"), field(key, "type"), validator == null ? "" : validator, isInternal);
        }
    }

    void printDefaults(Collection<?> keys) throws Exception {
        for (Object key : keys) {
            Object value = field(key, "defaultValue");
            if (value instanceof List<?> list) value = list.stream().map(String::valueOf).collect(Collectors.joining(","));
            if (value instanceof String || value instanceof Number || value instanceof Boolean) print("default", field(key, "name"), value);
        }
    }

    void print(Object... fields) {
        StringBuilder line = new StringBuilder(version);
        for (Object field : fields) line.append('\t').append(field);
        System.out.println(line);
    }

    // The first of these classes that the release has.
    Class<?> find(String... names) throws ClassNotFoundException {
        for (String name : names) {
            if (jars.getResource(name.replace('.', '/') + ".class") != null) return jars.loadClass(name);
        }
        throw new ClassNotFoundException(version + ": " + String.join(", ", names));
    }

    static Method method(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters);
        } catch (NoSuchMethodException absent) {
            return null;
        }
    }

    static Object call(Object target, String name) throws Exception {
        Method method = target.getClass().getMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }

    // Of an object, or a static one of a class.
    static Object field(Object owner, String name) throws Exception {
        Class<?> type = owner instanceof Class<?> given ? given : owner instanceof Enum<?> constant ? constant.getDeclaringClass() : owner.getClass();
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
