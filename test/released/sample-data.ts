/** One of everything that an agent stores, written and read through the HTTP API. Nothing in it expires or changes by itself. */
import assert from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { privateNetworkService } from '../../registry/src/model.ts'
import { type Host, until } from '../../registry/test/processes/cluster.ts'
import { tunnelHost, wireGuardKey } from '../../registry/test/store/network-samples.ts'
import { blog } from '../../registry/test/web/sample-projects.ts'

/** The answers of an agent, by path. */
export type Content = Record<string, unknown>

/** The agent of a host, with the token for its requests. */
export interface Target {
  host: Host
  token?: string
}

type Write = readonly [request: string, body?: unknown]

interface Kind {
  /** Writes with another `name` add to the data, or change a setting. */
  writes(name: string): readonly Write[]
  /** For each path, a text that its answer contains once the data is there. */
  reads(name: string): Readonly<Record<string, string>>
  /** Snapshot archives do not contain this kind of data. */
  isLocal?: true
}

const century = '876000h'
/** Nothing listens at the addresses of these checks. */
const failing = { Interval: '10h', Status: 'critical' }
const allBytes = Uint8Array.from({ length: 256 }, (_, at) => at)
const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const loginKeys = { JWTValidationPubKeys: [publicKey.export({ type: 'spki', format: 'pem' })] }
const networkService = {
  ID: `${privateNetworkService}-10.210.9.0`,
  Name: privateNetworkService,
  Port: 51821,
  Meta: { 'public-key': wireGuardKey(9) },
}

const service = (Name: string, Check: object, more = {}): Write => [
  'PUT /v1/agent/service/register',
  { Name, Port: 80, Check, ...more },
]

const database = (Node: string, Status: string) => ({
  Node,
  Address: '10.0.0.9',
  NodeMeta: { rack: '7' },
  Service: { Service: 'db', Port: 5432, Tags: ['primary'], Meta: { version: '15' } },
  Check: { Name: 'up', ServiceID: 'db', Status, Output: 'slow' },
})

