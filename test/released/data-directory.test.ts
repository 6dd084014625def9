/** Today's build continues with the data directory of the previous release, and the previous release continues with it after a rollback. */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { crc32 } from 'node:zlib'
import { Cluster, type Host, Process, until } from '../../registry/test/processes/cluster.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { previousAgent } from './program.ts'
import { causeSnapshot } from './sample-data.ts'

const firstKey = 'pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s='
const secondKey = 'HS5lJ+XuTlYKWaeGYyG+/A=='

const service = (name: string, Check: object, more = {}) => ({ Name: name, Port: 80, Check, ...more })
/** Nobody answers there. */
const rare = { Interval: '10h', Status: 'critical' }

/** One of everything that an agent keeps. None of it changes by itself while the test runs. */
const writes: readonly [target: string, body: unknown][] = [
  ['/v1/kv/empty', ''],
  ['/v1/kv/flags?flags=18446744073709551615', 'text'],
  ['/v1/kv/binary', Uint8Array.from({ length: 256 }, (_, at) => at)],
  ['/v1/kv/größe/ %25?flags=1', 'ünï'],
  ['/v1/kv/large', 'large'.repeat(100_000)],
  ['/v1/txn', [{ KV: { Verb: 'set', Key: 'txn', Value: '/wAB', Flags: 7 } }]],
  ['/v1/agent/service/register', service('ttl', { TTL: '10h' })],
  ['/v1/agent/check/warn/service:ttl?note=slow', ''],
  ['/v1/agent/service/register', service('http', { HTTP: 'http://127.0.0.1:1/', Header: { A: ['b'] }, ...rare })],
  ['/v1/agent/service/register', service('tcp', { TCP: '127.0.0.1:1', Timeout: '3s', ...rare })],
  ['/v1/agent/service/register', service('udp', { UDP: '127.0.0.1:1', ...rare })],
  ['/v1/agent/service/register', service('grpc', { GRPC: '127.0.0.1:1/a', GRPCUseTLS: true, ...rare })],
  ['/v1/agent/service/register', service('script', { Args: ['sh', '-c', 'exit 2 # ü'], ...rare })],
  ['/v1/agent/service/register', service('docker', { DockerContainerID: 'a', Args: ['true'], ...rare })],
  ['/v1/agent/service/register', service('os', { OSService: 'sshd', ...rare })],
  ['/v1/agent/service/register', service('alias', { AliasService: 'tcp' })],
  [
    '/v1/agent/service/register',
    service(
      'full',
      { TTL: '10h', Status: 'passing', DeregisterCriticalServiceAfter: '90m' },
      {
        ID: 'full-1',
        Address: '10.0.0.5',
        Tags: ['a', 'ü'],
        Meta: { version: '1' },
        EnableTagOverride: true,
        Weights: { Passing: 3, Warning: 2 },
        TaggedAddresses: { wan: { Address: '198.18.0.5', Port: 8080 } },
      },
    ),
  ],
  ['/v1/agent/check/register', { ID: 'disk', Name: 'disk', Notes: 'room', TTL: '10h', Status: 'passing' }],
  ['/v1/agent/service/maintenance/full-1?enable=true&reason=new%20disk', ''],
  ['/v1/agent/maintenance?enable=true&reason=move', ''],
  [
    '/v1/catalog/register',
    {
      Node: 'outside',
      Address: '10.0.0.9',
      NodeMeta: { rack: '7' },
      Service: { Service: 'db', Port: 5432, Tags: ['a'] },
      Check: { Name: 'db', ServiceID: 'db', Status: 'critical', Output: 'no' },
    },
  ],
  [
    '/v1/coordinate/update',
    {
      Node: 'outside',
      Segment: '',
      Coord: { Vec: [1, 0, 0, 0, 0, 0, 0, 0.5], Error: 1.5, Adjustment: 0, Height: 0.00001 },
    },
  ],
  ['/v1/operator/autopilot/configuration', { CleanupDeadServers: false, MaxTrailingLogs: 77 }],
]

const reads = [
  '/v1/kv/?recurse',
  '/v1/kv/gone',
  '/v1/session/list',
  '/v1/catalog/nodes',
  '/v1/catalog/services',
  '/v1/catalog/service/full',
  '/v1/catalog/node/outside',
  '/v1/catalog/node/host1',
  '/v1/health/state/any',
  '/v1/agent/services',
  '/v1/agent/checks',
  '/v1/agent/members',
  '/v1/query',
  '/v1/coordinate/node/outside',
  '/v1/operator/autopilot/configuration',
  '/v1/operator/keyring',
  '/v1/operator/raft/configuration',
]

async function ask(host: Host, method: string, target: string, body?: unknown): Promise<string> {
  const isRaw = typeof body === 'string' || body instanceof Uint8Array || body === undefined
  const response = await fetch(`http://${host.address}:8500${target}`, {
    method,
    ...(body !== undefined && { body: isRaw ? body : JSON.stringify(body) }),
  })
  const text = await response.text()
  assert.ok(response.ok || (method === 'GET' && response.status === 404), `${method} ${target}: ${text}`)
  return text
}

type Answers = Record<string, string>

/**
 * The answers as text, in which numbers keep all their digits. The output and time of a failed probe are left out: on a
 * busy machine it may be a timeout the next time.
 */
