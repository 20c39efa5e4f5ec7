// Prints orders with @platformatic/kafka. Up to 1.23.0, it commits the offset of the last record: platformatic/kafka 196.
const { Consumer, stringDeserializers } = require('@platformatic/kafka')

let consumer
let isStopped = false

async function printOrders () {
  consumer = new Consumer({
    groupId: 'billing', clientId: 'billing', bootstrapBrokers: [process.env.KAFKA_BOOTSTRAP_SERVERS], deserializers: stringDeserializers,
    sessionTimeout: 6000, heartbeatInterval: 1000, maxWaitTime: 500
  })
  const stream = await consumer.consume({ topics: ['orders'], mode: 'committed', fallbackMode: 'earliest' })
  for await (const message of stream) console.log(message.value)
}

// A failed commit ends the stream, so the service starts a new consumer.
async function main () {
  while (!isStopped) {
    await printOrders().catch(console.error)
    await consumer.close(true).catch(console.error)
  }
  process.exit()
}

process.on('SIGTERM', () => {
  isStopped = true
  consumer.close(true).catch(console.error)
})
main()
