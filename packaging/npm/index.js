// Brokers for tests: on free ports of loopback, with their data in a temporary directory, ended with the test.
//
//   const { startBroker } = require('odradek')
//   const broker = await startBroker({ topics: 'tweets:3:1' })
//   new Kafka({ brokers: [broker.bootstrap] })
//   await broker.restart() // on the same port, with the same data
//   await broker.close()
//
//   const broker = await startBroker({ secure: true }) // TLS, and a user who logs in
//   new Kafka(broker.kafkajs)
//
//   const cluster = await startCluster({ brokers: 3 })
//   await cluster.kill(2)
//
//   await broker.faults.fail('produce', { error: 'NOT_LEADER_OR_FOLLOWER', times: 3 })
//   await broker.clock.advance({ days: 8 })
//   await broker.reset()
//   await broker.send('orders', 'a')
//   await broker.awaitRecords('invoices', 1)
//   await broker.group('billing').awaitCaughtUp()
//
// Where the program cannot run, each broker gets a container.  ODRADEK_FIXTURES chooses: auto, program, container or attach.
'use strict'
const { execFile, spawn } = require('child_process')
const fs = require('fs')
const os = require('os')
const path = require('path')
const { promisify } = require('util')
const { flagOf, hostOf, isAbsent, optionsOf, refuse, seedOf, settingsOf, taking } = require('./arguments')
const { Container, withoutMessages } = require('./container')
const { SEED_SECONDS, controlsOf } = require('./controls')
const { ATTACH, chooseMode, program, runningBroker } = require('./mode')

const run = promisify(execFile)

const START_SECONDS = 30
const STOP_SECONDS = 10
const COMMAND_SECONDS = 90 // `odradek up` itself gives a node 60
const LOG_LINES = 100
const RAM_DISK = '/dev/shm'
const RAM_DISK_FREE_BYTES = 2 ** 30 // a container has only 64 MiB there
const LISTENER = /^Listener (\S+) on (\S+):(\d+), advertised/gm
const BOOTSTRAP = /^Clients: bootstrap\.servers=(\S+)$/m
const HTTP = /^(?:HTTP:|Health and metrics on) (\S+)$/m
const REGISTRY = /^Schema registry on (\S+)$/m
const REST_PROXY = /^REST proxy on (\S+)$/m
const STARTED = /(Kafka Server|Cluster) started in .*\n/
const LOGIN = /^ *export ODRADEK_USER=(\S+) ODRADEK_PASSWORD=(\S+) ODRADEK_CA='(.+)'\n/m
const SEED_WARNING = /^(?:node \d+: )?\[[^\]]*\] warning (Seed: (?!waiting for ).*)$/gm
const ROUTINE = /^(node \d+: )?\[[^\]]*\] (trace|debug|info) /

// Taken now, because a test may replace the timers with fakes.
const { setTimeout, clearTimeout } = require('timers')
const now = Date.now

const lastLines = text => text.trimEnd().split('\n').slice(-LOG_LINES).join('\n')
const remove = directory => fs.rmSync(directory, { recursive: true, force: true, maxRetries: 3 })

// On a disk, the syncs of a start and a stop take many times as long as the rest.
function mayUseRamDisk () {
  if (process.env.TMPDIR || !fs.statfsSync) return false // since Node.js 18.15
  try {
    fs.accessSync(RAM_DISK, fs.constants.W_OK)
  } catch {
    return false
  }
  const { bavail, bsize } = fs.statfsSync(RAM_DISK)
  return bavail * bsize >= RAM_DISK_FREE_BYTES
}

// The temporary directories of this process's brokers.  They are removed however the process ends.
let scratch
function getScratch () {
  if (scratch) return scratch
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'odradek-'))
  const ramDirectory = mayUseRamDisk() ? fs.mkdtempSync(path.join(RAM_DISK, 'odradek-')) : directory
  scratch = { directory, ramDirectory, children: new Set(), janitor: undefined }
  if (fs.existsSync('/bin/sh')) {
    // This process and each broker hold the shell's input open.  It ends when the last of them has ended.
    scratch.janitor = spawn('/bin/sh', ['-c', 'read line; rm -rf -- "$0" "$1"', directory, ramDirectory],
      { detached: true, stdio: ['pipe', 'ignore', 'ignore'] })
    scratch.janitor.unref()
    scratch.janitor.stdin.unref()
  }
  // At once, where this process ends by itself; a worker thread may end long before it.
  process.once('exit', () => {
    for (const child of scratch.children) child.kill('SIGKILL')
    if (scratch.children.size === 0 || !scratch.janitor) [directory, ramDirectory].forEach(remove)
  })
  return scratch
}

