/** What `connect` saves below Docker's configuration directory, and the NAME=URL pairs with which the user says how to reach hosts. */
import { mkdirSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { writeUserFile } from 'registry/user-file'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import * as z from 'zod/mini'

export interface KnownHost {
  name: string
  /** `unix://…`, `ssh://…`, or `none` for an agent without Docker. */
  url: string
  /** The member's address when the plugin chose the URL. Absent if the user chose the URL. */
  memberAddress?: string
  /** The address that ssh connects to. */
  publicAddress?: string
}

export interface Settings {
  /** The URL of the host that the user connected to. */
  entry: string
  /** The ssh URL that the user gave for this very machine. Logins to new hosts imitate this URL, or else `entry`. */
  template?: string
  /** The first host is the one that the user connected to. */
  hosts: KnownHost[]
  token?: string
  /** The name of this machine's token. Stays the same for all clusters, so that a cluster never has two tokens for one machine. */
  laptop?: string
  /** The cluster had no leader during `connect`, so each command asks for the token until one can be saved. */
  awaitsToken?: true
  /** The absolute paths of `--identity`, newest first. */
  keyFiles?: string[]
}

export const dockerDirectory = (environment: NodeJS.ProcessEnv): string =>
  resolve(environment.DOCKER_CONFIG || join(environment.HOME || homedir(), '.docker'))

export const pluginDirectory = (environment: NodeJS.ProcessEnv): string =>
  join(dockerDirectory(environment), 'rollcall')

const settingsFile = (environment: NodeJS.ProcessEnv): string => join(pluginDirectory(environment), 'settings.json')

const format = 1
const urlSchema = z.string().check(z.refine((url) => urlPattern.test(url)))
const optionalText = z.exactOptional(z.string())
/** Keeps the fields that a later release adds. */
const settingsSchema = z.looseObject({
  format: z.exactOptional(z.literal(format)),
  entry: urlSchema,
  template: z.exactOptional(urlSchema),
  hosts: z.array(
    z.looseObject({ name: z.string(), url: urlSchema, memberAddress: optionalText, publicAddress: optionalText }),
  ),
  token: optionalText,
  laptop: optionalText,
  awaitsToken: z.exactOptional(z.literal(true)),
  keyFiles: z.exactOptional(z.array(z.string())),
})

export function readSettings(environment: NodeJS.ProcessEnv): Settings | undefined {
  const file = settingsFile(environment)
  const unreadable = (reason: string, advice = 'Run "docker rollcall connect USER@HOST" again'): PluginError =>
    new PluginError(500, `cannot read ${file}: ${reason}. ${advice}`)
  let value: { format?: unknown } | null
  try {
    value = JSON.parse(readFileSync(file, 'utf8').trim())
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    // The parser's message could quote the token.
    throw unreadable(error instanceof SyntaxError ? 'the file is not valid JSON in UTF-8' : messageOf(error))
  }
  if (typeof value?.format === 'number' && value.format > format)
    throw unreadable(`expected format ${format}, found format ${value.format}`, 'Upgrade the plugin')
  const { data, error } = settingsSchema.safeParse(value)
  if (error) throw unreadable(`${error.issues[0]?.path.join('.') || 'the content'} is missing or invalid`)
  return data
}

export async function writeSettings(environment: NodeJS.ProcessEnv, settings: Settings): Promise<void> {
  mkdirSync(pluginDirectory(environment), { recursive: true, mode: 0o700 })
  await writeUserFile(settingsFile(environment), `${JSON.stringify({ format, ...settings }, null, 2)}\n`)
}

const sshHost = String.raw`(\w[\w.@-]*@)?(\w[\w.-]*|\[[\da-f:.]+\])(:\d+)?`
const urlPattern = new RegExp(String.raw`^(none|unix:///.+|ssh://${sshHost}(/[\w./-]*)?(\?jump=${sshHost})?)$`, 'i')

/** Also accepts `[USER@]HOST`. Rejects everything that ssh or a remote shell could take for more than a name. */
export function engineUrl(text: string): string {
  const url = text === 'none' || text.includes('://') ? text : `ssh://${text}`
  if (urlPattern.test(url)) return url
  const forms = text.includes('?')
    ? '[USER@]HOST[:PORT]?jump=[USER@]HOST[:PORT]'
    : '[USER@]HOST, ssh://[USER@]HOST[:PORT], unix:///PATH or none'
  throw new PluginError(400, `expected ${forms}, received "${text}"`)
}

/** Parses the value of ROLLCALL_ENGINES. */
export const parseEngines = (text: string): KnownHost[] => parseHosts(text.split(',').filter((pair) => pair.trim()))

export function parseHosts(pairs: readonly string[]): KnownHost[] {
  const hosts = pairs.map((pair) => {
    const [, name, url] = /^([^=]+)=(.+)$/.exec(pair.trim()) ?? []
    if (!name || !url)
      throw new PluginError(400, `expected NAME=URL, such as host1=ssh://root@host1, received "${pair}"`)
    return { name, url: engineUrl(url) }
  })
  const repeated = hosts.find((host) => hosts.find(({ name }) => name === host.name) !== host)
  if (repeated) throw new PluginError(400, `expected one URL for each host, received several for ${repeated.name}`)
  return hosts
}
