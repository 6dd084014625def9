import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { until } from '../../../../test/until.ts'
import { put, read } from '../../../test/file-site.ts'
import { noWriters } from '../../../test/staging-site.ts'
import { contentAt, placeOf } from '../moves/survey.ts'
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

  const rules = {
    excluded: [],
    hasReliableTimes: true,
    writers: noWriters,
    spareMemory: { bytes: 1e9 },
    requireRoom: async () => 1e12,
  }
  const shell = (script: string, cwd = `${base}/data`) => execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' })
  const python = (program: string, cwd = `${base}/data`) =>
    execFileSync('python3', ['-c', `import os\n${program}`], { cwd, encoding: 'utf8' })
  const stamps = () => shell("find . -printf '%p %i %C@\\n' | sort", `${base}/staging/data`).split('\n')
  const large = (letter: string) => letter.repeat(20_000)

  /** Makes the early pass with a flush just after the present files, as if they were old. */
  async function precopied(
    copy = new StagedCopy(`${base}/data`, `${base}/staging`),
    hasReliableTimes = true,
  ): Promise<StagedCopy> {
    const probe = `${base}/probe`
    const stamp = () => {
      fs.writeFileSync(probe, 'x')
      return fs.statSync(probe).ctimeMs
    }
    const written = Math.ceil(stamp())
    await until('the clock of the file system has advanced', () => stamp() > written + 20)
    Date.now = () => now() + 1990
    await copy.begin({ ...rules, hasReliableTimes })
    await copy.precopy()
    return copy
  }
  async function finish(copy: StagedCopy): Promise<void> {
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

  for (const hasReliableTimes of [true, false])
    it(`catches a write through mmap to a page that was dirty already, ${hasReliableTimes ? 'after' : 'without'} a flush`, async function () {
      if (!['ext4', 'xfs', 'btrfs'].includes(placeOf('', base).fileSystem)) this.skip()
      const program =
        'import mmap,sys\nm=mmap.mmap(3,0)\nfor line in sys.stdin:\n m[:4]=line.encode()[:4]; print(flush=True)'
      const descriptor = fs.openSync(`${base}/data/mapped`, 'r+')
      const writer = spawn('python3', ['-c', program], { stdio: ['pipe', 'pipe', 'inherit', descriptor] })
      const write = (text: string) => Promise.all([writer.stdin!.write(`${text}\n`), once(writer.stdout!, 'data')])
      try {
        await write('1111')
        const copy = await precopied(undefined, hasReliableTimes)
        await write('2222')
        await finish(copy)
        await write('3333')
        await finish(await precopied(copy))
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

  it('trusts no ctime that was read after the clock was set back', async () => {
    const copy = await precopied()
    Date.now = () => now() - 60_000
    await finish(copy)
    fs.writeFileSync(`${base}/staging/data/restamped`, 'bad!')
    fs.utimesSync(`${base}/staging/data/restamped`, 1e9, 1e9)
    await finish(await precopied(copy))
  })

  it('catches a change whose ctime is before the previous backup', async () => {
    const copy = await precopied()
    Date.now = () => now() + 60_000
    await copy.begin(rules)
    await finish(copy)
    shell('printf new! >restamped; touch -d @1000000000 restamped')
    await copy.begin(rules)
    await finish(copy)
  })

  it('writes only the blocks that differ, and changes no other ctime', async () => {
    shell('yes | head -c 3000001 >a/table; ln cold b/same')
    const copy = await precopied()
    await finish(copy)
    shell(
      'touch -r a/table ../time; printf ab | dd of=a/table bs=1 seek=1048575 conv=notrunc status=none; touch -r ../time a/table',
    )
    const written = () => Number(/wchar: (\d+)/.exec(fs.readFileSync('/proc/self/io', 'utf8'))![1])
    const [before, bytes] = [stamps(), written()]
    await finish(await precopied(copy))
    assert.ok(written() - bytes < 1e6, `${written() - bytes} bytes`)
    assert.deepEqual(
      stamps().flatMap((line) => (before.includes(line) ? [] : line.split(' ')[0])),
      ['./a/table'],
    )
  })

  for (const [moment, bytes, duringFreeze] of [
    ['after the freeze if they fit', 10_000, 'a'],
    ['during the freeze if they do not fit', 4096, 'bab'],
  ] as const)
    it(`writes blocks ${moment} in memory`, async () => {
      put(`${base}/data`, { table: large('a') })
      const copy = await precopied()
      put(`${base}/data`, { table: `b${large('a').slice(2)}b` })
      await copy.begin({ ...rules, spareMemory: { bytes } })
      await copy.finalPass()
      const outline = () => fs.readFileSync(`${base}/staging/data/table`, 'utf8').replace(/a+/, 'a')
      assert.equal(outline(), copy.hasReflinks ? 'a' : duringFreeze)
      put(`${base}/data`, { table: large('c') })
      await copy.complete()
      assert.equal(outline(), 'bab')
    })

  it('follows files that grow, shrink, get holes, and gain or lose names', async () => {
    put(`${base}/data`, Object.fromEntries([...'pqrstu'].map((name) => [name, large(name)])))
    shell('ln p p2; ln q q2; ln r r2')
    const copy = await precopied()
    await finish(copy)
    shell(
      'rm p q2; cp s p; cp s q2; echo more >>r; ln -f s cold; truncate -s 17000 t; : >u; truncate -s 1M u; rm -r a; ln r a',
    )
    await finish(copy)
  })

  it('does not read the holes of a huge file', async () => {
    shell('truncate -s 1T huge; echo end >>huge')
    await precopied()
    assert.equal(shell('tail -c 4 huge', `${base}/staging/data`), 'end\n')
  })

  it('adds, changes and removes extended attributes, and lets no file inherit an ACL', async () => {
    put(`${base}/data`, { 'a/table': large('t'), 'b/table': large('t') })
    shell('ln a/table same')
    const acl = '0200000001000700ffffffff020007003930000004000500ffffffff10000700ffffffff20000500ffffffff'
    python("for p in 'a', 'b', 'cold', 'a/table', 'b/table': os.setxattr(p, 'user.old', b'1\\n')")
    python(`os.setxattr('b', 'system.posix_acl_default', bytes.fromhex('${acl}'))`)
    const copy = await precopied()
    await finish(copy)
    python("for p in 'a', 'cold', 'a/table': os.removexattr(p, 'user.old'); os.setxattr(p, 'user.new', b'2')")
    python("for p in 'b', 'b/table': os.setxattr(p, 'user.old', b'3')")
    shell('mv gone empty b')
    await finish(copy)
    const list =
      "import glob\nfor p in sorted(glob.glob('**', recursive=True)): print(p, sorted((n, os.getxattr(p, n)) for n in os.listxattr(p)))"
    assert.equal(python(list, `${base}/staging/data`), python(list))
  })

  for (const bytes of [1e9, 0])
    it(`recovers from an abandoned pass with ${bytes} bytes of memory, and from the loss of copied files`, async () => {
      put(`${base}/data`, { 'a/table': large('a'), 'b/table': large('b') })
      const copy = await precopied()
      shell('mv a c; mv b a')
      await copy.begin({ ...rules, spareMemory: { bytes } })
      await copy.finalPass()
      await copy.rest()
      shell('mv a b; mv c a; rm -r ../staging/data/cold ../staging/data/empty')
      await finish(copy)
    })

  it('keeps links, attributes and the times of directories across the slices of a large pass', async () => {
    python("for n in range(4500): open(f'a/{n}', 'w').write(str(n))")
    python("for p in '.', 'a', 'a/0', 'a/999': os.setxattr(p, 'user.name', p.encode())")
    shell('ln a/0 b/same')
    await finish(await precopied())
    const list =
      "for p in '.', 'a', 'b', 'b/same', 'a/999': s = os.stat(p); print(s.st_mtime_ns, s.st_nlink, os.listxattr(p))"
    assert.equal(python(list, `${base}/staging/data`), python(list))
  })

  it('copies a file whose extended attribute does not fit the file system of the copy', async function () {
    const other = fs.mkdtempSync('/dev/shm/staged-copy-')
    try {
      put(other, { 'data/file': 'content' })
      const program = "try: os.setxattr('data/file', 'user.large', b'x' * 60000)\nexcept OSError: print('unsupported')"
      if (python(program, other) !== '') this.skip()
      await precopied(new StagedCopy(`${other}/data`, `${base}/staging`), false)
      assert.deepEqual(read(`${base}/staging/data`), { file: 'content' })
    } finally {
      fs.rmSync(other, { recursive: true })
    }
  })

  it('reads nothing through a link that replaces a directory during a pass', async () => {
    put(base, { 'host/file': 'host', 'host/later': 'host', 'data/a/later': 'mine' })
    const copy = new StagedCopy(`${base}/data`, `${base}/staging`)
    const requireRoom = async () => Number(shell('test -L a || { mv a c; ln -s ../host a; }'))
    await copy.begin({ ...rules, requireRoom })
    await copy.precopy()
    if (!copy.hasReflinks) assert.deepEqual(read(`${base}/staging/data/a`), { file: 'aaaa', later: 'mine' })
    await finish(copy)
  })
})
