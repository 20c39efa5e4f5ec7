import java.time.Duration
import java.util.Properties
import java.util.concurrent.atomic.AtomicLong
import org.apache.kafka.clients.consumer.KafkaConsumer
import org.apache.kafka.clients.producer.{KafkaProducer, ProducerRecord}
import org.apache.kafka.common.serialization.{StringDeserializer, StringSerializer}
import scala.jdk.CollectionConverters._
import scala.util.Using

/** What tests/system/defaults/defaults.py asks of every client, for a Scala program that sets nothing but names. */
object Defaults {
  private val produced, consumed, committed = new AtomicLong
  @volatile private var failure: Option[Throwable] = None
  @volatile private var ended = false

  def main(args: Array[String]): Unit = {
    val Array(bootstrap, topic, seconds) = args
    val end = System.nanoTime + (seconds.toDouble * 1e9).toLong
    def isGoing = System.nanoTime < end && failure.isEmpty
    val consumer = start(consume(bootstrap, topic))
    val producers = List(start(produce(bootstrap, topic, isGoing)), start(transact(bootstrap, topic, isGoing)))
    producers.foreach(_.join())
    val patience = System.nanoTime + 60000000000L
    while (consumed.get < produced.get && failure.isEmpty && System.nanoTime < patience) Thread.sleep(10)
    ended = true
    consumer.join(10000)
    println(s"produced $produced consumed $consumed transactions $committed")
    sys.exit(if (failure.isEmpty && consumed.get == produced.get) 0 else 1)
  }

  private def fail(error: Throwable): Unit = {
    if (failure.isEmpty) error.printStackTrace()
    failure = Some(error)
  }

  private def start(work: => Unit): Thread = {
    val thread = new Thread(() => try work catch { case error: Exception => fail(error) })
    thread.setDaemon(true)
    thread.start()
    thread
  }

  private def configs(entries: (String, String)*): Properties = {
    val all = new Properties
    entries.foreach { case (name, value) => all.setProperty(name, value) }
    all
  }

  private def send(producer: KafkaProducer[String, String], topic: String, value: String): Unit =
    producer.send(new ProducerRecord(topic, value), (_, error) => if (error != null) fail(error))

  private def produce(bootstrap: String, topic: String, isGoing: => Boolean): Unit =
    Using.resource(new KafkaProducer(configs("bootstrap.servers" -> bootstrap), new StringSerializer, new StringSerializer)) { producer =>
      while (isGoing) {
        if (produced.get - consumed.get > 20000) Thread.sleep(1)
        else {
          val size = if (produced.incrementAndGet() % 2000 == 0) 900000 else 100
          send(producer, topic, "p" * size)
        }
      }
    }

  private def transact(bootstrap: String, topic: String, isGoing: => Boolean): Unit = {
    val names = configs("bootstrap.servers" -> bootstrap, "transactional.id" -> topic)
    Using.resource(new KafkaProducer(names, new StringSerializer, new StringSerializer)) { producer =>
      producer.initTransactions()
      while (isGoing || committed.get == 0) {
        producer.beginTransaction()
        (1 to 100).foreach(_ => send(producer, topic, "t" * 1000))
        producer.commitTransaction()
        produced.addAndGet(100)
        committed.incrementAndGet()
      }
    }
  }

  private def consume(bootstrap: String, topic: String): Unit = {
    val names = configs("bootstrap.servers" -> bootstrap, "group.id" -> topic, "auto.offset.reset" -> "earliest")
    Using.resource(new KafkaConsumer(names, new StringDeserializer, new StringDeserializer)) { consumer =>
      consumer.subscribe(List(topic).asJava)
      while (!ended && failure.isEmpty) consumed.addAndGet(consumer.poll(Duration.ofMillis(100)).asScala.size)
    }
  }
}