const kinds: readonly Kind[] = [
  {
    writes: (name) => [
      [`PUT /v1/kv/${name}/empty`, ''],
      [`PUT /v1/kv/${name}/flags?flags=18446744073709551615`, 'text'],
      [`PUT /v1/kv/${name}/binary`, allBytes],
      [`PUT /v1/kv/${name}/größe/ %25?flags=1`, 'ünï'],
      [`PUT /v1/kv/${name}/large`, 'large'.repeat(100_000)],
      [`PUT /v1/kv/${name}/changed`, 'first'],
      [`PUT /v1/kv/${name}/changed`, 'second'],
      [`PUT /v1/kv/${name}/changed?cas=0`, 'refused'],
      [`PUT /v1/kv/${name}/deleted`, 'gone'],
      [`DELETE /v1/kv/${name}/deleted`],
      ['PUT /v1/txn', [{ KV: { Verb: 'set', Key: `${name}/txn`, Value: '/wAB', Flags: 7 } }]],
    ],
    reads: (name) => ({ [`/v1/kv/${name}/?recurse`]: '/wAB' }),
  },
  {
    writes: (name) => [
      ['PUT /v1/catalog/register', database(name, 'passing')],
      ['PUT /v1/catalog/register', database(name, 'warning')],
      ['PUT /v1/catalog/register', database(`${name}-removed`, 'critical')],
      ['PUT /v1/catalog/deregister', { Node: `${name}-removed` }],
      ['POST /v1/query', { Name: name, Service: { Service: 'db', Near: '_agent' }, DNS: { TTL: '5s' } }],
      ['PUT /v1/operator/autopilot/configuration', { CleanupDeadServers: false, MaxTrailingLogs: 77 }],
    ],
    reads: (name) => ({
      [`/v1/catalog/node/${name}`]: 'primary',
      [`/v1/health/node/${name}`]: 'warning',
      '/v1/catalog/service/db': name,
      '/v1/query': name,
      '/v1/operator/autopilot/configuration': '77',
      // `writeData` creates the session.
      [`/v1/session/node/${name}`]: 'holder',
    }),
  },
  {
    writes: (name) => [
      [
        'PUT /v1/coordinate/update',
        { Node: name, Coord: { Vec: [1, 0, 0, 0, 0, 0, 0, 0.5], Error: 1.5, Adjustment: 0, Height: 0.00001 } },
      ],
    ],
    reads: (name) => ({ [`/v1/coordinate/node/${name}`]: '1.5' }),
  },
  {
    writes: (name) => [
      service(`${name}-ttl`, { TTL: century }),
      [`PUT /v1/agent/check/warn/service:${name}-ttl?note=slow`],
      service(`${name}-http`, { HTTP: 'http://127.0.0.1:1/', Header: { A: ['b'] }, ...failing }),
      service(`${name}-tcp`, { TCP: '127.0.0.1:1', Timeout: '3s', ...failing }),
      service(`${name}-udp`, { UDP: '127.0.0.1:1', ...failing }),
      service(`${name}-grpc`, { GRPC: '127.0.0.1:1/a', GRPCUseTLS: true, ...failing }),
      service(`${name}-alias`, { AliasService: `${name}-tcp` }),
      service(`${name}-script`, { Args: ['sh', '-c', 'exit 2 # ü'], ...failing }),
      service(
        `${name}-full`,
        { TTL: century, Status: 'passing', DeregisterCriticalServiceAfter: '90m' },
        {
          Address: '10.0.0.5',
          Tags: ['a', 'ü'],
          Meta: { version: '1' },
          EnableTagOverride: true,
          Weights: { Passing: 3, Warning: 2 },
          TaggedAddresses: { wan: { Address: '198.18.0.5', Port: 8080 } },
        },
      ),
      [`PUT /v1/agent/service/maintenance/${name}-full?enable=true&reason=new%20disk`],
      ['PUT /v1/agent/check/register', { Name: `${name}-disk`, Notes: 'room', TTL: century, Status: 'passing' }],
    ],
    reads: (name) => ({
      '/v1/agent/services': `${name}-full`,
      '/v1/agent/checks': `${name}-disk`,
      [`/v1/health/checks/${name}-ttl`]: 'slow',
      [`/v1/health/checks/${name}-full`]: 'new disk',
    }),
    isLocal: true,
  },
  {
    writes: () => [],
    reads: (name) => ({
      [`/v1/rollcall/events?node=${name}`]: 'service-registered',
      [`/v1/rollcall/events?node=${name}-removed`]: 'service-registered',
    }),
    isLocal: true,
  },
  {
    writes: (name) => [
      ['PUT /v1/acl/policy', { Name: name, Rules: 'key "a" { policy = "read" }' }],
      ['PUT /v1/acl/role', { Name: name, Policies: [{ Name: name }] }],
      ['PUT /v1/acl/token', { Description: name, Roles: [{ Name: name }], ServiceIdentities: [{ ServiceName: 'db' }] }],
    ],
    reads: (name) => ({
      [`/v1/acl/policy/name/${name}`]: 'policy = ',
      [`/v1/acl/role/name/${name}`]: name,
      '/v1/acl/tokens?servicename=db': name,
    }),
  },
  {
    writes: () => [['PUT /v1/rollcall/names?scheme=both']],
    reads: () => ({ '/v1/rollcall/names': 'both' }),
  },
  {
    writes: () => [['PUT /v1/rollcall/default-checks?enable=false']],
    reads: () => ({ '/v1/rollcall/default-checks': 'false' }),
  },
  {
    writes: (name) => [
      [
        'PUT /v1/rollcall/notices/registrator',
        [{ Kind: 'container-refusal', Subject: `${name}-web-1`, Service: 'db', Since: '2026-01-01T00:00:00Z' }],
      ],
    ],
    reads: () => ({ '/v1/rollcall/status': '-web-1' }),
    isLocal: true,
  },
  {
    writes: (name) => [
      ['PUT /v1/acl/auth-method', { Name: name, Type: 'jwt', Config: loginKeys }],
      ['PUT /v1/acl/binding-rule', { AuthMethod: name, BindType: 'role', BindName: name }],
      ['PUT /v1/config', { Kind: 'service-defaults', Name: name, Protocol: 'http' }],
      [`PUT /v1/connect/intentions/exact?source=${name}&destination=db`, { Action: 'deny' }],
      [
        'PUT /v1/catalog/register',
        {
          Node: `${name}-eu`,
          Address: '10.0.0.10',
          Service: { Service: 'api', Ports: [{ Name: 'http', Port: 8080, Default: true }], Locality: { Region: 'eu' } },
        },
      ],
    ],
    reads: (name) => ({
      [`/v1/acl/auth-method/${name}`]: 'PUBLIC KEY',
      '/v1/acl/binding-rules': name,
      '/v1/config/service-defaults': name,
      '/v1/connect/intentions': name,
      [`/v1/catalog/node/${name}-eu`]: 'Region',
    }),
  },
  {
    writes: () => [
      // After a restart, only a host of the private network keeps its report.
      ['PUT /v1/agent/service/register', networkService],
      ['PUT /v1/rollcall/container-report', { projects: ['blog'], containers: blog().host3.slice(0, 1) }],
    ],
    reads: () => ({ '/v1/rollcall/container-report': 'postgres:15' }),
    isLocal: true,
  },
  {
    writes: (name) => [
      [`PUT /v1/rollcall/network/host/${name}`, tunnelHost(crc32(name), { Endpoint: '192.0.2.7:51820' })],
      [
        `PUT /v1/rollcall/network/device/${name}-phone`,
        { PublicKey: wireGuardKey(crc32(`${name}-phone`)), Host: name },
      ],
    ],
    reads: (name) => ({ '/v1/rollcall/network/peers': `${name}-phone` }),
    isLocal: true,
  },
]

