/** The phases that make the hosts of a plan members. Each phase can be repeated. */
import { command, docker, when } from 'rollcall-installer/lib/command'
import { movesAddress } from 'rollcall-installer/lib/entry-settings'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { lastLine } from 'rollcall-installer/lib/text'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { copyFiles, sendEntrySettings } from 'rollcall-installer/remote/delivery'
import { askAgent, checkRequirementsOn, logIn, withToken } from 'rollcall-installer/remote/facts'
import { testPorts } from 'rollcall-installer/remote/port-test'
import { during } from '../../engine/activities.ts'
import type { VisitorNetwork } from '../../engine/visitor-network.ts'
import { testEntryPorts } from './entry-ports.ts'
import type { HostOptions } from './host-options.ts'
import { findRelease } from './ssh/host-release.ts'
import { installRelease, pullIfMissing, shareImages } from './ssh/image-copies.ts'
import { unshownToken } from './operator-token.ts'
import {
  examineServers,
  namesOf,
  parseServerAddress,
  prepareCommand,
  privilegesFor,
  refresh,
  runScript,
  type Server,
} from './servers.ts'
import { describeHolders, runsTraefik, type SetupPlan } from './setup-plan.ts'

type PlannedHost = SetupPlan<Server>['seed']

export const examineNewHosts = (words: readonly string[]): Promise<Server[]> =>
  examineServers(words.map(parseServerAddress), 'the installation', ({ machine }) => checkRequirementsOn(machine, true))

/** @param title has HOSTS in place of the names */
const onEach = (hosts: PlannedHost[], title: string, work: (host: PlannedHost) => Promise<unknown>): Phase[] =>
  phase(title.replace('HOSTS', namesOf(hosts)), () => inParallel(hosts, work), hosts.length > 0)

const withAddresses = (hosts: PlannedHost[]): string =>
  hosts.map(({ name, address }) => `${name} (${address})`).join(', ')

export async function changeUfw(host: Server, action: 'allow' | 'delete', peers: string[]): Promise<void> {
  await logIn(host.machine, privilegesFor(`changing ufw on ${host.name}`))
  await host.machine.must(
    'change the rules of ufw',
    prepareCommand(action, host.settings.NETWORK_PORT || '51820', ...peers),
  )
}

export class Setup {
  /** The management token. A new cluster's token is known once the cluster exists. */
  token = ''
  readonly newHosts: PlannedHost[]
  readonly #plan: SetupPlan<Server>
  readonly #options: HostOptions
  readonly #all: PlannedHost[]
  /** Hosts whose sites use Traefik's ports. Until those sites stop, no host starts Traefik, which might attract the visitors. */
  readonly #occupied: PlannedHost[]

