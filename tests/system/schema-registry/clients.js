// clients.js kafkajs|confluent BOOTSTRAP URL STEPS: see test_clients.py.
'use strict'
const assert = require('assert')
const { Kafka, logLevel, Partitioners } = require('kafkajs')

function kafkajs (url) {
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry')
  const registry = new SchemaRegistry({ host: url })
  const register = (type, schema) => registry.register({ type, schema }, { subject: `${type}-value` })
  return {
    register,
    encode: async (type, schema, value) => registry.encode((await register(type, schema)).id, value),
    decode: (type, data) => registry.decode(data)
  }
}

function confluent (url) {
  const library = require('@confluentinc/schemaregistry')
  const protobuf = require('@bufbuild/protobuf')
  const { FileDescriptorProtoSchema } = require('@bufbuild/protobuf/wkt')
  const registry = new library.SchemaRegistryClient({ baseURLs: [url] })
  const names = { AVRO: 'Avro', JSON: 'Json', PROTOBUF: 'Protobuf' }
  const serde = (type, role, config) => new library[names[type] + role](registry, library.SerdeType.VALUE, config)
  const register = (type, schema) => registry.register(`${type}-value`, { schemaType: type, schema })
  return {
    register,
    async encode (type, schema, value) {
      const id = await register(type, schema)
      if (type !== 'PROTOBUF') return serde(type, 'Serializer', { useSchemaId: id }).serialize(type, value)
      // This serializer registers the descriptor of a generated class, and must find the version that came as text.
      const { schema: descriptor } = await registry.getBySubjectAndId(`${type}-value`, id, 'serialized')
      const types = protobuf.createFileRegistry(protobuf.fromBinary(FileDescriptorProtoSchema, Buffer.from(descriptor, 'base64')), () => undefined)
      const serializer = serde(type, 'Serializer', { autoRegisterSchemas: true })
      serializer.registry.add(types.getMessage('shop.Order'))
      return serializer.serialize(type, protobuf.create(types.getMessage('shop.Order'), value))
    },
    decode: async (type, data) => ({ ...await serde(type, 'Deserializer', {}).deserialize(type, data), $typeName: undefined })
  }
}

async function read (kafka, topic, count) {
  const consumer = kafka.consumer({ groupId: `${topic}-${count}`, maxWaitTimeInMs: 20 })
  await consumer.subscribe({ topic, fromBeginning: true })
  const values = []
  await new Promise((resolve, reject) => consumer.run({ eachMessage: async ({ message }) => values.push(message.value) === count && resolve() }).catch(reject))
  await consumer.disconnect()
  return values
}

async function main (name, bootstrap, url, steps) {
  const client = { kafkajs, confluent }[name](url)
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  for (const { type, schema, value, incompatible, count } of JSON.parse(steps)) {
    await producer.send({ topic: type, messages: [{ value: await client.encode(type, schema, value) }] })
    await assert.rejects(client.register(type, incompatible), /incompatible/)
    for (const data of await read(kafka, type, count)) console.log(JSON.stringify(await client.decode(type, data)))
  }
  await producer.disconnect()
}

main(...process.argv.slice(2))
