// Logins of kafkajs: tries the cases of a file side by side and prints a line for each.
'use strict'
const { readFileSync } = require('fs')
const { Kafka, logLevel } = require('kafkajs')

const TOPIC = 'records'
const LIMIT = 30000

function unsecuredToken(user, scope) {
  const now = Math.floor(Date.now() / 1000)
  const parts = [{ alg: 'none' }, { sub: user, scope, iat: now, exp: now + 600 }]
  return parts.map(part => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.') + '.'
}

function configs([, bootstrap, protocol, mechanism, user, password, authority, certificate]) {
  const ssl = protocol.endsWith('SSL') && {
    ...(authority && { ca: [readFileSync(authority)] }),
    ...(certificate && { cert: readFileSync(certificate), key: readFileSync(certificate) })
  }
  const sasl = mechanism === 'OAUTHBEARER'
    ? { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: unsecuredToken(user, password) }) }
    : { mechanism: mechanism.toLowerCase(), username: user, password }
  return {
    brokers: [bootstrap], ssl, ...(mechanism && { sasl }), logLevel: logLevel.NOTHING, retry: { retries: 1 }, connectionTimeout: LIMIT
  }
}

async function roundTrip(fields) {
  const [name] = fields
  const kafka = new Kafka(configs(fields))
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic: TOPIC, messages: [{ value: name }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: name })
  await consumer.connect()
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  const found = await new Promise(resolve => {
    setTimeout(() => resolve(false), LIMIT)
    consumer.run({ eachMessage: async ({ message }) => { if (message.value.toString() === name) resolve(true) } })
  })
  await consumer.disconnect()
  return found ? 'ok' : 'no record'
}

async function outcome(fields) {
  try {
    return await roundTrip(fields)
  } catch (error) {
    console.error(`--- ${fields[0]}:`, error)
    return error.name
  }
}

async function main() {
  const cases = readFileSync(process.argv[2], 'utf8').trimEnd().split('\n').map(line => line.split('\t'))
  const outcomes = await Promise.all(cases.map(outcome))
  cases.forEach(([name], index) => console.log(`${name}\t${outcomes[index]}`))
  process.exit(0)
}

main()
