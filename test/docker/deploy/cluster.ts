/**
 * Three hosts for the tests of `docker rollcall`. The user works on host1, and reaches host2 and host3 with ssh.
 * By default the hosts have containerd's image store, and the user has the current Compose and Buildx.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { installCliPlugins, type Toolset } from '../cli-plugins.ts'
import { type CommandResult, type HostName, type Hosts, names, root, until } from '../hosts.ts'
import { PrivateHosts } from '../private-hosts.ts'
import { startPublicResolver } from '../public-resolver.ts'
import { startSshServer, startSshServers } from '../ssh-servers.ts'
import { WrongState } from '../waiting.ts'

export interface RunningCommand {
  child: ChildProcessByStdio<null, Readable, Readable>
  /** What the command has printed so far. */
  output(): string
  result: Promise<CommandResult>
}

const dockerConfig = '/var/local/docker-config'

export class DeployCluster {
  readonly network: PrivateHosts
  readonly hosts: Hosts
  readonly toolset: Toolset
  readonly sshFolder: string
  /** More variables for the user's commands, as `NAME=VALUE` words. */
  variables = ''
  #resolver: ChildProcess | undefined

  constructor(network: PrivateHosts | string, toolset: Toolset = 'current') {
    const engine = toolset === 'current' ? 'newest-containerd' : 'system'
    this.toolset = toolset
    this.network = typeof network === 'string' ? new PrivateHosts(network, engine) : network
    this.hosts = this.network.hosts
    this.sshFolder = this.network.script('host1', '../ssh')
  }

  /** Starts hosts that have Docker and Rollcall's images, and belong to no cluster. */
  async startHosts({ hasDockerDns = false } = {}): Promise<void> {
    this.network.up(hasDockerDns ? {} : Object.fromEntries(names.map((host) => [host, { dns: undefined }])))
    this.#resolver = await startPublicResolver(this.hosts.set)
    startSshServers(this.hosts, this.sshFolder)
    this.installCompose()
  }

  /** Gives the user a configuration directory of their own, because the plugin saves its settings there. */
  installCompose(): void {
    installCliPlugins(this.pathOn('host1', dockerConfig), this.toolset)
  }

  /** @param joinOptions more options of join.sh */
  async startConnected(joinOptions = ''): Promise<void> {
    await this.startHosts({ hasDockerDns: joinOptions.includes('--projects') })
    await this.network.join(joinOptions)
    await this.type('docker rollcall connect')
  }

  /** Lets the plugin reach the engines without ssh and without `connect`. */
  useEngineSockets(): void {
    const engines = names.map((host) => `${host}=unix://${this.hosts.disk(host)}/run/docker.sock`)
    this.variables = `ROLLCALL_ENGINES=${engines} CONSUL_HTTP_ADDR=127.0.0.1:8500 CONSUL_HTTP_TOKEN=${this.network.managementToken}`
  }

  stop(): void {
    this.#resolver?.kill()
    this.network.down()
  }

  /** Powers a host on, with its ssh server. */
  boot(host: HostName): void {
    this.hosts.hosts('start', host)
    if (host !== 'host1') startSshServer(this.hosts, this.sshFolder, host)
  }

  /** Waits until the hosts agree again after a fault. */
  async untilRecovered(): Promise<void> {
    for (const host of names)
      await until(
        `${host} sees three members`,
        () => this.network.registry(host, 'members').stdout.match(/ alive /g)?.length === 3,
      )
    this.hosts.untilVotingAndSaved()
  }

  /** The program and arguments that run a shell command of the user. */
  protected shell(words: string): [string, string[]] {
    const setup = `unset DOCKER_HOST; export DOCKER_CONFIG=${dockerConfig} PATH=${this.sshFolder}/bin:$PATH ${this.variables}; cd /var/local`
    return ['scripts/hosts.sh', ['run', 'host1', '--', 'bash', '-c', `${setup}\n${words}`]]
  }

  /** Starts a shell command of the user. */
  start(words: string): RunningCommand {
    const child = spawn(...this.shell(words), {
      cwd: root,
      env: this.hosts.environment,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    let [stdout, output] = ['', '']
    child.stdout.on('data', (text) => {
      stdout += text
    })
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => {
        output += text
      })
    const result = once(child, 'close').then(([code]) => ({ code, output: output.trim(), stdout: stdout.trim() }))
    return { child, output: () => output, result }
  }

  /** Runs a command of the user, which must succeed. @returns its standard output */
  async type(words: string): Promise<string> {
    const { code, output, stdout } = await this.start(words).result
    assert.equal(code, 0, `$ ${words}\nexit ${code}: ${output}`)
    return stdout
  }

  /** Runs a command of the user, which must fail. @returns all that it printed */
  async refused(words: string): Promise<string> {
    const { code, output } = await this.start(words).result
    assert.notEqual(code, 0, `expected a failure of: ${words}\n${output}`)
    return output
  }

  /** Starts a command that runs until `stop` presses Ctrl-C. If the command ends earlier, `output` throws. */
  async background(words: string): Promise<{ output(): string; stop(): Promise<unknown> }> {
    const { child, output, result } = this.start(`set -m; ${words} & echo "group $!"; wait`)
    const group = await until(`${words} starts`, () => /^group (\d+)$/m.exec(output())?.[1])
    let isStopped = false
    return {
      output: () => {
        if (child.exitCode !== null && !isStopped) throw new WrongState(`${words} has ended:\n${output()}`)
        return output()
      },
      stop: () => {
        isStopped = true
        return this.start(`kill -INT -- -${group}`).result.then(() => result)
      },
    }
  }

  /** Serves the context while the tests of a suite run. */
  serveContext(): void {
    let server: { output(): string; stop(): Promise<unknown> } | undefined
    before(async () => {
      server = await this.background('docker rollcall serve')
      await until('the context responds', () => server?.output() && this.type('docker --context rollcall version'))
    })
    after(() => server?.stop())
  }

  /** This machine's path for a path in a host's /var/local or /var/lib/rollcall-projects. */
  pathOn(host: HostName, path: string): string {
    return join(this.hosts.disk(host), 'disk', path)
  }
}
