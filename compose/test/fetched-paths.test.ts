/** `restore --path`. The names, links and modes come from the real restic. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import type { Restic } from 'rollcall-recovery/restic/restic'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { restore } from '../deploy/src/cli/commands/restore.ts'
import { put, read } from './file-site.ts'
import { localRestic } from './histories/local-restic.ts'
import { ProjectBench } from './project-bench.ts'
import type { ProjectFile } from './project-file.ts'
import { useRealRestic } from './slow/recorded-restic.ts'

class FetchBench extends ProjectBench {
  readonly downloads = this.rootOf('downloads')
  /** The bytes of the files and archives that restic has sent. */
  sentBytes = 0
  hasRealRestic = false

  override contextOf(host: string): RecoveryContext {
    const inner = this.hasRealRestic ? localRestic(this.restic.servers, this.world.targets) : this.restic
    const archive: Restic['archive'] = (...args) => this.#counted(inner.archive(...args))
    const restic = new Proxy(inner, {
      get: (_, name) => (name === 'archive' ? archive : Reflect.get(inner, name).bind(inner)),
    })
    return { ...super.contextOf(host), restic }
  }

  /** Runs `restore shop` in the directory `downloads`. @returns the output */
  async fetch(args: string[], status = 0): Promise<string> {
    const start = process.cwd()
    process.chdir(this.downloads)
    const actual = await this.runCommand(restore, ['shop', ...args]).finally(() => process.chdir(start))
    assert.equal(actual, status, this.log.join('\n'))
    return this.log.join('\n')
  }

  async *#counted(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
    for await (const chunk of chunks) {
      this.sentBytes += chunk.length
      yield chunk
    }
  }
}

const withoutTimes = (text: string): string => text.replace(/\S+\dZ/g, 'TIME')

describe('restore --path with the real restic', function () {
  this.timeout(120_000)
  const oddNames = ['a b.jpg', '*.jpg', '[a].jpg', 'Grüße 写真\u202f.jpg', '-rf', 'say "a\\b": $c']
  const modifiedAt = new Date('2020-02-03T04:05:06Z')
  let bench: FetchBench

  useRealRestic()
  before(async () => {
    bench = new FetchBench()
    bench.hasRealRestic = true
    put(bench.directory, { 'state.json': 'state', 'data/cache/entry': 'cached' })
    const volumes = ['site:/var/www', 'uploads:/var/www/up_loads', './state.json:/etc/app/settings']
    await bench.apply({ web: { backup: '1h', volumes: [...volumes, './data:/data', './data/cache:/cache'] } })
    put(bench.pathOf('web', '/var/www'), {
      'index.php': 'index',
      large: 'x'.repeat(1e6),
      'up_loads/': '',
      'empty/': '',
      media: '->up_loads/2020',
      'latest -> a': '->/var/www/up_loads/a.jpg',
      outside: '->/etc/passwd',
      loop: '->loop',
    })
    const uploads = bench.pathOf('web', '/var/www/up_loads')
    put(uploads, { 'a.jpg': 'a', '2020/b.jpg': 'b', '2020/link': '->../a.jpg' })
    for (const name of oddNames) put(uploads, { [`odd [names] ü/${name}`]: name })
    fs.chmodSync(`${uploads}/a.jpg`, 0o640)
    fs.utimesSync(`${uploads}/a.jpg`, modifiedAt, modifiedAt)
    await bench.expect('backup now shop')
  })
  beforeEach(() => {
    for (const name of fs.readdirSync(bench.downloads)) put(bench.downloads, { [name]: null })
    bench.sentBytes = 0
  })
  after(() => bench.close())

  it('transfers only the file, into the current directory, with its mode and time', async () => {
    await bench.fetch(['--path', '/var/www/up_loads/a.jpg'])
    assert.deepEqual(read(bench.downloads), { 'a.jpg': 'a' })
    assert.equal(bench.sentBytes, 1)
    const { mode, mtime } = fs.statSync(`${bench.downloads}/a.jpg`)
    assert.equal(mode & 0o777, 0o640)
    assert.deepEqual(mtime, modifiedAt)
  })

  it('transfers only the directory, and keeps the links in it', async () => {
    await bench.fetch(['--path', '/var/www/up_loads/2020/'])
    await bench.fetch(['--path', 'var/www/empty'])
    assert.deepEqual(read(bench.downloads), { '2020/b.jpg': 'b', '2020/link': '->../a.jpg', 'empty/': '' })
    assert.ok(bench.sentBytes < 10_000, `${bench.sentBytes} bytes`)
  })

  it('takes each name literally', async () => {
    for (const name of oddNames) await bench.fetch(['--path', `/var/www/up_loads/odd [names] ü/${name}`])
    assert.deepEqual(read(bench.downloads), Object.fromEntries(oddNames.map((name) => [name, name])))
  })

  it('follows the links in the path, also into another mount', async () => {
    await bench.fetch(['--path', '/var/www/media/b.jpg'])
    await bench.fetch(['--path', '/var/www/latest -> a'])
    assert.deepEqual(read(bench.downloads), { 'b.jpg': 'b', 'latest -> a': 'a' })
  })

  it('fetches a mounted file, and a mount whose source lies in another mount', async () => {
    await bench.fetch(['--path', '/etc/app/settings'])
    await bench.fetch(['--path', '/cache/entry'])
    assert.deepEqual(read(bench.downloads), { settings: 'state', entry: 'cached' })
  })

  it('includes the mounts below a directory', async () => {
    await bench.fetch(['--path', '/var'])
    const files = read(bench.downloads)
    assert.equal(files['var/www/index.php'], 'index')
    assert.equal(files['var/www/up_loads/2020/b.jpg'], 'b')
  })

  it('says what the backup has near a wrong path', async () => {
    const outputs = []
    for (const path of ['/var/www/up_loads/A.jpg', '/var/www/media/*.jpg', '/var/www/outside', '/var/www/loop', '/srv'])
      outputs.push(withoutTimes(await bench.fetch(['--path', path], 1)))
    matchSnapshot(outputs)
    assert.deepEqual(read(bench.downloads), {})
  })
})

