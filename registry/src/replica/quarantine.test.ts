import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { SimulatedDisk } from '../../test/sim/disk.ts'
import { bytes, cluster, until } from '../../test/sim/replicas.ts'
import type { Io } from '../io/io.ts'
import { Random } from '../io/random.ts'
import { CommitFile } from './commit-file.ts'
import { quarantineLog, snapshotFolder, walFolder } from './quarantine.ts'
import { restoreFromDisk } from './restore.ts'
import { SnapshotStore } from './snapshot-store.ts'
import type { StateMachine } from './state-machine.ts'
import { Wal } from './wal.ts'
import type { WalRecord } from './wal-records.ts'

const machine: StateMachine = { apply: () => undefined, snapshot: () => [], restore: () => {} }
const entry = (index: number, term: number): WalRecord => ({
  type: 'entry',
  entry: { index, term, kind: 'command', data: bytes(`w${index}`) },
})
const wal = { segmentBytes: 200, zeroBytes: 0 }

/** A disk with a snapshot, a commit file and several segments. */
async function withLog(random: Random): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk(random)
  const former = await Wal.open(disk.open(), walFolder, random, wal)
  for (let index = 1; index <= 20; index++) await former.wal.save([entry(index, 3)])
  const snapshots = await SnapshotStore.open(disk.open(), snapshotFolder)
  await snapshots.write({ index: 12, term: 3, configuration: { cluster: 'c', servers: [] }, configurationIndex: 1 }, [
    bytes('state'),
  ])
  await (await CommitFile.open(disk.open())).write(20, 3)
  return disk
}

describe('a quarantined log', () => {
  it('never returns into the new log, even if its removal was not confirmed', async () => {
    for (let seed = 1; seed <= 100; seed++) {
      const random = new Random(seed)
      const disk = await withLog(random)
      const failing = disk.open(async (operation) => {
        if (operation === 'syncFolder') throw Object.assign(new Error('EIO'), { code: 'EIO' })
      })
      await assert.rejects(quarantineLog(failing), /EIO/)
      const start = () => {
        const io = { disk: disk.open(), random, log: () => {} } as unknown as Io
        return restoreFromDisk(io, machine, wal)
      }
      const begun = await start()
      const length = random.between(1, 9)
      for (let index = 1; index <= length; index++) await begun.wal.save([entry(index, 4)])
      disk.crash()
      const { entries, snapshot } = await start()
      assert.deepEqual([entries.at(-1)?.index, entries.at(-1)?.term, snapshot], [length, 4, undefined], `seed ${seed}`)
    }
  })

  it('a segment of another log costs nothing, wherever it stands', async () => {
    const { world, nodes, write } = await cluster(['a'], { wal: { segmentBytes: 300, zeroBytes: 0 } })
    for (let at = 0; at < 25; at++) await write(`w${at}`)
    await world.runFor(2500)
    const other = await withLog(new Random(2))
    const { disk } = world.nodes.get('a')!
    const stray = other.peek(`${walFolder}/0000000003.wal`)!
    for (const name of ['0000000000.wal', '0000000099.wal']) {
      nodes.down('a', false)
      disk.poke(`${walFolder}/${name}`, stray)
      nodes.start('a')
      await until(world, () => nodes.member('a').list.writes.length === 25)
      assert.equal(disk.peek(`${walFolder}/${name}`), undefined)
      assert.ok(disk.files().some((file) => file.startsWith('raft/damaged/') && file.endsWith(name)))
    }
    matchSnapshot(world.lines.find((line) => mentions(line, '[error] raft: ', '0000000099.wal'))?.split('raft: ')[1])
  })
})
