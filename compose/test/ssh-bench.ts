/**
 * Real ssh against a real sshd, which starts for each connection, for root in its own mount namespace.
 * ROLLCALL_TEST_OPENSSH names a directory with another release of both programs.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { HostAccess } from '../deploy/src/cli/access/host-access.ts'

const isRoot = process.getuid?.() === 0
const sshProgram = join(process.env.ROLLCALL_TEST_OPENSSH ?? '/usr/bin', 'ssh')
const sshdProgram = join(process.env.ROLLCALL_TEST_OPENSSH ?? '/usr/sbin', 'sshd')

/** Gives each test a new bench. Skips the suite if plain ssh cannot run a command, as for the account `nobody`. */
export function useSsh(receive: (bench: SshBench) => void): void {
  let bench: SshBench
  before(function () {
    if (![sshProgram, sshdProgram].every(existsSync) || spawnSync(sshProgram, ['-V']).status !== 0) this.skip()
    const trial = new SshBench()
    const options = ['-o', 'BatchMode=yes', '-o', `ProxyCommand=${trial.file('sshd')}`]
    const { stdout, stderr } = spawnSync('ssh', [...options, 'server', 'echo works'], { timeout: 60_000 })
    trial.close()
    if (stdout.includes('works')) return
    if (isRoot && spawnSync('unshare', ['-m', 'true']).status === 0) throw new Error(`plain ssh fails: ${stderr}`)
    this.skip()
  })
  beforeEach(() => {
    bench = new SshBench()
    receive(bench)
  })
  afterEach(() => bench.close())
}

export async function echo(access: HostAccess): Promise<string> {
  const socket = await access.docker()
  socket.end('input')
  return text(socket)
}

export class SshBench {
  readonly #path = process.env.PATH
  readonly #directory = mkdtempSync(join(tmpdir(), 'rollcall-ssh-'))
  readonly #servers: net.Server[] = []
  /** Responds to `input` only after the end of the input, and returns everything that follows `wait`. */
  readonly engine = net.createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => {})
    socket.once('data', (data) => {
      if (`${data}`.startsWith('GET')) socket.end('HTTP/1.1 200 OK\r\n\r\n')
      else if (`${data}` === 'wait') socket.pipe(socket).write('waiting')
      else socket.once('end', () => socket.end(`${data} ended`))
    })
  })

  constructor() {
    const file = (name: string) => this.file(name)
    for (const key of ['user', 'host']) execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file(key)])
    writeFileSync(file('known'), `* ${this.lines('host.pub')}`)
    writeFileSync(
      file('config'),
      `IdentityFile ${file('user')}\nIdentitiesOnly yes\nIdentityAgent none\nKexAlgorithms curve25519-sha256
      UserKnownHostsFile ${file('known')}\nLocalForward ${file('own.sock')} ${file('docker.sock')}
      Host server\nProxyCommand ${file('sshd')}\n`,
    )
    this.script('ssh', `echo $$ "$@" >>${file('calls')}\nexec ${sshProgram} -F ${file('config')} "$@"`)
    const dialStdio = `process.stdin.pipe(require("net").connect("${file('docker.sock')}")).pipe(process.stdout)`
    this.script('docker', `exec ${process.execPath} -e '${dialStdio}'`)
    this.configure()
    process.env.PATH = `${this.#directory}:${this.#path}`
    this.engine.listen(file('docker.sock'))
  }

  file(name: string): string {
    return join(this.#directory, name)
  }

  lines(name: string): string[] {
    return readFileSync(this.file(name), 'utf8').trim().split('\n')
  }

  script(name: string, commands: string): string {
    writeFileSync(this.file(name), `#!/bin/sh\n${commands}`, { mode: 0o755 })
    return this.file(name)
  }

  /** Without an argument, the URL of the host `server`, whose sshd is ssh's ProxyCommand. */
  url(server?: net.Server): string {
    return `ssh://${server ? `127.0.0.1:${(server.address() as net.AddressInfo).port}` : 'server'}${this.file('docker.sock')}`
  }

  /** Sets the options of sshd for the next connections. */
  configure(...options: string[]): void {
    const settings = [
      ...options,
      `AuthorizedKeysFile=${this.file('user.pub')}`,
      'StrictModes=no',
      `UsePAM=${isRoot ? 'yes' : 'no'}`,
      `SetEnv=PATH=${this.#directory}:/usr/bin:/bin`,
    ]
    writeFileSync(this.file('sshd_config'), settings.join('\n'))
    const sshd = `exec setsid -w ${sshdProgram} -i -f ${this.file('sshd_config')} -E ${this.file('log')} -h ${this.file('host')}`
    const start = isRoot ? `exec unshare -m sh -c 'mount -t tmpfs run /run && mkdir /run/sshd && ${sshd}'` : sshd
    this.script('sshd', `echo $$ >>${this.file('connections')}\n${start}`)
  }

  /** Makes ssh try a security key first. No device has the key, so ssh then uses the ordinary key. The format is in OpenSSH's PROTOCOL.u2f. */
  addSecurityKey(): void {
    const bytes = (...parts: (string | Buffer)[]) => Buffer.concat(parts.map((part) => Buffer.from(part)))
    const fields = (...values: (string | Buffer)[]) =>
      bytes(...values.flatMap((value) => [Buffer.from([0, 0, 0, value.length]), value]))
    const type = 'sk-ssh-ed25519@openssh.com'
    const publicKey = fields(type, Buffer.alloc(32, 1), 'ssh:')
    const privateKey = bytes('samesame', publicKey, '\x01', fields('handle', '', 'key'))
    const key = bytes('openssh-key-v1\0', fields('none', 'none', ''), '\0\0\0\x01', fields(publicKey, privateKey))
    const mark = (word: string) => `-----${word} OPENSSH PRIVATE KEY-----\n`
    writeFileSync(this.file('token'), `${mark('BEGIN')}${key.toString('base64')}\n${mark('END')}`, { mode: 0o600 })
    appendFileSync(this.file('user.pub'), `${type} ${publicKey.toString('base64')}\n`)
    writeFileSync(this.file('config'), [`IdentityFile ${this.file('token')}`, ...this.lines('config')].join('\n'))
  }

  /** Lets `ssh://ADDRESS` log in to the bench, where 127.0.0.1 then stands for that address. */
  redirectLoopback(): void {
    appendFileSync(this.file('config'), `Host 127.*\nProxyCommand ${this.file('sshd')}\n`)
    const commands = [
      '#!/bin/bash',
      `[[ $* =~ rollcall-login-[[:alnum:]]+ ]] && login=${this.#directory}/$BASH_REMATCH`,
      `[[ $* != *' -MN '* ]] || echo "\${!#}" >"$login"`,
      '[[ -z $login ]] || read -r address <"$login"',
      `exec ${sshProgram} -F ${this.file('config')} "\${@//127.0.0.1/$address}"`,
    ]
    writeFileSync(this.file('ssh'), commands.join('\n'))
  }

  /** Opens a loopback port, by default for sshd. */
  async listen(accept = (socket: net.Socket) => this.#startSshd(socket)): Promise<net.Server> {
    const server = net.createServer({ pauseOnConnect: true }, accept)
    this.#servers.push(server)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return server
  }

  close(): void {
    for (const server of [this.engine, ...this.#servers]) server.close()
    process.env.PATH = this.#path
    rmSync(this.#directory, { recursive: true, maxRetries: 3 })
  }

  #startSshd(socket: net.Socket): void {
    spawn(this.file('sshd'), { stdio: [socket, socket, 'ignore'] }).once('spawn', () => socket.destroy())
  }
}
