// Faults, the clock, reset and the tap of a running broker or cluster, through its HTTP ports.
'use strict'
const crypto = require('crypto')
const http = require('http')
const { UNITS, countOf, isObject, millisecondsOf, refuse, taking } = require('./arguments')
const { groupOf } = require('./groups')
const { recordsOf } = require('./records')

// Taken now, because a test may replace the timers with fakes.
const { setTimeout } = require('timers')
const now = Date.now

const HTTP_SECONDS = 30
const ELECTION_SECONDS = 15
const SUMMARY_SECONDS = 3 // the broker gives up after 2 s, and responds with what it has
const SEED_SECONDS = 600 // for a start or a reset that loads a seed

const sleep = ms => new Promise(resolve => setTimeout(resolve, ms))
const queryOf = parameters => Object.entries(parameters).map(([name, value], index) => `${index ? '&' : '?'}${name}=${encodeURIComponent(value)}`).join('')
// The broker refuses names that it does not know.
const inSnakeCase = options => Object.fromEntries(
  Object.entries(options).map(([name, value]) => [name.replace(/[A-Z]/g, letter => '_' + letter.toLowerCase()), value]))

// JSON leaves a function out, and writes NaN and Infinity as null, which the broker takes for an absent option.  That is right only for `times: Infinity`.
function checkedForJson (name, value) {
  const isLost = typeof value === 'number' ? !Number.isFinite(value) : ['function', 'symbol'].includes(typeof value)
  return isLost && !(name === 'times' && value === Infinity) ? refuse(name, 'a string, a finite number or a boolean', value) : value
}

