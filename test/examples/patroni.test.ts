/** PostgreSQL servers that fail over, with the configuration of compose/examples/patroni and the names that clients use. */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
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
/** The variables with which compose.yml protects the control API. */
const apiLogin = Object.fromEntries(
  readFileSync(join(root, 'compose/examples/patroni/compose.yml'), 'utf8')
    .matchAll(/(PATRONI_RESTAPI_(?:USERNAME|PASSWORD)): (.*)/g)
    .map(([, name, value = '']) => [name, value.includes('$') ? password : value]),
)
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
      ...apiLogin,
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

  it('another server takes over from a primary that is cut off, with every acknowledged row', async () => {
    const [first = '', ...others] = freshAddresses(3)
    try {
      start('host1', first)
      await until('there is a primary', async () => (await found('primary')).includes(first), patience)
      const reload = async (headers = {}) =>
        (await fetch(`http://${first}:8008/reload`, { method: 'POST', headers })).status
      assert.equal(await reload(), 401)
      assert.equal(await reload({ Authorization: `Basic ${btoa(`patroni:${password}`)}` }), 202)
      for (const [at, address] of others.entries()) start(`host${at + 2}`, address)
      const senders = (condition: string) =>
        query(first, `SELECT pid FROM pg_stat_replication WHERE ${condition}`).match(/\d+/g) ?? []
      await until('two replicas follow', () => senders(`state = 'streaming'`).length === 2, patience)
      await until('one replica is synchronous', () => senders(`sync_state = 'sync'`).length === 1, patience)
      await until(
        'Patroni has stored that replica',
        async () =>
          /"sync_standby": ?"host/.test(await (await host.http('GET', '/v1/kv/service/pg/sync?raw&token=root')).text()),
        patience,
      )
      query(first, 'CREATE TABLE visits AS SELECT 42 AS count')
      // From here on, the replicas receive nothing.
      const stopped = senders('true').map(Number)
      for (const pid of stopped) process.kill(pid, 'SIGSTOP')
      const insert = spawn('psql', ['-h', first, '-U', 'postgres', '-c', 'INSERT INTO visits VALUES (43)'], {
        env: { ...process.env, PGPASSWORD: password },
        stdio: 'ignore',
      })
      const ending = once(insert, 'exit')
      const isWaiting = () => query(first, `SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`) === '1'
      await until('the insert has ended or waits', () => insert.exitCode !== null || isWaiting(), patience)
      const postmaster = Number.parseInt(
        readFileSync(join(cluster.folder, 'postgres-host1/data/postmaster.pid'), 'utf8'),
        10,
      )
      const crash = servers.get(first)?.signal('SIGKILL')
      servers.delete(first)
      for (const pid of [postmaster, ...stopped]) process.kill(pid, 'SIGKILL')
      await crash
      const [status] = await ending
      const primary = await until(
        'a replica is the primary',
        async () => (await found('primary')).find((each) => each !== first),
        patience,
      )
      assert.deepEqual([status === 0, query(primary, 'SELECT min(count) FROM visits')], [false, '42'])
    } catch (error) {
      const said = [...servers.values()].map(({ output }) => output.split('\n').slice(-30).join('\n'))
      throw new Error(`${(error as Error).message}\n${said.join('\n\n')}`)
    }
  })
})
