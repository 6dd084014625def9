/** A host returns to a snapshot of its disk, so the repositories have backups that the host does not remember. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { BackupCounter } from 'rollcall-recovery/backups/backup-counter'
import { assertMentions } from '../../test/mentions.ts'
import { target } from './project-bench.ts'
import { UnitBench } from './unit-bench.ts'

const minute = 60_000
const hour = 60 * minute
const db = { image: 'db:1', volumes: ['rows:/rows'] }

describe('a host that returns to an earlier disk', () => {
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = { backup: '1h' }
  })
  afterEach(() => bench.close())

  const write = (content: string) => bench.writeFile('db', '/rows/file', content)
  const counter = () => new BackupCounter(bench.contextOf('host1').files, 'shop').value
  const failures = async () => (await bench.reports()).flatMap(({ failure }) => failure || [])

  async function backUp(content: string, times = 1, interval = hour): Promise<void> {
    write(content)
    for (let count = 0; count < times; count++) await bench.advance(interval)
  }

  /** @returns a function that puts these files of host1 back */
  function saveDisk(paths = ['counters', 'history.json', 'plans']): () => void {
    const { directory } = bench.contextOf('host1').files
    const saved = bench.rootOf('saved')
    for (const path of paths) fs.cpSync(`${directory}/${path}`, `${saved}/${path}`, { recursive: true })
    return () => fs.cpSync(saved, directory, { recursive: true })
  }

  async function reboot(putBack: () => void): Promise<void> {
    bench.cutPower('host1')
    putBack()
    await bench.boot('host1')
  }

  /** The host has made four backups that its disk does not know. */
  async function discardBackups(): Promise<void> {
    await backUp('good')
    const putBack = saveDisk()
    await backUp('discarded', 4)
    await reboot(putBack)
  }

  async function restoredAfterLoss(): Promise<string | undefined> {
    bench.restic.intercept = () => {}
    bench.cutPower('host1')
    await bench.expect('abandon --yes --restore host1')
    return bench.readFile('db', '/rows/file')
  }

  function cutOff(title: string): void {
    bench.restic.intercept = (call) => call.endsWith(` ${title}`) && Promise.reject(new Error('no route'))
  }

  /** Changes a tag of the receiver's only snapshot, in a copy of that snapshot. */
  function forge(tags: Record<string, number | string>): string {
    const [path = ''] = fs.globSync(`${bench.contextOf('host2').files.repositories}/shop.db/snapshots/*`)
    const snapshot = JSON.parse(fs.readFileSync(path, 'utf8'))
    snapshot.id += 'f'
    snapshot.tags.push(...Object.entries(tags).map(([name, value]) => `${name}=${value}`))
    fs.writeFileSync(`${path}f`, JSON.stringify(snapshot))
    return `${path}f`
  }

  it('continues with the next counter, so that a restore brings back the new work', async () => {
    await bench.apply({ db })
    await discardBackups()
    await backUp('new work')
    assert.equal(counter(), 6)
    assert.equal(await restoredAfterLoss(), 'new work')
  })

  it('makes a backup at once, although its schedule asks for none', async () => {
    await bench.apply({ db })
    await backUp('good')
    const putBack = saveDisk()
    write('discarded')
    await bench.expect('backup now shop')
    await reboot(putBack)
    await backUp('good', 2, 5000)
    assert.equal(await restoredAfterLoss(), 'good')
  })

  it('makes no early backup after an ordinary restart, and lists a further target only once', async () => {
    await bench.apply({ db })
    await bench.expect(`backup target ${target}`)
    await backUp('good')
    await bench.advance(10 * minute)
    await reboot(() => {})
    bench.restic.calls.length = 0
    await backUp('good', 2, 5000)
    await backUp('good', 3)
    assert.deepEqual(
      bench.restic.calls.filter((call) => call === `list ${target}` || call === `upload ${target}`),
      [`list ${target}`, `upload ${target}`, `upload ${target}`, `upload ${target}`],
    )
  })

  it('lists nothing for the last backup of a handover, unless the process has just restarted', async () => {
    const callsOfLastBackup = async (): Promise<string[]> => {
      bench.restic.calls.length = 0
      await bench.processes.get('host1')!.worker.backUpUnit(['shop.db'])
      return bench.restic.calls
    }
    await bench.apply({ db })
    await backUp('good')
    assert.deepEqual(await callsOfLastBackup(), ['upload host2'])
    await reboot(() => {})
    assert.deepEqual(await callsOfLastBackup(), ['list host2', 'upload host2'])
  })

  it('notices the return without a restart, as after a snapshot that includes the memory', async () => {
    await bench.apply({ db })
    await backUp('good')
    const putBack = saveDisk(['counters'])
    await backUp('discarded', 4)
    putBack()
    await backUp('new work')
    assert.equal(await restoredAfterLoss(), 'new work')
  })

  it('lists a further target again after a jump of the clock', async () => {
    await bench.apply({ db })
    await bench.expect(`backup target ${target}`)
    await backUp('good')
    await bench.advance(10 * minute)
    bench.restic.calls.length = 0
    bench.clockErrors.host1 = 20 * minute
    await bench.advance(5000)
    assert.deepEqual(bench.restic.calls.toSorted(), ['list host2', `list ${target}`])
  })

  for (const [unreachable, title] of [
    ['its receiver', 'host2'],
    ['a further target', target],
  ] as const)
    it(`ranks first while ${unreachable}, which alone has the highest counter, is unreachable`, async () => {
      await bench.apply({ db })
      await bench.expect(`backup target ${target}`)
      await backUp('good')
      const putBack = saveDisk()
      cutOff(title === target ? 'host2' : target)
      await backUp('discarded', 4)
      await reboot(putBack)
      cutOff(title)
      await backUp('new work')
      assert.equal(await restoredAfterLoss(), 'new work')
    })

  it('replaces the newest backup at a target with a longer interval at once', async () => {
    await bench.apply({ db })
    await bench.expect(`backup target --interval 7d ${target}`)
    await backUp('good')
    const putBack = saveDisk()
    write('discarded')
    await bench.expect('backup now shop')
    await reboot(putBack)
    await backUp('new work', 2, 5000)
    fs.rmSync(`${bench.contextOf('host2').files.repositories}/shop.db`, { recursive: true })
    assert.equal(await restoredAfterLoss(), 'new work')
  })

  it('reports an outdated plan until "backup now"', async () => {
    await bench.apply({ db })
    await bench.expect(`backup target ${target}`)
    await backUp('good')
    const putBack = saveDisk()
    await bench.expect('restore --yes shop')
    await backUp('discarded')
    await reboot(putBack)
    await backUp('new work')
    const [rejection, ranking] = (await failures()).sort()
    assertMentions(rejection, 'host2 rejects the credentials')
    assertMentions(ranking, target, 'ranks above', 'docker rollcall backup now shop')
    await bench.expect('backup now shop')
    await bench.advance(1000)
    assert.deepEqual(await failures(), [])
    assert.equal(await restoredAfterLoss(), 'new work')
  })

  it('reports a counter that it cannot exceed, until that backup is deleted', async () => {
    await bench.apply({ db })
    await backUp('good')
    const forged = forge({ counter: Number.MAX_SAFE_INTEGER - 1 })
    await backUp('good', 3)
    assert.equal(counter(), 4)
    assertMentions(await failures(), 'ranks above', 'docker rollcall backup rm')
    fs.rmSync(forged)
    await backUp('good')
    assert.deepEqual(await failures(), [])
  })

  it('ignores the counters and epochs of another cluster', async () => {
    await bench.apply({ db })
    await backUp('good')
    forge({ counter: 1e15, epoch: 1e12, cluster: 'other' })
    await reboot(() => {})
    await backUp('good')
    assert.equal(counter(), 2)
    assert.deepEqual(await failures(), [])
  })

  it('rolls an update back to the new work', async () => {
    await bench.apply({ db })
    await discardBackups()
    write('new work')
    await bench.apply({ db: { ...db, image: 'db:2' } })
    await backUp('migrated')
    await bench.expect('rollback --yes --with-data shop')
    assert.equal(bench.readFile('db', '/rows/file'), 'new work')
  })

  it('keeps its standby armed, which takes over from the new backup', async () => {
    bench.settings = undefined
    const labels = { 'rollcall.failover': 'exclusive', 'rollcall.max-data-loss': '15m' }
    await bench.apply({ db: { ...db, backup: '5m', labels } })
    await backUp('good', 1, minute)
    const putBack = saveDisk(['counters', 'history.json'])
    await backUp('discarded', 6, 5 * minute)
    await reboot(putBack)
    await backUp('new work', 4, 5 * minute)
    await bench.pass(20)
    const { isArmed, reason } = await bench.ownership('db')
    assert.equal(isArmed, true, reason)
    bench.cutPower('host1')
    await bench.pass(200)
    assert.equal(bench.readFile('db', '/rows/file'), 'new work')
  })
})
