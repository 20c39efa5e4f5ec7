import io.odradek.Broker
import java.time.Duration

class RetentionSuite extends munit.FunSuite {
  val withBroker = FunFixture[Broker](_ => Broker.builder().topics("tweets").start(), _.close())

  withBroker.test("a tweet is gone after eight days") { broker =>
    broker.records.send("tweets", "old")
    broker.advanceClock(Duration.ofDays(8))
    broker.records.send("tweets", "new")
    assertEquals(broker.records.await("tweets").value, "new")
  }
}
