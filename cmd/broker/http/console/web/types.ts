// The JSON of /api/v1/, for the type checker only. Times are milliseconds since 1970; null is unknown.

/** Whatever lit-html can render. */
export type View = unknown;

export interface Session { user: string | null; needs_login: boolean; version: string; commit: string; node_id: number; cluster_id: string; now: number; has_schemas: boolean }

export interface Listener { name: string; protocol: string; mechanisms: string[]; bootstrap: string; ca_file: string | null; note: string | null }
/** `url` is null if the system has chosen the port. */
export interface SchemaRegistry { url: string }
export interface Client {
  client_id: string; host: string; software: string; version: string; principal: string; listener: string;
  connections: number; since: number; groups: string[];
}
export interface MissingTopic { topic: string; client_id: string; host: string; count: number; last: number; created: boolean; similar: string | null }
export interface Clients { node_id: number; total: number; clients: Client[]; missing_topics: MissingTopic[] }

interface TopicFigures {
  name: string; internal: boolean; records: number | null; bytes: number | null; records_per_s: number | null; bytes_per_s: number | null;
}
export interface TopicRow extends TopicFigures { partitions: number; replication_factor: number; under_replicated: number; offline: number }
export interface Replicas { partition: number; leader: number | null; replicas: number[]; isr: number[]; suspect: number[] }
export interface Partition extends Replicas { start: number | null; end: number | null; stable_end: number | null; bytes: number | null }
export interface Config { name: string; value: string | null; is_default: boolean; source: string; documentation: string | null }
/** The worst come first. `problem_count` includes those that are left out. */
export interface Problems { problems: string[]; problem_count: number }
export interface Topic extends TopicFigures, Problems {
  id: string; down: number[]; partitions: Partition[]; configs: Config[]; groups: string[]; has_all_groups: boolean;
}

/** A key or a value. It has `text` if it is UTF-8, else `base64`. `cut`: this is only the beginning. */
export interface Data { size: number; text?: string; base64?: string; cut?: boolean; decoded?: Data & { schema: string; type: string }; decode_error?: string }
export interface KafkaRecord {
  partition: number; offset: number; timestamp: number; key: Data | null; value: Data | null;
  headers: { key: string; key_cut?: boolean; value: Data | null }[]; header_count: number;
  transaction?: 'committed' | 'aborted' | 'open' | 'unknown';
}
export interface RecordStep { records: KafkaRecord[]; before: string; after: string; scanned: number; advanced: number; remaining: number; offline: number[] }
export interface Written { partition: number; offset: number; partitioner?: string }

export interface SubjectRow { name: string; type: string; version: number; id: number }
export interface SchemaVersion {
  version: number; id: number; schemaType?: string; schema: string; references?: { name: string; subject: string; version: number }[];
  metadata?: unknown; ruleSet?: unknown;
}
export interface Subject { versions: number[]; shown: SchemaVersion; previous: SchemaVersion | null; compatibility: string | null; messages: string[] }

export interface GroupRow { id: string; type: string; state: string; members: number | null; topics: string[]; lag: number | null }
export interface TopicPartition { topic: string; partition: number }
export interface Member { id: string; instance_id: string | null; client_id: string; host: string; subscription: string[]; assignment: TopicPartition[] }
export interface GroupPartition extends TopicPartition {
  committed: number | null; start: number | null; end: number | null; lag: number | null; member: string | null; client_id: string | null;
}
export interface Finding { kind: string; text: string; topic: string | null; member: string | null; similar: string | null }
export interface LagSample { time: number; lag: number }
export interface Group {
  id: string; type: string; state: string; assignor: string | null; coordinator: number | null; lag: number | null;
  members: Member[]; partitions: GroupPartition[]; history: LagSample[]; findings: Finding[];
}
export interface Reset { members: number; left_out: string[]; partitions: (TopicPartition & { committed: number | null; target: number; lag: number | null })[] }

export interface HeldPartition extends TopicPartition { first_offset: number | null; held_back: number | null }
export interface Transaction {
  transactional_id: string | null; producer_id: number; producer_epoch: number; state: string; start: number | null;
  timeout_ms: number | null; hanging: boolean; partitions: HeldPartition[];
}

export type Verdict = 'ok' | 'unknown' | 'refused';
export interface ReportedClient {
  client_id_pattern: string; client_ids: string[]; legacy_client_ids: string[]; software_name: string | null; software_version: string | null;
  verdict: Verdict; findings: { verdict: Verdict; text: string }[];
  request_count: number; requests: { api: string; version: number; count: number; verdict: Verdict }[];
  error_count: number; errors: { api: string | null; error: string; detail: string | null; count: number }[];
}
export interface Finding { kind: string; certain_loss: boolean; text: string; remedy: string }
export interface Report {
  as_version: string | null; verdict: Verdict; summary: string; notes: string[]; findings: Finding[];
  brokers: { node_id: number; state: 'recording' | 'off' | 'not_read' }[]; clients: ReportedClient[];
}

export interface Broker { id: number; address: string; rack: string | null; fenced: boolean; leaders: number; replicas: number }
export interface Quorum { leader: number; epoch: number; high_watermark: number; nodes: { id: number; role: string; end: number | null; lag: number | null }[] }
export interface Cluster extends Problems {
  cluster_id: string; node_id: number; brokers: Broker[]; down: number[]; partitions: number; notes: string[];
  unhealthy: (Replicas & { topic: string })[]; unhealthy_count: number; quorum: Quorum | null;
}
