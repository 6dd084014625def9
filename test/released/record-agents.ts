/** Records the data directories and the snapshot archive that this build writes, and the content that it reads from them after a restart. */
import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Host, run, until } from '../../registry/test/processes/cluster.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { untilSaved } from '../../registry/test/processes/saved-state.ts'
import { causeSnapshot, pathsOf, readContent, send, writeData } from './sample-data.ts'
import { type Layout, StoredCluster, type StoredContent } from './stored-cluster.ts'

const managementToken = '00000000-0000-4000-a000-00000000000f'

export async function recordAgents(folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true })
  await recordThreeServers(folder)
  await recordOneServer(folder)
  await recordArchiveContent(folder)
  await recordSecuredServer(folder)
}

async function recordThreeServers(folder: string): Promise<void> {
  await using cluster = await StoredCluster.create('three-servers', managementToken)
  await cluster.start()
  await writeData(cluster.first, 'logged')
  await untilSaved(cluster.hosts)
  await save(cluster, 'three-servers', folder, pathsOf(['logged'], 'data directory'))
}

async function recordOneServer(folder: string): Promise<void> {
  await using cluster = await StoredCluster.create('one-server', managementToken)
  const [host] = cluster.hosts
  await cluster.start()
  await writeData(cluster.first, 'compacted')
  await causeSnapshot(host)
  await writeData(cluster.first, 'logged')
  const archive = await host.http('GET', `/v1/snapshot?token=${managementToken}`)
  writeFileSync(join(folder, 'archive.snap'), await archive.bytes())
  await save(cluster, 'one-server', folder, pathsOf(['compacted', 'logged'], 'data directory'))
}

async function recordArchiveContent(folder: string): Promise<void> {
  await using cluster = await StoredCluster.create('one-server', managementToken)
  await cluster.start()
  await send(cluster.first, 'PUT /v1/snapshot', readFileSync(join(folder, 'archive.snap')))
  await writeContent(cluster, join(folder, 'archive.json'), pathsOf(['compacted', 'logged'], 'archive'))
}

async function recordSecuredServer(folder: string): Promise<void> {
  await using cluster = await StoredCluster.create('secured-server')
  await cluster.start()
  const address = { CONSUL_HTTP_ADDR: `${cluster.hosts[0].address}:8500` }
  const { code, output } = await run([presentAgent, 'secure'], process.execPath, address)
  assert.equal(code, 0, output)
  cluster.token = /^Management token.*: (.*)$/m.exec(output)?.[1] ?? assert.fail(output)
  await send(cluster.first, 'PUT /v1/kv/secured', 'kept')
  const paths = ['/v1/kv/secured', '/v1/rollcall/security', '/v1/acl/token/self', '/v1/operator/keyring']
  await save(cluster, 'secured-server', folder, paths)
}

/** Kills the servers, so that the next start replays the log. */
async function save(cluster: StoredCluster, layout: Layout, folder: string, paths: string[]): Promise<void> {
  if (layout !== 'secured-server') {
    const reports = join(cluster.hosts[0].dataDir, 'checks/said')
    await until('the reports of checks on the disk', () => /logged-ttl.*slow/s.test(readFileSync(reports, 'utf8')))
    await until('the report of containers in the log', async () =>
      (await send(cluster.first, 'GET /v1/rollcall/projects')).includes('postgres:15'),
    )
  }
  await send(cluster.first, 'PUT /v1/kv/last-write', 'last')
  await until('all writes on the disks', () => cluster.hosts.every(hasLastWrite))
  await cluster.kill()
  cluster.pack(join(folder, `${layout}.tar.zst`))
  await cluster.start()
  await writeContent(cluster, join(folder, `${layout}.json`), paths)
}

function hasLastWrite({ dataDir }: Host): boolean {
  const log = join(dataDir, 'raft/wal')
  return readdirSync(log).some((name) => readFileSync(join(log, name)).includes('last-write'))
}

async function writeContent(cluster: StoredCluster, file: string, paths: readonly string[]): Promise<void> {
  const { token, first } = cluster
  const stored: StoredContent = { ...(token !== undefined && { token }), content: await readContent(first, paths) }
  writeFileSync(file, `${JSON.stringify(stored, null, 1)}\n`)
}
