// The types of the package.

type Setting = string | number | boolean

export interface Options {
  /** They exist when the start resolves: `name[:partitions[:replicas[:cleanup.policy]]]`, or `{ name: partitions }`. */
  topics?: string | string[] | Set<string> | Record<string, number | string | null> | Map<string, number | string | null>
  /** A folder with the data that it has at the start and after a reset: a path, or a file URL. */
  seed?: string | { href: string, protocol: string }
  /** Broker properties, over those of `odradek dev`. */
  settings?: Record<string, Setting | Setting[]> | Map<string, Setting | Setting[]>
  /** With TLS and a login. */
  secure?: boolean
  /** By default an unknown property, or a topic that cannot be created, fails the start. */
  strict?: boolean
  logLevel?: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'off'
  /** The release of Apache Kafka that it acts as, such as '2.8'. Inside `odradek run --as-version`, that one by default. */
  asVersion?: string
  /** With a schema registry, at `schemaRegistryUrl`. */
  schemaRegistry?: boolean
  /** With a REST proxy, at `restProxyUrl`. */
  restProxy?: boolean
}
export interface BrokerOptions extends Options {
  /** No data on the disk, and none after a restart. */
  memory?: boolean
}
export interface ClusterOptions extends Options {
  /** 3 by default. */
  brokers?: number
}

/** Requests that match all that is set. */
export interface Filter {
  topic?: string
  partition?: number
  group?: string
  transactionalId?: string
  clientId?: string
}

export interface FaultOptions extends Filter {
  /** One of Kafka's, such as 'NOT_LEADER_OR_FOLLOWER'. */
  error?: string
  delayMs?: number
  dropConnection?: boolean
  /** The request takes effect before it fails. */
  afterAppend?: boolean
  /** Each broker counts its own `skip` and `times`. */
  skip?: number
  times?: number
  node?: number
}
export interface Fault {
  /** Rejects if a broker is down, or has forgotten the fault before `clear`. */
  struck (): Promise<number>
  wait (times?: number, timeout?: Duration): Promise<void>
  /** Resolves to how often it has struck; undefined if that is not known. */
  clear (): Promise<number | undefined>
}

export interface TapEvent {
  direction: 'request' | 'response'
  api: string
  version: number
  node_id: number
  time: number
  client_id: string | null
  errors?: string[]
  body: any
}
/** Its lists reject if events are lost, as by a restart. */
export interface Tap {
  events (): Promise<TapEvent[]>
  requests (): Promise<TapEvent[]>
  responses (): Promise<TapEvent[]>
  close (): Promise<void>
}

/** A number is milliseconds. */
export type Duration = number | Partial<Record<'days' | 'hours' | 'minutes' | 'seconds' | 'milliseconds', number>>

/** A Buffer; without @types/node, the Uint8Array that it extends. */
export type Bytes = typeof globalThis extends { Buffer: { isBuffer (value: any): value is infer B } } ? B : Uint8Array
/** A string is sent as UTF-8. */
export type Data = string | Uint8Array | null

export interface SendOptions {
  key?: Data
  /** An array of values repeats the header. */
  headers?: Record<string, Data | Data[]> | Map<string, Data | Data[]> | Array<[string, Data]>
  /** By default the one that the topic's producers choose for the key, or else Java's. */
  partition?: number
  /** A number is milliseconds since 1970. Now by default. */
  timestamp?: number | Date | null
}
/** Keys and values are what JSON can hold, and the latest schema of a subject encodes them. */
export type EncodingOptions = Omit<SendOptions, 'key'> & {
  key?: unknown
  /** By default TOPIC-key, if there is such a subject. An empty one leaves the key plain. */
  keySubject?: string
} & ({ encode: true, valueSubject?: string } | { valueSubject: string } | { keySubject: string })
export interface Sent {
  partition: number
  offset: number
}
export interface StoredRecord extends Sent {
  /** Milliseconds since 1970. */
  timestamp: number | null
  key: Bytes | null
  /** Null in a tombstone. */
  value: Bytes | null
  headers: Array<[string, Bytes | null]>
}

/** A key or value that names a schema is what JSON.parse() makes of its JSON, with a BigInt for a long number. */
export interface DecodedRecord<Value = any, Key = any> extends Omit<StoredRecord, 'key' | 'value'> {
  key: Key
  value: Value
}

