import io.odradek.embeddedkafka.{EmbeddedKafka, EmbeddedKafkaConfig}
import org.apache.kafka.clients.admin.TopicDescription

/** What the tests use of embedded-kafka 3. */
trait LibraryRelease extends EmbeddedKafka {
  protected val secondPort = 6000

  protected def describe(topic: String)(implicit config: EmbeddedKafkaConfig): TopicDescription =
    withAdminClient(_.describeTopics(java.util.Collections.singleton(topic)).allTopicNames.get.get(topic)).get
}