/** Writes each kind of data, and waits until the agent shows it. */
export async function writeData(target: Target, name: string): Promise<void> {
  for (const kind of kinds) {
    for (const [request, body] of kind.writes(name)) await send(target, request, body)
  }
  const session = { Name: 'holder', Node: name, NodeChecks: [], TTL: '24h', Behavior: 'delete' }
  const { ID } = JSON.parse(await send(target, 'PUT /v1/session/create', session))
  await send(target, `PUT /v1/kv/${name}/lock?acquire=${ID}`, 'held')
  for (const [path, text] of kinds.flatMap((kind) => Object.entries(kind.reads(name)))) {
    await until(`${text} at ${path}`, async () => (await send(target, `GET ${path}`)).includes(text))
  }
}

/** The paths that show what `writeData` has written. */
export function pathsOf(names: readonly string[], source: 'data directory' | 'archive'): string[] {
  const stored = kinds.filter(({ isLocal }) => source === 'data directory' || !isLocal)
  return [...new Set(stored.flatMap((kind) => names.flatMap((name) => Object.keys(kind.reads(name)))))]
}

export async function readContent(target: Target, paths: readonly string[]): Promise<Content> {
  const content: Content = {}
  for (const path of paths) content[path] = storedPart(path, JSON.parse(await send(target, `GET ${path}`), exactValue))
  return content
}

/** Keeps all digits of large numbers, and replaces a long value with its checksum. */
function exactValue(key: string, value: unknown, context?: { source?: string }): unknown {
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) return context?.source
  if (typeof value === 'string' && value.length > 1000) return `${value.length} characters, CRC ${crc32(value)}`
  // The running build reports this version.
  return key === 'consul-version' ? undefined : value
}

/** Leaves out the parts of an answer that the running agent observes or words anew. */
function storedPart(path: string, answer: unknown): unknown {
  if (path === '/v1/agent/checks') {
    const checks = Object.values(answer as Record<string, { Type: string; Status?: string; Output?: string }>)
    for (const probe of checks.filter(({ Type }) => !['ttl', 'maintenance'].includes(Type))) {
      delete probe.Status
      delete probe.Output
    }
  }
  if (path === '/v1/rollcall/security') delete (answer as { Obstacles?: string[] }).Obstacles
  if (path === '/v1/rollcall/status') return [...new Set(JSON.stringify(answer).match(/\w+-web-1/g))]
  return answer
}

/** @param request the method and the path */
export async function send({ host, token }: Target, request: string, body?: unknown): Promise<string> {
  const [method = '', path = ''] = request.split(/ (.*)/)
  const isRaw = typeof body === 'string' || body instanceof Uint8Array
  const response = await fetch(`http://${host.address}:8500${path}`, {
    method,
    headers: token === undefined ? {} : { 'X-Consul-Token': token },
    ...(body !== undefined && { body: isRaw ? body : JSON.stringify(body) }),
  })
  const text = await response.text()
  assert.ok(response.ok, `${request}: ${response.status} ${text}`)
  return text
}

/** A server takes a snapshot of its state after this many writes. */
const snapshotEntries = 8192
const connections = 32

/** Writes one key until the server has taken a Raft snapshot. */
export async function causeSnapshot(host: Host): Promise<void> {
  await Promise.all(Array.from({ length: connections }, () => writeOften(host, snapshotEntries / connections)))
  const folder = join(host.dataDir, 'raft/snapshots')
  await until('a Raft snapshot', () => readdirSync(folder).some((name) => name.endsWith('.snapshot')))
}

/** Sends all requests at once on one connection, so that the disk is asked only a few times. */
async function writeOften({ address }: Host, count: number): Promise<void> {
  const socket = connect(8500, address)
  socket.write(`PUT /v1/kv/often HTTP/1.1\r\nHost: ${address}\r\nContent-Length: 1\r\n\r\nx`.repeat(count))
  let answers = ''
  for await (const bytes of socket) {
    answers += bytes
    if (answers.split('HTTP/1.1 200 ').length > count) return
  }
  assert.fail(`the connection ended after ${answers}`)
}