// `running` returns a Map of the brokers' HTTP addresses by node, and `login` the { user, password }, if there is one.
// `down` is the Set of the nodes that the test has ended or paused.
// `fixture` has the arguments of the broker that the test expects: one that differs refuses a reset.
function controlsOf (running, down, login, fixture) {
  const taps = [] // since the last reset
  const nodes = only => {
    const all = [...running().keys()]
    if (all.length === 0) throw new Error('no broker with an HTTP port runs: start() it, and leave odradek.http.listener as it is')
    if (only !== undefined && !all.includes(only)) throw new Error(`node ${only} does not run; these do: ${all.join(', ')}`)
    return only === undefined ? all : [only]
  }

  const warnOfDownNodes = (consequence, among = [...down]) => {
    for (const node of among.filter(each => down.has(each))) process.emitWarning(`node ${node} is down, so ${consequence}`, 'OdradekWarning')
  }

  const contentOf = (node, method, path, body, seconds = path === 'reset' ? SEED_SECONDS : HTTP_SECONDS) => new Promise((resolve, reject) => {
    const text = body ? JSON.stringify(body, checkedForJson) : ''
    const request = http.request(`http://${running().get(node)}/api/v1/${path}`, {
      method,
      agent: false,
      auth: login() && `${login().user}:${login().password}`,
      timeout: seconds * 1000,
      headers: { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(text) }
    }, response => {
      const chunks = []
      response.on('data', chunk => chunks.push(chunk)).on('error', reject).on('end', () => {
        const content = Buffer.concat(chunks).toString()
        if (response.statusCode === 200) return resolve(content)
        const parsed = content.startsWith('{') ? JSON.parse(content) : { error: '', message: content }
        if (response.statusCode === 413 && !parsed.error) {
          parsed.message = `the request has ${text.length} bytes, which is more than the HTTP port takes: use a Kafka client`
        }
        reject(Object.assign(new Error(parsed.message), { code: parsed.error, status: response.statusCode }))
      })
    })
    request.on('timeout', () => request.destroy(new Error(`timed out after ${seconds} s`)))
    request.on('error', error => reject(new Error(`node ${node} does not respond to ${method} ${path}: ${error.message}`)))
    request.end(text)
  })
  const call = async (...request) => JSON.parse(await contentOf(...request))
  const unless = pattern => error => {
    if (!pattern.test(error.code)) throw error
  }
  // Resolves to undefined if the node does not run, or has forgotten what the path names.
  const callIfThere = async (node, method, path) => running().has(node) ? call(node, method, path).catch(unless(/NOT_FOUND$/)) : undefined

  // Resolves to the broker's text, or to why there is none.  `focus` has a topic or a group that it must not leave out.
  async function summary (focus = {}) {
    const deadline = now() + SUMMARY_SECONDS * 1000
    let whyNot = 'no broker with an HTTP port runs'
    for (const node of running().keys()) {
      const seconds = (deadline - now()) / 1000
      if (seconds <= 0) break
      try {
        return (await call(node, 'GET', `summary${queryOf(focus)}`, undefined, seconds)).text.trimEnd()
      } catch (error) {
        whyNot = error.message
      }
    }
    return `There is no summary: ${whyNot}`
  }
  // Resolves to the error of a wait.
  const timedOut = async (message, focus) => new Error(`${message}\n${await summary(focus)}`)

  async function fail (api, given = {}) {
    if (!isObject(given) || 'id' in given || 'api' in given) refuse('fail', "an API and options such as { error: 'NOT_COORDINATOR' }", given)
    const { node, ...options } = given
    const id = crypto.randomBytes(6).toString('hex')
    const reached = nodes(node)
    if (node === undefined) warnOfDownNodes('it does not get the fault')
    for (const [done, each] of reached.entries()) {
      await call(each, 'POST', 'faults', { id, api, ...inSnakeCase(options) }).catch(async error => {
        for (const other of reached.slice(0, done)) await callIfThere(other, 'DELETE', `faults/${id}`)
        throw error
      })
    }
    const counts = new Map()
    const unknown = new Set() // nodes whose last count is not known
    let isCleared = false
    const knownCount = async () => {
      for (const each of isCleared ? [] : reached) {
        const found = await callIfThere(each, 'GET', `faults/${id}`)
        if (found) counts.set(each, found.struck)
        found ? unknown.delete(each) : unknown.add(each)
      }
      return [...counts.values()].reduce((sum, count) => sum + count, 0)
    }
    const fault = {
      // On all brokers together.  Rejects if one is down, or has forgotten the fault before clear().
      async struck () {
        const count = await knownCount()
        if (unknown.size === 0) return count
        throw new Error(`the fault has struck at least ${count} times, but the nodes ${[...unknown].join(', ')} are down or have forgotten it. ` +
          'Read the count before a stop, a reset or faults.clear()')
      },
      async wait (times = 1, timeout = 10000) {
        countOf('wait', times)
        for (const deadline = now() + millisecondsOf(timeout); await knownCount() < times; await sleep(10)) {
          if (now() > deadline) throw await timedOut(`the fault has struck ${await fault.struck()} times, not ${times}`)
        }
      },
      // Resolves to how often it has struck; undefined if that is not known.
      async clear () {
        const count = await knownCount()
        isCleared = true
        warnOfDownNodes('it keeps the fault if it only hangs', reached)
        for (const each of reached) await callIfThere(each, 'DELETE', `faults/${id}`)
        return unknown.size === 0 ? count : undefined
      }
    }
    return fault
  }

  async function clear () {
    warnOfDownNodes('it keeps its faults if it only hangs')
    for (const node of nodes()) await call(node, 'DELETE', 'faults')
  }

  async function advance (duration) {
    const reached = nodes()
    warnOfDownNodes('its clock does not advance')
    for (const [done, node] of reached.entries()) {
      await call(node, 'POST', 'clock', { advance_ms: millisecondsOf(duration) }).catch(error => {
        if (done > 0) error.message = `node ${node}: ${error.message}; only these nodes have advanced: ${reached.slice(0, done).join(', ')}`
        throw error
      })
    }
  }

  // A broker has room for 8 taps.  It does not close them itself, because `odradek tap` watches many tests.
  async function closeTaps () {
    for (const close of taps.splice(0)) await close()
  }

  async function emptyTopics () {
    await closeTaps()
    for (const node of nodes()) await call(node, 'POST', 'empty', {})
  }

  // The active controller changes the metadata, and then the others wait for them.
  async function reset () {
    await closeTaps()
    for (const deadline = now() + ELECTION_SECONDS * 1000; now() < deadline; await sleep(50)) {
      for (const node of nodes()) {
        const done = await call(node, 'POST', 'reset', { fixture }).catch(unless(/^NOT_CONTROLLER$/))
        if (!done) continue
        for (const other of nodes().filter(each => each !== node)) await call(other, 'POST', 'reset', { offset: done.offset })
        return
      }
    }
    throw new Error(`reset: none of the brokers has been the active controller for ${ELECTION_SECONDS} s`)
  }

  async function tap (given = {}) {
    if (!isObject(given)) refuse('tap', "a filter such as { api: 'produce' }", given)
    const { api, ...filter } = given
    const paths = new Map()
    const body = { api: api && String(api), idle_ms: UNITS.hours, ...inSnakeCase(filter) }
    for (const node of nodes()) paths.set(node, `tap/${(await call(node, 'POST', 'tap', body)).id}`)
    const unread = new Set() // nodes whose last events are not known
    let seen = []
    let dropped = 0
    const read = async () => {
      for (const [node, path] of paths) {
        const more = await callIfThere(node, 'GET', `${path}?wait_ms=0`)
        more ? unread.delete(node) : unread.add(node)
        if (!more) continue
        seen = seen.concat(more.events)
        dropped += more.dropped
      }
    }
    const events = async () => {
      await read()
      if (dropped > 0) throw new Error(`the tap has lost ${dropped} events: give it a filter, or read it more often`)
      if (unread.size > 0) {
        throw new Error(`the tap lacks the events of the nodes ${[...unread].join(', ')}, which are down or have restarted. ` +
          'Close it before a node ends, and open another one afterwards')
      }
      return [...seen].sort((one, other) => one.time - other.time)
    }
    const only = direction => taking(0, `${direction}s`, async () => (await events()).filter(event => event.direction === direction))
    const close = async () => {
      await read()
      for (const [node, path] of paths) await callIfThere(node, 'DELETE', path)
      paths.clear()
    }
    taps.push(close)
    return { events: taking(0, 'events', events), requests: only('request'), responses: only('response'), close }
  }

  return {
    ...recordsOf(async (path, body) => call(nodes()[0], 'POST', path, body), async query => contentOf(nodes()[0], 'GET', `record${queryOf(query)}`), timedOut),
    group: id => groupOf(id, { nodes, call, queryOf, timedOut }),
    summary: taking(0, 'summary', summary),
    faults: { fail: taking(2, 'fail', fail), clear: taking(0, 'faults.clear', clear) },
    clock: { advance: taking(1, 'advance', advance) },
    reset: taking(0, 'reset', reset),
    emptyTopics: taking(0, 'emptyTopics', emptyTopics),
    tap: taking(1, 'tap', tap)
  }
}

module.exports = { SEED_SECONDS, controlsOf }
