// transactor.js BOOTSTRAP: see test_transactions_after_reset.py.
const readline = require('node:readline')
const { Kafka, logLevel } = require('kafkajs')

async function main() {
  const producer = new Kafka({ brokers: [process.argv[2]], logLevel: logLevel.NOTHING }).producer({ transactionalId: 'checkout', idempotent: true })
  await producer.connect()
  for await (const _ of readline.createInterface({ input: process.stdin })) {
    const transaction = await producer.transaction()
    await transaction.sendBatch({ topicMessages: ['audit', 'orders'].map(topic => ({ topic, messages: [{ value: 'pizza' }] })) })
    await transaction.commit()
    console.log('committed')
  }
}

main()