describe('restore --path', () => {
  let bench: FetchBench
  beforeEach(() => {
    bench = new FetchBench()
  })
  afterEach(() => bench.close())

  /** `/data/file` of each service has the name of its volume. */
  async function prepare(volumes: Record<string, string> = { web: 'uploads' }): Promise<void> {
    const file: ProjectFile = {}
    for (const [name, volume] of Object.entries(volumes)) file[name] = { backup: '1h', volumes: [`${volume}:/data`] }
    await bench.apply(file)
    for (const [name, volume] of Object.entries(volumes)) bench.writeFile(name, '/data/file', volume)
    await bench.expect('backup now shop')
  }

  it('uses --to as docker cp uses its destination, and never overwrites', async () => {
    await prepare()
    put(bench.downloads, { file: 'mine', 'old/': '', dangling: '->nowhere' })
    for (const to of ['.', 'file', 'dangling'])
      assertMentions(await bench.fetch(['--path', '/data/file', '--to', to], 1), 'exists already')
    for (const to of ['old', 'new/', 'renamed']) await bench.fetch(['--path', '/data/file', '--to', to])
    assert.deepEqual(read(bench.downloads), {
      file: 'mine',
      dangling: '->nowhere',
      'old/file': 'uploads',
      'new/file': 'uploads',
      renamed: 'uploads',
    })
  })

  it('does not overwrite a file that appears during the transfer', async () => {
    await prepare()
    bench.restic.intercept = (call) => call.startsWith('continue') && put(bench.downloads, { file: 'mine' })
    assertMentions(await bench.fetch(['--path', '/data/file'], 1), 'exists already')
    assert.deepEqual(read(bench.downloads), { file: 'mine' })
  })

  it('leaves nothing after a failure', async () => {
    await prepare()
    bench.restic.intercept = (call) => call.startsWith('continue') && Promise.reject(new Error('a pack is damaged'))
    assertMentions(await bench.fetch(['--path', '/data'], 1), 'a pack is damaged')
    assert.deepEqual(read(bench.downloads), {})
  })

  it('needs the service only if several services have different data at the path', async () => {
    await prepare({ web: 'uploads', worker: 'uploads', db: 'rows' })
    bench.writeFile('web', '/data/logo', 'logo')
    await bench.expect('backup now shop')
    await bench.fetch(['--path', '/data/logo'])
    assertMentions(await bench.fetch(['--path', '/data/file'], 1), 'db and w', 'name of one service')
    await bench.fetch(['db', '--path', '/data/file'])
    assert.deepEqual(read(bench.downloads), { logo: 'logo', file: 'rows' })
  })

  it('finds a deleted file with --at', async () => {
    await prepare()
    const before = timeText(bench.time)
    fs.rmSync(bench.pathOf('web', '/data/file'))
    await bench.advance(3_600_000)
    assertMentions(await bench.fetch(['--path', '/data/file'], 1), 'lacks /data/file', '--at')
    await bench.fetch(['--path', '/data/file', '--at', before])
    assert.deepEqual(read(bench.downloads), { file: 'uploads' })
  })

  it('lists only the neighbours in a large directory', async () => {
    await prepare()
    for (let number = 100; number < 200; number++) bench.writeFile('web', `/data/${number}.jpg`, '')
    await bench.expect('backup now shop')
    const output = await bench.fetch(['--path', '/data/150.png'], 1)
    assertMentions(output, '150.jpg', 'and 89 more')
    assert.doesNotMatch(output, /100\.jpg/)
  })

  it('writes no inner mount through a link of the outer mount', async () => {
    await bench.apply({ web: { backup: '1h', volumes: ['site:/site', 'uploads:/site/public/uploads'] } })
    const other = bench.rootOf('other')
    put(other, { 'uploads/mine': 'mine' })
    put(bench.pathOf('web', '/site'), { public: `->${other}` })
    await bench.expect('backup now shop')
    assertMentions(await bench.fetch(['--path', '/site'], 1), 'symbolic link')
    assert.deepEqual(read(other), { 'uploads/mine': 'mine' })
    assert.deepEqual(read(bench.downloads), {})
  })

  it('reads the backup on a host of release 0.9.0 through an upgraded host', async () => {
    await prepare()
    const outdated = ['host1', 'host2']
    const cluster = bench.cluster.bind(bench)
    bench.cluster = () => {
      const opened = cluster()
      for (const host of opened.hosts.all) if (outdated.includes(host.name)) Object.assign(host, { release: '0.9.0' })
      return opened
    }
    assertMentions(await bench.expect('backup ls shop'), /^web .* host2$/m)
    await bench.fetch(['--path', '/data/file'])
    assert.deepEqual(read(bench.downloads), { file: 'uploads' })
    outdated.push('host3')
    assertMentions(await bench.fetch(['--path', '/data'], 1), 'host upgrade', '--to')
    assert.deepEqual(
      bench.helperCalls.filter((call) => call.endsWith('findPath')),
      ['host3 findPath'],
    )
  })
})
