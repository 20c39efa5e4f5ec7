// Brokers of the npm package restart, refuse mistakes, show their logs and end with their test.  python/test_lifecycle.py has the same for Python.
'use strict'
const assert = require('assert').strict
const { execFileSync, spawn } = require('child_process')
const { once } = require('events')
const fs = require('fs')
const os = require('os')
const path = require('path')
const { program, startBroker, startCluster, withBroker, withCluster } = require('odradek')

const timeout = 60000
const command = (broker, words, input = '') => execFileSync(program, [...words, '-b', broker.bootstrap], { input, encoding: 'utf8', timeout })
const records = (broker, ...options) => command(broker, ['consume', 'orders', '-o', 'start', '-e', ...options]).split('\n').filter(Boolean)

async function restartKeepsPortsRecordsAndOffsets () {
  for (const around of [withBroker, withCluster]) {
    await around({ topics: ['orders', 'deleted'], settings: { 'offsets.topic.num.partitions': 1 } }, async broker => {
      const address = broker.bootstrap
      command(broker, ['topic', 'delete', 'deleted'])
      for (const end of ['stop', 'kill']) {
        command(broker, ['produce', 'orders'], end + '\n')
        assert.deepEqual(records(broker, '-g', 'readers'), [end])
        await broker[end]()
        assert.equal((await broker.start()).bootstrap, address)
      }
      assert.deepEqual(records(await broker.restart()), ['stop', 'kill'])
      assert.doesNotMatch(command(broker, ['topic', 'list']), /deleted/)
      await broker.close()
      assert.deepEqual(records(await broker.start()), [])
    })
  }
}

async function restartKeepsListenersOfItsOwn () {
  const settings = { listeners: ['HOST://127.0.0.2:0', 'OTHER://127.0.0.1:0'], 'listener.security.protocol.map': 'HOST:PLAINTEXT,OTHER:PLAINTEXT' }
  await withBroker({ settings, topics: 'orders', memory: true }, async broker => {
    assert.match((await broker.restart()).bootstrap, /^127\.0\.0\.2:/)
    assert.equal(new Set(broker.log().match(/Listener (HOST|OTHER) on \S+/g)).size, 2)
    assert.deepEqual(records(broker), [])
  })
}

async function nodesStartOneByOneAfterAnOutage () {
  await withCluster({ topics: 'orders:1:3' }, async cluster => {
    command(cluster, ['produce', 'orders'], 'before\n')
    for (const node of [1, 2, 3]) await cluster.kill(node)
    for (const node of [1, 2, 3]) await cluster.start(node)
    assert.deepEqual(records(cluster), ['before'])
    await assert.rejects(cluster.kill(4), /there is no node 4/)
  })
}

async function mistakeIsAnError () {
  for (const start of [startBroker, startCluster]) {
    await assert.rejects(start({ topics: 'orders:6:4' }), /4 replicas need as many brokers/)
    await assert.rejects(start({ topics: 'no such name' }), /Topic name is invalid/)
    await assert.rejects(start({ settings: { 'num.partitons': 3 } }), /did you mean num.partitions/)
    await assert.rejects(start({ settings: { 'num.partitions': undefined } }), /num.partitions is undefined/)
    await assert.rejects(start({ topic: 'orders' }), /has no option topic;/)
  }
  await withBroker({ settings: { 'num.partitons': 3 }, strict: false }, broker => assert.match(broker.log(), /Unknown property num.partitons/))
}

async function failedTestShowsTheLog () {
  const shown = /log of Odradek[^]*Kafka Server started/
  await assert.rejects(withBroker(() => assert.equal(1, 2)), { name: 'AssertionError', message: shown, stack: shown })
  await assert.rejects(withBroker(() => Promise.reject('only a text')), shown)
}

const INTERRUPTED_TEST = `
const { startBroker, startCluster } = require('odradek')
process.on('SIGINT', () => {}) // as a REPL does
Promise.all([startBroker(), startCluster(), startCluster({ brokers: 2 }), startBroker()]).then(async ([broker, paused, dead, stopped]) => {
  process.kill(-process.pid, 'SIGINT')
  await paused.pause()
  await dead.kill()
  await stopped.stop()
  console.log(broker.bootstrap)
})`

async function brokersSurviveCtrlCButNotTheirTest () {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'odradek-test-'))
  const test = spawn(process.execPath, ['-e', INTERRUPTED_TEST], { detached: true, stdio: ['ignore', 'pipe', 'inherit'], env: { ...process.env, TMPDIR: folder }, timeout })
  try {
    const [line] = await Promise.race([once(test.stdout, 'data'), once(test, 'exit')])
    command({ bootstrap: String(line).trim() }, ['topic', 'list'])
    assert.equal(fs.readdirSync(folder).length, 1)
  } finally {
    test.kill('SIGKILL')
  }
  // The directory is removed only after the last node has ended.
  const deadline = Date.now() + timeout
  while (fs.readdirSync(folder).length > 0 && Date.now() < deadline) await new Promise(resolve => setTimeout(resolve, 20))
  fs.rmdirSync(folder)
}

async function brokerUsesARamDiskThatHasRoom () {
  const source = "require('odradek').startBroker().then(async broker => console.log(broker.log(), 'exit code', await broker.stop()))"
  const log = execFileSync(process.execPath, ['-e', source], { timeout, encoding: 'utf8', env: { ...process.env, TMPDIR: '' } })
  const [, folder] = /Data in (.*\/odradek-[^/]+)\//.exec(log)
  const { bavail, bsize } = fs.statfsSync('/dev/shm')
  assert.equal(folder.startsWith('/dev/shm/'), bavail * bsize >= 2 ** 30)
  assert.equal(fs.existsSync(folder), false)
  assert.match(log, /exit code 0\n$/)
}

function examplesOfTheReadme () {
  const readme = fs.readFileSync(path.join(path.dirname(require.resolve('odradek')), 'README.md'), 'utf8')
  const blocks = [...readme.matchAll(/```js\n([^]*?)```/g)]
  assert.ok(blocks.length > 0)
  for (const [, source] of blocks) execFileSync(process.execPath, ['-e', `(async () => {\n${source}})()`], { timeout, encoding: 'utf8', stdio: 'pipe' })
}

async function main () {
  for (const test of [restartKeepsPortsRecordsAndOffsets, restartKeepsListenersOfItsOwn, nodesStartOneByOneAfterAnOutage, mistakeIsAnError,
    failedTestShowsTheLog, brokersSurviveCtrlCButNotTheirTest, brokerUsesARamDiskThatHasRoom, examplesOfTheReadme]) {
    await test()
    console.log('Node.js: ' + test.name)
  }
}

main().catch(error => { console.error(error); process.exit(1) })