export interface Partition {
  topic: string
  partition: number
}
export interface Member {
  id: string
  clientId: string
  host: string
  assignment: Partition[]
}
/** A consumer group. Its waits take up to 30 s by default. */
export interface Group {
  readonly id: string
  /** The committed offsets. Rejects if there is no such group, as does `members`. */
  offsets (): Promise<Array<Partition & { offset: number }>>
  members (): Promise<Member[]>
  /** Resolves when the group has at least so many members (1), and they get a record that is sent now. */
  awaitAssigned (members?: number, timeout?: Duration): Promise<void>
  /** Resolves when the group has committed all records of its topics. */
  awaitCaughtUp (timeout?: Duration): Promise<void>
  /** Starts a rebalance, and resolves when the group is assigned again. */
  rebalance (timeout?: Duration): Promise<void>
  /** Moves the offsets back by so many records (1) in each partition, as if commits were lost. Resolves when the members have joined again. */
  redeliver (records?: number, timeout?: Duration): Promise<void>
}

export interface Controls {
  readonly bootstrap: string
  readonly brokers: string[]
  /** Of the console and the JSON API, one for each broker. */
  readonly httpUrls: string[]
  /** For `new Kafka()`. */
  readonly kafkajs: { brokers: string[], ssl?: { ca: string[] }, sasl?: { mechanism: 'plain', username: string, password: string } }
  /** For the controls, where the settings ask for a login. */
  httpLogin?: { user: string, password: string }
  readonly faults: {
    fail (api: string, options?: FaultOptions): Promise<Fault>
    clear (): Promise<void>
  }
  readonly clock: { advance (duration: Duration): Promise<void> }
  tap (filter?: Filter & { api?: string | string[] }): Promise<Tap>
  /** Resolves when the record is acknowledged. A value of null is a tombstone. A missing topic is created as for any producer. */
  send (topic: string, value: Data, options?: SendOptions): Promise<Sent>
  /** With `encode: true`, the subject TOPIC-value encodes the value. */
  send (topic: string, value: unknown, options: EncodingOptions): Promise<Sent>
  /** All committed records of the topic, once there are at least `count` (1); by partition and offset. Waits up to 10 s by default. */
  awaitRecords (topic: string, count?: number, timeout?: Duration): Promise<StoredRecord[]>
  awaitRecords<Value = any, Key = any> (topic: string, count: number, timeout: Duration | undefined, options: { decode: true }): Promise<Array<DecodedRecord<Value, Key>>>
  /** The group need not exist yet. */
  group (id: string): Group
  /** The topics, the groups with the reasons why they may read nothing, and the open transactions; or, within 3 s, why these are not known. */
  summary (): Promise<string>
  /** Everything is as at the start, with the seed. */
  reset (): Promise<void>
  /** Deletes only records and faults. Topics, offsets and the members of groups stay. */
  emptyTopics (): Promise<void>
}

interface Started extends Controls {
  /** If it is secure. `authority` is the file with the certificate to trust. */
  readonly login?: { user: string, password: string, authority: string }
  /** If it has a schema registry. Of a cluster: one for each broker, separated by commas. */
  readonly schemaRegistryUrl?: string
  /** If it has a REST proxy. Of a cluster: that of the first broker. */
  readonly restProxyUrl?: string
  log (): string
  /** Ends it, and removes its data. */
  close (): Promise<void>
}
export interface Broker extends Started {
  start (): Promise<Broker>
  /** Resolves to the exit code. */
  stop (): Promise<number | null>
  kill (): Promise<unknown>
  restart (): Promise<Broker>
}
/** Nodes are numbered from 1 on. Without one, a method acts on all. */
export interface Cluster extends Started {
  start (node?: number): Promise<unknown>
  stop (node?: number): Promise<unknown>
  kill (node?: number): Promise<unknown>
  restart (node?: number): Promise<unknown>
  pause (node?: number): Promise<unknown>
  resume (node?: number): Promise<unknown>
}

export function startBroker (options?: BrokerOptions): Promise<Broker>
export function startCluster (options?: ClusterOptions): Promise<Cluster>
/** The error of a test that fails gets the broker's log and its summary. */
export function withBroker<T> (test: (broker: Broker) => T | Promise<T>): Promise<T>
export function withBroker<T> (options: BrokerOptions, test: (broker: Broker) => T | Promise<T>): Promise<T>
export function withCluster<T> (test: (cluster: Cluster) => T | Promise<T>): Promise<T>
export function withCluster<T> (options: ClusterOptions, test: (cluster: Cluster) => T | Promise<T>): Promise<T>
/** Brokers that run already, as in a container. `httpUrls` has one for each broker. */
export function attach (bootstrap: string, ...httpUrls: string[]): Controls
/** The path of `odradek`. */
export const program: string
