import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;

/** For each line with a writer's and a reader's schema: their texts as Apache Avro prints them, and its verdict. Tabs separate the parts. */
class AvroVerdicts {
    public static void main(String[] arguments) {
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().map(line -> line.split("\t")).forEach(pair -> {
            Schema writer = parse(pair[0]);
            Schema reader = parse(pair[1]);
            System.out.println(writer + "\t" + reader + "\t" + (writer != null && reader != null && reads(reader, writer)));
        });
    }

    /** Null if it is invalid. */
    private static Schema parse(String text) {
        try {
            return new Schema.Parser().parse(text);
        } catch (RuntimeException invalid) {
            return null;
        }
    }

    private static boolean reads(Schema reader, Schema writer) {
        try {
            return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType() == SchemaCompatibilityType.COMPATIBLE;
        } catch (RuntimeException ambiguous) {
            return false;
        }
    }
}
