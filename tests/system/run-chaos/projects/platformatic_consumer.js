// Prints orders with @platformatic/kafka. Up to 1.23.0, it commits the offset of the last record: platformatic/kafka 196.
const { Consumer, stringDeserializers } = require('@platformatic/kafka')

async function main () {
  const consumer = new Consumer({
    groupId: 'billing', clientId: 'billing', bootstrapBrokers: [process.env.KAFKA_BOOTSTRAP_SERVERS], deserializers: stringDeserializers
  })
  const stream = await consumer.consume({ topics: ['orders'], mode: 'committed', fallbackMode: 'earliest' })
  process.on('SIGTERM', () => consumer.close(true))
  for await (const message of stream) console.log(message.value)
}

main()
