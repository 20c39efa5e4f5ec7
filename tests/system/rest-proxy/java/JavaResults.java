import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.io.BaseEncoding;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.everit.json.schema.loader.SchemaLoader;
import org.json.JSONObject;
import org.json.JSONTokener;

// Fills in the last column of results.tsv. Confluent's jars are not on Maven Central, so this calls the libraries
// on which its proxy is built, in the order in which the proxy calls them.

final ObjectMapper jackson = new ObjectMapper();
final Map<String, String> schemas = new HashMap<>();

void main(String[] arguments) throws Exception {
  Path table = Path.of(arguments[0]);
  List<String> lines = new ArrayList<>();
  for (String line : Files.readAllLines(table)) {
    String[] cells = line.split("\t", -1);
    if (cells[0].equals("schema")) schemas.put(cells[2], cells[3]);
    boolean isCase = List.of("write", "read", "match").contains(cells[0]);
    lines.add(isCase ? String.join("\t", Arrays.copyOf(cells, 4)) + "\t" + result(cells) : line);
  }
  Files.write(table, lines);
}

String result(String[] cells) throws Exception {
  String format = cells[1];
  String schema = schemas.get(cells[2]);
  // A schema that does not compile is a fault of the table, and no refusal.
  Descriptor message = format.equals("protobuf") ? compile(schema) : null;
  Schema avro = format.equals("avro") ? new Schema.Parser().parse(schema) : null;
  try {
    return switch (cells[0]) {
      case "write" -> escape(write(format, schema, avro, message, jackson.readTree(cells[3])));
      case "read" -> jackson.writeValueAsString(read(avro, message, unescape(cells[3])));
      default -> String.valueOf(Pattern.matches(cells[2], cells[3]));
    };
  } catch (IOException | RuntimeException refusal) {
    return "refused";
  }
}

byte[] write(String format, String schema, Schema avro, Descriptor message, JsonNode value) throws IOException {
  if (format.equals("binary")) return BaseEncoding.base64().decode(value.textValue());
  byte[] json = jackson.writeValueAsBytes(value);
  if (format.equals("jsonschema")) {
    var loader = SchemaLoader.builder().useDefaults(true).draftV7Support().schemaJson(new JSONObject(schema)).build();
    Object checked = new JSONTokener(jackson.writeValueAsString(value)).nextValue();
    loader.load().build().validate(checked);
    return jackson.writeValueAsBytes(checked instanceof JSONObject object ? object.toMap() : value);
  }
  if (message != null) {
    var builder = DynamicMessage.newBuilder(message);
    JsonFormat.parser().merge(jackson.writeValueAsString(value), builder);
    return builder.build().toByteArray();
  }
  if (avro == null) return json;
  Object datum = new GenericDatumReader<>(avro).read(null, DecoderFactory.get().jsonDecoder(avro, new ByteArrayInputStream(json)));
  if (avro.getType() == Schema.Type.BYTES) return ((ByteBuffer) datum).array();
  var bytes = new ByteArrayOutputStream();
  new GenericDatumWriter<>(avro).write(datum, EncoderFactory.get().directBinaryEncoder(bytes, null));
  return bytes.toByteArray();
}

@SuppressWarnings("deprecation")
Object read(Schema avro, Descriptor message, byte[] data) throws IOException {
  if (message != null) {
    return jackson.readTree(JsonFormat.printer().includingDefaultValueFields().print(DynamicMessage.parseFrom(message, data)));
  }
  if (avro == null) return jackson.readValue(data, Object.class);
  Object datum = avro.getType() == Schema.Type.BYTES
      ? ByteBuffer.wrap(data)
      : new GenericDatumReader<>(avro).read(null, DecoderFactory.get().binaryDecoder(data, null));
  // The proxy prints the value by its own type, which for a union is that of the branch.
  Schema type = avro.isUnion() ? avro.getTypes().get(GenericData.get().resolveUnion(avro, datum)) : avro;
  var json = new ByteArrayOutputStream();
  Encoder encoder = EncoderFactory.get().jsonEncoder(type, json);
  new GenericDatumWriter<>(type).write(datum, encoder);
  encoder.flush();
  return jackson.readTree(json.toByteArray());
}

final Map<String, Descriptor> compiled = new HashMap<>();

// Returns the first message of the schema.
Descriptor compile(String schema) throws Exception {
  if (compiled.containsKey(schema)) return compiled.get(schema);
  Path source = Files.writeString(Files.createTempFile("schema", ".proto"), schema);
  Process protoc = new ProcessBuilder("protoc", "--include_imports", "-o/dev/stdout", "-I" + source.getParent(), source.toString())
      .redirectError(ProcessBuilder.Redirect.INHERIT).start();
  List<FileDescriptor> files = new ArrayList<>();
  for (var file : FileDescriptorSet.parseFrom(protoc.getInputStream()).getFileList()) {
    files.add(FileDescriptor.buildFrom(file, files.toArray(FileDescriptor[]::new)));
  }
  Files.delete(source);
  compiled.put(schema, files.getLast().getMessageTypes().getFirst());
  return compiled.get(schema);
}

String escape(byte[] bytes) {
  var text = new StringBuilder();
  for (byte each : bytes) text.append(each > ' ' && each < 0x7F && each != '%' ? String.valueOf((char) each) : "%%%02X".formatted(each));
  return text.toString();
}

byte[] unescape(String text) {
  return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
}