// What kafkajs needs: new Kafka(broker.kafkajs).
function kafkajsConfig (bootstrap, login) {
  const brokers = bootstrap.split(',')
  if (!login) return { brokers }
  return {
    brokers,
    ssl: { ca: [fs.readFileSync(login.authority, 'utf8')] },
    sasl: { mechanism: 'plain', username: login.user, password: login.password }
  }
}

// `odradek` with some arguments, ended with this process.
class Program {
  constructor (name, options, ownOption) {
    const known = ['topics', 'settings', 'secure', 'strict', 'logLevel', 'asVersion', 'schemaRegistry', 'restProxy', 'seed', ownOption]
    const { topics, settings = {}, secure, strict, logLevel = 'info', asVersion, schemaRegistry, restProxy, seed } = optionsOf(name, options, known)
    this.settings = settingsOf(settings, topics)
    this.secure = flagOf('secure', secure)
    this.hasRegistry = flagOf('schemaRegistry', schemaRegistry)
    this.hasRestProxy = flagOf('restProxy', restProxy)
    this.flags = ['--test', '--log-level', logLevel, ...(this.secure ? ['--secure'] : []), ...(flagOf('strict', strict, true) ? ['--strict'] : [])]
    if (asVersion) this.flags.push('--as-version', asVersion)
    if (!isAbsent(seed)) this.flags.push('--seed', seedOf(seed))
    this.startSeconds = isAbsent(seed) ? START_SECONDS : SEED_SECONDS
    this.schemaRegistryUrl = undefined // of a cluster: one for each broker, separated by commas
    this.restProxyUrls = '' // the same
    this.isSingle = name === 'startBroker'
    this.mode = chooseMode()
    this.container = undefined // from the first start until close()
    this.child = undefined // while it runs
    this.lastChild = undefined
    this.home = undefined // has the data and the log, from the first start until close()
    this.hasServed = false // since the home was made
    this.lastLog = '' // after close()
    this.turn = Promise.resolve()
    this.httpUrls = [] // one for each broker
    this.down = new Set() // nodes that have ended or hang
  }

  // Faults, clock, reset and tap.  `httpLogin` is the { user, password } for them, where the settings ask for a login.
  controls (httpLogin) {
    const all = () => this.child ? this.httpUrls.map((url, index) => [index + 1, url.split('/')[2]]) : []
    const controls = controlsOf(() => new Map(all().filter(([node]) => !this.down.has(node))), this.down, () => httpLogin() || this.login)
    const reset = async () => {
      if (this.container) await this.container.sendChangedFiles()
      await controls.reset()
    }
    return { ...controls, reset }
  }

  // Starts and stops of the whole program take turns, also if nobody awaits them.
  inTurn (action) {
    const done = this.turn.then(action)
    this.turn = done.catch(() => {}) // the caller gets the error
    return done
  }

  file (name) {
    if (!this.home) {
      const parent = this.isSingle && mayUseRamDisk() ? getScratch().ramDirectory : getScratch().directory
      fs.mkdirSync(parent, { recursive: true, mode: 0o700 })
      this.home = fs.mkdtempSync(parent + path.sep)
    }
    return path.join(this.home, name)
  }

