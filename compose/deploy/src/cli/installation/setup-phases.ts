/** The phases that make the hosts of a plan members. Each phase can be repeated. */

import { during } from 'rollcall-core/engine/activities'
import { isInternetAddress } from 'rollcall-installer/lib/addresses'
import { parseAllowFrom } from 'rollcall-installer/lib/allow-from'
import { movesAddress } from 'rollcall-installer/lib/entry-settings'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { changeAllowedSources, restartWarnings, withSources } from './allowed-sources.ts'
import { chosenTraefikOptions, loadBalancerKey } from './entry-choice.ts'
import { testEntryPorts } from './entry-ports.ts'
import { HostLinks } from './host-links.ts'
import { type Contact, type JoinRequest, namesOf, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
import { runsPreviousRelease } from './release-check.ts'
import { refresh } from './servers.ts'
import { describeHolders, runsTraefik, type SetupPlan } from './setup-plan.ts'

type PlannedHost = SetupPlan<Server>['seed']

/** @param title has HOSTS in place of the names */
const onEach = (hosts: PlannedHost[], title: string, work: (host: PlannedHost) => Promise<unknown>): Phase[] =>
  phase(title.replace('HOSTS', namesOf(hosts)), () => inParallel(hosts, work), hosts.length > 0)

export class Setup {
  /** The management token. A new cluster's token is known once the cluster exists. */
  token = ''
  readonly newHosts: PlannedHost[]
  readonly #laptop: Laptop
  readonly #plan: SetupPlan<Server>
  readonly #options: HostOptions
  readonly #links: HostLinks
  readonly #all: PlannedHost[]
  /** Hosts whose sites use Traefik's ports. Until those sites stop, no host starts Traefik, which might attract the visitors. */
  readonly #occupied: PlannedHost[]
  /** The values of the options. Undefined if the members keep their settings. */
  readonly #allowFrom: string | undefined
  readonly #traefikOptions: string | undefined

  constructor(laptop: Laptop, plan: SetupPlan<Server>, options: HostOptions) {
    this.#laptop = laptop
    this.#plan = plan
    this.#options = options
    this.#links = new HostLinks(plan)
    this.#all = [...plan.others, ...plan.hosts]
    this.newHosts = plan.hosts.filter(({ cluster }) => !cluster)
    this.#occupied = plan.hosts.filter(({ site }) => describeHolders(site))
    const sources = options.values['allow-from']
    this.#allowFrom = sources === undefined ? undefined : parseAllowFrom([sources])
    this.#traefikOptions = chosenTraefikOptions(options)
  }

  get defersTraefik(): boolean {
    return this.#occupied.length > 0 && !this.#options.flags.has('switch-over')
  }

  get notes(): string[] {
    const sites = this.#occupied.map(({ name, site }) => `${describeHolders(site)} on ${name}`).join(' and ')
    const deferral = `Traefik does not start yet, because its ports are used by ${sites}. Deploy your project with Traefik's labels, then run this command again with --switch-over.`
    return [...this.#plan.notes, ...(this.defersTraefik ? [deferral] : [])]
  }

  /** What the plan changes in the settings of members, and what the change interrupts. */
  get changeNotes(): string[] {
    const members = this.#all.filter(({ cluster }) => cluster)
    const notes: string[] = []
    if (this.#allowFrom !== undefined) {
      const sources = this.#allowFrom
        ? `members, private addresses and ${this.#allowFrom}`
        : 'only members and private addresses'
      notes.push(`The API and the web UI will serve ${sources}.`)
    }
    const restarting = members.filter(
      ({ name, settings, hasFormerJoinIp }) =>
        this.#needsAdmission ||
        (hasFormerJoinIp && this.#plan.hosts.some((host) => host.name === name)) ||
        (this.#allowFrom !== undefined && this.#allowFrom !== (settings.ALLOW_FROM ?? '')),
    )
    notes.push(...restartWarnings(restarting, members))
    for (const { name, settings } of this.#plan.hosts.filter(({ isEntry }) => isEntry)) {
      const former = settings.TRAEFIK_OPTIONS ?? ''
      if (this.#traefikOptions !== undefined && this.#traefikOptions !== former)
        notes.push(
          `Traefik's options on ${name} change from "${former}" to "${this.#traefikOptions}", which restarts Traefik.`,
        )
    }
    return notes
  }

  /** An unsecured cluster has no join tokens, and admits a public address only from its lists. */
  get #needsAdmission(): boolean {
    const { isSecure, alternatives } = this.#plan
    const planned = this.#all.map(({ address }) => address)
    return (
      !isSecure &&
      [planned, ...alternatives].some((addresses) =>
        this.newHosts.some((host) => isInternetAddress(this.#links.addressOf(host, addresses))),
      )
    )
  }

  /** Call after the last phase. @returns lines for the user */
  async testEntryPorts(): Promise<string[]> {
    const { hosts, entryPoint } = this.#plan
    const { network, clock } = this.#laptop
    const started = entryPoint.hosts.filter(({ name }) => hosts.some((host) => host.name === name))
    if (started.length === 0 || this.defersTraefik) return []
    return during('Trying the ports of Traefik', () =>
      testEntryPorts(network, { ...entryPoint, hosts: started }, clock),
    )
  }

  /** Changes no cluster. */
  preparation(): Phase[] {
    const { hosts } = this.#plan
    return [
      ...(['docker', 'compose'] as const).map((part) =>
        onEach(
          hosts.filter(({ installs }) => installs === part),
          `Install ${part === 'docker' ? 'Docker and ' : ''}Compose with apt on HOSTS`,
          async (host) => {
            await host.machine.installPackages(part)
            await refresh(host)
          },
        ),
      ),
      onEach(
        hosts.filter(({ joinsGroup }) => joinsGroup),
        'Add your user to the group "docker" on HOSTS, which grants the rights of root',
        ({ machine }) => machine.joinDockerGroup(),
      ),
      this.#links.firewallPhase(),
      this.#deliveryPhase(),
      this.#links.testPhase(),
    ].flat()
  }

  joining(): Phase[] {
    const { hosts, seed, others, isSecure, isInTunnel } = this.#plan
    const members = hosts.filter(({ cluster }) => cluster)
    const joiners = this.newHosts.filter((host) => host !== seed)
    const describe = (some: PlannedHost[], showsAddresses = !this.#links.testsPorts): string => {
      const proxies = namesOf(some.filter((host) => this.#startsTraefik(host)))
      const witnesses = namesOf(some.filter(({ isWitness }) => isWitness))
      const role = witnesses && (some.length > 1 ? `, with ${witnesses} as a witness` : ' as a witness')
      return `${showsAddresses ? this.#links.describe(some) : namesOf(some)}${role}${proxies && `, with Traefik on ${proxies}`}`
    }
    return [
      phase(
        `Create a secured cluster ${isInTunnel ? 'inside the tunnel' : 'with a private network'} on ${describe([seed])}`,
        async () => {
          const { name, isWitness } = seed
          await this.#join(seed, { kind: 'create', name, address: this.#links.addressOf(seed), isInTunnel, isWitness })
          await refresh(seed)
          this.token =
            (await seed.machine.unshownToken()) ||
            fail(
              `${seed.name} has the data of an earlier cluster; to delete that data, run ${seed.folder}/scripts/leave.sh --purge there`,
            )
        },
        !seed.cluster,
      ),
      phase(
        `Complete the installation on ${describe(members, false)}`,
        async () => {
          // A stopped agent comes first, because the other agents can restart only while the cluster can spare them.
          for (const host of members.toSorted(
            (one, other) => Number(one.isAgentRunning) - Number(other.isAgentRunning),
          ))
            await this.#join(host, { kind: 'complete', isSecure })
          if (!others.includes(seed)) await refresh(seed)
        },
        members.length > 0,
      ),
      phase(
        `Let ${namesOf([...others, ...members])} admit ${namesOf(joiners)}, which restarts one agent at a time`,
        async () => {
          for (const member of [...others, ...members]) await changeAllowedSources(member, { added: this.#addresses })
        },
        this.#needsAdmission,
      ),
      phase(`Add ${describe(joiners)}`, () => this.#admit(joiners), joiners.length > 0),
    ].flat()
  }

  completion(): Phase[] {
    const { hosts, seed, entry } = this.#plan
    const switching = this.#occupied.length > 0 && !this.defersTraefik ? hosts.filter(({ isEntry }) => isEntry) : []
    return [
      phase(
        'Wait until the hosts have their votes',
        async () => {
          const votes = await seed.machine.ask('await-votes', { hosts: hosts.map(({ name }) => name), seconds: 120 })
          if (votes === undefined) fail(`the agent on ${seed.name} does not respond, or the SSH connection was lost`)
          if (!votes.ok) fail(votes.obstacles.join('\n'))
        },
        this.#all.length > 1,
      ),
      ...switching.map(({ name, machine, site }) => {
        const holders = describeHolders(site)
        return phase(`${holders ? `STOP ${holders}, and start` : 'Start'} Traefik on ${name}`, () =>
          machine.switchOver(site, entry),
        )
      }),
    ].flat()
  }

  #deliveryPhase(): Phase[] {
    const { hosts, seed, entry, hasNetwork } = this.#plan
    const { archive } = this.#options.values
    const names = [
      ...(hasNetwork ? ['network'] : []),
      'registry',
      'registrator',
      ...(movesAddress(entry) ? ['entry'] : []),
    ]
    const titleFor = (origin: string): string => `${origin}, and copy what is missing to ${namesOf(hosts)}`
    const checkContainers = (): Promise<unknown> => inParallel(hosts, ({ machine }) => machine.checkContainers())
    if (seed.cluster) {
      const members = this.#all.filter(({ cluster }) => cluster)
      return phase(titleFor("Take the members' images"), async () => {
        await Promise.all([
          this.#laptop.copyFiles(seed, this.newHosts),
          this.#laptop.shareImages({ members, hosts, names, archive }),
        ])
        await checkContainers()
      })
    }
    const release = this.#laptop.findRelease(archive)
    return phase(
      titleFor(archive ? 'Load the images of the archive' : 'Build the images on one host of each architecture'),
      async () => {
        await Promise.all([release.installFiles(this.newHosts), release.installImages(hosts, names)])
        await checkContainers()
      },
    )
  }

  #startsTraefik(host: PlannedHost): boolean {
    return host.isEntry && this.#occupied.length === 0
  }

  async #join(host: PlannedHost, request: JoinRequest): Promise<void> {
    const { machine, settings, isEntry } = host
    const allowFrom = this.#allowFrom ?? (host.cluster ? undefined : await this.#inheritedSources())
    const formerOptions = settings.TRAEFIK_OPTIONS ?? ''
    if (isEntry) await this.#addEntrySettings(host)
    try {
      await machine.join({ ...request, allowFrom }, this.#startsTraefik(host) ? this.#plan.entry : undefined)
    } catch (error) {
      // join.sh rolls back a Traefik that does not work, and would try the same options again in every later run.
      if (isEntry && this.#traefikOptions !== undefined)
        await machine.addSettings({ TRAEFIK_OPTIONS: formerOptions }).catch(() => {})
      throw error
    }
  }

  get #addresses(): string[] {
    return this.#all.map((host) => this.#links.addressOf(host))
  }

  /** The ALLOW_FROM of a new host. Undefined for no list. */
  async #inheritedSources(): Promise<string | undefined> {
    const { seed, isSecure } = this.#plan
    if (!seed.cluster) return undefined
    const sources = withSources(seed.settings.ALLOW_FROM, { added: isSecure ? [] : this.#addresses })
    return sources === '' || (await runsPreviousRelease(seed)) ? undefined : sources
  }

  async #admit(hosts: PlannedHost[]): Promise<void> {
    const { seed, predecessor, isSecure, isInTunnel } = this.#plan
    const { machine } = seed
    const joinToken = isSecure ? await machine.createJoinToken({ managementToken: this.token, uses: hosts.length }) : ''
    if (isInTunnel) await machine.setAdmissionPort('open')
    const projects = predecessor && (predecessor.settings.NETWORK_PROJECTS ?? '')
    await inParallel(hosts, (host) => {
      const role = { projects, votes: host.votes, isWitness: host.isWitness }
      const contact = this.#contactFor(host)
      const join = (): Promise<void> => this.#join(host, { kind: 'enter', name: host.name, contact, joinToken, role })
      return contact.way === 'forwarded' ? this.#laptop.forwardPort(host, seed, contact.port, join) : join()
    })
    if (isInTunnel) await machine.setAdmissionPort('closed')
  }

  #contactFor(host: PlannedHost): Contact {
    const { seed, isSecure, hasNetwork, isInTunnel } = this.#plan
    const { NETWORK_ENDPOINT: endpoint = '', JOIN_FILES_PORT: portSetting } = seed.settings
    const links = this.#links
    const port = Number(portSetting) || 8510
    if (isInTunnel && endpoint === '') return { way: 'forwarded', address: links.addressOf(host), port }
    if (isInTunnel) return { way: 'tunnel', memberAddress: endpoint.replace(/:.*/, ''), port }
    return { way: 'direct', address: links.addressOf(host), memberAddress: links.addressOf(seed), isSecure, hasNetwork }
  }

  /** No option of join.sh sets these keys. Without an option, a member keeps its own image and options of Traefik. */
  async #addEntrySettings({ machine, settings, cluster }: PlannedHost): Promise<void> {
    const model = cluster ? undefined : [this.#plan.predecessor ?? [], this.#all].flat().find(runsTraefik)?.settings
    const wanted = {
      TRAEFIK_IMAGE: model?.TRAEFIK_IMAGE ?? '',
      TRAEFIK_OPTIONS: model?.TRAEFIK_OPTIONS ?? '',
      [loadBalancerKey]: this.#plan.hasLoadBalancer ? 'yes' : '',
    }
    const missing = Object.entries(wanted).filter(([key, value]) => value && !settings[key])
    const changes = Object.fromEntries(missing)
    if (this.#traefikOptions !== undefined) changes.TRAEFIK_OPTIONS = this.#traefikOptions
    if (Object.keys(changes).length > 0) await machine.addSettings(changes)
  }
}
