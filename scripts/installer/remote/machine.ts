/**
 * Runs commands on a host, with one SSH login. Keys, passwords and host keys are left to ssh and its configuration. A command goes
 * over standard input, so the user's login shell does not matter.
 */
import type { ChildProcess } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { type Command, command, finish, type Outcome, onTerminal, type RunOptions } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { throwIfInterrupted } from '../lib/interruption.ts'
import { hostTexts } from '../lib/scripts.ts'
import { lastLine, linesOf } from '../lib/text.ts'
import { isKeyRefusal, jumpAttempts, type KeyFiles, keyAttempts, reasonIn, withKeyAdvice } from './ssh-keys.ts'

const reader =
  'PATH=$PATH:/usr/sbin:/sbin; read -r count; while ((count-- > 0)) && IFS= read -rd "" word; do set -- "$@" "$word"; done; exec "$@"'
// biome-ignore lint/suspicious/noTemplateCurlyInString: an array of bash
const decoder = 'PATH=$PATH:/usr/sbin:/sbin; mapfile -td "" words < <(base64 -d <<<"$0"); exec "${words[@]}"'
const sshFailure = 255

const withLocalEngine = (program: Command): string[] =>
  command`sh -c ${hostTexts.localEngine} with-local-engine ${program}`.words.map((word) => `${word}\0`)

export const isSshTarget = (word: string): boolean => /^[^@].*@|^ssh:\/\//.test(word)

export function parseTargets(words: readonly string[]): string[] {
  const invalid = words.find((word) => !/^(ssh:\/\/)?\w[\w[\].@:%-]*(?<!@)$/.test(word))
  if (invalid !== undefined) fail(`expected a host as USER@HOST or ssh://[USER@]HOST[:PORT], received "${invalid}"`)
  return [...new Set(words)]
}

interface Route {
  jump?: string
  /** Absent for a command without `--identity`. */
  keyFiles?: KeyFiles
}

const connected = new Set<Machine>()
process.on('exit', () => {
  for (const machine of connected) machine.disconnect()
})

export class Machine {
  /** Empty for the machine that runs this program. */
  readonly target: string
  readonly label: string
  /** Set if commands run with sudo. */
  sudo: { password?: string } | undefined
  readonly #route: Route
  /** The options of the latest login. */
  #sshOptions: readonly string[] = []
  #folder = ''
  #forwardCount = 0

  constructor(target: string, route: Route = {}) {
    this.target = target
    this.label = target || 'this host'
    this.#route = route
  }

  /** ssh may ask questions on the terminal. */
  async connect(): Promise<void> {
    if (!this.target || connected.has(this)) return
    const { jump = '', keyFiles } = this.#route
    const files = keyFiles?.usable ?? []
    const attempts = jumpAttempts(jump, files).flatMap((first) => keyAttempts(files).map((last) => [...first, ...last]))
    let reason = ''
    for (const options of attempts) {
      const failure = await this.#logIn(options)
      if (failure === undefined) return
      // With ControlPersist, ssh discards the jump host's message, which may be a refusal.
      const hasJumpFailed = jump !== '' && failure.includes('Connection closed')
      if (!hasJumpFailed || !isKeyRefusal(reason)) reason = failure
      if (!hasJumpFailed && !isKeyRefusal(failure)) break
      throwIfInterrupted()
    }
    const user = command`id -un`.text()
    fail(`${withKeyAdvice(reason, keyFiles)} ("ssh ${this.target}" must work for ${user} on this host)`)
  }

