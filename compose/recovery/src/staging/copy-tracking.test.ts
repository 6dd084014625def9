import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { FakeWatch } from '../../../test/fake-watch.ts'
import { put } from '../../../test/file-site.ts'
import { StagingSite } from '../../../test/staging-site.ts'
import { contentAt, placeOf } from '../moves/survey.ts'

describe('a backup with tracking', () => {
  const tableSize = 4e6
  const { now } = Date
  let site: StagingSite
  let watch: FakeWatch
  let data: string
  /** The bytes that this process has read in each freeze of the last backup. */
  let readings: number[]

  beforeEach(function () {
    if (!['ext4', 'xfs', 'btrfs'].includes(placeOf('', '/var/tmp').fileSystem)) this.skip()
    site = new StagingSite(fs.mkdtempSync('/var/tmp/copy-tracking-'))
    data = `${site.root}/srv/data`
    put(data, { table: 't'.repeat(tableSize), 'a/file': 'aaaa', 'b/file': 'bbbb' })
    shell('touch -d @1000000000 a/file b/file')
    site.context.tracker = { watch: async () => watch, distrust: () => assert.fail('a backup distrusts the kernel') }
  })
  afterEach(() => {
    Date.now = now
    if (site) fs.rmSync(site.root, { recursive: true })
  })

  const shell = (script: string): void => void execFileSync('sh', ['-ec', script], { cwd: data })
  const readBytes = (): number => Number(/rchar: (\d+)/.exec(fs.readFileSync('/proc/self/io', 'utf8'))?.[1])
  const report = (...paths: string[]): void => paths.forEach((path) => void watch.report(`${data}/${path}`))
  function write(block: number, text: string): void {
    const file = fs.openSync(`${data}/table`, 'r+')
    fs.writeSync(file, text, block * 4096)
    fs.closeSync(file)
    watch.report(`${data}/table`, [block, block + Math.ceil(text.length / 4096)])
  }

  /** Compares the copy with the original. @param changes one runs before each freeze after the first, which precedes the full pass */
  async function backUp(changes: (() => void)[], prepare = (): void => {}): Promise<void> {
    watch = new FakeWatch()
    readings = []
    prepare()
    site.freeze = async (work) => {
      changes[readings.length - 1]?.()
      const before = readBytes()
      await work(new AbortController().signal)
      readings.push(readBytes() - before)
      return 0
    }
    const sources = [site.source('data')]
    const backup = await site.stage(sources, { hasWriter: true })
    assert.ok(readings.length > changes.length, 'each change has run')
    assert.equal(contentAt(`${backup.view('shop.db', sources, {}).cwd}/data/data`).digest, contentAt(data).digest)
    assert.equal(watch.isClosed, true)
    await backup.release()
  }
  const assertBriefPauses = (): void => assert.ok(Math.max(...readings) < tableSize / 10, `${readings} bytes`)

  it('reads only the suspect blocks in the pause', async () => {
    await backUp([() => write(3, 'early'), () => write(700, 'late')])
    assertBriefPauses()
  })

  it('copies many suspect blocks before the pause, but makes at most three such passes', async () => {
    const rewrite = (letter: string) => () => write(0, letter.repeat(3e6))
    await backUp([rewrite('a'), rewrite('b')])
    assertBriefPauses()
    await backUp([...'cdef'].map(rewrite))
    assert.equal(readings.length, 5)
  })

  it('reads the former last block of a file that has grown', async () => {
    await backUp([
      () => {
        shell('printf more >>table; truncate -s 5M table')
        report('table')
      },
    ])
  })

  it('follows new, removed and replaced entries', async () => {
    await backUp([
      () => {
        report('.', 'a', 'a/file', 'b', 'b/file')
        shell('mkdir -p new/inner; echo new >new/inner/file; echo other >b/next; mv b/next b/file; rm a/file')
      },
    ])
  })

  it('reads the files of exchanged directories again, also in the next backup', async () => {
    const exchange = (): void => {
      report('.', 'a', 'b')
      shell('mv a c; mv b a; mv c b')
    }
    Date.now = () => now() + 60_000
    await backUp([exchange])
    exchange()
    await backUp([])
  })

  it('keeps a hard link to a file whose directory is renamed, and to a file whose directory is replaced', async () => {
    shell('ln a/file same')
    const change = (script: string) => () => {
      report('.', 'b')
      shell(script)
    }
    await backUp([change('mv a c'), change('mv c d; cp -a b c')])
  })

  it('compares a file in full in the next backup, so a missed write does not stay in the history', async () => {
    const sources = [site.source('data')]
    watch = new FakeWatch()
    site.freeze = async (work) => {
      shell('date +%N | dd of=table bs=4096 seek=9 conv=notrunc status=none')
      write(1, 'seen')
      await work(new AbortController().signal)
      return 0
    }
    Date.now = () => now() + 60_000
    await (await site.stage(sources, { hasWriter: true })).release()
    await backUp([])
  })

  it('repeats the full pass after lost events, and reads all in the pause after a second loss', async () => {
    const lose = (text: string) => () => {
      write(5, text)
      watch.loseEvents()
    }
    await backUp([lose('one')])
    assertBriefPauses()
    await backUp([lose('two'), () => {}, lose('three')])
    assert.ok(Math.max(...readings) > tableSize)
  })

  it('reads all changed files in the pause after an obstacle', async () => {
    await backUp([
      () => {
        write(5, 'unseen')
        watch.obstacle = 'the comparison has found a miss'
      },
    ])
  })

  it('reads a file with direct writes as a whole in the pause if such a write can end without an event', async () => {
    const prepare = (): void => {
      watch.seesEndOfDirectWrites = false
      watch.directInodes.add(fs.statSync(`${data}/table`).ino)
    }
    await backUp([() => shell('printf late | dd of=table bs=4096 seek=9 conv=notrunc status=none')], prepare)
  })

  it('reads again what a queued request writes during the pause', async () => {
    const prepare = (): void => {
      const take = watch.take.bind(watch)
      let takesInMoment = 0
      watch.take = () => {
        // The first two calls belong to the start of the moment's freeze.
        if (readings.length === 1 && ++takesInMoment === 3) write(2, 'queued')
        return take()
      }
    }
    await backUp([], prepare)
    assert.ok(fs.readFileSync(`${data}/table`, 'utf8').includes('queued'))
    assertBriefPauses()
  })
})
