// A test in TypeScript, for the compiler only.
import { attach, withBroker, withCluster, type Controls } from 'odradek'

async function struck (broker: Controls): Promise<number> {
  const fault = await broker.faults.fail('produce', { error: 'NOT_LEADER_OR_FOLLOWER', times: 1 })
  // @ts-expect-error: there is no such unit
  await broker.clock.advance({ weeks: 1 })
  return fault.struck()
}

await withBroker({ topics: ['orders:3'], memory: true }, struck)
await withBroker({ topics: { orders: 3 }, seed: 'seed' }, async broker => {
  const [{ key, value, headers, partition, timestamp }] = await broker.awaitRecords('orders', 1, { seconds: 5 })
  await broker.send('copies', value, { key, headers, partition, timestamp })
  // @ts-expect-error: a value is text or bytes
  await broker.send('orders', { id: 1 })
})
await withCluster(cluster => cluster.kill(2))
await struck(attach('localhost:9092', 'http://localhost:9644'))
