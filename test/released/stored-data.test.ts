/** Today's build opens the data directories and the snapshot archive of every release, which `record-agents.ts` has recorded. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { minimumFormat } from '../../registry/src/format-versions.ts'
import { run } from '../../registry/test/processes/cluster.ts'
import { lost } from './differences.ts'
import { recorded, recordedFile, releases } from './releases.ts'
import { type Content, readContent, send, type Target } from './sample-data.ts'
import { layouts, StoredCluster, type StoredContent } from './stored-cluster.ts'

/** Answers may have more fields than before. Keys must be exactly the same, because clients rely on their indexes. */
function differences(expected: Content, actual: Content): string[] {
  const keyPaths = Object.keys(expected).filter((path) => path.startsWith('/v1/kv/'))
  const changed = keyPaths.filter((path) => !isDeepStrictEqual(expected[path], actual[path]))
  return [...lost(expected, actual, ''), ...changed.map((path) => `${path} is ${JSON.stringify(actual[path])}`)]
}

async function assertContent(target: Target, expected: Content): Promise<void> {
  assert.deepEqual(differences(expected, await readContent(target, Object.keys(expected))), [])
}

/** The leader raises the level by itself, before the first write. */
async function assertWritesAtMinimumLevel(cluster: StoredCluster): Promise<void> {
  for (const host of cluster.hosts) {
    const target = cluster.targetOf(host)
    await send(target, `PUT /v1/kv/new/${host.name}`, 'written')
    assert.equal(await send(cluster.first, `GET /v1/kv/new/${host.name}?raw&consistent`), 'written')
    assert.equal(JSON.parse(await send(target, 'GET /v1/rollcall/levels')).Level, minimumFormat)
  }
}

for (const { commit, version } of releases) {
  describe(`the agents' data of release ${version} (${commit})`, () => {
    for (const layout of layouts) {
      const stored = recorded(commit, `agents/${layout}`) as StoredContent | undefined
      // The first release cannot secure a cluster.
      if (layout === 'secured-server' && version === '0.1.0') continue

      it(`${layout}: starts with the same content, accepts writes at the minimum level, and starts again`, async () => {
        assert.ok(stored)
        await using cluster = await StoredCluster.create(layout, stored.token)
        cluster.unpack(recordedFile(commit, `agents/${layout}.tar.zst`))
        await cluster.start()
        await assertWritesAtMinimumLevel(cluster)
        await assertContent(cluster.first, stored.content)

        await cluster.kill()
        await cluster.start()
        await assertContent(cluster.first, stored.content)
        assert.equal(await send(cluster.first, 'GET /v1/kv/new/host1?raw'), 'written')
      })
    }

    it('one of three servers: is recovered alone, with the same keys and at the minimum level', async () => {
      const { token, content } = recorded(commit, 'agents/three-servers') as StoredContent
      await using cluster = await StoredCluster.create('three-servers', token)
      cluster.unpack(recordedFile(commit, 'agents/three-servers.tar.zst'))
      const [survivor] = cluster.hosts
      const { code, output } = await run(['recover', `-data-dir=${survivor.dataDir}`, '-yes'])
      assert.equal(code, 0, output)
      await cluster.start([survivor])
      assert.equal(await send(cluster.first, 'PUT /v1/kv/new/host1'), 'true')
      assert.equal(JSON.parse(await send(cluster.first, 'GET /v1/rollcall/levels')).Level, minimumFormat)
      const keys = Object.entries(content).filter(([request]) => request.includes('/v1/kv/'))
      assert.notDeepEqual(keys, [])
      await assertContent(cluster.first, Object.fromEntries(keys))
    })

    it('snapshot archive: is restored with the same content', async () => {
      const { token, content } = recorded(commit, 'agents/archive') as StoredContent
      await using cluster = await StoredCluster.create('one-server', token)
      await cluster.start()
      await send(cluster.first, 'PUT /v1/snapshot', readFileSync(recordedFile(commit, 'agents/archive.snap')))
      // A restore assigns new indexes.
      assert.deepEqual([...lost(content, await readContent(cluster.first, Object.keys(content)), '')], [])
    })
  })
}
