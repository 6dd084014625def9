/**
 * Five servers on which a test types `init` and `host`. The commands, and all that they do with projects, are real. The logins, the scripts
 * and the votes are doubles. The bench notes each action of a command that costs the quorum.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { Socket } from 'node:net'
import { dataUnit } from 'registry/ownership'
import { witnessKey, witnessMark } from 'registry/witnesses'
import { HostUnreachable, PluginError } from 'rollcall-core/model/errors'
import { fail } from 'rollcall-installer/lib/errors'
import { TurnLock } from 'rollcall-installer/lib/turn-lock'
import { runHostCommand } from '../../deploy/src/cli/installation/host-command.ts'
import type { VisitorNetwork } from '../../deploy/src/engine/visitor-network.ts'
import { HostDisk } from '../../deploy/src/helper/host-disk.ts'
import type { Resources } from '../../deploy/src/resources/resources.ts'
import type { HostName } from '../backup-bench.ts'
import { diskInProcess } from '../helper-in-process.ts'
import { ProjectBench } from '../project-bench.ts'
import { LaptopDouble } from './laptop-double.ts'
import { MembershipDouble } from './membership-double.ts'
import { type Provider, providers } from './providers.ts'
import { managementToken } from './secrets-double.ts'
import { ServerDouble } from './server-double.ts'

const tick = 1000
const bootDuration = 5000
const agentRestartDuration = 3000
/** An hour for one command. */
const ticksMax = 3600

