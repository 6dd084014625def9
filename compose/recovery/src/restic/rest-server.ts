/** Runs restic's rest-server, append-only, so that a host can add to its own backups but cannot delete any. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { createInterface } from 'node:readline'
import { startUploadGate } from './upload-gate.ts'

export const restServerPort = 8000

export interface RestServerSettings {
  directory: string
  address: string
  /** 0 for any port. */
  port: number
  /** The htpasswd hash for each repository. A user reaches only the repository of the same name. */
  users: Record<string, string>
  /** Answers each upload with status 507. */
  isFull: boolean
  /** The repositories whose uploads get status 507. */
  refused?: readonly string[]
}

export interface RestServer {
  port: number
  isRunning(): boolean
  /** Applies to new requests, and interrupts no upload. */
  setUsers(users: RestServerSettings['users']): Promise<void>
  stop(): Promise<void>
}

export type StartRestServer = (settings: RestServerSettings) => Promise<RestServer>

export const startRestServer: StartRestServer = async (settings) => {
  const { directory, address, port, users, isFull, refused = [] } = settings
  const folder = mkdtempSync(`${tmpdir()}/rest-server-`)
  const writeUsers = (all: RestServerSettings['users']): void =>
    writeFileSync(
      `${folder}/users`,
      Object.entries(all)
        .map((pair) => `${pair.join(':')}\n`)
        .join(''),
    )
  writeUsers(users)
  const socket = refused.length > 0 ? `${folder}/socket` : undefined
  const child = spawn('restic-rest-server', [
    ...['--append-only', '--private-repos', `--path=${directory}`, `--htpasswd-file=${folder}/users`],
    ...[`--listen=${socket ? `unix:${socket}` : `${address}:${port}`}`, ...(isFull ? ['--max-size=1'] : [])],
  ])
  const ending = once(child, 'close').finally(() => rmSync(folder, { recursive: true }))
  let lastLine = ''
  let onLine = (_line: string): void => {}
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) => {
      lastLine = line
      onLine(line)
    })
  const failure = ending.then(() => Promise.reject(new Error(`rest-server has exited: ${lastLine}`)))
  failure.catch(() => {})
  const logged = (pattern: RegExp): Promise<RegExpExecArray> =>
    Promise.race([
      failure,
      new Promise<RegExpExecArray>((resolve) => {
        onLine = (line) => pattern.test(line) && resolve(pattern.exec(line) as RegExpExecArray)
      }),
    ])
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL')
    await ending
  }
  const [, actualPort] = await logged(/start server on .*?(\d*)$/)
  const gate = socket
    ? await startUploadGate({ address, port, socket, refused }).catch((error) =>
        kill().then(() => Promise.reject(error)),
      )
    : undefined
  return {
    port: gate?.port ?? Number(actualPort),
    isRunning: () => child.exitCode === null && child.signalCode === null,
    async setUsers(all) {
      writeUsers(all)
      child.kill('SIGHUP')
      await logged(/reload/i)
    },
    async stop() {
      await Promise.all([gate?.close(), kill()])
    },
  }
}
