/** Runs commands and HTTP requests against a real agent, and collects what a program could read of the results. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { Cluster, Process, until } from '../../registry/test/processes/cluster.ts'
import { stable } from './stable-values.ts'

export interface Scenario {
  /** Flags of the agent, a single server named host1. */
  flags: readonly string[]
  /** Files in the working directory of the agent and the commands. */
  files?: Readonly<Record<string, string>>
  steps: readonly Step[]
}

export interface Step {
  /** The key of the result in the recording. A step without a key only waits. */
  key?: string
  run(context: Context): Promise<unknown>
}

export interface Context {
  /** The path of the program's module. */
  program: string
  agent: Process
  /** The values of `$name` in steps. `$token` is sent with every request and command once it is known. */
  variables: { get(name: 'address' | 'folder' | 'repository'): string } & Map<string, string>
  /** The bodies that the agent has sent to `$receiver`. */
  notifications: unknown[]
}

// biome-ignore lint/suspicious/noExplicitAny: parsed JSON, of which each step knows the shape
export type Json = any

interface Reading {
  /** Distinguishes the step from an earlier one with the same text. */
  when?: string
  /** The part of the output to record. By default all JSON is recorded, and no other output. */
  pick?: (output: Json) => unknown
  /** Sets variables from the output. */
  define?: Readonly<Record<string, (output: Json) => string>>
  /** The token to send instead of `$token`. */
  token?: string
}

/** The launchers pass this option to Node. Without the option, V8 rejects the program's code cache. */
const cachedOption = '--max-semi-space-size=32'

/** Records a text that programs parse. Line ends and spaces become visible, so the text does not count as prose. */
export const verbatim = (output: string): string => output.replaceAll('\n', '⏎').replaceAll(/\s+/g, '·')

const expand = (line: string, { variables }: Context): string =>
  line.replaceAll(/\$(\w+)/g, (all, name: string) => variables.get(name) ?? all)

const keyOf = (line: string, { when }: Reading): string => (when === undefined ? line : `${line} (${when})`)

function read(text: string, isJson: boolean, { pick, define = {} }: Reading, { variables }: Context): object {
  if (text === '' && pick === undefined) return {}
  const output: unknown = isJson && text !== '' ? parsed(text) : text
  try {
    for (const [name, find] of Object.entries(define)) variables.set(name, find(output))
    return pick === undefined ? (isJson ? { output } : {}) : { output: pick(output) }
  } catch (error) {
    return { unreadable: `${error}: ${text}` }
  }
}

/** One JSON value, or a list for one value on each line. */
function parsed(text: string): unknown {
  for (const json of [text, `[${text.trim().split('\n').join()}]`]) {
    try {
      return JSON.parse(json)
    } catch {}
  }
  return 'not-json'
}

/**
 * A command line with arguments separated by spaces. It may begin with `NAME=value` and with a path in the repository; the default
 * program is `registry`. The output counts as JSON with `-format=json`, or with `json`.
 */
export function command(line: string, reading: Reading & { json?: true } = {}): Step {
  const run = async (context: Context) => {
    const args = line.split(' ').map((each) => expand(each, context))
    const { variables } = context
    const env: NodeJS.ProcessEnv = {
      ...isolated(variables.get('folder')),
      CONSUL_HTTP_ADDR: `${variables.get('address')}:8500`,
      CONSUL_HTTP_TOKEN: expand(reading.token ?? variables.get('token') ?? '', context),
    }
    while (/^[A-Z_]+=/.test(args[0] ?? '')) {
      const [name = '', value] = (args.shift() as string).split('=')
      env[name] = value
    }
    const isPath = /\.(ts|sh)$/.test(args[0] ?? '')
    const program = isPath ? join(variables.get('repository'), args.shift() as string) : context.program
    const interpreter = program.endsWith('.sh') ? 'bash' : process.execPath
    const cwd = variables.get('folder')
    const options = isPath ? [] : [cachedOption]
    const child = spawn(interpreter, [...options, program, ...args], { env, cwd, stdio: ['ignore', 'pipe', 'ignore'] })
    const [output, [status]] = await Promise.all([text(child.stdout), once(child, 'close')])
    return { status, ...read(output, reading.json ?? line.includes('-format=json'), reading, context) }
  }
  return { key: keyOf(line, reading), run }
}

