/** The three Docker hosts of scripts/hosts.sh with their containers in one private network, for a test and for a long run. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import {
  addresses,
  type CommandResult,
  copyHostFiles,
  type EngineKind,
  type HostName,
  Hosts,
  names,
  root,
} from './hosts.ts'

export class PrivateHosts {
  readonly hosts: Hosts
  readonly #folder: string
  /** Set by `join`. */
  managementToken = ''

  /** @param purpose must differ between programs that run in parallel */
  constructor(purpose: string, engine: EngineKind = 'newest') {
    this.hosts = new Hosts(purpose, engine)
    this.#folder = join(tmpdir(), `rollcall-${this.hosts.set}`)
  }

  /** Whether an earlier program has joined them. Those that it left off or cut off run again. */
  resume(): boolean {
    // `scripts/hosts.sh down` leaves the token.
    if (!existsSync(this.hosts.disk('host1'))) return false
    try {
      this.managementToken = readFileSync(this.#tokenFile, 'utf8')
    } catch {
      return false
    }
    this.hosts.up()
    return true
  }

  /** Unless `settings` has another `dns`, the engines ask the registry for names, as after `join.sh --docker-dns`. */
  up(settings: Partial<Record<HostName, object>> = {}): void {
    const { hosts } = this
    rmSync(this.#folder, { recursive: true, force: true })
    for (const host of names) hosts.configure(host, { dns: ['172.17.0.1', '10.0.77.1'], ...settings[host] })
    hosts.up()
    hosts.images()
    hosts.removeContainers()
    for (const host of names) copyHostFiles(join(this.#folder, host))
  }

  down(): void {
    this.hosts.hosts('down')
    rmSync(this.#folder, { recursive: true, force: true })
  }

  /** The command for a script of that host's copy of the repository. */
  script(host: HostName, words: string): string {
    return `${join(this.#folder, host)}/scripts/${words}`
  }

  /** The first host alone, then the others with the line that it printed. @returns all that it printed */
  async join(more = '', moreByHost: Partial<Record<HostName, string>> = {}): Promise<string> {
    const joinHost = (host: HostName, words: string) =>
      this.type(host, this.script(host, `${words} ${more} ${moreByHost[host] ?? ''}`))
    const output = await joinHost('host1', 'join.sh --secure --network')
    const words =
      new RegExp(`scripts/(join\\.sh --secure ${addresses.host1} \\S+ --network)`).exec(output)?.[1] ??
      assert.fail(output)
    this.managementToken = /Management token.*: (\S+)/.exec(output)?.[1] ?? assert.fail(output)
    await Promise.all((['host2', 'host3'] as const).map((host) => joinHost(host, words)))
    writeFileSync(this.#tokenFile, this.managementToken, { mode: 0o600 })
    this.hosts.untilVotingAndSaved()
    return output
  }

  /** Words of join.sh with which one more host joins at that member. */
  async joinWords(member: HostName, address: string): Promise<string> {
    const container = '$(docker ps -q --filter label=com.docker.compose.service=registry)'
    const access = `-e CONSUL_HTTP_TOKEN=${this.managementToken}`
    const token = await this.type(member, `docker exec ${access} ${container} registry secure join-token -token-only`)
    return `join.sh --secure ${address} ${token} --network`
  }

  /** Runs the host's `registry` command with the management token. Does not throw when it fails. */
  registry(host: HostName, words: string): CommandResult {
    return this.hosts.try(host, `CONSUL_HTTP_TOKEN=${this.managementToken} /usr/local/bin/registry ${words}`)
  }

  get #tokenFile(): string {
    return join(this.#folder, 'management-token')
  }

  /** Like `Hosts.type`, while other commands run. */
  async type(host: HostName, words: string): Promise<string> {
    const { stdout, stderr } = await promisify(execFile)('scripts/hosts.sh', ['run', host, '--', 'bash', '-c', words], {
      cwd: root,
      env: this.hosts.environment,
    })
    return `${stdout}${stderr}`.trim()
  }
}
