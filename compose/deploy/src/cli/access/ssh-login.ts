/**
 * One login with the user's `ssh`. The login forwards Unix sockets in a private directory, and shares its connection with remote commands.
 *
 * ssh stays in the terminal's process group, so that it can prompt, but ignores Ctrl-C: Compose still has to stop containers then.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { printError } from 'registrator/print'
import { hostTimeout } from 'rollcall-core/engine/host-timeout'
import { loginPrefix } from './kept-logins.ts'
import { commonOptions, isSilence, optionsOf, type SshProcess, startSsh, withAdvice } from './ssh-process.ts'

/**
 * Runs the relay through a jump host as a child in another process group. A client of a shared login cannot ignore Ctrl-C, or the SIGHUP of
 * an ssh that gives up. If that client exits while the jump host is still connecting, the shared login fails. macOS has Perl, but no setsid.
 */
const withoutSignals = `/bin/sh -c 'if command -v setsid >/dev/null; then setsid "$@"; else perl -e "setpgrp; exec @ARGV" "$@"; fi; exit' relay`

/** In seconds. */
const keepAliveInterval = 2
/** A login that takes longer may be waiting for the user, who then needs to see the server's messages. */
const quietTime = 3000
const confirmationTimeout = 1500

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
  /** The options that select key files. */
  keyOptions: readonly string[]
}

function connectionOptions({ jump, jumpLogin, connectTimeout, keyOptions }: SshRoute, mayPrompt: boolean): string[] {
  // `SshConnections` allows no quote in `jump`.
  const relay = [
    ...commonOptions,
    ...optionsOf('ControlMaster=no', 'PermitLocalCommand=no', 'BatchMode=yes', `ConnectTimeout=${connectTimeout}`),
    ...(jumpLogin?.control ?? []),
  ]
  const options = optionsOf(
    `ConnectTimeout=${connectTimeout}`,
    // These options also limit each step of the authentication.
    `ServerAliveInterval=${keepAliveInterval}`,
    `ServerAliveCountMax=${Math.ceil(hostTimeout() / 1000 / keepAliveInterval)}`,
    ...(mayPrompt ? [] : ['BatchMode=yes']),
    ...(jump ? [`ProxyCommand=${withoutSignals} ssh ${relay.join(' ')} -W '[%h]:%p' -- '${jump}'`] : []),
  )
  return [...options, ...keyOptions]
}

export class SshLogin {
  /** Rejects with ssh's message. */
  readonly ready: Promise<void>
  readonly ended: Promise<string>
  readonly directory: string
  /** The arguments with which another ssh uses this login. */
  readonly control: readonly string[]
  /** The forwarded sockets on which an HTTP server has just responded. */
  readonly responding = new Set<string>()
  /** A new login may have other groups, or other options of the server. */
  hasFailedToReachDocker = false
  readonly #target: SshRoute
  /** Undefined if an earlier command has logged in. */
  readonly #child: ChildProcess | undefined
  readonly #hasTerminal: boolean
  readonly #sockets = new Set<Socket>()
  /** Why the host last failed to open a connection. ssh does not tell the relay. */
  #openFailure: { reason: string } | undefined

  /** @param kept the directory of an earlier command's login */
  constructor(target: SshRoute, mayPrompt: boolean, kept?: string) {
    this.#target = target
    this.#hasTerminal = mayPrompt && process.stderr.isTTY
    this.directory = kept ?? mkdtempSync(loginPrefix)
    this.control = ['-S', `${this.directory}/control`]
    if (kept) {
      const control = this.watch(connect(`${kept}/control`)).resume()
      this.ended = new Promise((resolve) => control.once('close', () => resolve('the connection has ended')))
      this.ready = this.#confirm()
      return
    }
    // ssh runs the local command when the login has succeeded.
    const options = [
      ...optionsOf('PermitLocalCommand=yes', 'LocalCommand=echo'),
      ...connectionOptions(target, mayPrompt),
    ]
    const { socket, ended, child } = startSsh(
      [...this.control, '-MN', ...options, '--', target.destination],
      this.directory,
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
    const paths = remotes.map((remote) => `${this.directory}/forward-${hash('sha256', remote).slice(0, 12)}`)
    // A separate request, because ClearAllForwardings, which keeps the ports in the user's configuration closed, also clears -L.
    const pairs = paths.flatMap((path, index) => (existsSync(path) ? [] : ['-L', `${path}:${remotes[index]}`]))
    if (pairs.length === 0) return paths
    await promisify(execFile)('ssh', ['-F', '/dev/null', ...this.control, '-O', 'forward', ...pairs, 'host']).catch(
      () => {},
    )
    return paths
  }

  /** sshd sets TCP_NODELAY only after a session with a terminal. Until then, parallel responses wait for each other's acknowledgements. */
  disableNagle(): void {
    if (this.#child === undefined) return
    // The proxy command prevents a new login. The account may have a forced command that never ends.
    const args = ['-F', '/dev/null', ...this.control, ...optionsOf('ProxyCommand=false'), '-tt', 'host', 'true']
    const session = spawn('ssh', args, { stdio: 'ignore', detached: true, timeout: quietTime })
    session.on('error', () => {})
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

  /** Ends the streams of this command, and leaves the login open. */
  detach(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  close(): void {
    this.detach()
    // systemd kills the supervisor when the proxy exits. With a terminal, the supervisor must first release the reader of the named pipe.
    if (!this.#hasTerminal) rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 })
    // The supervisor removes the directory too, and rmSync returns early if another process removes an entry first.
    this.#child?.kill()
  }

  /** After a change of the network or a power cut, ssh needs a minute to notice that the connection is dead. */
  async #confirm(): Promise<void> {
    const late = pause(confirmationTimeout, false, { ref: false })
    const paths = readdirSync(this.directory).flatMap((name) =>
      name.startsWith('forward-') ? `${this.directory}/${name}` : [],
    )
    // A login to a jump host forwards nothing. The server's refusal also proves that the connection works.
    if (paths.length === 0) paths.push(...(await Promise.race([this.forward(['/nonexistent']), late.then(() => [])])))
    const probes = paths.map(
      (path) =>
        new Promise<void>((resolve) => {
          const socket = this.watch(connect(path)).once('close', resolve)
          socket.write('GET /_ping HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n')
          socket.once('data', (data) => {
            if (`${data}`.startsWith('HTTP/')) this.responding.add(path)
            socket.destroy()
          })
        }),
    )
    // A server that forbids forwarding closes the sockets. So does ssh, a moment before it exits.
    const answered = Promise.all(probes).then(() => this.responding.size > 0 || pause(100, true))
    const isAlive = await Promise.race([answered, this.ended.then(() => false), late])
    if (!isAlive && this.responding.size === 0) throw new Error('the kept connection does not respond')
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

/** The relay's message, or ssh's own message if the relay has written to the terminal. */
const relayFailure = /Stdio forwarding request failed|^(kex_exchange_identification: )?Connection closed/

/** Why a jump host could not connect to the destination. */
function jumpFailure(reason: string): string {
  return reason.includes('prohibited')
    ? 'the jump host forbids forwarding. Check AllowTcpForwarding and PermitOpen in its sshd_config, and the options of your key'
    : `the jump host cannot connect to the SSH port (${reason.replace('connect failed: ', '')})`
}
