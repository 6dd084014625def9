/** The first thinning of a repository of release 0.8.0. Its recorded snapshot is repeated at the times that the rules of that release keep. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import type { Repository } from 'rollcall-recovery/restic/restic'
import { read } from '../file-site.ts'
import { RecordedBench, recoveryRecordings } from '../recorded-bench.ts'
import { resticOnDirectories, useRealRestic } from './recorded-restic.ts'
import { fileWriterOf, plainRestic } from './restic-files.ts'

const recording = recoveryRecordings.find(({ commit }) => commit === '5bdd0f43')!
const { bucket, backups, password } = recording.recovery
const minute = 60_000
const timeOf = (text: string): number => Date.parse(`${text}Z`)

/** Includes both ends. */
function every(minutes: number, first: string, last: string): string[] {
  const length = (timeOf(last) - timeOf(first)) / (minutes * minute) + 1
  return Array.from({ length }, (_, at) => new Date(timeOf(first) + at * minutes * minute).toISOString().slice(0, 16))
}

/** Its weekly and daily backups, and all of its last day. */
const formerEpoch = [
  '2026-12-20T23:40',
  '2026-12-27T23:40',
  ...every(1440, '2026-12-29T23:40', '2027-01-02T23:40'),
  ...every(20, '2027-01-03T14:20', '2027-01-04T14:00'),
]
const dailies = every(1440, '2027-01-04T23:40', '2027-01-08T23:40')
const lastDay = every(20, '2027-01-09T12:40', '2027-01-10T12:20')

describe('a history of release 0.8.0', function () {
  this.timeout(300_000)
  let bench: RecordedBench
  let repository: Repository

  const directoryOf = ({ url }: Repository): string =>
    url.startsWith(bucket.url) ? bench.bucket + url.slice(bucket.url.length) : bench.receivedRepository(url)
  const snapshots = (): { id: string; time: string; tags: string[] }[] =>
    JSON.parse(plainRestic(repository, 'snapshots', '--json'))

  function repeatNewestSnapshot(): void {
    const { id, ...newest } = snapshots().at(-1)!
    const writeFile = fileWriterOf(repository)
    const epoch = Number(newest.tags.find((tag) => tag.startsWith('epoch='))!.split('=')[1])
    for (const path of fs.globSync(`${repository.url}/snapshots/*`)) fs.rmSync(path)
    for (const [at, text] of [...formerEpoch, ...dailies, ...lastDay].entries()) {
      const time = new Date(timeOf(text))
      const tags = [
        ...newest.tags.filter((tag) => !/^(epoch|counter)=/.test(tag)),
        `epoch=${formerEpoch.includes(text) ? epoch - 1 : epoch}`,
        `counter=${at + 1}`,
      ]
      fs.utimesSync(writeFile('snapshots', { ...newest, time, tags }), time, time)
    }
  }

  async function listedTimes(): Promise<string[]> {
    assert.equal(await bench.type('backup ls shop'), 0, bench.report())
    const rows = bench.log.join('\n').split('\n')
    return rows.flatMap((row) => /^db +(\S+):00Z .* host2\b/.exec(row)?.[1] ?? []).sort()
  }

  useRealRestic()
  beforeEach(async () => {
    bench = new RecordedBench(recording, resticOnDirectories(directoryOf))
    bench.time = timeOf('2027-01-10T12:15')
    await bench.load()
    repository = { title: 'host2', url: `${bench.contextOf('host2').files.repositories}/shop.db`, password }
    repeatNewestSnapshot()
    bench.time = timeOf('2027-01-10T12:30')
  })
  afterEach(() => bench.close())

  it('is listed, thinned, and restored by Rollcall and by plain restic', async () => {
    assert.deepEqual(await listedTimes(), [...formerEpoch, ...dailies, ...lastDay])
    await bench.processes.get('host2')!.worker.startDue()
    assert.deepEqual(bench.problems, [])
    assert.deepEqual(await listedTimes(), [
      ...['2026-12-20T23:40', '2026-12-27T23:40', '2026-12-29T23:40'],
      ...['2027-01-02T23:40', '2027-01-03T14:20', '2027-01-04T00:00'],
      // The last backup of the former epoch.
      '2027-01-04T14:00',
      ...dailies.slice(1),
      '2027-01-09T12:40',
      ...every(60, '2027-01-09T13:00', '2027-01-10T11:00'),
      ...every(20, '2027-01-10T11:40', '2027-01-10T12:20'),
    ])

    const files = { rows: `${backups.at(-1)!.rows.join('\n')}\n`, 'seed.txt': 'seed' }
    fs.writeFileSync(bench.pathIn('host3', 'db', '/files/rows'), 'damaged')
    assert.equal(await bench.type('restore --yes --at 2026-12-21T00:00:00Z shop db'), 0, bench.report())
    assert.deepEqual(read(bench.pathIn('host3', 'db', '/files')), files)

    const target = bench.rootOf('plain')
    plainRestic(repository, 'check', '--read-data')
    plainRestic(repository, 'restore', `${snapshots()[0]!.id}:/files`, `--target=${target}`)
    assert.deepEqual(read(`${target}/${fs.readdirSync(target)[0]}`), files)
  })
})