  /** @returns ssh's reason if the login fails */
  async #logIn(sshOptions: readonly string[]): Promise<string | undefined> {
    this.#sshOptions = sshOptions
    // Not in TMPDIR, because the path of a socket must be short.
    this.#folder = mkdtempSync('/tmp/rollcall-ssh.')
    connected.add(this)
    // The background process would keep a pipe open.
    const log = openSync(`${this.#folder}/errors`, 'w')
    const options = command`-nT -o ControlMaster=yes -o ControlPersist=20m -o ServerAliveInterval=15 -o ConnectTimeout=30`
    const { ok, errors } = await this.#ssh(options, 'true')
      .start({ stdout: log, stderr: log })
      .finally(() => closeSync(log))
    if (ok) return undefined
    const reason = reasonIn(readFileSync(`${this.#folder}/errors`, 'utf8')).trim()
    this.disconnect()
    if (errors.includes('ENOENT'))
      fail('the ssh command is not installed; on Debian, run: apt-get install -y openssh-client')
    return reason
  }

  /** Lets a port on the loopback of this host lead to the same port on the loopback of another host. @returns a function that undoes this */
  forwardPort(port: number, to: Machine): () => void {
    const loopback = `127.0.0.1:${port}`
    // One of the two hosts may be the machine that runs this program.
    const middle = this.target && to.target ? `${to.#folder}/port-${port}-${++to.#forwardCount}` : loopback
    const undoes = [to.#forward('-L', `${middle}:${loopback}`), this.#forward('-R', `${loopback}:${middle}`)]
    return () => {
      for (const undo of undoes) undo()
    }
  }

  #forward(direction: '-L' | '-R', route: string): () => void {
    if (!this.target) return () => {}
    const request = (action: string): Outcome =>
      command`ssh -S ${this.#folder}/socket -O ${action} ${direction} ${route} -- ${this.target}`.run()
    const { ok, all } = request('forward')
    if (!ok)
      fail(
        `could not forward a port over SSH to ${this.label}: ${lastLine(all)}. Check that its sshd has "AllowTcpForwarding yes"`,
      )
    return () => void request('cancel')
  }

  disconnect(): void {
    if (!connected.delete(this)) return
    command`ssh -S ${this.#folder}/socket -O exit -- ${this.target}`.run()
    rmSync(this.#folder, { recursive: true, force: true })
  }

  /** Leaves the rest of the input, and the output, to the caller. */
  spawn(program: Command): ChildProcess {
    const password = this.sudo?.password
    const line = `${password !== undefined ? "sudo -S -k -p '' " : this.sudo ? 'sudo -n ' : ''}bash --norc -c '${reader}'`
    const shell = this.target
      ? this.#ssh(command`-T -o ControlMaster=no -o BatchMode=yes -o ConnectTimeout=10`, line)
      : command`sh -c ${line}`
    const child = shell.spawn({ input: '' })
    const words = withLocalEngine(program)
    child.stdin?.write(`${password === undefined ? '' : `${password}\n`}${words.length}\n${words.join('')}`)
    return child
  }

  async run(program: Command, options: Pick<RunOptions, 'input' | 'onLine'> = {}): Promise<Outcome> {
    throwIfInterrupted()
    const outcome = await finish(this.spawn(program), options)
    throwIfInterrupted()
    return outcome
  }

  /** @param task completes "could not". @returns the output */
  async must(task: string, program: Command, input?: RunOptions['input']): Promise<string> {
    return this.check(task, await this.run(program, { input }))
  }

  check(task: string, { ok, status, text, all }: Outcome): string {
    if (ok) return text
    const reason =
      status === sshFailure
        ? `the SSH connection was lost${all && ` (${lastLine(all).trim()})`}`
        : linesOf(all).slice(-12).join('\n  ')
    fail(`could not ${task} on ${this.label}: ${reason || `a command exited with status ${status}`}`)
  }

  /** The command may ask the user. Its arguments appear in the list of processes. */
  runOnTerminal(program: Command): Promise<Outcome> {
    const line = `${this.sudo ? 'sudo -n ' : ''}bash --norc -c '${decoder}' ${Buffer.from(withLocalEngine(program).join('')).toString('base64')}`
    return this.#ssh(command`-t -o ControlMaster=no -o BatchMode=yes -o LogLevel=error`, line).start(onTerminal)
  }

  #ssh(options: Command, line: string): Command {
    return command`ssh -S ${this.#folder}/socket ${options} -o RemoteCommand=none ${this.#sshOptions} -- ${this.target} ${line}`
  }
}
