import io.odradek.OdradekException
import io.odradek.embeddedkafka._
import io.odradek.embeddedkafka.Codecs.{stringDeserializer, stringSerializer}
import io.odradek.embeddedkafka.streams.EmbeddedKafkaStreams
import java.net.{InetAddress, ServerSocket, Socket}
import java.nio.file.Files
import org.apache.kafka.common.config.ConfigResource
import org.apache.kafka.streams.Topology
import org.scalatest.BeforeAndAfterEach
import org.scalatest.funsuite.AnyFunSuite
import scala.concurrent.duration._
import scala.util.{Try, Using}

class EmbeddedKafkaTest extends AnyFunSuite with BeforeAndAfterEach with LibraryRelease {
  private val patience = 1.minute
  override protected val producerPublishTimeout: FiniteDuration = patience
  override protected val topicCreationTimeout: FiniteDuration = patience

  override def afterEach(): Unit = EmbeddedKafka.stop()

  private def anyPorts(properties: (String, String)*) = EmbeddedKafkaConfig(0, 0, properties.toMap)
  private def bind() = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))
  private def freePorts() = Using.resources(bind(), bind())((first, second) => (first.getLocalPort, second.getLocalPort))
  private def listens(port: Int) = Try(new Socket("127.0.0.1", port).close()).isSuccess
  private def next(topic: String)(implicit config: EmbeddedKafkaConfig) = consumeFirstMessageFrom[String](topic, timeout = patience)

  private def roundTrip()(implicit config: EmbeddedKafkaConfig) = {
    publishToKafka("tweets", "hello")
    assert(next("tweets") == "hello")
  }

  private def setting(node: Int, name: String)(implicit config: EmbeddedKafkaConfig) = {
    val broker = new ConfigResource(ConfigResource.Type.BROKER, node.toString)
    withAdminClient(_.describeConfigs(java.util.Collections.singleton(broker)).all.get.get(broker).get(name).value).get
  }

  test("a framework can list the methods of a suite without Apache's broker") {
    assertThrows[ClassNotFoundException](Class.forName("kafka.server.BrokerServer"))
    assert(getClass.getMethods.exists(_.getName == "withRunningKafka"))
  }

  test("the configuration has the library's defaults, and both names of the second port") {
    assert(implicitly[EmbeddedKafkaConfig] == EmbeddedKafkaConfig(6001, secondPort))
    assert(EmbeddedKafkaConfig(zooKeeperPort = 7).controllerPort == 7)
    assertThrows[IllegalArgumentException](EmbeddedKafkaConfig(controllerPort = 7, zooKeeperPort = 8))
  }

  test("the configuration takes named and unnamed arguments") {
    val some = Map("a" -> "b")
    val forms = Set(
      EmbeddedKafkaConfig(1, 2, some),
      EmbeddedKafkaConfig(kafkaPort = 1, zooKeeperPort = 2, some),
      EmbeddedKafkaConfig(kafkaPort = 1, controllerPort = 2, some),
      EmbeddedKafkaConfig(kafkaPort = 1, zooKeeperPort = 2, some, Map()),
      EmbeddedKafkaConfig(kafkaPort = 1, zooKeeperPort = 2, some, Map.empty, Map.empty),
      EmbeddedKafkaConfig(kafkaPort = 1, zooKeeperPort = 2, customBrokerProperties = some),
      EmbeddedKafkaConfig(kafkaPort = 1, controllerPort = 2, customBrokerProperties = some),
      EmbeddedKafkaConfig(customBrokerProperties = some, zooKeeperPort = 2, kafkaPort = 1),
      EmbeddedKafkaConfig(kafkaPort = 1, zooKeeperPort = 2, customBrokerProperties = some, customConsumerProperties = Map.empty)
    )
    assert(forms == Set(EmbeddedKafkaConfigImpl(1, 2, some, Map.empty, Map.empty)))
    assert(EmbeddedKafkaConfig(1, 2, customConsumerProperties = some) == EmbeddedKafkaConfigImpl(1, 2, Map.empty, Map.empty, some))
  }

  test("each block gets a new broker on the given ports") {
    val (port, controllerPort) = freePorts()
    implicit val config: EmbeddedKafkaConfig = EmbeddedKafkaConfig(port, controllerPort)
    for (_ <- 1 to 2) withRunningKafka {
      createCustomTopic("tweets", partitions = 2).get
      assert(describe("tweets").partitions.get(1).leader.id == 0)
      assert(listens(controllerPort))
      roundTrip()
    }
    assert(!listens(port) && !listens(controllerPort))
  }

  test("a block that fails stops the broker, and shows its log") {
    val failure = intercept[IllegalStateException](withRunningKafkaOnFoundPort(anyPorts())(config => throw new IllegalStateException(s"${config.kafkaPort}")))
    assert(failure.getSuppressed.exists(_.getMessage.contains("Kafka Server started")))
    assert(!listens(failure.getMessage.toInt))
  }

  test("the properties reach broker, producer and consumer") {
    val broker = Map("message.max.bytes" -> "3000000", "broker.id" -> "5", "zookeeper.connection.timeout.ms" -> "1000", "unknown" -> "1")
    withRunningKafkaOnFoundPort(EmbeddedKafkaConfig(0, 0, broker, Map("max.request.size" -> "3000000"), Map("group.id" -> "mine"))) { implicit config =>
      publishToKafka("large", "x" * 2000000)
      assert(next("large").length == 2000000)
      assert(withConsumer[String, String, String](_.groupMetadata.groupId) == "mine")
      assert(setting(5, "offsets.topic.num.partitions") == "1")
    }
  }

  test("properties can name the listeners of embedded-kafka 3 or 4") {
    val (port, other) = freePorts()
    val cases = Seq(
      Map("advertised.listeners" -> s"PLAINTEXT://127.0.0.1:$port"),
      Map("advertised.listeners" -> s"BROKER://127.0.0.1:$port"),
      Map("listeners" -> s"BROKER://localhost:$port,CONTROLLER://localhost:$other"),
      Map("listeners" -> s"PLAINTEXT://localhost:$port,B://localhost:$other", "listener.security.protocol.map" -> "PLAINTEXT:PLAINTEXT,B:PLAINTEXT"),
      Map("security.inter.broker.protocol" -> "PLAINTEXT")
    )
    for (properties <- cases) withRunningKafkaOnFoundPort(EmbeddedKafkaConfig(port, 0, properties)) { implicit config =>
      assert(config.kafkaPort == port)
      roundTrip()
    }
  }

  test("the object stops one broker or all") {
    val first, second = EmbeddedKafka.start()(anyPorts())
    EmbeddedKafka.stop(first)
    assert(EmbeddedKafka.isRunning && !listens(first.config.kafkaPort))
    roundTrip()(second.config)
    EmbeddedKafka.stop()
    assert(!EmbeddedKafka.isRunning && !listens(second.config.kafkaPort))
  }

  test("a port in use fails the start") {
    Using.resource(bind()) { socket =>
      val failure = intercept[OdradekException](EmbeddedKafka.start()(EmbeddedKafkaConfig(socket.getLocalPort, 0)))
      assert(failure.getMessage.contains(s"${socket.getLocalPort}") && !EmbeddedKafka.isRunning)
    }
  }

  test("a stop that keeps the data frees the ports") {
    val first = EmbeddedKafka.start()(anyPorts())
    first.stop(clearLogs = false)
    roundTrip()(EmbeddedKafka.start()(first.config).config)
  }

  test("stopKafka keeps the data, and stop deletes them") {
    val starts = Seq(() => EmbeddedKafka.start()(anyPorts()), () => EmbeddedKafka.startKafka(Files.createTempDirectory("data"))(anyPorts()))
    for (start <- starts) {
      val first = start()
      implicit val config: EmbeddedKafkaConfig = first.config
      val folder = first.logsDirs
      publishToKafka("tweets", "still here")
      EmbeddedKafka.stopKafka()
      assert(!EmbeddedKafka.isRunning)
      EmbeddedKafka.startKafka(folder)
      assert(next("tweets") == "still here")
      EmbeddedKafka.stop()
      assert(!Files.exists(folder))
    }
  }

  test("a topology runs beside the block") {
    val topology = new Topology().addSource("source", "in").addSink("sink", "out", "source")
    val serdes = Seq("default.key.serde", "default.value.serde").map(_ -> "org.apache.kafka.common.serialization.Serdes$StringSerde").toMap
    EmbeddedKafkaStreams.runStreamsOnFoundPort(anyPorts())(Seq("in", "out"), topology, serdes) { implicit config =>
      publishToKafka("in", "hello")
      assert(next("out") == "hello")
    }
  }
}
