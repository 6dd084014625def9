/** A login to a `ServerDouble`. The scripts are reduced to their effects and their refusals. `machine-contract.ts` compares the double with SSH. */
import { isInternetAddress } from 'rollcall-installer/lib/addresses'
import type { PortProbe } from 'rollcall-installer/lib/blocked-ports'
import type { EntrySettings } from 'rollcall-installer/lib/entry-settings'
import type { Values } from 'rollcall-installer/lib/env-file'
import { Failure, fail } from 'rollcall-installer/lib/errors'
import { checkJoinIp } from 'rollcall-installer/lib/join-ip'
import type { AnswerTo, ArgumentsOf, Question } from 'rollcall-installer/lib/questions'
import type { BackupDisk } from '../../deploy/src/cli/installation/backup-disk.ts'
import type { FirewallChange, HostMachine, JoinRequest, Site } from '../../deploy/src/cli/installation/host-machine.ts'
import { backupDiskAt } from './backup-disk.ts'
import type { HostBench } from './host-bench.ts'
import type { LaptopDouble } from './laptop-double.ts'
import { managementToken } from './secrets-double.ts'
import type { ServerDouble } from './server-double.ts'

export class MachineDouble implements HostMachine {
  readonly label: string
  readonly isLocal = false
  readonly ports: PortProbe
  readonly backups: BackupDisk
  readonly server: ServerDouble
  readonly #bench: HostBench
  readonly #laptop: LaptopDouble

