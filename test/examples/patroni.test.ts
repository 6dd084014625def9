/** PostgreSQL servers that fail over, with the configuration of compose/examples/patroni and the names that clients use. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmodSync, copyFileSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster, freshAddresses, Process } from '../../registry/test/processes/cluster.ts'
import { root } from '../architecture/source.ts'
import { until } from '../until.ts'

const program = '/usr/bin/patroni'
/** The programs of any PostgreSQL release that the system has. */
const binaries = globSync('/usr/lib/postgresql/*/bin').at(-1)
const password = 'a password'
const patience = 90_000
/** PostgreSQL refuses to run as root. */
const user = process.getuid?.() === 0 ? ['--reuid=postgres', '--regid=postgres', '--clear-groups'] : []

/** The rights that the page of the examples gives to Patroni. */
const rules = /-name=patroni -rules='([^']+)'/.exec(readFileSync(join(root, 'compose/examples/README.md'), 'utf8'))?.[1]
const acl = { enabled: true, default_policy: 'deny', tokens: { initial_management: 'root' } }

interface Entry {
  Service: { Address: string; Port: number }
}

describe('the example of PostgreSQL with Patroni', () => {
  const cluster = new Cluster(1)
  const host = cluster.host(1)
  const servers = new Map<string, Process>()
  let token = ''

  const start = (name: string, address: string) => {
    const home = join(cluster.folder, `postgres-${name}`)
    mkdirSync(home)
    // Other users than root may not read a clone in the home of root.
    const file = join(home, 'patroni.yml')
    copyFileSync(join(root, 'compose/examples/patroni/patroni.yml'), file)
    if (user.length > 0) assert.equal(spawnSync('chown', ['postgres:postgres', home]).status, 0)
    const variables = {
      HOME: home,
      PATRONI_NAME: name,
      PATRONI_CONSUL_HOST: `${host.address}:8500`,
      PATRONI_CONSUL_TOKEN: token,
      PATRONI_POSTGRESQL_LISTEN: `${address}:5432`,
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: `${address}:5432`,
      PATRONI_POSTGRESQL_BIN_DIR: binaries ?? '',
      PATRONI_POSTGRESQL_DATA_DIR: join(home, 'data'),
      PATRONI_RESTAPI_LISTEN: `${address}:8008`,
      PATRONI_RESTAPI_CONNECT_ADDRESS: `${address}:8008`,
      PATRONI_SUPERUSER_PASSWORD: password,
      PATRONI_REPLICATION_PASSWORD: password,
    }
    servers.set(address, new Process([...user, program, file], 'setpriv', variables, home))
  }
  /** Where DNS leads clients with `primary.pg.service.consul`. */
  const found = async (role: string) => {
    const entries = await host.json<Entry[]>(`/v1/health/service/pg?passing&tag=${role}&token=root`)
    return entries.map(({ Service }) => Service.Address)
  }
  const query = (address: string, statement: string) => {
    const words = ['-h', address, '-U', 'postgres', '-Atc', statement, 'postgres']
    const { status, stdout, stderr } = spawnSync('psql', words, {
      env: { ...process.env, PGPASSWORD: password },
      encoding: 'utf8',
    })
    assert.equal(status, 0, stderr)
    return stdout.trim()
  }

  before(async function () {
    if (!existsSync(program) || binaries === undefined) return this.skip()
    chmodSync(cluster.folder, 0o755)
    const settings = join(cluster.folder, 'acl.json')
    writeFileSync(settings, JSON.stringify({ acl }))
    host.start('-server', '-bootstrap-expect=1', `-config-file=${settings}`)
    const write = async (path: string, body: object) =>
      (await host.http('PUT', `/v1/acl/${path}?token=root`, JSON.stringify(body))).json()
    await until('tokens can be made', () => write('policy', { Name: 'patroni', Rules: rules }).catch(() => undefined))
    const made = (await write('token', { Policies: [{ Name: 'patroni' }] })) as { SecretID: string }
    token = made.SecretID
  })
  after(async () => {
    await Promise.all([...servers.values()].map((server) => server.signal('SIGTERM')))
    await cluster.end()
  })

  it('another server takes over when the primary stops, with its data', async () => {
    const [first = '', second = ''] = freshAddresses(2)
    try {
      start('host1', first)
      await until('there is a primary', async () => (await found('primary')).includes(first), patience)
      start('host2', second)
      await until('there is a replica', async () => (await found('replica')).includes(second), patience)
      query(first, 'CREATE TABLE visits AS SELECT 42 AS count')
      // It is registered before it follows the primary, and would lose what it has not received.
      await until('the replica has it', () => query(second, 'SELECT count FROM visits') === '42', patience)
      await servers.get(first)?.signal('SIGTERM')
      // Patroni takes the former one's entry away when that has ended, which may be a moment later.
      await until('the replica is the primary', async () => (await found('primary')).join() === second, patience)
      assert.equal(query(second, 'SELECT count FROM visits'), '42')
    } catch (error) {
      const said = [...servers.values()].map(({ output }) => output.split('\n').slice(-30).join('\n'))
      throw new Error(`${(error as Error).message}\n${said.join('\n\n')}`)
    }
  })
})
