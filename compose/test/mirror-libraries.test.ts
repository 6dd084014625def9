/** Write-once data with more files than one pass or one scan takes. The tests share one mirror, because its first round is costly. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import type { RoundRequest } from 'rollcall-recovery/mirror/mirror-sender'
import { assertMentions } from '../../test/mentions.ts'
import { MirrorPair } from './mirrors/mirror-pair.ts'

const fileCount = 25_100
const videoSize = 20e6
const day = 86_400_000

describe('the mirror of a large write-once directory', function () {
  this.timeout(300_000)
  const { now } = Date
  let base: string
  let library: string
  let pair: MirrorPair
  before(async () => {
    base = fs.realpathSync(fs.mkdtempSync('/var/tmp/mirror-libraries-'))
    pair = new MirrorPair(base, ['/srv/library'])
    pair.plan.dataModes = { '/srv/library': 'write-once' }
    library = `${pair.owner.root}/srv/library`
    fs.mkdirSync(`${library}/album`, { recursive: true })
    for (let number = 0; number < fileCount; number++) fs.writeFileSync(`${library}/album/${number}`, `photo ${number}`)
    fs.writeFileSync(`${library}/album/video`, randomBytes(videoSize))
    // The files are old.
    Date.now = () => now() + 120_000
    await pair.standBy()
    await round({ mayCheck: true })
  })
  after(async () => {
    Date.now = now
    await pair.close()
    execFileSync('rm', ['-rf', base])
  })

  const copy = (): string => `${pair.copyDirectory('/srv/library')}/tree`
  const assertEqualCopy = (): void => void execFileSync('diff', ['--recursive', '--brief', library, copy()])

  async function round(request: Partial<RoundRequest> = {}): Promise<void> {
    pair.time += 10_000
    assert.equal((await pair.round(request)).problem, undefined)
  }

  it('has all files after the first round, which pauses nothing', () => {
    assertEqualCopy()
    assert.equal(pair.pauses, 0)
  })

  it('gets new and deleted files in the next round, and a replaced file in a handover', async () => {
    fs.writeFileSync(`${library}/album/new`, 'new')
    fs.rmSync(`${library}/album/1`)
    fs.rmSync(`${library}/album/2`)
    fs.writeFileSync(`${library}/album/2`, 'another photo')
    await round()
    assert.equal(fs.readFileSync(`${copy()}/album/new`, 'utf8'), 'new')
    assert.equal(fs.existsSync(`${copy()}/album/1`), false)
    assert.equal(fs.readFileSync(`${copy()}/album/2`, 'utf8'), 'photo 2')
    await round({ isThorough: true })
    assertEqualCopy()
  })

  it('gets no content again after the directory was renamed', async () => {
    const before = pair.links.sentBytes
    fs.renameSync(`${library}/album`, `${library}/holiday`)
    await round()
    assertEqualCopy()
    assert.ok(pair.links.sentBytes - before < videoSize / 2)
  })

  it('is repaired by the daily check', async () => {
    fs.writeFileSync(`${copy()}/holiday/surplus`, 'surplus')
    fs.chmodSync(`${copy()}/holiday/7`, 0o400)
    pair.time += day
    const { checkedAt } = pair
    let text = ''
    for (let step = 0; step < 100 && pair.checkedAt === checkedAt; step++)
      text = (await pair.round({ mayCheck: true })).problem?.text ?? ''
    assertMentions(text, '/holiday/surplus', '/holiday/7')
    assertEqualCopy()
  })
})