async function answersOf(host: Host): Promise<Answers> {
  const answers = reads.map(async (path) => {
    const told = (await ask(host, 'GET', path))
      // Each start of a leader adds an entry to the log.
      .replace(/,"LastIndex":\d+/g, '')
      .replace(/"Output":"(?!slow)([^"\\]|\\.)*"/g, '"Output"')
      .replace(/("Output",(?:[^{}]|\{\})*?"ModifyIndex"):\d+/g, '$1')
    return [path, told.replace(/[A-Za-z0-9+/=]{100,}/g, (long) => `${long.length} characters, CRC ${crc32(long)}`)]
  })
  return Object.fromEntries(await Promise.all(answers))
}

/** Each side counts them by itself when a state is restored. */
const withoutIndexes = (answers: Answers): Answers =>
  Object.fromEntries(
    Object.entries(answers).map(([path, text]) => [path, text.replaceAll(/"(Create|Modify)Index":\d+/g, '""')]),
  )

/** Retries: right after a start, an agent may still be learning which members are alive. */
async function expectAnswers(host: Host, expected: Answers, normal = (answers: Answers) => answers) {
  let answers = {}
  await until(
    'the same answers',
    async () => {
      answers = normal(await answersOf(host))
      return isDeepStrictEqual(answers, normal(expected))
    },
    15_000,
  ).catch(() => assert.deepEqual(answers, normal(expected)))
}

async function archiveOf(host: Host): Promise<Uint8Array> {
  return new Uint8Array(await (await host.http('GET', '/v1/snapshot')).arrayBuffer())
}

/** The files of registrations, by name. */
function registrationsOf({ dataDir }: Host): Record<string, string> {
  const files = ['services', 'checks'].flatMap((folder) =>
    readdirSync(join(dataDir, folder)).map((name) => join(folder, name)),
  )
  return Object.fromEntries(
    files.filter((file) => file.endsWith('.json')).map((file) => [file, readFileSync(join(dataDir, file), 'utf8')]),
  )
}

async function writeEverything(host: Host): Promise<void> {
  for (const [target, body] of writes) await ask(host, 'PUT', target, body)
  const { ID } = JSON.parse(await ask(host, 'PUT', '/v1/session/create', { Name: 's', TTL: '24h', Behavior: 'delete' }))
  await ask(host, 'PUT', `/v1/kv/lock/${ID}?acquire=${ID}`, 'mine')
  // Another client changes the tags of a service, and the agent that has registered it lets them be.
  await until('the service in the catalog', async () =>
    /"full-1"/.test(await ask(host, 'GET', '/v1/catalog/node/host1')),
  )
  const service = await host.json<object>('/v1/agent/service/full-1')
  await ask(host, 'PUT', '/v1/catalog/register', {
    Node: 'host1',
    SkipNodeUpdate: true,
    Service: { ...service, Tags: ['changed'] },
  })
  await until('the statuses on the disk', () => /"slow"/.test(readFileSync(join(host.dataDir, 'checks/said'), 'utf8')))
  // The agent writes this file with a delay. If it is killed earlier, its next start puts the original tags back.
  const syncedTags = join(host.dataDir, 'services/told-tags')
  await until(
    'the tags on the disk',
    () => !existsSync(syncedTags) || /"full-1"/.test(readFileSync(syncedTags, 'utf8')),
  )
  await until('the coordinate', async () => (await ask(host, 'GET', '/v1/coordinate/node/outside')) !== '')
}

describe('the data directory of the previous release', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  after(() => cluster.end())

  const start = async (build: 'previous' | 'today') => {
    const own = [`-node=${host.name}`, `-bind=${host.address}`, `-client=${host.address}`, '-dns-port=-1']
    const more = ['-server', '-bootstrap', '-enable-script-checks', `-encrypt=${firstKey}`]
    const words = ['agent', ...own, `-data-dir=${host.dataDir}`, ...more]
    // The check of a container must not reach the Docker engine of this machine.
    const environment = { DOCKER_HOST: `unix://${cluster.folder}/docker.sock` }
    const agent = build === 'today' ? presentAgent : previousAgent()
    host.process = new Process([agent, ...words], process.execPath, environment)
    await until('a leader', async () => (await host.leader()) !== '')
  }

  it("is read by today's build, and by the previous release again", async () => {
    await start('previous')
    await causeSnapshot(host)
    await ask(host, 'POST', '/v1/operator/keyring', { Key: secondKey })
    await ask(host, 'PUT', '/v1/operator/keyring', { Key: secondKey })
    await ask(host, 'POST', '/v1/query', {
      Name: 'find',
      Service: { Service: 'web', Near: '_agent' },
      DNS: { TTL: '5s' },
    })
    await writeEverything(host)
    const before = await answersOf(host)
    const registrations = registrationsOf(host)
    const archive = await archiveOf(host)
    await host.process?.signal('SIGKILL')

    await start('today')
    await expectAnswers(host, before)
    await ask(host, 'PUT', '/v1/snapshot', archive)
    await expectAnswers(host, before, withoutIndexes)
    await writeEverything(host)
    assert.deepEqual(registrationsOf(host), registrations)
    const now = await answersOf(host)
    const archiveNow = await archiveOf(host)
    await host.process?.signal('SIGKILL')

    await start('previous')
    await expectAnswers(host, now)
    await ask(host, 'PUT', '/v1/snapshot', archiveNow)
    await expectAnswers(host, now, withoutIndexes)
    await host.process?.signal('SIGKILL')
  })
})
