import assert from 'node:assert/strict'
import { existsSync, linkSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Cluster, type Host, Process, program, run, until } from './cluster.ts'

describe('backups of a cluster, as processes', () => {
  const cluster = new Cluster(3)
  const [one, two, three] = cluster.hosts as [Host, Host, Host]
  const file = join(cluster.folder, 'backup.snap')
  const at = (host: Host) => `-http-addr=${host.address}:8500`
  /** Enough keys that a restore takes a while. */
  const keys = 250
  const value = (key: number) => `${key} `.repeat(1200)

  before(async () => {
    await cluster.begin()
    await one.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'web', Port: 80 }))
    for (let key = 0; key < keys; key += 50) {
      const operations = Array.from({ length: 50 }, (_, next) => ({
        KV: { Verb: 'set', Key: `k/${key + next}`, Value: btoa(value(key + next)) },
      }))
      for (let first = 0; first < 50; first += 25) {
        await two.http('PUT', '/v1/txn', JSON.stringify(operations.slice(first, first + 25)))
      }
    }
  })
  after(() => cluster.end())
  afterEach(function () {
    if (this.currentTest?.state !== 'failed') return
    for (const { name, process } of cluster.hosts) console.log(`--- ${name}\n${process?.output.slice(-4000)}`)
  })

  const kept = async (host: Host) => {
    const pairs = await host.json<{ Key: string; Value: string }[]>('/v1/kv/?recurse&stale')
    return pairs.map(({ Key, Value }) => `${Key}=${Value}`).join('\n')
  }

  it('leave an older backup unchanged that is a hard link to the same file', async () => {
    const [latest, older] = [join(cluster.folder, 'latest'), join(cluster.folder, 'older')]
    writeFileSync(older, 'the older backup')
    linkSync(older, latest)
    assert.equal((await run(['snapshot', 'save', at(three), latest])).code, 0)
    assert.ok(readFileSync(older, 'utf8') === 'the older backup', 'the older backup was overwritten')
  })

  it('are whole, or there is none', async () => {
    const saved = await run(['snapshot', 'save', at(three), file])
    assert.match(saved.output, /^Saved and verified snapshot to index \d+\n.*\d kB.*\d s.*\n$/)
    const inspected = await run(['snapshot', 'inspect', file])
    assert.match(
      inspected.output,
      /^ID {11}\d+-\d+-\d+\nSize {9}\d+\nIndex {8}\d+\nTerm {9}\d+\nVersion {6}1\n\n Type +Count +Size\n/,
    )
    const json = JSON.parse((await run(['snapshot', 'inspect', '-format=json', file])).output)
    assert.equal(json.Meta.Version, 1)

    const damaged = join(cluster.folder, 'damaged.snap')
    const whole = readFileSync(file)
    writeFileSync(damaged, whole.subarray(0, whole.length / 2))
    const refused = 'failed to read snapshot file: failed to read or write snapshot data: unexpected EOF'
    assert.deepEqual(await run(['snapshot', 'inspect', damaged]), {
      code: 1,
      output: `Error verifying snapshot: ${refused}\n`,
    })
    assert.deepEqual(await run(['snapshot', 'restore', at(one), damaged]), {
      code: 1,
      output: `Error restoring snapshot: Unexpected response code: 500 (${refused})\n`,
    })
    const lost = join(cluster.folder, 'lost.snap')
    const failed = await run(['snapshot', 'save', at(one), '-datacenter=nowhere', lost])
    assert.deepEqual(
      [failed.code, existsSync(lost), readdirSync(dirname(lost)).filter((name) => name.endsWith('.tmp'))],
      [1, false, []],
    )
    const nameless = await run(['snapshot', 'save'])
    assert.equal(nameless.code, 1)
    assert.match(nameless.output, /^Missing FILE argument\nUsage: registry snapshot save .*\n$/)
  })

  it('come back on all servers, also when the leader dies while they do, and agents add what they have', async () => {
    const before = await kept(one)
    await two.http('DELETE', '/v1/kv/k/?recurse')
    await two.put('after', 'the backup')
    await one.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'newer', Port: 81 }))
    const leader = await cluster.settled()
    const other = cluster.hosts.find((host) => host !== leader) as Host
    const index = async () =>
      Number(
        (await other.json<{ Stats: { raft: { applied_index: string } } }>('/v1/agent/self')).Stats.raft.applied_index,
      )
    const begun = await index()
    const restoring = new Process(['snapshot', 'restore', at(other), file], program)
    await until('some parts in the log', async () => (await index()) > begun + 3)
    await leader?.process?.killNow()
    const { code } = await restoring.ended
    assert.deepEqual([code, restoring.output], [0, 'Restored snapshot\n'])
    await other.put('new', 'after the restore')
    leader?.start('-server', `-join=${other.advertised}`)
    await cluster.settled()
    for (const host of cluster.hosts) {
      assert.equal(await host.get('new', '&consistent'), 'after the restore')
      assert.equal(await host.get('after'), undefined)
    }
    await other.http('DELETE', '/v1/kv/new')
    // A follower may not have heard of the deletion yet.
    for (const host of cluster.hosts) await until('all keys, and no other', async () => (await kept(host)) === before)
    const services = async () => Object.keys(await other.json('/v1/catalog/services')).join()
    await until('what is registered now', async () => (await services()) === 'consul,newer,web')
  })
})
