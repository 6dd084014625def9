/** A month of scheduled jobs has too few entries for the first snapshot, so this test makes the writes of years. */
import assert from 'node:assert/strict'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster, type Host, until } from './cluster.ts'

/** Each run of an hourly job writes the job's key twice. */
const writesInMonth = 2 * 24 * 30
const value = 'x'.repeat(2000)
/** Of 290 MB of entries, the log keeps up to 38 MB since the older of two snapshots, and shrinks by whole segments of 17 MB. */
const megabytesMax = 60

function megabytesOf({ dataDir }: Host): number {
  const folder = join(dataDir, 'raft')
  const sizes = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(
    (name) => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0,
  )
  return Math.round(sizes.reduce((sum, size) => sum + size, 0) / 1e6)
}

const snapshotsOf = ({ process }: Host): number => process?.output.match(/Snapshot to \d+ complete/g)?.length ?? 0

describe('the Raft directory', () => {
  const cluster = new Cluster(3)
  before(() => cluster.begin())
  after(() => cluster.end())

  it('levels off with the writes of eight years of an hourly job', async () => {
    const leader = await cluster.settled()
    const sizes: number[] = []
    for (let month = 1; month <= 8 * 12; month++) {
      let left = writesInMonth
      const write = async (): Promise<void> => {
        while (left-- > 0) assert.equal(await (await leader.put('job', value + left)).json(), true)
      }
      await Promise.all(Array.from({ length: 32 }, write))
      sizes.push(Math.max(...cluster.hosts.map(megabytesOf)))
      // A snapshot is due every six months. Snapshots are at least ten seconds apart, which real jobs never notice.
      const isCurrent = (host: Host): boolean => snapshotsOf(host) >= Math.floor(month / 6)
      await until('a new snapshot on each server', () => cluster.hosts.every(isCurrent), 60_000)
    }
    console.log(`      the largest directory after each month, in MB: ${sizes}`)
    assert.ok(Math.min(...sizes) > 0 && Math.max(...sizes) <= megabytesMax)
  })
})
