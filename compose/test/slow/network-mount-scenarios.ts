/** The scenarios of `network-mounts.test.ts`. Run this file in a new mount namespace, and pass the title of a scenario. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { copyMoment, type ServiceCopy } from 'rollcall-recovery/backups/moment-copy'
import { ResticProgram } from 'rollcall-recovery/restic/restic'
import { Stagings } from 'rollcall-recovery/staging/staging'
import { assertMentions } from '../../../test/mentions.ts'
import { database } from '../backup-bench.ts'
import { FailoverBench } from '../failover-bench.ts'
import { put, read } from '../file-site.ts'

const mountPoints: string[] = []

/** Mounts a FUSE file system without a server. */
function hang(point: string): void {
  fs.mkdirSync(point, { recursive: true })
  const words = ['-ict', 'fuse', '-o', 'fd=3,rootmode=40000,user_id=0,group_id=0', 'nas', point]
  execFileSync('mount', words, { stdio: ['ignore', 'inherit', 'inherit', fs.openSync('/dev/fuse', 'r+')] })
  mountPoints.push(point)
}

const leavesOutInnerMount = (pauseMax: number) => async (bench: FailoverBench) => {
  assert.equal(await bench.deploy({ db: database() }), 0, bench.report())
  const root = bench.rootOf('host2')
  put(`${root}/volumes/shop_rows/_data`, { rows: 'saved', 'files/local': 'x'.repeat(100_000) })
  hang(`${root}/volumes/shop_rows/_data/files/my [nas]`)
  const context = { ...bench.contextOf('host2'), restic: new ResticProgram() }
  const repository = { title: 'disk', url: `${root}/repository`, password: 'password' }
  const job = { ...context.files.plan('shop')!.jobs[0]!, pauseMax }
  const { services } = await copyMoment(context, new Stagings(context), [job], {
    isBeforeUpdate: false,
    nextCounter: () => 1,
  })
  const { upload, skipped, bytes } = services.get(job) as ServiceCopy
  await context.restic.prepare(repository)
  await context.restic.upload(repository, upload)
  assert.deepEqual([skipped.length, bytes >= 100_000], [1, true])
  assertMentions(skipped, 'files/my [nas]', 'network mount')
  const [snapshot] = await context.restic.list(repository)
  await context.restic.download(repository, snapshot!.id, 'rows', `${root}/restored`)
  assert.deepEqual(read(`${root}/restored/_data`), { rows: 'saved', 'files/local': 'x'.repeat(100_000) })
}

export const scenarios: Record<string, (bench: FailoverBench) => Promise<void>> = {
  async 'of another container holds up neither a backup nor a takeover'(bench) {
    const labels = { 'rollcall.failover': 'exclusive', 'rollcall.backup': '5m', 'rollcall.max-data-loss': '15m' }
    assert.equal(await bench.deploy({ db: database({ ...labels, 'rollcall.host': 'host2,host3' }) }), 0, bench.report())
    for (const host of ['host2', 'host3']) {
      const Binds = ['/mnt/nas/films:/films', '/music:/music']
      bench.engineOf(host).create('media', { Image: 'media', Labels: {}, HostConfig: { Binds } })
      fs.symlinkSync('/mnt/nas/music', `${bench.rootOf(host)}/music`)
      hang(`${bench.rootOf(host)}/mnt/nas`)
    }
    bench.write('host2', 'saved')
    assert.equal(await bench.type('backup now shop'), 0, bench.report())
    await bench.pass(7)
    bench.cutPower('host2')
    await bench.pass(185)
    assert.deepEqual([bench.running('db'), bench.contents('host3')], [['host3 v1'], ['saved', 'saved']])
  },

  async 'of the service is left out of its backup'(bench) {
    assert.equal(await bench.deploy({ db: database() }), 0, bench.report())
    bench.containerOn('host2')!.Mounts.push({ Type: 'bind', Source: '/mnt/nas/dumps', Destination: '/dumps', RW: true })
    const volume = { Type: 'volume', Name: 'nfs', Source: '/nfs/_data', Destination: '/nfs', RW: true }
    bench.containerOn('host2')!.Mounts.push(volume)
    for (const point of ['/mnt/nas', volume.Source]) hang(bench.rootOf('host2') + point)
    // Docker may touch a volume that it is asked about.
    bench.engineOf('host2').failing = /^GET \/volumes\/nfs/
    const outcomes = await bench.processes.get('host2')!.process.requests.backUpNow(['shop.db'], false)
    const { failures, skipped } = outcomes['shop.db']!
    assert.deepEqual(failures, { host1: '' })
    assertMentions(skipped, '/mnt/nas/dumps', 'network mount', 'the volume nfs')
  },

  'inside a volume is left out of a frozen copy': leavesOutInnerMount(60_000),
  'inside a volume is left out of a backup without a pause': leavesOutInnerMount(0),
}

if (import.meta.main) {
  const bench = new FailoverBench()
  try {
    await scenarios[process.argv[2]!]!(bench)
    console.log('passed')
  } finally {
    for (const point of mountPoints) execFileSync('umount', ['-cl', point])
    bench.close()
  }
}