  constructor(plan: SetupPlan<Server>, options: HostOptions) {
    this.#plan = plan
    this.#options = options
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
  async testEntryPorts(network: VisitorNetwork): Promise<string[]> {
    const { hosts, entryPoint } = this.#plan
    const started = entryPoint.hosts.filter(({ name }) => hosts.some((host) => host.name === name))
    if (started.length === 0 || this.defersTraefik) return []
    return during('Trying the ports of Traefik', () => testEntryPorts(network, { ...entryPoint, hosts: started }))
  }

  /** Changes no cluster. */
  preparation(): Phase[] {
    const { hosts, seed, entry, hasNetwork, isSecure, isInTunnel } = this.#plan
    const { archive } = this.#options.values
    const images = [
      ...(hasNetwork ? ['network'] : []),
      'registry',
      'registrator',
      ...(movesAddress(entry) ? ['entry'] : []),
    ]
    const release = seed.cluster ? undefined : findRelease(archive)
    const deliver = (): Promise<unknown> =>
      Promise.all([
        inParallel(this.newHosts, (host) => release?.installFiles(host) ?? copyFiles(seed, host)),
        release
          ? installRelease(release, hosts, images)
          : shareImages(
              this.#all.filter(({ cluster }) => cluster),
              hosts,
              images,
              () => findRelease(archive),
            ),
      ])
    const tested = () =>
      this.#all.map((host) => ({
        ...host,
        getsNetwork: hasNetwork && !host.cluster,
        admits: isSecure && host === seed,
      }))
    const origin = release
      ? archive
        ? 'Load the images of the archive'
        : 'Build the images on one host of each architecture'
      : "Take the members' images"
    return [
      ...(['docker', 'compose'] as const).map((part) =>
        onEach(
          hosts.filter(({ installs }) => installs === part),
          `Install ${part === 'docker' ? 'Docker and ' : ''}Compose with apt on HOSTS`,
          async (host) => {
            await host.machine.must('install Docker', prepareCommand(part))
            await refresh(host)
          },
        ),
      ),
      onEach(
        hosts.filter(({ joinsGroup }) => joinsGroup),
        'Add your user to the group "docker" on HOSTS, which grants the rights of root',
        ({ machine, user }) =>
          machine.must(
            `add ${user} to the group docker`,
            command`sh -c 'usermod -aG docker "$0" || addgroup "$0" docker' ${user}`,
          ),
      ),
      this.#firewallPhase(),
      phase(`${origin}, and copy what is missing to ${namesOf(hosts)}`, deliver),
      phase(
        'Test the ports between the hosts',
        () => testPorts(tested()),
        this.newHosts.length > 0 && this.#all.length > 1 && !isInTunnel,
      ),
    ].flat()
  }

  joining(): Phase[] {
    const { hosts, seed, others } = this.#plan
    const members = hosts.filter(({ cluster }) => cluster)
    const joiners = this.newHosts.filter((host) => host !== seed)
    const proxies = (some: PlannedHost[]): string =>
      namesOf(some.filter((host) => this.#startsTraefik(host))).replace(/^./, ', with Traefik on $&')
    return [
      phase(
        `Create a secured cluster with a private network on ${withAddresses([seed])}${proxies([seed])}`,
        async () => {
          await this.#join(seed, ['--secure', '--network', '--name', seed.name, '--public-ip', seed.address])
          await refresh(seed)
          this.token =
            (await unshownToken(seed)) ||
            fail(
              `${seed.name} has the data of an earlier cluster; to delete that data, run ${seed.folder}/scripts/leave.sh --purge there`,
            )
        },
        !seed.cluster,
      ),
      phase(
        `Complete the installation on ${namesOf(members)}${proxies(members)}`,
        async () => {
          for (const host of members) await this.#join(host, this.#plan.isSecure ? ['--secure'] : [])
          if (!others.includes(seed)) await refresh(seed)
        },
        members.length > 0,
      ),
      phase(`Add ${withAddresses(joiners)}${proxies(joiners)}`, () => this.#admit(joiners), joiners.length > 0),
    ].flat()
  }

  completion(): Phase[] {
    const { hosts, seed } = this.#plan
    const switching = this.#occupied.length > 0 && !this.defersTraefik ? hosts.filter(({ isEntry }) => isEntry) : []
    return [
      phase(
        'Wait until the hosts have their votes',
        async () => {
          const votes = await askAgent(seed, 'await-votes', { hosts: hosts.map(({ name }) => name), seconds: 120 })
          if (!votes?.ok)
            fail(
              votes?.obstacles.join('\n') ??
                `the agent on ${seed.name} does not respond, or the SSH connection was lost`,
            )
        },
        this.#all.length > 1,
      ),
      ...switching.map((host) => {
        const site = describeHolders(host.site)
        return phase(`${site ? `STOP ${site}, and start` : 'Start'} Traefik on ${host.name}`, () =>
          this.#switchOver(host),
        )
      }),
    ].flat()
  }

  #firewallPhase(): Phase[] {
    const { entry, isInTunnel } = this.#plan
    const proxies = entry.floatingIp ? this.#all.filter((host) => host.isEntry || runsTraefik(host)) : []
    return phase(
      `Allow the other hosts${this.#all.some(({ isEntry }) => isEntry) ? ", Traefik's visitors" : ''} and Docker's networks in ufw on ${namesOf(this.#all.filter(({ hasUfw }) => hasUfw))}`,
      async () => {
        // sudo may ask for a password, so the hosts take turns.
        for (const host of this.#all.filter(({ hasUfw }) => hasUfw)) {
          const peers = (among: PlannedHost[]): string[] =>
            among.flatMap((other) =>
              other === host ? [] : (isInTunnel && other.settings.NETWORK_ENDPOINT?.split(':')[0]) || other.address,
            )
          await changeUfw(host, 'allow', isInTunnel ? [] : peers(this.#all))
          // Over IPv6, published ports pass through ufw. The address of a host behind NAT is unknown.
          const open = command`${when(host.isEntry, '80,443/tcp')} ${when(isInTunnel, `${host.settings.NETWORK_PORT || 51820}/udp`)}`
          await host.machine.must('change the rules of ufw', prepareCommand('ufw', ...open.words))
          if (proxies.includes(host))
            await host.machine.must('allow VRRP in ufw', prepareCommand('vrrp', ...peers(proxies)))
        }
      },
      this.#all.some(({ hasUfw }) => hasUfw),
    )
  }

  #startsTraefik(host: PlannedHost): boolean {
    return host.isEntry && this.#occupied.length === 0
  }

  async #join(host: PlannedHost, args: readonly string[], input = ''): Promise<void> {
    const entry = this.#startsTraefik(host) ? await sendEntrySettings(host, this.#plan.entry) : undefined
    await runScript(host, 'join', command`--yes ${args} ${entry?.options ?? []}`, {
      launcher: command`env ${entry?.variables ?? []}`,
      input,
    })
  }

  async #admit(hosts: PlannedHost[]): Promise<void> {
    const { seed, isSecure, hasNetwork, isInTunnel } = this.#plan
    const { machine, settings } = seed
    const create = command`${withToken} docker exec -u 10001 -e CONSUL_HTTP_TOKEN ${seed.agent} registry secure join-token -token-only -uses=${hosts.length}`
    const token = isSecure ? lastLine(await machine.must('create a join token', create, `${this.token}\n`)) : ''
    // In the tunnel, the server of the join command also admits hosts.
    if (isInTunnel)
      await machine.must('open the port for new hosts', command`bash ${seed.folder}/scripts/join.sh --hand-out`)
    const way = ({ address }: PlannedHost) =>
      isInTunnel
        ? command`--tunnel ${settings.NETWORK_ENDPOINT?.split(':')[0] ?? ''}:${Number(settings.JOIN_FILES_PORT) || 8510} -`
        : command`--public-ip ${address} ${when(hasNetwork, '--network')} ${seed.address} ${isSecure ? ['-', '--secure'] : '--insecure'}`
    const former = this.#plan.predecessor?.settings
    const role = former
      ? ['--projects', former.NETWORK_PROJECTS ?? '', former.READ_REPLICA === 'yes' ? '--no-vote' : '--vote']
      : []
    await inParallel(hosts, async (host) => {
      if (host.isEntry) await this.#copyTraefikSettings(host)
      await this.#join(host, ['--name', host.name, ...role, ...way(host).words], `${token}\n`)
    })
    if (isInTunnel) await machine.run(docker`rm -fv rollcall-join-files`)
  }

  /** No option sets these keys. */
  async #copyTraefikSettings({ machine, folder, settings }: PlannedHost): Promise<void> {
    const model = [this.#plan.predecessor ?? [], this.#all].flat().find(runsTraefik)?.settings
    const lines = ['TRAEFIK_IMAGE', 'TRAEFIK_OPTIONS'].flatMap((key) =>
      model?.[key] && !settings[key] ? `\n${key}='${model[key].replaceAll("'", "\\'")}'\n` : [],
    )
    if (lines.length > 0)
      await machine.must("copy Traefik's settings", command`tee -a ${folder}/compose/.env`, lines.join(''))
  }

  async #switchOver(host: PlannedHost): Promise<void> {
    const { site, machine, settings } = host
    machine.check("pull Traefik's image", await pullIfMissing(host, settings.TRAEFIK_IMAGE || 'traefik:v3'))
    const { variables, options } = await sendEntrySettings(host, this.#plan.entry)
    const processes = site.programs.flatMap((program) => /(\d+)\)$/.exec(program)?.[1] ?? [])
    const launcher = prepareCommand(
      'switch-over',
      site.containers.join(' '),
      processes.join(' '),
      runsTraefik(host) ? 'https' : 'traefik',
    )
    await runScript(host, 'join', command`--yes ${options}`, { launcher: command`env ${variables} ${launcher}` })
  }
}
