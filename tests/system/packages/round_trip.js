// What the npm package promises, with kafkajs.
'use strict'
const { startBroker, startCluster } = require('odradek')
const { Kafka, logLevel } = require('kafkajs')

async function sendWithoutANode () {
  const cluster = await startCluster({ brokers: 3, topics: 'fixture:1:3' })
  const producer = new Kafka({ brokers: cluster.brokers, logLevel: logLevel.NOTHING }).producer()
  await producer.connect()
  await cluster.kill(2)
  await producer.send({ topic: 'fixture', messages: [{ value: 'of two nodes' }] })
  await cluster.start(2)
  await producer.disconnect()
  await cluster.stop()
}

async function roundTrip (broker) {
  const kafka = new Kafka({ ...broker.kafkajs, logLevel: logLevel.ERROR })
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic: 'fixture', messages: [{ value: 'of node' }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: 'g' })
  await consumer.connect()
  await consumer.subscribe({ topic: 'fixture', fromBeginning: true })
  const value = await new Promise(resolve => consumer.run({ eachMessage: async ({ message }) => resolve(message.value.toString()) }))
  await consumer.disconnect()
  await broker.stop()
  if (value !== 'of node') throw new Error('read ' + value)
}

async function main () {
  await roundTrip(await startBroker({ topics: 'fixture:3:1' }))
  const secure = await startBroker({ topics: 'fixture:3:1', secure: true })
  const wrong = { ...secure.kafkajs, sasl: { ...secure.kafkajs.sasl, password: 'wrong' }, logLevel: logLevel.NOTHING }
  await new Kafka(wrong).admin().connect().then(
    () => { throw new Error('let in with a wrong password') },
    error => { if (error.name !== 'KafkaJSSASLAuthenticationError') throw error })
  await roundTrip(secure)
  await roundTrip(await startCluster({ topics: 'fixture:3:1', secure: true }))
  await startBroker({ settings: { 'num.partitions': 'many' } }).then(
    () => { throw new Error('started with a wrong setting') },
    error => { if (!error.message.includes('num.partitions')) throw error })
  await sendWithoutANode()
  console.log('Node.js: round trips with and without a login, a failure that tells why, and a cluster that loses a node')
}

main().catch(error => { console.error(error); process.exit(1) })
