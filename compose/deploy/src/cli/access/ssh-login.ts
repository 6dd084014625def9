/**
 * One login with the user's `ssh`. The login forwards Unix sockets in a private directory, and shares its connection with remote commands.
 *
 * ssh stays in the terminal's process group, so that it can prompt, but ignores Ctrl-C: Compose still has to stop containers then.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import type { Socket } from 'node:net'
import { promisify } from 'node:util'
import { printError } from 'registrator/print'
import { hostTimeout, timeoutAdvice } from '../../engine/host-timeout.ts'

/**
 * Becomes ssh. File descriptor 3 closes however the plugin ends, and the subshell then ends ssh, unless the plugin has reported its exit.
 * `$0` is the directory to remove, or empty.
 *
 * ssh asks to touch a security key only if its standard error is a terminal. With a terminal on descriptor 5, its log takes a named pipe.
 */
const supervisor = `trap '' INT QUIT
(trap '' HUP TERM; read -r _ <&3 || kill $$; [ -z "$0" ] || { true <>"$0/log"; rm -rf "$0"; }) >/dev/null 2>&1 4>&- 5>&- &
if [ -t 5 ] && mkfifo "$0/log"; then
  cat "$0/log" >&2 3>&- 4>&- 5>&- &
  exec ssh -E "$0/log" "$@" <&4 >&4 2>&5
fi
exec ssh "$@" <&4 >&4`

/**
 * Runs the relay through a jump host as a child in another process group. A client of a shared login cannot ignore Ctrl-C, or the SIGHUP of
 * an ssh that gives up. If that client exits while the jump host is still connecting, the shared login fails. macOS has Perl, but no setsid.
 */
const withoutSignals = `/bin/sh -c 'if command -v setsid >/dev/null; then setsid "$@"; else perl -e "setpgrp; exec @ARGV" "$@"; fi; exit' relay`

const optionsOf = (...settings: string[]): string[] => settings.flatMap((setting) => ['-o', setting])
const commonOptions = [
  '-Tax',
  ...optionsOf('ClearAllForwardings=yes', 'RemoteCommand=none', 'ControlPersist=no', 'LogLevel=INFO'),
]

/** In seconds. */
const keepAliveInterval = 2
/** A login that takes longer may be waiting for the user, who then needs to see the server's messages. */
const quietTime = 3000

/** Arguments for ssh. `jump` is empty, or the host that relays the connection. */
export interface SshTarget {
  destination: string
  jump: string
}

interface SshRoute extends SshTarget {
  /** Undefined if the user's own ControlMaster is logged in to the jump host. */
  jumpLogin: SshLogin | undefined
  /** Seconds until the server's greeting. */
  connectTimeout: number
}

function connectionOptions({ jump, jumpLogin, connectTimeout }: SshRoute, mayPrompt: boolean): string[] {
  // `SshConnections` allows no quote in `jump`.
  const relay = [
    ...commonOptions,
    ...optionsOf('ControlMaster=no', 'PermitLocalCommand=no', 'BatchMode=yes', `ConnectTimeout=${connectTimeout}`),
    ...(jumpLogin?.control ?? []),
  ]
  return optionsOf(
    `ConnectTimeout=${connectTimeout}`,
    // These options also limit each step of the authentication.
    `ServerAliveInterval=${keepAliveInterval}`,
    `ServerAliveCountMax=${Math.ceil(hostTimeout() / 1000 / keepAliveInterval)}`,
    ...(mayPrompt ? [] : ['BatchMode=yes']),
    ...(jump ? [`ProxyCommand=${withoutSignals} ssh ${relay.join(' ')} -W '[%h]:%p' -- '${jump}'`] : []),
  )
}

/** A running ssh. */
interface SshProcess {
  /** Standard input and output. */
  socket: Socket
  /** Resolves to ssh's message when it has exited. */
  ended: Promise<string>
  child: ChildProcess
}

export class SshLogin {
  /** Rejects with ssh's message. */
  readonly ready: Promise<void>
  readonly ended: Promise<string>
  /** Not in TMPDIR, which on macOS is too long for the path of a socket. */
  readonly #directory = mkdtempSync('/tmp/rollcall-login-')
  /** The arguments with which another ssh uses this login. */
  readonly control: readonly string[] = ['-S', `${this.#directory}/control`]
  readonly #target: SshRoute
  readonly #child: ChildProcess
  readonly #hasTerminal: boolean
  readonly #sockets = new Set<Socket>()
  #forwardCount = 0
  /** Why the host last failed to open a connection. ssh does not tell the relay. */
  #openFailure: { reason: string } | undefined

