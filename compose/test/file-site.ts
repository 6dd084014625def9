/** Both sides of the synchronization of files, on temporary directories. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { PassThrough, Transform } from 'node:stream'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { Channel } from 'rollcall-core/protocol/channel'
import type { Checkout, TreeName } from 'rollcall-core/protocol/file-sync'
import { serve } from 'rollcall-recovery/files/serve'
import { upload } from '../deploy/src/resources/files/upload.ts'

/** Content by path. A path that ends with `/` is an empty directory, a content that starts with `->` is a link, and null removes. */
type Files = Record<string, string | null>

export function put(root: string, files: Files): void {
  for (const [path, content] of Object.entries(files)) {
    const file = join(root, path)
    if (content === null) fs.rmSync(file, { recursive: true, force: true })
    else {
      fs.mkdirSync(path.endsWith('/') ? file : dirname(file), { recursive: true })
      if (content.startsWith('->')) fs.symlinkSync(content.slice(2), file)
      else if (!path.endsWith('/')) fs.writeFileSync(file, content)
    }
  }
}

export function read(root: string, prefix = ''): Files {
  const entries = fs.existsSync(root) ? fs.readdirSync(root, { withFileTypes: true }) : []
  if (entries.length === 0 && prefix !== '') return { [prefix]: '' }
  const files = entries.map((entry) => {
    const [file, path] = [join(root, entry.name), prefix + entry.name]
    if (entry.isDirectory()) return read(file, `${path}/`)
    return { [path]: entry.isSymbolicLink() ? `->${fs.readlinkSync(file)}` : fs.readFileSync(file, 'utf8') }
  })
  return Object.assign({}, ...files)
}

const directories: string[] = []

export function removeSites(): void {
  for (const directory of directories.splice(0)) fs.rmSync(directory, { recursive: true })
}

/** A project directory, and a host whose side of the protocol runs in this process. */
export class Site {
  readonly base = fs.mkdtempSync(join(tmpdir(), 'files-'))
  readonly local = join(this.base, 'local')
  readonly host: string
  readonly #tree: TreeName
  sentBytes = 0
  checkout: Checkout = { id: 'first' }
  /** The mounts of the services that the command does not affect. */
  otherMounts: string[] = []
  /** Of the latest `up`, without empty lists. */
  report: Record<string, string[]> = {}
  onFlush: () => unknown = () => {}
  /** Runs before each chunk reaches the host. Returning false cuts the connection. */
  onChunk: (text: string) => unknown = () => {}

  constructor(files: Files, tree: TreeName = 'project') {
    directories.push(this.base)
    this.#tree = tree
    this.host = join(this.base, tree, 'files')
    put(this.base, { 'local/': '', 'project/': '', 'adopted/': '' })
    put(this.local, files)
  }

  /** @param paths read-only if they end with `:ro`; `:secret` is a secret within a writable mount @returns the paths of the warning */
  async up(...paths: string[]): Promise<string[]> {
    const mounts = paths.map((each) => {
      const [path = '', option] = each.split(':')
      const source = toBytes(join(this.local, path))
      return {
        path: toBytes(join('files', path)),
        source,
        isData: option !== 'ro',
        isProject: path === '.',
        isSecret: option === 'secret',
      }
    })
    const toPlugin = new PassThrough()
    const toHost = new Transform({
      transform: (chunk: Buffer, _encoding, done) => {
        this.sentBytes += chunk.length
        done(this.onChunk(chunk.toString()) === false ? new Error('cut') : null, chunk)
      },
    }).on('error', () => {})
    this.sentBytes = 0
    const served = serve(new Channel(toHost, toPlugin), this.base, this.onFlush).finally(() => toPlugin.end())
    const channel = new Channel(toPlugin, toHost)
    const scope = { checkout: this.checkout, otherMounts: this.otherMounts.map((path) => `files/${path}`) }
    const uploaded = channel
      .receive<number>()
      .then(() => upload(channel, this.#tree, mounts, { uid: 0, gid: 0 }, scope))
      .finally(() => toHost.end())
    await Promise.allSettled([served, uploaded])
    await served
    const lists = Object.entries<string[]>({ ...(await uploaded) }).filter(([, paths]) => paths.length > 0)
    this.report = Object.fromEntries(
      lists.map(([kind, paths]) => [kind, paths.map((path) => path.slice(this.local.length + 1)).sort()]),
    )
    return this.report.skipped ?? []
  }

  /** Replaces the project directory with another checkout. */
  checkOut(id: string, files: Files): void {
    this.checkout = { id }
    put(this.base, { local: null, 'local/': '' })
    put(this.local, files)
  }

  down(): Promise<string[]> {
    return this.up()
  }

  assertHost(files: Files): void {
    assert.deepEqual(read(this.host), files)
  }
}

export async function deployed(files: Files, ...mounts: string[]): Promise<Site> {
  const site = new Site(files)
  assert.deepEqual(await site.up(...mounts), [])
  return site
}