/** `VERB /path?query`. The body of an error is not recorded. */
export function request(line: string, reading: Reading & { body?: unknown } = {}): Step {
  const run = async (context: Context) => {
    const response = await send(line, context, reading)
    const { status, headers } = response
    const body = await response.text()
    if (status >= 400) return { status }
    const type = headers.get('content-type')?.split(';')[0] ?? ''
    const own = [...headers.keys()].filter((name) => /^x-(consul|rollcall)/.test(name))
    return { status, type, headers: own, ...read(body, type === 'application/json', reading, context) }
  }
  return { key: keyOf(line, reading), run }
}

export function send(line: string, context: Context, { body, token }: Reading & { body?: unknown } = {}) {
  const [method = '', target] = expand(line, context).split(' ')
  return fetch(`http://${context.variables.get('address')}:8500${target}`, {
    method,
    headers: { 'X-Consul-Token': expand(token ?? context.variables.get('token') ?? '', context) },
    ...(body !== undefined && { body: expand(typeof body === 'string' ? body : JSON.stringify(body), context) }),
  })
}

/** Waits until the answer to a GET request matches. */
export const waitFor = (target: string, pattern: RegExp): Step => ({
  run: (context) =>
    until(`${pattern} in ${target}`, async () => pattern.test(await (await send(`GET ${target}`, context)).text())),
})

/** Sets a variable from a file that a command has written. */
export const fromFile = (name: string, file: string): Step => ({
  key: `the file ${file}`,
  run: async ({ variables }) => {
    try {
      variables.set(name, readFileSync(join(variables.get('folder'), file), 'utf8'))
    } catch {
      return 'absent'
    }
    return variables.get(name)
  },
})

/** No program may find the user's settings or the machine's Docker engine. */
const isolated = (folder: string): Record<string, string> => ({
  PATH: process.env.PATH ?? '',
  HOME: folder,
  DOCKER_HOST: `unix://${folder}/docker.sock`,
  ...(process.env.NODE_COMPILE_CACHE !== undefined && { NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE }),
})

/** @param program the module of an agent @returns the result of each step, by its key */
export async function play({ flags, files = {}, steps }: Scenario, program: string): Promise<Record<string, unknown>> {
  const cluster = new Cluster(1)
  const { folder } = cluster
  const host = cluster.host(1)
  const notifications: unknown[] = []
  const receiver = createServer(async (incoming, response) => {
    notifications.push(parsed(await text(incoming)))
    response.end()
  })
  try {
    await once(receiver.listen(0, host.address), 'listening')
    const url = `http://${host.address}:${(receiver.address() as AddressInfo).port}/`
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(join(folder, name), content.replace('$receiver', url))
    }
    const own = ['-node=host1', `-bind=${host.address}`, `-client=${host.address}`, `-data-dir=${host.dataDir}`]
    const args = [cachedOption, program, 'agent', '-server', '-bootstrap', '-dns-port=8600', ...own, ...flags]
    host.process = new Process(args, process.execPath, isolated(folder), folder)
    await until('a leader', async () => (await host.leader()) !== '')
    const fixed = { address: host.address, folder, repository: join(import.meta.dirname, '../..') }
    const variables = new Map(Object.entries(fixed)) as Context['variables']
    const results: Record<string, unknown> = {}
    for (const { key, run } of steps) {
      const result = await run({ program, agent: host.process, variables, notifications })
      if (key === undefined) continue
      if (Object.hasOwn(results, key)) throw new Error(`two steps have the key ${key}; give the second a "when"`)
      results[key] = stable(withNames(result, variables))
    }
    return results
  } finally {
    receiver.close()
    await cluster.end()
  }
}

/** Replaces the values of variables by their names, and other generated ids by `<id>`. */
function withNames(result: unknown, variables: ReadonlyMap<string, string>): unknown {
  let json = JSON.stringify(result)
  for (const [name, value] of variables) if (value?.length > 8) json = json.replaceAll(value, () => `$${name}`)
  return JSON.parse(json.replaceAll(/(?!0{8})[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, '<id>'))
}
