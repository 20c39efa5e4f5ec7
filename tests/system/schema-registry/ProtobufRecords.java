import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * ProtobufRecords URL RECORD...: prints the name of each record's message, and its JSON. The records are in base64.
 *
 * <p>Confluent's deserializer is not on Maven Central, so this uses the two libraries that it is built on: Square's Wire
 * parses the registry's text, in which the indexes choose the message, and protobuf-java reads the data.
 */
public class ProtobufRecords {
  static String schema(String url) throws Exception {
    try (InputStream body = URI.create(url).toURL().openStream()) {
      JsonObject response = JsonParser.parseString(new String(body.readAllBytes(), StandardCharsets.UTF_8)).getAsJsonObject();
      return response.get("schema").getAsString();
    }
  }

  static String read(String registry, ByteBuffer record) throws Exception {
    String url = registry + "/schemas/ids/" + record.position(1).getInt();
    List<TypeElement> types = ProtoParser.Companion.parse(Location.get(""), schema(url)).getTypes();
    FileDescriptor file = FileDescriptor.buildFrom(
        DescriptorProtos.FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema(url + "?format=serialized"))),
        new FileDescriptor[] {DescriptorProtos.getDescriptor()});
    CodedInputStream data = CodedInputStream.newInstance(record);
    int count = data.readSInt32();
    Descriptor message = null;
    for (int level = 0; level < Math.max(count, 1); level++) {
      TypeElement type = types.stream().filter(MessageElement.class::isInstance).toList().get(count == 0 ? 0 : data.readSInt32());
      message = message == null ? file.findMessageTypeByName(type.getName()) : message.findNestedTypeByName(type.getName());
      types = type.getNestedTypes();
    }
    return message.getFullName() + " " + JsonFormat.printer().omittingInsignificantWhitespace().print(DynamicMessage.parseFrom(message, data));
  }

  public static void main(String[] arguments) throws Exception {
    for (String record : List.of(arguments).subList(1, arguments.length)) {
      System.out.println(read(arguments[0], ByteBuffer.wrap(Base64.getDecoder().decode(record))));
    }
  }
}
