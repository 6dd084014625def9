/** The HTTP API needs two things besides the agent: settings of the configuration, and services of the process. */
import type { Telemetry } from '../agent/metrics/telemetry.ts'
import type { NameResolutionShape, ServiceQuestion } from '../api/name-resolution.ts'
import type { OwnFacts } from '../diagnosis/own-facts.ts'
import type { Clock, Compression, Log, LogLevel } from '../io/io.ts'
import type { HostFacts } from '../io/node-host.ts'
import type { Random } from '../io/random.ts'
import type { Millis } from '../model.ts'
import { bodyLimitDefault } from './body.ts'
import type { RequestRates } from './request-limit.ts'
import type { RequestTimes } from './request-times.ts'

export interface HttpSettings {
  /** Registrations over HTTP may contain script checks (`enable_script_checks`). */
  remoteScripts: boolean
  /** Indents all JSON, as Consul does under `-dev`; otherwise only with `?pretty`. */
  pretty: boolean
  /** The wait of blocking queries without `?wait`. */
  waitDefault: Millis
  /** The longest wait of a blocking query. */
  waitMax: Millis
  /** `limits.kv_max_value_size` and `limits.txn_max_req_len`, in bytes. */
  bodies: { value: number; transaction: number }
  /** Replaces addresses of nodes and services of other datacenters by their WAN addresses (`translate_wan_addrs`). */
  translateWanAddresses: boolean
  sessionTtlMin: Millis
  /** `default_intention_policy`; absent: the default policy of access control. */
  defaultIntentionPolicy?: 'allow' | 'deny' | undefined
  /** `http_config.response_headers`, for every response of an endpoint. */
  responseHeaders: Readonly<Record<string, string>>
  /** `http_config.block_endpoints`: prefixes of paths that are refused with 403. */
  blockEndpoints: readonly string[]
  /** `limits.request_limits`; absent: no limit. */
  rates?: RequestRates | undefined
  /** `http_config.allow_write_http_from`: whether a client at that address may write. Absent: all may. */
  mayWrite?: ((address: string) => boolean) | undefined
  /** The names besides addresses and `localhost` under which a browser may use the API of an unsecured agent. */
  hostNames: readonly string[]
  /** `http_config.use_cache`; when false, `?cached` has no effect. */
  useCache: boolean
}

/** Consul's defaults. */
export const httpSettingsDefault: HttpSettings = {
  remoteScripts: false,
  pretty: false,
  waitDefault: 300_000,
  waitMax: 600_000,
  bodies: { value: bodyLimitDefault, transaction: bodyLimitDefault },
  translateWanAddresses: false,
  sessionTtlMin: 10_000,
  responseHeaders: {},
  blockEndpoints: [],
  hostNames: [],
  useCache: true,
}

/** The API inside a process, for watches and tests, lacks the optional services. Endpoints that need one then refuse. */
export interface HttpServices {
  clock: Clock
  /** Spreads the end of long polls, and makes ids. */
  random: Random
  log: Log
  /** Reloads the configuration. @throws Refused */
  reload?: () => Promise<void>
  logs?: LogFeed
  telemetry?: Telemetry
  host?: () => Promise<HostFacts>
  requestTimes?: RequestTimes
  facts?: OwnFacts
  /** Sends a message and returns the answer of its receiver. @throws Refused */
  testNotification?: () => Promise<{ status: number; text: string }>
  /** Asks DNS for a service, as a client of the DNS port would. */
  resolveService?: (question: ServiceQuestion) => Promise<NameResolutionShape>
  /** The agent is about to stop: blocking queries return the present result. */
  isStopping?: () => boolean
  /** A blocking query that was woken awaits this before it reads the store again (`turns.ts`). */
  wakeTurn?: () => Promise<void>
  /** Long work awaits this every few milliseconds (`turns.ts`). */
  sliceTurn?: () => Promise<void>
  /** Corrects the number of parked queries by those that share another one's poll, which the agent does not see. */
  addParkedQueries?: (more: number) => void
  /** Compresses a response; if absent, responses are not compressed. */
  gzip?: (body: string | Uint8Array) => Promise<Uint8Array>
  /** Streaming compression, for snapshots and long lists. */
  compression?: Compression
}

export interface LogEntry {
  level: LogLevel
  area: string
  message: string
  fields: Record<string, unknown>
  /** The entry's time: RFC 3339 in UTC, with milliseconds. */
  at: string
}

export interface LogSubscriber {
  level: LogLevel
  /** Must not log, nor keep a reference to anything in `fields`. */
  receive(entry: LogEntry): void
  /** The feed has ended. */
  ended(): void
}

export interface LogFeed {
  /** Delivers new entries from the subscriber's level on, whatever the level of the log itself. @returns the unsubscribe function */
  subscribe(subscriber: LogSubscriber): () => void
  /** The last entries of the log itself, from this level on; a few hundred are kept. Oldest first. */
  latest(count: number, level: LogLevel): LogEntry[]
}
