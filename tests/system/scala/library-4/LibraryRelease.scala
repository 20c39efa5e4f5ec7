import io.odradek.embeddedkafka.{EmbeddedKafka, EmbeddedKafkaConfig}
import org.apache.kafka.clients.admin.TopicDescription
import scala.concurrent.duration._

/** What the tests use of embedded-kafka 4. */
trait LibraryRelease extends EmbeddedKafka {
  override protected val topicDescribeTimeout: FiniteDuration = 1.minute
  protected val secondPort = 6002

  protected def describe(topic: String)(implicit config: EmbeddedKafkaConfig): TopicDescription = describeTopics(Seq(topic)).get.apply(topic)
}
