// What tests/system/defaults/defaults.py asks of every client, for kafkajs with its own default configs.
'use strict'
const { CompressionTypes, Kafka, logLevel } = require('kafkajs')

const AHEAD_MAX = 5000
const LARGE_EVERY = 40
const TRANSACTION = 100
const sleep = milliseconds => new Promise(done => setTimeout(done, milliseconds))

const [bootstrap, topic, seconds] = process.argv.slice(2)
const end = Date.now() + Number(seconds) * 1000
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.WARN })
let produced = 0
let consumed = 0
let transactions = 0

async function produce(compression) {
  const producer = kafka.producer()
  await producer.connect()
  for (let number = 1; Date.now() < end; number++) {
    if (produced - consumed > AHEAD_MAX) {
      await sleep(1)
      continue
    }
    const messages = Array.from({ length: 100 }, () => ({ value: 'p'.repeat(100) }))
    if (number % LARGE_EVERY === 0) messages.splice(0, 100, { value: 'p'.repeat(900000) })
    produced += messages.length
    await producer.send({ topic, messages, ...(compression && { compression }) })
  }
  await producer.disconnect()
}

async function transact() {
  const producer = kafka.producer({ transactionalId: topic, maxInFlightRequests: 1, idempotent: true })
  await producer.connect()
  while (Date.now() < end || transactions === 0) {
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: Array.from({ length: TRANSACTION }, () => ({ value: 't'.repeat(1000) })) })
    await transaction.sendOffsets({
      consumerGroupId: `${topic}-copied`, topics: [{ topic, partitions: [{ partition: 0, offset: String(transactions) }] }]
    })
    await transaction.commit()
    produced += TRANSACTION
    transactions++
  }
  await producer.disconnect()
}

async function main() {
  const consumer = kafka.consumer({ groupId: topic })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async () => { consumed++ } })
  await Promise.all([produce(), produce(CompressionTypes.GZIP), transact()])
  const patience = Date.now() + 60000
  while (consumed < produced && Date.now() < patience) await sleep(10)
  await consumer.disconnect()
  console.log(`produced ${produced} consumed ${consumed} transactions ${transactions}`)
  process.exit(consumed === produced ? 0 : 1)
}

main().catch(error => {
  console.error(error)
  process.exit(1)
})