  constructor(bench: HostBench, laptop: LaptopDouble, server: ServerDouble) {
    this.#bench = bench
    this.#laptop = laptop
    this.server = server
    this.label = `root@${server.name}`
    this.backups = backupDiskAt(bench.rootOf(server.name), () => this.#transmit())
    this.ports = {
      listen: ({ address, published, host }) =>
        this.run(() => {
          if (!server.images) fail(`could not test the ports on ${this.label}: no image`)
          server.listening = [...published, ...host].map((port) => `${address} ${port}`)
        }),
      stopListening: () => this.run(() => void server.listening.splice(0)).catch(() => {}),
      closedPorts: (targets) => this.run(() => targets.filter(({ address, port }) => !this.#reaches(address, port))),
    }
  }

  /** The connection can break before or after the effect. */
  async run<T>(effect: () => T | Promise<T>): Promise<T> {
    this.#transmit()
    this.#bench.hasJustChecked = false
    const result = await effect()
    this.#transmit()
    return result
  }

  examine() {
    return this.run(() => this.server.facts)
  }

  checkRequirements() {
    return this.run(() => {})
  }

  checkContainers() {
    return this.run(() => {
      if (this.server.deniesSignals) fail(`a container on ${this.label} cannot signal its own processes`)
    })
  }

  ask<Q extends Question>(question: Q, args: ArgumentsOf<Q>, token?: string): Promise<AnswerTo<Q> | undefined> {
    const answer = () => {
      this.#bench.hasJustChecked = ['can-spare', 'removal-risk'].includes(question)
      return this.server.isAgentRunning ? this.#bench.membership.answer(question, args, token) : undefined
    }
    return this.run(answer).catch((error) => (error instanceof Failure ? undefined : Promise.reject(error)))
  }

  readFile(path: string) {
    return this.run(() => fail(`could not read ${path} on ${this.label}: No such file or directory`))
  }

  installedImages() {
    const { images } = this.server
    return this.run(() => ({ version: images, names: images ? ['registry', 'registrator', 'network'] : [] }))
  }

  installPackages() {
    return this.run(() => {
      this.server.hasDocker = true
    })
  }

  joinDockerGroup() {
    return this.run(() => {})
  }

  changeFirewall(change: FirewallChange) {
    return this.run(() => {
      const { server } = this
      if (!server.provided.firewall) throw new Error(`${server.name} has no firewall`)
      if (change.action === 'containers' && server.containerPorts !== 'all') server.containerPorts = change.ports
      if (change.action === 'allow') for (const peer of change.peers) server.allowedPeers.add(peer)
      if (change.action === 'delete') for (const peer of change.peers) server.allowedPeers.delete(peer)
    })
  }

  addSettings(settings: Record<string, string>) {
    return this.run(() => {
      this.#requireFiles()
      Object.assign(this.server.settings, settings)
    })
  }

  join(request: JoinRequest, entry?: EntrySettings) {
    return this.run(async () => {
      const { server } = this
      this.#requireFiles()
      if (!server.images) fail(`scripts/join.sh failed on ${server.name}: no images`)
      const formerSettings = { ...server.settings }
      if (request.allowFrom !== undefined) {
        if (server.files.startsWith('0.9.')) fail(`scripts/join.sh failed on ${server.name}: unknown option`)
        server.settings.ALLOW_FROM = request.allowFrom
      }
      if (request.kind === 'create') await this.#create(request)
      else if (request.kind === 'enter') await this.#enter(request)
      else await this.#complete(request, formerSettings)
      if (entry && server.settings.TRAEFIK_OPTIONS?.includes('--unknown'))
        fail(`scripts/join.sh failed on ${server.name}: Traefik was rolled back`)
      if (entry)
        Object.assign(server.settings, { TRAEFIK: 'yes', ACME_EMAIL: entry.email, FLOATING_IP: entry.floatingIp })
    })
  }

  switchOver(_site: Site, entry: EntrySettings) {
    return this.join({ kind: 'complete', isSecure: true }, entry)
  }

  copyTokens() {
    return this.run(() => {
      if (!this.server.isAgentRunning) fail(`scripts/join.sh failed on ${this.server.name}: no running agent`)
      this.#bench.membership.secrets.giveTokens(this.server.name)
    })
  }

  stopAgent() {
    return this.run(() => {
      if (!this.#isCutOff) throw new Error(`${this.server.name} stops an agent that works`)
      this.server.isAgentRunning = false
    })
  }

  leave({ deletesData }: { deletesData: boolean }) {
    return this.run(() => this.#bench.uninstall(this.server, deletesData))
  }

  unshownToken() {
    return this.run(() => this.server.unshownToken)
  }

  deleteUnshownToken() {
    return this.run(() => {
      this.server.unshownToken = ''
    })
  }

  createJoinToken(request: { managementToken: string; uses: number }) {
    return this.run(() => {
      const { joinTokens } = this.#requireLeader('create a join token', request.managementToken)
      const token = `join-token-${joinTokens.size}`
      joinTokens.set(token, request.uses)
      return token
    })
  }

  setAdmissionPort() {
    return this.run(() => {})
  }

  removeLostHost({ name, managementToken: token }: { name: string; managementToken: string }) {
    return this.run(async () => {
      const member = this.#requireLeader(`remove ${name}`, token).members.get(name)
      if (member?.isAlive() !== false) fail(`could not remove ${name} on ${this.label}: the host runs, or is unknown`)
      await this.#bench.removeMember(name)
      const { secrets } = this.#bench.membership
      secrets.lostHosts.set(name, secrets.number)
    })
  }

  correctJoinAddresses(removed: string) {
    return this.run(async () => {
      const { settings } = this.server
      const check = await checkJoinIp((question, args) => this.ask(question, args), settings, [removed])
      if (check.state === 'outdated') {
        settings.JOIN_IP = check.joinIp
        this.server.hasFormerJoinIp = true
      }
      return check
    })
  }

  continueAlone() {
    return this.run(() => this.#bench.continueWith(this.server))
  }

  bootMark() {
    return this.run(() => `boot ${this.server.bootCount}`)
  }

  async startReboot() {
    this.#transmit()
    this.#bench.hasJustChecked = false
    this.#bench.reboot(this.server)
  }

  reconnect() {
    return this.run(() => {})
  }

  containerStates() {
    return this.run(() =>
      this.#bench
        .engineOf(this.server.name)
        .containers.filter(({ Labels }) => 'com.docker.compose.project' in Labels)
        .map(({ name, Labels, isRunning }) => ({
          name,
          project: Labels['com.docker.compose.project'] as string,
          state: isRunning ? ('running' as const) : ('stopped' as const),
        })),
    )
  }

  /** Whether the server has lost the address at which its agent runs. */
  get #isCutOff(): boolean {
    const { provided, settings } = this.server
    return !provided.addresses.some(({ address }) => address === settings.PUBLIC_IP)
  }

  #transmit(): void {
    if (!this.#laptop.transmit() || !this.server.isUp)
      fail(`could not run a command on ${this.label}: the SSH connection was lost`)
  }

  #requireFiles(): void {
    if (!this.server.files) fail(`could not run a script on ${this.label}: No such file or directory`)
  }

  #requireLeader(task: string, token: string): HostBench['membership'] {
    const { membership } = this.#bench
    if (!this.server.isAgentRunning || !membership.hasQuorum) fail(`could not ${task} on ${this.label}: no leader`)
    if (!membership.secrets.managementTokens.includes(token))
      fail(`could not ${task} on ${this.label}: Permission denied`)
    return membership
  }

  #reaches(address: string, port: string): boolean {
    const isPublished = !port.startsWith('51820/') && !address.includes(':')
    return [...this.#bench.servers.values()].some(
      (other) =>
        other.accepts(this.server, address, isPublished) &&
        (other.listening.includes(`${address} ${port}`) ||
          (other.isAgentRunning && other.settings.PUBLIC_IP === address && /^(830[01]|8501)\/tcp$/.test(port))),
    )
  }

  async #create({ address, isInTunnel, isWitness }: JoinRequest & { kind: 'create' }): Promise<void> {
    if (isInTunnel) throw new Error('the double has no tunnel')
    if (this.#bench.membership.members.size > 0) throw new Error(`${this.server.name} creates a second cluster`)
    this.server.unshownToken = managementToken
    await this.#bench.admit(this.server, { address, joinAddress: '', isVoter: true, isWitness })
  }

  async #enter({ contact, joinToken, role }: JoinRequest & { kind: 'enter' }): Promise<void> {
    if (contact.way !== 'direct') throw new Error('the double has no tunnel')
    const { server } = this
    const { members, joinTokens, hasQuorum } = this.#bench.membership
    const refuse = (reason: string): never => fail(`scripts/join.sh failed on ${server.name}: ${reason}`)
    const uses = joinTokens.get(joinToken) ?? 0
    if (!this.#reaches(contact.memberAddress, '8501/tcp')) refuse(`cannot reach ${contact.memberAddress}`)
    if (!hasQuorum) refuse('the cluster has no leader')
    if (contact.isSecure && uses === 0) refuse('the join token is invalid')
    if (!contact.isSecure && !this.#isAdmitted(contact.address)) refuse(`the members do not allow ${contact.address}`)
    if (members.has(server.name)) refuse('the name is taken')
    joinTokens.set(joinToken, uses - 1)
    await this.#bench.admit(server, {
      address: contact.address,
      joinAddress: contact.memberAddress,
      isVoter: role.votes ?? true,
      isWitness: role.isWitness,
    })
    if (!contact.isSecure) server.settings.COMPOSE_FILE = 'compose.yml'
  }

  /** Whether the other members of an unsecured cluster accept the address. */
  #isAdmitted(address: string): boolean {
    const others = [...this.#bench.membership.members.keys()].filter((name) => name !== this.server.name)
    return others
      .map((name) => this.#bench.server(name))
      .every(
        ({ agent, settings }) =>
          !isInternetAddress(address) || agent.startsWith('0.9.') || settings.ALLOW_FROM?.split(',').includes(address),
      )
  }

  /** A run with new images or settings is an upgrade, which takes its turn. */
  async #complete({ address, isSecure }: JoinRequest & { kind: 'complete' }, formerSettings: Values): Promise<void> {
    const { server } = this
    if (!server.agent) throw new Error(`${server.name} is not a member`)
    if (address && !isSecure && !this.#isAdmitted(address))
      fail(`scripts/join.sh failed on ${server.name}: the members do not allow ${address}`)
    if (server.isAgentRunning && this.#isCutOff) fail(`scripts/join.sh failed on ${server.name}: stopped waiting`)
    if (address) server.settings.PUBLIC_IP = address
    const hasChanged = (key: string): boolean => (server.settings[key] ?? '') !== (formerSettings[key] ?? '')
    if (address && !server.isAgentRunning) server.isAgentRunning = true
    else if (server.agent !== server.images || server.hasFormerJoinIp || ['ALLOW_FROM', 'PUBLIC_IP'].some(hasChanged))
      await this.#bench.upgrade(server, { transmit: () => this.#transmit() })
    server.hasFormerJoinIp = false
    if (address) this.#bench.membership.members.get(server.name)!.address = address
    if (!this.#bench.membership.hasQuorum) fail(`scripts/join.sh failed on ${server.name}: no leader`)
    this.#bench.membership.secrets.giveTokens(server.name)
  }
}
