// Waits for a consumer group, and stages its events, through a broker's HTTP port.
'use strict'
const { countOf, millisecondsOf, refuse, taking } = require('./arguments')

// Taken now, because a test may replace the timers with fakes.
const { setTimeout } = require('timers')
const now = Date.now

const TIMEOUT_MS = 30000
const CONFLICT = 409 // to an event: this broker is not the group's coordinator

// `nodes`, `call`, `queryOf` and `timedOut` are those of controls.js.
function groupOf (id, { nodes, call, queryOf, timedOut }) {
  if (typeof id !== 'string' || id === '') refuse('group', 'the id of a group', id)
  const get = async (path, parameters) => call(nodes()[0], 'GET', path + queryOf({ id, ...parameters }))

  // Each attempt of one call resolves to why it has failed, or to nothing.
  function repeater (timeout) {
    const deadline = now() + millisecondsOf(timeout)
    return async attempt => {
      for (let why; (why = await attempt());) {
        if (now() > deadline) throw await timedOut(`after ${millisecondsOf(timeout)} ms, ${why}`, { group: id })
        await new Promise(resolve => setTimeout(resolve, 20))
      }
    }
  }

  const until = parameters => () => get('group/wait', parameters).then(() => {}, error => {
    if (error.code !== 'NOT_YET') throw error
    return error.message
  })

  const staging = event => async () => {
    for (const node of nodes()) {
      try {
        await call(node, 'POST', 'events', { ...event, group: id })
        return
      } catch (error) {
        if (error.status !== CONFLICT) throw error
      }
    }
    return `no broker that runs is the coordinator of the group ${JSON.stringify(id)}`
  }

  async function stage (event, timeout) {
    const repeat = repeater(timeout)
    const { members } = await get('group')
    await repeat(staging(event))
    // The group has left the state Stable by now, so it is next assigned in a later generation.
    if (members.length > 0) await repeat(until({ until: 'assigned', members: members.length }))
  }

  const offsets = async () => (await get('group')).partitions
    .filter(({ committed }) => committed !== null).map(({ topic, partition, committed }) => ({ topic, partition, offset: committed }))
  const members = async () => (await get('group')).members
    .map(member => ({ id: member.id, clientId: member.client_id, host: member.host, assignment: member.assignment }))

  return {
    id,
    offsets: taking(0, 'offsets', offsets),
    members: taking(0, 'members', members),
    awaitAssigned: taking(2, 'awaitAssigned', (count = 1, timeout = TIMEOUT_MS) =>
      repeater(timeout)(until({ until: 'assigned', members: countOf('the count of awaitAssigned', count) }))),
    awaitCaughtUp: taking(1, 'awaitCaughtUp', (timeout = TIMEOUT_MS) => repeater(timeout)(until({ until: 'caught_up' }))),
    rebalance: taking(1, 'rebalance', (timeout = TIMEOUT_MS) => stage({ event: 'rebalance' }, timeout)),
    redeliver: taking(2, 'redeliver', (records = 1, timeout = TIMEOUT_MS) =>
      stage({ event: 'redeliver', records: countOf('the count of redeliver', records) }, timeout))
  }
}

module.exports = { groupOf }
