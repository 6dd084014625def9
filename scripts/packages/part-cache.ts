/**
 * Keeps the parts that a user's commands have loaded and compiled, in `~/.cache/rollcall/`. The npm package cannot contain
 * a code cache, because a code cache fits one version of Node.
 *
 * Each program has one file, which another build or another Node replaces: a line of JSON, and then the parts and their code caches.
 * The file is code that runs, so it is used only if no other user can write it. Every failure means that the command runs without it.
 */
import type { Stats } from 'node:fs'
import type { Script } from 'node:vm'

const fs = process.getBuiltinModule('node:fs')

export interface PartCache {
  /** The content of `PART` and `PART.cache`, by name. */
  files: Map<string, Buffer>
  /** Notes a part, to store it when the process exits. */
  onCompiled(name: string, source: Buffer, script: Script): void
}

interface Header {
  key: string
  sizes: [name: string, size: number][]
}

/**
 * Undefined if the user has no private directory for caches, or has turned caches off.
 * @param build changes with the content of the parts
 */
export function openPartCache(program: string, build: string): PartCache | undefined {
  const folder = cacheFolder()
  if (folder === undefined) return undefined
  const path = `${folder}/${program}.cache`
  const key = [build, process.version, process.arch, process.execPath].join(' ')
  const files = attempt(() => readCache(path, key)) ?? new Map<string, Buffer>()
  const scripts = new Map<string, Script>()
  let isOutdated = false
  process.once('exit', () => {
    if (!isOutdated) return
    attempt(() => {
      // By now a code cache includes the functions that the command has called.
      for (const [name, script] of scripts) files.set(`${name}.cache`, script.createCachedData())
      writeCache(path, key, files)
    })
  })
  return {
    files,
    onCompiled(name, source, script) {
      isOutdated ||= script.cachedDataRejected !== false
      files.set(name, source)
      scripts.set(name, script)
    },
  }
}

function cacheFolder(): string | undefined {
  const { HOME = '', XDG_CACHE_HOME = '', NODE_DISABLE_COMPILE_CACHE } = process.env
  const [base, rest] = XDG_CACHE_HOME.startsWith('/') ? [XDG_CACHE_HOME, 'rollcall'] : [HOME, '.cache/rollcall']
  if (NODE_DISABLE_COMPILE_CACHE || !base.startsWith('/')) return undefined
  return attempt(() => {
    // With `sudo -E`, root must not create directories in the home of another user.
    if (!isPrivate(fs.statSync(base))) return undefined
    const folder = `${base}/${rest}`
    if (!fs.existsSync(folder)) fs.mkdirSync(folder, { recursive: true, mode: 0o700 })
    fs.accessSync(folder, fs.constants.W_OK)
    return isPrivate(fs.lstatSync(folder)) ? folder : undefined
  })
}

const isPrivate = ({ uid, mode }: Stats): boolean => uid === process.geteuid?.() && (mode & 0o022) === 0

function readCache(path: string, key: string): Map<string, Buffer> | undefined {
  const descriptor = fs.openSync(path, fs.constants.O_RDONLY | fs.constants.O_NOFOLLOW | fs.constants.O_NONBLOCK)
  try {
    if (!isPrivate(fs.fstatSync(descriptor))) return undefined
    const bytes = fs.readFileSync(descriptor)
    let offset = bytes.indexOf('\n') + 1
    const header: Header = JSON.parse(bytes.toString('utf8', 0, offset))
    const files = new Map<string, Buffer>()
    for (const [name, size] of header.sizes) {
      files.set(name, bytes.subarray(offset, offset + size))
      offset += size
    }
    return header.key === key && offset === bytes.length ? files : undefined
  } finally {
    fs.closeSync(descriptor)
  }
}

function writeCache(path: string, key: string, files: Map<string, Buffer>): void {
  const header: Header = { key, sizes: [...files].map(([name, { length }]) => [name, length]) }
  const bytes = Buffer.concat([Buffer.from(`${JSON.stringify(header)}\n`), ...files.values()])
  // Containers that share a home have the same process ids.
  const unfinished = `${path}.${Math.random().toString(36).slice(2)}.tmp`
  const folder = path.slice(0, path.lastIndexOf('/'))
  try {
    // V8 does not detect a damaged code cache, so the bytes reach the disk before the name does.
    fs.writeFileSync(unfinished, bytes, { flag: 'wx', mode: 0o600, flush: true })
    fs.renameSync(unfinished, path)
  } finally {
    // Includes the files of killed commands. A command that is still writing only loses its update.
    for (const name of fs.readdirSync(folder))
      if (name.endsWith('.tmp')) fs.rmSync(`${folder}/${name}`, { force: true })
  }
}

function attempt<T>(action: () => T): T | undefined {
  try {
    return action()
  } catch {
    return undefined
  }
}
