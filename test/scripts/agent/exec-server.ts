/**
 * Runs scripts/host/cluster.ts for `docker-exec` inside the test's process, because starting Node costs far more than a command does.
 * Each command evaluates the whole program again, in the surroundings that container.cjs gives a real process.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { type IncomingMessage, type RequestOptions, request } from 'node:http'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { compileFunction } from 'node:vm'

type Program = ReturnType<typeof compileFunction>

/** The status of a crash in scripts/installer/lib/programs.ts. */
const crashed = 22
let port: Promise<number> | undefined

/** The environment in which `docker-exec` uses this server, and the agent at that address. */
export async function agentEnvironment(address: string): Promise<Record<string, string>> {
  port ??= listen(compileProgram())
  return { STAND_IN_AGENT: address, STAND_IN_EXEC_PORT: `${await port}` }
}

function compileProgram(): Program {
  // In this process, Node would print a warning about the experimental function.
  const strip = "require('node:module').stripTypeScriptTypes(fs.readFileSync(process.argv[1], 'utf8'))"
  const file = join(import.meta.dirname, '../../../scripts/host/cluster.ts')
  const body = execFileSync(process.execPath, ['--no-warnings', '-p', strip, file], { encoding: 'utf8' })
    .replaceAll(/^import (\{[^}]*\}) from (.*)/gm, 'const $1 = require($2);')
    .replaceAll(/^export /gm, '')
  const parameters = ['require', 'process', 'console', 'performance']
  return compileFunction(`'use strict'; return (async () => {${body}})()`, parameters)
}

async function listen(program: Program): Promise<number> {
  const server = createServer((socket) => serve(program, socket)).unref()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}

/** A request has the agent, the token, the number of arguments and the arguments. NUL ends each field, also in the response. */
function serve(program: Program, socket: Socket): void {
  let received = ''
  // Tests kill scripts that are waiting for a response.
  socket.on('error', () => {})
  socket.setEncoding('utf8').on('data', async (chunk) => {
    received += chunk
    const [agent = '', token = '', count, ...args] = received.split('\0').slice(0, -1)
    if (args.length !== Number(count)) return
    const [status, output] = await run(program, agent, token, args).catch((error) => [crashed, inspect(error)])
    socket.end(`${status}\0${output}\0`)
  })
}

async function run(program: Program, agent: string, token: string, args: string[]): Promise<[number, string]> {
  const modules: Record<string, object> = {
    'node:fs': {
      existsSync: () => false,
      readFileSync(path: string): string {
        if (path === '/proc/net/udp') return '0: 00000000:0035 00000000:0000 07\n'
        throw Object.assign(new Error(`ENOENT: ${path}`), { code: 'ENOENT' })
      },
    },
    'node:http': {
      request(url: string, options: RequestOptions, listener: (response: IncomingMessage) => void) {
        assert.equal(new URL(url).host, '127.0.0.1:8500')
        return request(url.replace('127.0.0.1:8500', agent), { ...options, agent: false }, listener)
      },
    },
  }
  const child = { argv: ['node', '-', ...args], env: { CONSUL_HTTP_TOKEN: token }, exitCode: 0 }
  const lines: string[] = []
  await program(
    (name: string) => modules[name] ?? process.getBuiltinModule(name),
    child,
    { log: (line: string) => lines.push(`${line}\n`) },
    { now: () => Number.POSITIVE_INFINITY },
  )
  return [child.exitCode, lines.join('')]
}
