// Keys and values that have a schema.  The broker converts them from and to JSON, so a test needs no serializer.
'use strict'
const { types } = require('util')
const { refuse } = require('./arguments')

const PAGE_VALUE_BYTES = 8192 // with this size, a response may have the most records

// JSON would lose these, or turn them into something else.
function plain (name, value) {
  if (types.isUint8Array(this[name])) refuse('a schema', 'bytes as a string, in Latin-1 for Avro and in base64 for Protobuf', this[name])
  if (types.isMap(value)) return Object.fromEntries(value)
  return typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value)) ? String(value) : value
}

// Returns the members of a request for the key or the value.
function encodedBy (subject, name, data) {
  if (data === null) return { [name]: null }
  return { [name]: JSON.stringify(data, plain) ?? refuse(name, 'what JSON can hold, or null', data), [`${name}_subject`]: subject }
}

// Node.js shows the text of a number from its release 21 on.
const keepingLongs = (name, value, { source = '' } = {}) => /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value

// Resolves to the records with each key and value that names a schema as its JSON.  They must be sorted by partition and offset.
// `read` takes a query for records, and `readPart` one for the whole key or value of a record.
async function decodedRecords (topic, records, read, readPart) {
  const decoded = []
  let page = new Map()
  for (const record of records) {
    const { partition, offset } = record
    if (page.get(offset)?.partition !== partition) {
      const step = await read({ topic, partition, from: String(offset), limit: 500, decode: true, value_bytes: PAGE_VALUE_BYTES })
      page = new Map(step.records.map(each => [each.offset, each]))
    }
    const place = `at offset ${offset} of partition ${partition}`
    if (!page.has(offset)) throw new Error(`the record ${place} was deleted before it could be decoded`)
    const { value } = page.get(offset)
    // This is not asked of a key, because binary numbers may begin like a schema's id.
    if (value?.decode_error) throw new Error(`the value ${place} does not decode by ${value.decode_error}`)
    const copy = { ...record }
    for (const part of ['key', 'value']) {
      const json = page.get(offset)[part]?.decoded
      if (json) copy[part] = JSON.parse(json.cut ? await readPart({ topic, partition, offset, part, decode: true }) : json.text, keepingLongs)
    }
    decoded.push(copy)
  }
  return decoded
}

module.exports = { decodedRecords, encodedBy }
