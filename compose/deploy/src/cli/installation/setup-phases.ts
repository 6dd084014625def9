/** The phases that make the hosts of a plan members. Each phase can be repeated. */

import { during } from 'rollcall-core/engine/activities'
import { movesAddress } from 'rollcall-installer/lib/entry-settings'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { loadBalancerKey } from './entry-choice.ts'
import { testEntryPorts } from './entry-ports.ts'
import { HostLinks } from './host-links.ts'
import { type Contact, type JoinRequest, namesOf, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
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

  constructor(laptop: Laptop, plan: SetupPlan<Server>, options: HostOptions) {
    this.#laptop = laptop
    this.#plan = plan
    this.#options = options
    this.#links = new HostLinks(plan)
    this.#all = [...plan.others, ...plan.hosts]
    this.newHosts = plan.hosts.filter(({ cluster }) => !cluster)
    this.#occupied = plan.hosts.filter(({ site }) => describeHolders(site))
  }

  get defersTraefik(): boolean {
    return this.#occupied.length > 0 && !this.#options.flags.has('switch-over')
  }

  get notes(): string[] {
    const sites = this.#occupied.map(({ name, site }) => `${describeHolders(site)} on ${name}`).join(' and ')
    const deferral = `Traefik does not start yet, because its ports are used by ${sites}. Deploy your project with Traefik's labels, then run this command again with --switch-over.`
    return [...this.#plan.notes, ...(this.defersTraefik ? [deferral] : [])]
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
          for (const host of members) await this.#join(host, { kind: 'complete', isSecure })
          if (!others.includes(seed)) await refresh(seed)
        },
        members.length > 0,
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
    if (seed.cluster) {
      const members = this.#all.filter(({ cluster }) => cluster)
      return phase(titleFor("Take the members' images"), () =>
        Promise.all([
          this.#laptop.copyFiles(seed, this.newHosts),
          this.#laptop.shareImages({ members, hosts, names, archive }),
        ]),
      )
    }
    const release = this.#laptop.findRelease(archive)
    return phase(
      titleFor(archive ? 'Load the images of the archive' : 'Build the images on one host of each architecture'),
      () => Promise.all([release.installFiles(this.newHosts), release.installImages(hosts, names)]),
    )
  }

  #startsTraefik(host: PlannedHost): boolean {
    return host.isEntry && this.#occupied.length === 0
  }

  async #join(host: PlannedHost, request: JoinRequest): Promise<void> {
    if (host.isEntry) await this.#addEntrySettings(host)
    await host.machine.join(request, this.#startsTraefik(host) ? this.#plan.entry : undefined)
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

  /** No option of join.sh sets these keys. A member keeps its own image and options of Traefik. */
  async #addEntrySettings({ machine, settings, cluster }: PlannedHost): Promise<void> {
    const model = cluster ? undefined : [this.#plan.predecessor ?? [], this.#all].flat().find(runsTraefik)?.settings
    const wanted = {
      TRAEFIK_IMAGE: model?.TRAEFIK_IMAGE ?? '',
      TRAEFIK_OPTIONS: model?.TRAEFIK_OPTIONS ?? '',
      [loadBalancerKey]: this.#plan.hasLoadBalancer ? 'yes' : '',
    }
    const missing = Object.entries(wanted).filter(([key, value]) => value && !settings[key])
    if (missing.length > 0) await machine.addSettings(Object.fromEntries(missing))
  }
}