/** No port of a server is open to the user's machine. */
const closedNetwork: VisitorNetwork = {
  resolve: async () => [],
  localAddressesOf: () => [],
  connect: () => new Socket().destroy(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' })),
  timeout: 1000,
  hasHttpProxy: false,
}

export interface Outcome {
  status: number
  output: string
}

const pendingOperations = (): number =>
  process.getActiveResourcesInfo().filter((kind) => /^(ProcessWrap|FSReq|CloseReq)/.test(kind)).length

export class HostBench extends ProjectBench {
  readonly servers = new Map<string, ServerDouble>()
  readonly membership = new MembershipDouble(() => this.time)
  /** Such as "the reboot of host1". */
  readonly quorumLosses: string[] = []
  /** Receives each line of a command's output. */
  onLine = (_line: string): void => {}
  /** Whether the last request was a check of the quorum. */
  hasJustChecked = false
  #stopsPending = 0
  readonly #foreignOperations = pendingOperations()
  /** The machine of the running command. */
  #laptop: LaptopDouble | undefined
  readonly #timers: { at: number; fire(): unknown }[] = []
  readonly #networkContainer = {
    Labels: { ...this.containerOn('host1', 'network')!.Labels },
    Image: 'rollcall/network',
  }

  constructor(provider: Provider = 'a public /32') {
    super(undefined, 5)
    this.time = new Date().setUTCHours(24, 0, 0, 0)
    process.env.CONSUL_HTTP_TOKEN = managementToken
    for (const [at, engine] of this.engines.entries()) {
      engine.containers = []
      this.servers.set(engine.name, new ServerDouble(engine.name, providers[provider](at + 1)))
    }
    const { api } = this.agent.node
    const [model] = api.members('lan')
    api.members = () =>
      [...this.membership.members.values()].map(({ name, address, isWitness, isAlive }) => ({
        ...model!,
        tags: { ...model!.tags, witness: isWitness ? '1' : '0' },
        name,
        address: { ...model!.address, host: address },
        status: isAlive() ? 'alive' : 'failed',
      }))
    api.peers = () => this.membership.voters.map(({ address }) => `${address}:8300`)
    this.agent.intercept = (request) =>
      this.membership.hasQuorum || /^GET \/v1\/(agent|status|rollcall)\/|[?&]stale/.test(request)
        ? undefined
        : 'refused'
  }

  server(name: string): ServerDouble {
    return this.servers.get(name) ?? assert.fail(`there is no server ${name}`)
  }

  /** True between the last check of the quorum and the stop of an agent. No program could react to a failure in that moment. */
  get isAboutToStop(): boolean {
    return this.hasJustChecked || this.#stopsPending > 0
  }

  get isDeployed(): boolean {
    return Object.keys(this.file).length > 0
  }

  isAlive(name: string): boolean {
    return this.membership.members.get(name)?.isAlive() === true
  }

  /** The containers, volumes and files that a host has besides Rollcall's installation. */
  contentsOfWitness(name: string): string[] {
    const { containers, volumes } = this.engineOf(name)
    const files = fs.existsSync(this.rootOf(name))
      ? fs.readdirSync(this.rootOf(name), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
      : []
    return [
      ...containers.map((container) => container.name).filter((each) => each !== 'network'),
      ...volumes.keys(),
      ...files.map((file) => `${file.parentPath}/${file.name}`),
    ]
  }

  /** Fails unless the members reach each other, and their containers reach the host. */
  assertConnected(): void {
    const members = [...this.membership.members.values()]
    for (const { name, address } of members) {
      const server = this.server(name)
      for (const other of members.filter((each) => each.name !== name))
        assert.ok(server.accepts(this.server(other.name), address, false), `${other.name} cannot reach ${address}`)
      if (server.provided.firewall) assert.ok(server.allowsContainers, `${name} rejects its containers`)
    }
  }

  /** The addresses outside the cluster that a member's firewall admits, or that its agent contacts at a start. */
  strangers(): string[] {
    const members = [...this.membership.members.values()]
    return members
      .map(({ name }) => this.server(name))
      .flatMap(({ allowedPeers, settings }) => [...allowedPeers, ...(settings.JOIN_IP?.split(/[ ,]/) ?? [])])
      .filter((each) => each !== '' && !members.some(({ address }) => address === each))
  }

  newLaptop(): LaptopDouble {
    return new LaptopDouble(this, closedNetwork)
  }

  /** Types `init …`, `host …` or `access rotate`, while the time passes for the hosts. */
  async operate(line: string, laptop = this.newLaptop()): Promise<Outcome> {
    const [command, ...args] = line.split(' ')
    const lines: string[] = []
    const { log, error } = console
    const { isTTY } = process.stdin
    process.stdin.isTTY = false
    HostDisk.of = ({ name }) =>
      Object.assign(this.#whileConnected(laptop, name, diskInProcess(this.rootOf(name))), { linkTo: async () => false })
    this.#laptop = laptop
    console.log = console.error = (text: string) => {
      lines.push(text)
      this.onLine(text)
    }
    try {
      const status = await this.during(runHostCommand(command as 'init' | 'host' | 'access', args, laptop))
      return { status, output: lines.join('\n') }
    } catch (failure) {
      if (!(failure instanceof PluginError))
        throw new Error(`"${line}" crashed after:\n${lines.join('\n')}\n${(failure as Error).stack}`)
      return { status: 1, output: [...lines, `Error: ${failure.message}`].join('\n') }
    } finally {
      Object.assign(console, { log, error })
      process.stdin.isTTY = isTTY
      this.#laptop = undefined
      await this.agent.expireSessions()
    }
  }

  /** Checks the exit status. @returns the output */
  async expectHosts(line: string, status = 0): Promise<string> {
    const outcome = await this.operate(line)
    assert.equal(outcome.status, status, `${line}\n${outcome.output}`)
    return outcome.output
  }

  /** For the other commands of the plugin. */
  override cluster(): ReturnType<ProjectBench['cluster']> {
    const strangers = [...this.servers.keys()].filter(
      (name) => !this.membership.members.has(name) || this.membership.members.get(name)?.isWitness,
    )
    this.formerHosts = [...this.formerHosts, ...strangers]
    return super.cluster()
  }

  override withFiles<T extends Resources>(resources: T): T {
    const { openRecovery, openDisk } = super.withFiles(resources)
    const laptop = this.#laptop
    if (laptop === undefined) return resources
    resources.openRecovery = (...args) => this.#whileConnected(laptop, args[0].name, openRecovery(...args))
    resources.openDisk = (host, name) => this.#whileConnected(laptop, host.name, openDisk(host, name))
    return resources
  }

  /** Lets the time pass only while the work waits. */
  override async during<T>(work: Promise<T>): Promise<T> {
    let isRunning = true
    const stop = () => {
      isRunning = false
    }
    work.then(stop, stop)
    for (let ticks = 0; await this.#settle().then(() => isRunning); ticks++) {
      assert.ok(ticks < ticksMax, 'the command hangs')
      await this.pass(tick / 1000)
    }
    return work
  }

  override async pass(seconds: number): Promise<void> {
    for (let elapsed = 0; elapsed < seconds * 1000; elapsed += tick) {
      this.time += tick
      this.membership.secrets.tick()
      const due = this.#timers.filter(({ at }) => at <= this.time)
      for (const timer of due) await this.#timers.splice(this.#timers.indexOf(timer), 1)[0]!.fire()
      for (const { process } of [...this.processes.values()]) {
        await process.failovers.read().catch(() => process.failovers.tick())
        await process.failovers.settled()
      }
      await this.#settle()
      if (this.time % 10_000 === 0) await this.advance(0)
    }
  }

  /** Waits until the project's data has a standby that could take over. */
  async untilArmed(): Promise<void> {
    for (let seconds = 0; !(await this.ownership(dataUnit)).isArmed; seconds++) {
      assert.ok(seconds < 200, JSON.stringify(await this.ownership(dataUnit)))
      await this.pass(1)
    }
  }

  after(duration: number, fire: () => unknown): void {
    this.#timers.push({ at: this.time + duration, fire })
  }

  pause(duration: number): Promise<void> {
    return new Promise((resolve) => this.after(duration, resolve))
  }

  override cutPower(name: string): void {
    this.server(name).isUp = false
    super.cutPower(name as HostName)
  }

  override async boot(name: string): Promise<void> {
    const server = this.server(name)
    server.isUp = true
    server.bootCount++
    server.listening = []
    this.engineOf(name).isDown = false
    if (server.agent && fs.existsSync(this.contextOf(name).files.directory)) await this.startProcess(name)
  }

  /** The provider delivers a new server with the same name and addresses. */
  wipe(name: string): void {
    const engine = this.engineOf(name)
    this.cutPower(name)
    engine.containers = []
    engine.volumes.clear()
    engine.paths.clear()
    engine.images?.prune()
    fs.rmSync(this.rootOf(name), { recursive: true })
    engine.isDown = false
    this.servers.set(name, new ServerDouble(name, this.server(name).provided))
  }

  // The effects of the scripts.

  async admit(
    server: ServerDouble,
    role: { address: string; joinAddress: string; isVoter: boolean; isWitness?: boolean | undefined },
  ): Promise<void> {
    const { name } = server
    const { address, joinAddress, isVoter, isWitness = false } = role
    Object.assign(server, { agent: server.images, isAgentRunning: true, hasClusterData: true })
    Object.assign(server.settings, {
      NODE_NAME: name,
      PUBLIC_IP: address,
      JOIN_IP: joinAddress,
      COMPOSE_FILE: 'compose.yml:network.yml:secure.yml',
      WITNESS: isWitness ? 'yes' : '',
      ...(!isVoter && { READ_REPLICA: 'yes' }),
    })
    this.membership.members.set(name, {
      name,
      address,
      isVoter,
      isWitness,
      version: () => server.agent,
      isAlive: () => server.isUp && server.isAgentRunning,
    })
    this.membership.secrets.giveTokens(name)
    // The leader's duty.
    const { kv } = this.agent.client
    if (isWitness) await kv.put(witnessKey(name), witnessMark)
    else if ((await kv.text(witnessKey(name), { stale: true })) === witnessMark) await kv.delete(witnessKey(name))
    const HostConfig = { Binds: ['/run/docker.sock:/var/run/docker.sock'] }
    this.engineOf(name).create('network', { ...structuredClone(this.#networkContainer), HostConfig })
  }

  async uninstall(server: ServerDouble, deletesData: boolean): Promise<void> {
    const { name } = server
    await this.#keepingQuorum(`the removal of ${name}`, () => {
      server.isAgentRunning = false
      return this.membership.members.has(name) ? this.removeMember(name) : undefined
    })
    this.killProcess(name)
    const engine = this.engineOf(name)
    engine.containers = engine.containers.filter((container) => container.name !== 'network')
    server.agent = ''
    server.hasClusterData = false
    if (deletesData) server.settings = {}
  }

  async removeMember(name: string): Promise<void> {
    this.membership.members.delete(name)
    await this.agent.json('/v1/catalog/deregister', 'PUT', JSON.stringify({ Node: name }))
  }

  continueWith({ name }: ServerDouble): void {
    for (const member of this.membership.members.values()) {
      assert.ok(member.name === name || !member.isAlive(), `${name} continues alone, while ${member.name} runs`)
      member.isVoter = member.name === name
    }
  }

  reboot(server: ServerDouble): void {
    void this.#keepingQuorum(`the reboot of ${server.name}`, () => this.cutPower(server.name))
    this.after(bootDuration, () => this.servers.get(server.name) === server && !server.isUp && this.boot(server.name))
  }

  /**
   * What join.sh does with new images. With fewer than three voters, the script warns that writes will fail, and continues.
   * @param transmit throws if the connection is lost, which ends the script
   * @param readsWarning whether a user runs the script directly, without a plan that must have that warning
   */
  async upgrade(server: ServerDouble, { transmit = (): void => {}, readsWarning = false } = {}): Promise<void> {
    let isWarned = false
    const request = { host: server.name, purpose: 'upgrade', seconds: 900 } as const
    const lock = new TurnLock(async (question, args) => this.membership.answer(question, args), request)
    for (let seconds = 0; ; seconds += 20) {
      const turn = this.membership.answer('await-turn', request)!
      isWarned = readsWarning && turn.state === 'needs-no-lock' && this.membership.voters.length < 3
      if (turn.state === 'needs-no-lock' || (turn.state === 'needs-lock' && (await lock.acquire()))) break
      if (seconds >= 60)
        fail(`scripts/join.sh failed on ${server.name}: stopped waiting. Nothing was changed on this host`)
      await this.pause(20_000)
      transmit()
    }
    this.#stopsPending++
    await this.pause(tick)
    this.#stopsPending--
    const stop = (): void => {
      server.isAgentRunning = false
    }
    if (isWarned) stop()
    else void this.#keepingQuorum(`the upgrade of ${server.name}`, stop)
    await this.pause(agentRestartDuration)
    Object.assign(server, { agent: server.images, isAgentRunning: true })
    await lock.release()
  }

  async #keepingQuorum(action: string, perform: () => unknown): Promise<void> {
    const { hasQuorum } = this.membership
    const performing = perform()
    if (hasQuorum && !this.membership.hasQuorum) this.quorumLosses.push(action)
    await performing
  }

  /** Makes the calls of a helper container depend on the laptop's connection and on the host. */
  #whileConnected<T extends { call(...args: never[]): Promise<unknown> }>(
    laptop: LaptopDouble,
    host: string,
    helper: T,
  ): T {
    const call = helper.call.bind(helper)
    const requireConnection = (): void => {
      if (!laptop.transmit() || !this.server(host).isUp) throw new HostUnreachable(host, 'socket hang up')
    }
    helper.call = async (...args) => {
      requireConnection()
      const result = await call(...args)
      requireConnection()
      return result
    }
    return helper
  }

  /** No promise tells when the hosts have finished their work with files. */
  async #settle(): Promise<void> {
    for (let idleTurns = 0; idleTurns < 3;) {
      await new Promise(setImmediate)
      idleTurns = pendingOperations() <= this.#foreignOperations ? idleTurns + 1 : 0
    }
  }
}
