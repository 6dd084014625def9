import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { until } from '../../../../test/until.ts'
import { startThawGuard } from '../../test/backup-bench.ts'
import { put, read } from '../../test/file-site.ts'
import { contentAt, placeOf } from '../helper/moves/survey.ts'
import { StagedCopy } from './staged-copy.ts'

describe('a staged copy', () => {
  let base: string
  const files = {
    'a/file': 'aaaa',
    'b/file': 'bbbb',
    cold: 'cold',
    gone: 'gone',
    'empty/': '',
    link: '->cold',
    mapped: 'mmmm',
    restamped: 'old!',
  }
  const { now } = Date
  beforeEach(() => {
    // /tmp is often a tmpfs, on which a backup makes no early pass.
    base = fs.mkdtempSync('/var/tmp/staged-copy-')
    put(base, { 'staging/': '' })
    put(`${base}/data`, files)
    for (const path of ['a/file', 'b/file', 'restamped']) fs.utimesSync(`${base}/data/${path}`, 1e9, 1e9)
  })
  afterEach(() => {
    Date.now = now
    fs.rmSync(base, { recursive: true })
  })

  /** Makes the early pass with a mark just after the present files, as if they were old. */
  async function precopied(): Promise<StagedCopy> {
    const probe = `${base}/probe`
    const stamp = () => {
      fs.writeFileSync(probe, 'x')
      return fs.statSync(probe).ctimeMs
    }
    const written = Math.ceil(stamp())
    await until('the clock of the file system has advanced', () => stamp() > written + 20)
    Date.now = () => now() + 1990
    const copy = new StagedCopy(`${base}/data`, `${base}/staging`)
    await copy.precopy()
    return copy
  }
  async function finish(copy: StagedCopy): Promise<void> {
    await copy.dropOutdated()
    await copy.finalPass()
    await copy.complete()
    assert.deepEqual(read(`${base}/staging/data`), read(`${base}/data`))
    assert.equal(contentAt(`${base}/staging/data`).digest, contentAt(`${base}/data`).digest)
  }

  it('catches changes that sizes and mtimes hide, and copies an unchanged file only once', async () => {
    const copy = await precopied()
    const cold = () => fs.statSync(`${base}/staging/data/cold`, { bigint: true }).ctimeNs
    const before = cold()
    put(`${base}/data`, {
      restamped: 'new!',
      gone: null,
      empty: null,
      link: null,
      'link/inner': 'x',
      'new/file': 'new',
    })
    fs.utimesSync(`${base}/data/restamped`, 1e9, 1e9)
    execFileSync('sh', ['-c', 'mv a c && mv b a && mv c b && chmod 2750 a'], { cwd: `${base}/data` })
    await finish(copy)
    assert.equal(cold(), before)
  })

  it('catches a write through mmap to a page that was dirty already', async function () {
    if (!['ext4', 'xfs', 'btrfs'].includes(placeOf('', base).fileSystem)) this.skip()
    const program =
      'import mmap,sys\nm=mmap.mmap(3,0)\nfor line in sys.stdin:\n m[:4]=line.encode()[:4]; print(flush=True)'
    const descriptor = fs.openSync(`${base}/data/mapped`, 'r+')
    const writer = spawn('python3', ['-c', program], { stdio: ['pipe', 'pipe', 'inherit', descriptor] })
    const write = (text: string) => Promise.all([writer.stdin!.write(`${text}\n`), once(writer.stdout!, 'data')])
    try {
      await write('1111')
      const copy = await precopied()
      await write('2222')
      await finish(copy)
    } finally {
      writer.kill()
      fs.closeSync(descriptor)
    }
  })

  it('keeps hard links across passes, holes, and names in any encoding', async () => {
    fs.linkSync(`${base}/data/cold`, `${base}/data/a/same`)
    execFileSync('sh', ['-c', 'truncate -s 3M sparse && echo odd >"$(printf -- "-caf\\351\\n")"'], {
      cwd: `${base}/data`,
    })
    const copy = await precopied()
    fs.renameSync(`${base}/data/a`, `${base}/data/moved`)
    await copy.finalPass()
    await copy.complete()
    assert.equal(contentAt(`${base}/staging/data`).digest, contentAt(`${base}/data`).digest)
    assert.deepEqual(
      [fs.statSync(`${base}/staging/data/cold`).nlink, fs.statSync(`${base}/staging/data/sparse`).blocks],
      [2, 0],
    )
  })

  it('never follows a link that the service has replaced with a directory', async () => {
    put(base, { 'host/precious': 'kept', 'data/trap': `->${base}/host` })
    const copy = await precopied()
    put(`${base}/data`, { trap: null, 'trap/precious': 'overwritten' })
    await finish(copy)
    assert.deepEqual(read(`${base}/host`), { precious: 'kept' })
  })

  it('copies everything again after the clock was set back', async () => {
    const copy = await precopied()
    fs.writeFileSync(`${base}/staging/data/restamped`, 'bad!')
    fs.utimesSync(`${base}/staging/data/restamped`, 1e9, 1e9)
    Date.now = () => now() - 60_000
    await finish(copy)
  })
})

describe('the guard of a freeze', () => {
  let base: string
  const states = () =>
    ['cgroup.freeze', 'freezer.state'].map((name) => fs.readFileSync(`${base}/${name}`, 'utf8').trim())
  const freeze = () => put(base, { 'cgroup.freeze': '1', 'freezer.state': 'FROZEN' })
  async function started(seconds: number) {
    const guard = await startThawGuard([
      `${seconds}`,
      `${base}/vanished/cgroup.freeze`,
      `${base}/cgroup.freeze`,
      `${base}/freezer.state`,
    ])
    await guard.channel.write('\n').then(() => guard.channel.receive())
    return guard
  }
  beforeEach(() => {
    base = fs.mkdtempSync('/var/tmp/guard-')
    freeze()
  })
  afterEach(() => fs.rmSync(base, { recursive: true }))

  it('thaws when the backup has ended', async () => {
    const guard = await started(600)
    assert.deepEqual(states(), ['1', 'FROZEN'])
    await guard.close()
    assert.deepEqual(states(), ['0', 'THAWED'])
  })

  it('thaws at the limit, also if the backup freezes late', async () => {
    const guard = await started(0.01)
    for (const _ of [1, 2]) {
      await until('the guard has thawed', () => `${states()}` === '0,THAWED')
      freeze()
    }
    await guard.close()
  })
})