  withOptions (fixed, settings) {
    if (this.hasServed && !fixed.includes('--memory') && 'odradek.create.topics' in settings) {
      settings = { 'odradek.test.reset.topics': settings['odradek.create.topics'], ...settings }
      delete settings['odradek.create.topics'] // the test may have deleted one
    }
    const options = Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`])
    if (this.hasRegistry) options.push('--schema-registry', this.hasServed ? this.schemaRegistryUrl.replace(/https?:[^,]*:/g, '') : '0')
    if (this.hasRestProxy) options.push('--rest-proxy', this.hasServed ? this.restProxyUrls.replace(/https?:[^,]*:/g, '') : '0')
    return [...fixed, ...this.flags, ...options].map(String)
  }

  async spawn (words) {
    // However this process ends, the program does; so it does if a worker, as Jest forks them, goes on without its runner.
    const runner = process.connected && process.ppid > 1 ? process.ppid : undefined
    if (this.mode === 'container') {
      if (!this.container) this.container = await Container.open(words, this.file('log'), runner)
      await this.container.prepare(words)
      return this.watch(this.container.spawn())
    }
    const parents = [process.pid, runner].filter(Boolean).flatMap(id => ['--parent', String(id)])
    const { janitor } = getScratch()
    const input = janitor && !janitor.stdin.destroyed ? janitor.stdin : 'ignore'
    // A file, because a pipe would fill up and block the broker while a debugger holds this process.
    const log = fs.openSync(this.file('log'), 'a')
    // Detached, because Ctrl-C in a debugger or a REPL is not meant for the broker.
    this.watch(spawn(program, [...words, ...parents], { detached: true, stdio: [input, log, log] }))
    fs.closeSync(log)
  }

  watch (child) {
    const { children } = getScratch()
    this.child = this.lastChild = child
    children.add(child)
    this.ended = new Promise(resolve => {
      child.once('error', error => resolve(error.message))
      child.once('exit', (code, signal) => resolve(signal || `exit code ${code}`))
    }).then(how => {
      children.delete(child)
      this.child = undefined
      return how
    })
  }

  // Resolves to what the program has printed until it serves.
  async begin (fixed, settings) {
    const offset = fs.existsSync(this.file('log')) ? fs.statSync(this.file('log')).size : 0
    try {
      await this.spawn(this.withOptions(fixed, settings))
      const said = await this.waitUntilItServes(offset)
      if (this.container) this.container.readMessages() // one has the certificate of a login
      const told = LOGIN.exec(said)
      this.login = told ? { user: told[1], password: told[2], authority: told[3].split("'\\''").join("'") } : undefined
      const [, urls = ''] = HTTP.exec(said) || []
      this.httpUrls = urls.split(',').filter(Boolean).map(url => url.replace(/\/$/, '').replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//127.0.0.1:'))
      this.schemaRegistryUrl = (REGISTRY.exec(said) || [])[1]
      this.restProxyUrls = (REST_PROXY.exec(said) || [])[1] || ''
      this.down.clear()
      this.hasServed = true
      for (const [, warning] of said.matchAll(SEED_WARNING)) process.emitWarning(warning, 'OdradekWarning')
      return said
    } catch (error) {
      await this.end('SIGKILL')
      if (!this.hasServed) await this.close()
      throw error
    }
  }

  async waitUntilItServes (offset) {
    const deadline = now() + this.startSeconds * 1000
    for (let pause = 1; ; pause = Math.min(pause * 1.1, 50)) {
      const said = this.logFrom(offset)
      if (!this.child) {
        const problems = said.split('\n').filter(line => !ROUTINE.test(line)).join('\n')
        throw new Error('it did not start: ' + (lastLines(problems) || await this.ended))
      }
      if (STARTED.test(said) && (!this.secure || LOGIN.test(said))) return said
      if (now() > deadline) throw new Error(`it did not start within ${this.startSeconds} s: ${lastLines(said)}`)
      await new Promise(resolve => setTimeout(resolve, pause))
    }
  }

  // Resolves to the exit code, which is null after a kill.
  async end (signal = 'SIGTERM') {
    const child = this.child
    if (!child) return this.lastChild && this.lastChild.exitCode
    if (child.pid !== undefined) child.kill(signal)
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_SECONDS * 1000)
    await this.ended
    clearTimeout(timer)
    return child.exitCode
  }

  async close () {
    await this.end()
    if (!this.home) return
    if (this.container) await this.container.close()
    this.container = undefined
    this.lastLog = lastLines(this.log())
    remove(this.home)
    this.home = undefined
    this.hasServed = false
  }

  // The engine has ended it, with its data.  Only a reset can do without those.
  async forgetEndedContainer () {
    if (!this.container || !await this.container.hasEnded()) return
    await this.ended
    await this.container.close()
    this.container = undefined
  }

  // Another process of the program, beside the one that serves.
  run (words) {
    return this.container ? this.container.run(words) : run(program, words, { timeout: COMMAND_SECONDS * 1000 })
  }

  log () {
    if (this.container && this.child) this.container.sync()
    return this.logFrom(0)
  }

  logFrom (offset) {
    if (!this.home) return this.lastLog
    return fs.existsSync(this.file('log')) ? withoutMessages(fs.readFileSync(this.file('log')).toString('utf8', offset)) : ''
  }

  addresses (bootstrap) {
    const { httpUrls, login, schemaRegistryUrl } = this
    const restProxyUrl = this.restProxyUrls.split(',')[0] || undefined
    return { bootstrap, brokers: bootstrap.split(','), httpUrls, login, schemaRegistryUrl, restProxyUrl, kafkajs: kafkajsConfig(bootstrap, login) }
  }
}

// The running broker in place of `wanted`, which is never started.  A reset stands for its start.
let openStandIn
function standIn (wanted, fixed) {
  const found = runningBroker(wanted.secure, wanted.hasRegistry, wanted.hasRestProxy)
  const addresses = new Map(found.httpUrls.map((url, index) => [index + 1, hostOf(url)]))
  const controls = controlsOf(() => addresses, new Set(), () => broker.httpLogin || found.login, wanted.withOptions(fixed, wanted.settings))
  const cannot = verb => async () => {
    throw new Error(`${ATTACH} cannot ${verb} a broker that it has not started: run this test with program or container`)
  }
  const taps = []
  const broker = {
    ...controls,
    ...found,
    ...Object.fromEntries(['stop', 'kill', 'restart', 'pause', 'resume'].map(verb => [verb, cannot(verb)])),
    brokers: found.bootstrap.split(','),
    kafkajs: kafkajsConfig(found.bootstrap, found.login),
    log: () => '',
    async tap (...filter) {
      const tap = await controls.tap(...filter)
      taps.push(tap)
      return tap
    },
    async start (node) {
      if (node !== undefined) return cannot('start')()
      if (openStandIn === broker) return broker
      if (openStandIn) throw new Error(`${ATTACH} has one broker, and a second start would reset it: close the first, or run this test with program or container`)
      openStandIn = broker
      await controls.reset().catch(error => {
        openStandIn = undefined
        throw error
      })
      return broker
    },
    async close () {
      if (openStandIn === broker) openStandIn = undefined
      for (const tap of taps.splice(0)) await tap.close()
    }
  }
  return broker.start()
}

// settings: broker properties over those of `odradek dev`; topics: created at the start; secure: with TLS and a login, which is
// `login` ({ user, password, authority }; this a file) of what it resolves to; strict: a wrong setting or topic is an error;
// memory: no data on the disk, and none after a restart; asVersion: the release of Apache Kafka that it acts as, such as '2.8';
// schemaRegistry: with one, at `schemaRegistryUrl`; restProxy: with one, at `restProxyUrl`;
// seed: a folder with the data that it has at the start and after a reset.
async function newBroker (options = {}) {
  const running = new Program('startBroker', options, 'memory')
  const isInMemory = flagOf('memory', options.memory)
  if (running.mode === 'attach') return standIn(running, ['dev'])
  let listeners = []
  const start = async () => {
    if (running.child) return broker
    // Loopback only, in a container too.
    const settings = { 'odradek.advertised.rescue': false, ...running.settings }
    if (running.hasServed && settings.listeners) {
      const portOf = name => (listeners.find(listener => listener.name === name.toUpperCase()) || { port: 0 }).port
      settings.listeners = settings.listeners.replace(/([\w-]+)(:\/\/[^,]*):0\b/g, (_, name, host) => `${name}${host}:${portOf(name)}`)
    }
    const port = running.hasServed ? broker.bootstrap.split(':').pop() : '0'
    const said = await running.begin(['dev', '--port', port, ...(isInMemory ? ['--memory'] : ['--data', running.file('data')])], settings)
    listeners = [...said.matchAll(LISTENER)].map(([, name, host, port]) => ({ name, host, port }))
    const own = listeners.find(({ name }) => name === (running.secure ? 'SASL_SSL' : 'PLAINTEXT')) || listeners[0]
    return Object.assign(broker, running.addresses(`${['[::]', '0.0.0.0'].includes(own.host) ? '127.0.0.1' : own.host}:${own.port}`))
  }
  const controls = running.controls(() => broker.httpLogin)
  const broker = {
    ...controls,
    reset: taking(0, 'reset', () => running.inTurn(() => running.forgetEndedContainer().then(start).then(controls.reset))),
    emptyTopics: taking(0, 'emptyTopics', () => running.inTurn(() => start().then(controls.emptyTopics))),
    log: () => running.log(),
    // A clean stop would first write to the disk what is about to be removed.
    close: () => running.inTurn(() => running.end('SIGKILL').then(() => running.close())),
    start: taking(0, 'start', () => running.inTurn(start)),
    stop: () => running.inTurn(() => running.end()),
    kill: () => running.inTurn(() => running.end('SIGKILL')),
    restart: taking(0, 'restart', () => running.inTurn(() => running.end().then(start)))
  }
  return broker.start()
}

// Several brokers, numbered from 1 on.  Methods without a node act on all nodes.
async function newCluster (options = {}) {
  const running = new Program('startCluster', options, 'brokers')
  const { brokers = 3 } = options
  if (running.mode === 'attach') return standIn(running, ['up', brokers])
  const ports = () => cluster.brokers.map(address => address.split(':').pop())
  const command = verb => async (node = 'all') => {
    if (!running.child) throw new Error('the cluster does not run: start() it first')
    const output = await running.run(['up', verb, String(node), '--port', ports()[0]]).catch(error => {
      const why = error.killed ? `not done after ${COMMAND_SECONDS} s: ${lastLines(running.log())}` : error.stderr || error.message
      throw new Error(`${verb} ${node}: ${why.trim()}`)
    })
    const nodes = node === 'all' ? cluster.brokers.map((_, index) => index + 1) : [Number(node)]
    for (const each of nodes) verb === 'start' ? running.down.delete(each) : running.down.add(each)
    return output
  }
  const startAll = async () => {
    if (running.child) return command('start')().then(() => cluster)
    const where = running.hasServed ? ['--ports', ports().join(',')] : ['--port', '0']
    const said = await running.begin(['up', String(brokers), '--data', running.file('data'), ...where], { ...running.settings })
    // `up 1` prints what `dev` does.
    const [, bootstrap] = BOOTSTRAP.exec(said) || /^Listener \S+ on (\S+), advertised/m.exec(said)
    return Object.assign(cluster, running.addresses(bootstrap))
  }
  const controls = running.controls(() => cluster.httpLogin)
  const revive = async () => {
    if (!running.child || running.down.size > 0) await startAll()
  }
  const cluster = {
    ...controls,
    reset: taking(0, 'reset', () => running.inTurn(() => running.forgetEndedContainer().then(revive).then(controls.reset))),
    emptyTopics: taking(0, 'emptyTopics', () => running.inTurn(() => revive().then(controls.emptyTopics))),
    log: () => running.log(),
    close: () => running.inTurn(() => running.close()),
    start: node => node === undefined ? running.inTurn(startAll) : command('start')(node),
    stop: node => node === undefined ? running.inTurn(() => running.end()) : command('stop')(node),
    restart: node => cluster.stop(node).then(() => cluster.start(node)),
    kill: command('kill'),
    pause: command('pause'),
    resume: command('start')
  }
  for (const verb of ['start', 'stop', 'restart', 'kill', 'pause', 'resume']) cluster[verb] = taking(1, verb, cluster[verb])
  return cluster.start()
}

// The controls of brokers that run with `odradek dev --test` or `odradek up --test`, as in a container.  This works on macOS and Windows, too.
function attach (bootstrap, ...httpUrls) {
  const addresses = new Map(httpUrls.map((url, index) => [index + 1, hostOf(url)]))
  const attached = {
    ...controlsOf(() => addresses, new Set(), () => attached.httpLogin),
    bootstrap,
    brokers: bootstrap.split(','),
    httpUrls,
    kafkajs: kafkajsConfig(bootstrap)
  }
  return attached
}

// withBroker([options], test): the log and the summary go into the error of a test that fails, because test runners have no common hook for them.
const around = start => async (options, test) => {
  if (typeof (test || options) !== 'function') refuse('the last argument', 'the function of a test', test || options)
  const running = await start(test ? options : {})
  try {
    return await (test || options)(running)
  } catch (error) {
    // Some runners print the message, others the stack.  Either may be missing, or read-only.
    const { message, stack } = Object(error)
    const summary = await running.summary()
    const isTold = typeof message === 'string' && message.includes(summary) // by a wait that has timed out
    const log = `\n--- log of Odradek on ${running.bootstrap} ---\n${lastLines(running.log())}` +
      (isTold ? '' : `\n--- topics, groups and transactions ---\n${summary}`)
    if (typeof stack !== 'string' || !Reflect.set(error, 'stack', stack + log)) throw new Error(`${error}${log}`, { cause: error })
    Reflect.set(error, 'message', message + log)
    throw error
  } finally {
    await running.close()
  }
}

const startBroker = taking(1, 'startBroker', newBroker)
const startCluster = taking(1, 'startCluster', newCluster)
const withBroker = around(startBroker)
const withCluster = around(startCluster)

// Plain names only: else Node.js does not find them for `import`.
module.exports = { startBroker, startCluster, withBroker, withCluster, attach, program }