  constructor(target: SshRoute, mayPrompt: boolean) {
    this.#target = target
    this.#hasTerminal = mayPrompt && process.stderr.isTTY
    // ssh runs the local command when the login has succeeded.
    const options = [
      ...optionsOf('PermitLocalCommand=yes', 'LocalCommand=echo'),
      ...connectionOptions(target, mayPrompt),
    ]
    const { socket, ended, child } = startSsh(
      [...this.control, '-MN', ...options, '--', target.destination],
      this.#directory,
      this.#hasTerminal,
    )
    this.#child = child
    this.ended = ended
    child.stderr?.on('data', (message: string) => {
      const reason = /open failed: (.+)/.exec(message)?.[1]
      if (reason) this.#openFailure = { reason }
      if (isSilence(message)) for (const each of this.#sockets) each.destroy(new Error(withAdvice(message.trim())))
    })
    const jumpHostFailure = () => (target.jumpLogin ? target.jumpLogin.#openFailure : undefined)
    const earlierFailure = jumpHostFailure()
    this.ready = new Promise<void>((resolve, reject) => {
      socket.once('data', () => resolve())
      ended.then((message) => {
        const reason = jumpHostFailure() !== earlierFailure && jumpHostFailure()?.reason
        reject(new Error(reason && relayFailure.test(message) ? jumpFailure(reason) : message))
      })
    }).finally(showMessages(child, target.destination, mayPrompt ? 0 : quietTime))
  }

  /** Returns a local socket path for each remote socket path or HOST:PORT pair. */
  async forward(remotes: readonly string[]): Promise<string[]> {
    const paths = remotes.map(() => `${this.#directory}/${this.#forwardCount++}`)
    // A separate request, because ClearAllForwardings, which keeps the ports in the user's configuration closed, also clears -L.
    const pairs = remotes.flatMap((remote, index) => ['-L', `${paths[index]}:${remote}`])
    await promisify(execFile)('ssh', ['-F', '/dev/null', ...this.control, '-O', 'forward', ...pairs, 'host']).catch(
      () => {},
    )
    return paths
  }

  /** Fails the socket with ssh's message if the host stops responding. */
  watch(socket: Socket): Socket {
    this.#sockets.add(socket)
    return socket.on('error', () => {}).once('close', () => this.#sockets.delete(socket))
  }

  /** Runs a command on the host. Beyond the server's MaxSessions, ssh logs in again. */
  run(command: string): SshProcess {
    const options = [
      ...optionsOf('ControlMaster=no', 'PermitLocalCommand=no'),
      ...connectionOptions(this.#target, false),
    ]
    const started = startSsh([...this.control, ...options, '--', this.#target.destination, command], '')
    started.socket.once('close', () => started.child.kill())
    this.watch(started.socket)
    return started
  }

  close(): void {
    this.#child.kill()
    // systemd kills the supervisor when the proxy exits. With a terminal, the supervisor must first release the reader of the named pipe.
    if (!this.#hasTerminal) rmSync(this.#directory, { recursive: true, force: true, maxRetries: 3 })
  }
}

/** After the delay, shows what ssh has printed and prints. Returns the function that stops the display. */
function showMessages({ stderr }: ChildProcess, destination: string, delay: number): () => void {
  let pendingText = ''
  let isDue = false
  const show = (text: string): void => {
    pendingText += text
    if (!isDue) return
    const lines = pendingText.split(/[\r\n]+/)
    pendingText = lines.pop() ?? ''
    for (const line of lines) if (line && !connectionFailure.test(line)) printError(`${destination}: ${line}`)
  }
  const timer = setTimeout(() => {
    isDue = true
    show('')
  }, delay)
  stderr?.on('data', show)
  return () => {
    clearTimeout(timer)
    stderr?.off('data', show)
  }
}

/** ssh's lines about a host that is down, which the command reports itself. */
const connectionFailure = /^(ssh: |Connection |kex_exchange_identification: |channel \d+: |Stdio forwarding )/

function startSsh(args: string[], directory: string, hasTerminal = false): SshProcess {
  const child = spawn('/bin/sh', ['-c', supervisor, directory, ...commonOptions, ...args], {
    stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe', hasTerminal ? 2 : 'ignore'],
    // A remote command never prompts, and cannot ignore Ctrl-C.
    detached: !directory,
  })
  const [lifeline, socket] = child.stdio.slice(3) as [Socket, Socket]
  for (const each of [lifeline, socket]) each.on('error', () => {})
  socket.allowHalfOpen = true
  let output = ''
  child.stderr?.setEncoding('utf8').on('data', (text) => {
    output = (output + text).slice(-2000)
  })
  const ended = new Promise<string>((resolve) => {
    const report = (status: number | null) =>
      resolve(withAdvice(lastLines(output)) || `ssh exited with status ${status}`)
    child.once('error', (error) => resolve(error.message))
    child.once('exit', (status) => {
      lifeline.end('\n')
      if (status === 127 && directory) resolve('the ssh command is not installed')
      else if (child.stderr?.readableEnded) report(status)
      else {
        child.stderr?.once('end', () => report(status))
        // A ProxyCommand can outlive ssh and keep standard error open.
        setTimeout(report, 200, status).unref()
      }
    })
  })
  return { socket, ended, child }
}

/** Whether ssh gave up on an established connection because the host stopped responding. */
export const isSilence = (message: string): boolean => message.includes('not responding')

function withAdvice(message: string): string {
  const sentence = message.replace(/\.?$/, '.')
  if (message.includes('timed out during banner'))
    return `${sentence} To wait longer, set ConnectTimeout in your SSH configuration`
  return isSilence(message) || /port \d+ timed out/.test(message) ? `${sentence} ${timeoutAdvice}` : message
}

/** The relay's message, or ssh's own message if the relay has written to the terminal. */
const relayFailure = /Stdio forwarding request failed|^(kex_exchange_identification: )?Connection closed/

/** Why a jump host could not connect to the destination. */
function jumpFailure(reason: string): string {
  return reason.includes('prohibited')
    ? 'the jump host forbids forwarding. Check AllowTcpForwarding and PermitOpen in its sshd_config, and the options of your key'
    : `the jump host cannot connect to the SSH port (${reason.replace('connect failed: ', '')})`
}

const lastLines = (output: string): string =>
  output
    .split(/[\r\n]+/)
    .filter((line) => line !== '' && !/^(channel \d+: open failed|Warning: Permanently added)/.test(line))
    // These lines follow the actual message of a jump host.
    .filter(
      (line, index) => index === 0 || !/UNKNOWN port 65535|^kex_exchange_identification: Connection closed/.test(line),
    )
    .slice(-2)
    .join(' ')
