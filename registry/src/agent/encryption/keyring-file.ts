/**
 * The keyrings of an agent and their files, in Consul's format: a JSON list of base64 keys, the primary first. A change is on the
 * disk before it takes effect, so it survives a restart.
 */
import { Corrupt } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { KeyChange, Pool } from '../agent-api.ts'
import type { AgentOptions } from '../agent-options.ts'
import { loadJson, writeFileAtomically } from '../storage/json-file.ts'
import { Keyring } from './keyring.ts'

const files: Record<Pool, string> = { lan: 'serf/local.keyring', wan: 'serf/remote.keyring' }

export interface StoredKeyring {
  readonly keyring: Keyring
  /** The change is durable and in effect when this resolves. @throws Refused, or the disk's error; then nothing has changed */
  change(change: KeyChange, key: string): Promise<void>
}

/** The keyring of each pool; undefined for a pool without encryption. */
export type Keyrings = Record<Pool, StoredKeyring | undefined>

/**
 * A stored keyring takes precedence over the key of `-encrypt`: keys are rotated while agents run, and the option in a start
 * script may be outdated. @throws Corrupt for an invalid file, BadRequest for an invalid option
 */
export async function openKeyrings(io: Io, { server, encrypt }: Pick<AgentOptions, 'server' | 'encrypt'>) {
  const { key, keepFile = true } = encrypt ?? {}
  const given = key === undefined ? undefined : new Keyring([key]).texts
  const outdated: Pool[] = []
  const open = async (pool: Pool, otherwise: string[] | undefined): Promise<StoredKeyring | undefined> => {
    const stored = keepFile ? await load(io, files[pool]) : undefined
    const texts = stored ?? otherwise
    if (texts === undefined) return undefined
    if (stored === undefined && keepFile) await save(io, files[pool], texts)
    if (stored !== undefined && given !== undefined && !stored.includes(given[0] as string)) outdated.push(pool)
    return new KeyringFile(io, keepFile ? files[pool] : undefined, new Keyring(texts))
  }
  const lan = await open('lan', given)
  // An agent that has become a server has no WAN keyring yet: the WAN pool starts with the LAN keys.
  const wan = server ? await open('wan', given ?? lan?.keyring.texts) : undefined
  if (outdated.length > 0) {
    const what = `WARNING: ${outdated[0]?.toUpperCase()} keyring exists but -encrypt given, using keyring`
    const names = outdated.map((pool) => files[pool]).join(' and ')
    io.log(
      'warn',
      'agent',
      `${what}: the -encrypt key is not in the keyring. To use that key instead, delete ${names} from the data directory`,
    )
  }
  return { lan, wan }
}

export async function hasWanKeyring(io: Io): Promise<boolean> {
  return (await load(io, files.wan)) !== undefined
}

/** Gives each existing keyring exactly these keys, the primary first. Can be repeated after an interruption. */
export async function replaceKeys({ lan, wan }: Keyrings, keys: readonly string[]): Promise<void> {
  const [primary] = keys
  for (const stored of [lan, wan]) {
    if (stored === undefined || primary === undefined) continue
    const present = stored.keyring.texts
    for (const key of keys) if (!present.includes(key)) await stored.change('install', key)
    if (present[0] !== primary) await stored.change('use', primary)
    for (const key of present) if (!keys.includes(key)) await stored.change('remove', key)
  }
}

class KeyringFile implements StoredKeyring {
  readonly keyring: Keyring
  readonly #io: Io
  readonly #file: string | undefined
  #queue: Promise<unknown> = Promise.resolve()

  constructor(io: Io, file: string | undefined, keyring: Keyring) {
    this.#io = io
    this.#file = file
    this.keyring = keyring
  }

  change(change: KeyChange, key: string): Promise<void> {
    const changed = this.#queue.then(async () => {
      const texts = this.keyring.withChange(change, key)
      if (this.#file !== undefined) await save(this.#io, this.#file, texts)
      this.keyring.replace(texts, this.#io.clock.now())
    })
    this.#queue = changed.catch(() => undefined)
    return changed
  }
}

async function load(io: Io, file: string): Promise<string[] | undefined> {
  const where = `${file} in the data directory`
  const remedy = 'restore the file, or delete it and pass the key with -encrypt'
  const loaded = await loadJson(io.disk, file).catch((error: Error) => {
    // The parser's message quotes the text, which may be part of a key and must not be logged.
    const line = /\bline \d+/.exec(error.message)?.[0]
    const location = line === undefined ? '' : `; the error is in ${line}`
    throw error instanceof Corrupt ? new Corrupt(`${where} is not a JSON list of keys; ${remedy}${location}`) : error
  })
  if (loaded === undefined) return undefined
  if (!Array.isArray(loaded) || loaded.length === 0 || !loaded.every((text) => typeof text === 'string')) {
    throw new Corrupt(`${where} is not a list of keys; ${remedy}`)
  }
  try {
    return new Keyring(loaded).texts
  } catch (error) {
    throw new Corrupt(`${where} contains an invalid key: ${(error as Error).message}; ${remedy}`, { cause: error })
  }
}

function save(io: Io, file: string, texts: readonly string[]): Promise<void> {
  return writeFileAtomically(io.disk, file, JSON.stringify(texts, null, 2))
}
