// Sends and awaits records through a broker's HTTP port, so that it needs no Kafka client.
'use strict'
const { types } = require('util')
const { countOf, entriesOf, flagOf, isAbsent, millisecondsOf, optionsOf, refuse, taking } = require('./arguments')
const { decodedRecords, encodedBy } = require('./schemas')

// Taken now, because a test may replace the timers with fakes.
const { setTimeout } = require('timers')
const now = Date.now

// A step costs the broker time for each partition, so it takes as many records as the broker allows.
const STEP_RECORDS = 10000

function encoded (name, data, what = name) {
  if (data === null) return { [name]: null }
  if (typeof data !== 'string' && !types.isUint8Array(data)) refuse(what, 'a string, a Buffer or null', data)
  return { [`${name}_base64`]: Buffer.from(data).toString('base64') }
}

// As in kafkajs, an array of values repeats the header.
const encodedHeaders = headers => (Array.isArray(headers) ? headers : entriesOf('headers', headers)).flatMap(header => {
  if (!Array.isArray(header) || header.length !== 2 || typeof header[0] !== 'string') refuse('headers', "{ name: 'value' } or [['name', 'value']]", headers)
  const [key, values] = header
  return [values].flat().map(value => ({ key, ...encoded('value', value, `the header ${key}`) }))
})

const decoded = data => data && ('text' in data ? Buffer.from(data.text) : Buffer.from(data.base64, 'base64'))

function recordOf ({ partition, offset, timestamp, key, value, headers, header_count: headerCount }) {
  if (headers.length < headerCount || [key, value, ...headers, ...headers.map(header => header.value)].some(part => part?.cut || part?.key_cut)) {
    throw new Error(`the record at offset ${offset} of partition ${partition} is too large for awaitRecords: use a consumer`)
  }
  return { partition, offset, timestamp, key: decoded(key), value: decoded(value), headers: headers.map(header => [header.key, decoded(header.value)]) }
}

// Records keep the order of the calls, and Promise.all() stays below odradek.http.max.connections.
function oneAtATime (request) {
  let last = Promise.resolve()
  return body => {
    const response = last.then(() => request(body))
    last = response.then(() => {}, () => {}) // the caller gets the error
    return response
  }
}

const pause = () => new Promise(resolve => setTimeout(resolve, 20))

// Returns the members that a request may have for the key.  The next ones count if the subject of the first is missing.
function keyChoices (topic, key, keySubject, encodesValue) {
  if (keySubject) return [encodedBy(keySubject, 'key', key)]
  if (!encodesValue || keySubject === '' || key === null || types.isUint8Array(key)) return [encoded('key', key)]
  // Most topics have plain keys.
  return [encodedBy(`${topic}-key`, 'key', key), ...typeof key === 'string' ? [encoded('key', key)] : []]
}

// `post` takes a path of the JSON API and a body, and `readPart` the query for a key or value.  `timedOut` resolves to the error of a wait.
function recordsOf (post, readPart, timedOut) {
  const produce = oneAtATime(([record, fallback]) => post('produce', record).catch(error => {
    if (!fallback || error.code !== 'RESOURCE_NOT_FOUND') throw error
    return post('produce', fallback)
  }))
  const read = oneAtATime(query => post('records', query))

  async function send (topic, value, options = {}) {
    const { key = null, headers, partition, timestamp, encode, keySubject, valueSubject } =
      optionsOf('send', options, ['key', 'headers', 'partition', 'timestamp', 'encode', 'keySubject', 'valueSubject'])
    const subject = valueSubject || (flagOf('encode', encode) && `${topic}-value`)
    const record = { topic, create_topic: true, headers: encodedHeaders(headers ?? []), ...subject ? encodedBy(subject, 'value', value) : encoded('value', value) }
    if (!isAbsent(partition)) record.partition = countOf('partition', partition)
    if (!isAbsent(timestamp)) record.timestamp = countOf('timestamp', types.isDate(timestamp) ? timestamp.getTime() : timestamp)
    return produce(keyChoices(topic, key, keySubject, subject).map(members => ({ ...record, ...members })))
  }

  async function awaitRecords (topic, count = 1, timeout = 10000, options = {}) {
    const decodes = flagOf('decode', optionsOf('awaitRecords', options, ['decode']).decode)
    countOf('the count of awaitRecords', count)
    const deadline = now() + millisecondsOf(timeout)
    const records = []
    for (let position = { from: 'start' }; ;) {
      const step = await read({ topic, isolation: 'read_committed', limit: STEP_RECORDS, whole: true, ...position }).catch(async error => {
        // The application may be about to create it.
        if (error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
        if (now() > deadline) throw Object.assign(await timedOut(error.message), { code: error.code })
        return pause()
      })
      if (!step) continue
      records.push(...step.records.map(recordOf))
      if (records.length >= count && step.remaining === 0) {
        records.sort((one, other) => one.partition - other.partition || one.offset - other.offset)
        return decodes ? decodedRecords(topic, records, read, readPart) : records
      }
      if (now() > deadline) {
        const unread = step.remaining > 0 ? `, and up to ${step.remaining} that are not read yet: raise the timeout` : ''
        throw await timedOut(`${topic} has ${records.length} of ${count} records after ${millisecondsOf(timeout)} ms${unread}`, { topic })
      }
      position = { after: step.after }
      // A wait in the broker would hold up the other calls.
      if (step.records.length === 0) await pause()
    }
  }

  return { send: taking(3, 'send', send), awaitRecords: taking(4, 'awaitRecords', awaitRecords) }
}

module.exports = { recordsOf }
