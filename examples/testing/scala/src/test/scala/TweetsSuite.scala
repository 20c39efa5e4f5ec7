import io.odradek.Broker
import org.scalatest.BeforeAndAfterAll
import org.scalatest.BeforeAndAfterEach
import org.scalatest.funsuite.AnyFunSuite

class TweetsSuite extends AnyFunSuite with BeforeAndAfterAll with BeforeAndAfterEach {
  lazy val broker: Broker = Broker.builder().topics("tweets").start()
  override def afterEach(): Unit = broker.reset()
  override def afterAll(): Unit = broker.close()

  test("a tweet arrives") {
    broker.records.send("tweets", "hello")
    assert(broker.records.await("tweets").value == "hello")
  }

  test("a tweet survives a crash") {
    broker.records.send("tweets", "still here")
    broker.kill()
    broker.start()
    assert(broker.records.await("tweets").value == "still here")
  }
}
