/**
 * Compose projects that span hosts. Each host of the private network says in the Meta of its entry which projects it has named, and their
 * containers. `registrator network` makes rules and DNS answers of that; commands and the page show it. Pure.
 *
 * Two containers are neighbours when they have the same project, and a network of the same name. As in Docker, a container knows its
 * neighbours by their names in the networks that they share, and no others.
 */
import { parseIpv4 } from '../lib/ip.ts'
import type { NodeName } from '../model.ts'
import { type Meta, metaCapacity, textAsMeta, textInMeta } from './meta-text.ts'

export interface ProjectNetwork {
  name: string
  /** The container's aliases in this network, in lower case, besides its own name. */
  aliases: readonly string[]
  /** An internal network reaches no other host. */
  isInternal: boolean
  /** A further tunnel address that leads to the container in this network. See `addressInNetwork`. */
  address?: string
}

/**
 * Why single words may not lead to a container's neighbours: it has a name server of its own, an option `ndots`, or a search domain of
 * the registry, under which another project may have the word.
 */
const nameFaults = ['own-dns', 'ndots', 'search'] as const
export type NameFault = (typeof nameFaults)[number]

export interface ProjectContainer {
  host: NodeName
  project: string
  name: string
  /** The first twelve digits of the container's id, which are also its default hostname. */
  id?: string
  isRunning: boolean
  /**
   * The container's address in the tunnel, which leads to the first network that it shares with the sender.
   * '' while the container does not run, or has no network that reaches other hosts.
   */
  address: string
  nameFault: NameFault | undefined
  /** The container's networks that belong to its project. */
  networks: readonly ProjectNetwork[]
}

/** Whether Compose allows this project name. */
export const isProjectName = (text: string): boolean => /^[a-z0-9][a-z0-9_-]*$/.test(text)

/** A name as `readProjects` returns it. */
export const publishedName = (name: string): string => encodeURIComponent(name).replaceAll('~', '%7E')

/** Encodes projects as Meta; the last containers may not fit beside `used`. Names may have letters, digits, `_`, `.` and `-`. */
export function projectMeta(
  projects: readonly string[],
  containers: readonly ProjectContainer[],
  used: Meta = {},
): { meta: Meta; leftOut: number } {
  let text = projects.join(' ')
  let leftOut = 0
  for (const { project, name, isRunning, address, nameFault = '-', networks } of containers) {
    // Most names begin with that of the project.
    const short = (text: string) => publishedName(text).replace(new RegExp(`^${project}`), '~')
    const places = networks.map((each) => `${short(each.name)}${each.isInternal ? '@' : '='}${each.aliases}`)
    const line = `;${[project, short(name), address || (isRunning ? 'running' : 'stopped'), nameFault, ...places].join(' ')}`
    if (leftOut > 0 || text.length + line.length > metaCapacity(used)) leftOut++
    else text += line
  }
  // Details come last, so that they displace no container.
  for (const [at, { id = '-', address, networks }] of containers.slice(0, containers.length - leftOut).entries()) {
    const details = [id, ...networks.map((each) => each.address ?? '-')].join(' ').replace(/(^-| -)+$/, '')
    const line = `;+ ${at} ${details}`
    if (address !== '' && details !== '' && text.length + line.length <= metaCapacity(used)) text += line
  }
  return { meta: textAsMeta('projects', text), leftOut }
}

export interface HostProjects {
  host: NodeName
  /** The projects that the host has named. */
  projects: string[]
  containers: ProjectContainer[]
}

/** Decodes the projects in a host's Meta. Invalid lines are skipped. */
export function readProjects(host: NodeName, meta: Meta | null | undefined): HostProjects {
  const [named = '', ...lines] = textInMeta('projects', meta).split(';')
  const projects = named.split(' ').filter(isProjectName)
  const details = new Map(
    lines.map((line) => line.split(' ')).flatMap(([mark, at, ...words]) => (mark === '+' ? [[Number(at), words]] : [])),
  )
  const containers = lines.flatMap((line, at): ProjectContainer[] => {
    const [project = '', ...words] = line.split(' ')
    const [name = '', state = '', fault, ...places] = words.map((word) => word.replace(/^~/, () => project))
    if (!projects.includes(project) || !/^[\w.-]+$/.test(name)) return []
    const [id = '', ...addresses] = details.get(at) ?? []
    const networks = places.flatMap((place, position) => {
      const [, network, mark, aliases = ''] = /^([^=@]+)([=@])([\w.,-]*)$/.exec(place) ?? []
      if (network === undefined) return []
      const address = addresses[position] ?? ''
      return {
        name: network,
        aliases: aliases.split(',').filter((each) => each !== ''),
        isInternal: mark === '@',
        ...(parseIpv4(address) !== undefined && { address }),
      }
    })
    const address = parseIpv4(state) === undefined ? '' : state
    const nameFault = nameFaults.find((each) => each === fault)
    const isRunning = state !== 'stopped'
    return [{ host, project, name, ...(/^[0-9a-f]{12}$/.test(id) && { id }), isRunning, address, nameFault, networks }]
  })
  return { host, projects, containers }
}

/** The networks of `other` that `asker` is in, too. One that is internal on either host counts as internal. */
function sharedNetworks(asker: ProjectContainer, other: ProjectContainer): ProjectNetwork[] {
  if (asker.project !== other.project) return []
  return other.networks.flatMap((network) => {
    const own = asker.networks.find(({ name }) => name === network.name)
    return own === undefined ? [] : { ...network, isInternal: network.isInternal || own.isInternal }
  })
}

/** The networks in which the tunnel carries packets from `asker` to `other`, in the order of `other`. */
export function connectingNetworks(asker: ProjectContainer, other: ProjectContainer): ProjectNetwork[] {
  if (asker.address === '' || other.address === '') return []
  return sharedNetworks(asker, other).filter(({ isInternal }) => !isInternal)
}

/** Whether the tunnel carries packets between the two. */
export function mayTalk(one: ProjectContainer, other: ProjectContainer): boolean {
  return connectingNetworks(one, other).length > 0
}

/** The tunnel address at which `asker` reaches `other` in a network that they share. */
export function addressInNetwork(asker: ProjectContainer, other: ProjectContainer, network: string): string {
  const [, ...further] = connectingNetworks(asker, other)
  return further.find(({ name }) => name === network)?.address ?? other.address
}

export interface Destination {
  /** `own-host`: a container there has the name, running or not, so Docker decides. `internal`: only such networks are shared. */
  outcome: 'own-host' | 'other-hosts' | 'stopped' | 'internal'
  /** With `other-hosts`, each container has the address that the name resolves to. */
  containers: ProjectContainer[]
}

/** Where each name of its neighbours leads for this container. */
export function destinationsOf(asker: ProjectContainer, all: readonly ProjectContainer[]): Map<string, Destination> {
  const candidates = new Map<string, Candidate[]>()
  for (const container of all) {
    for (const network of sharedNetworks(asker, container)) {
      for (const name of namesInNetwork(container, network)) {
        candidates.set(name, [...(candidates.get(name) ?? []), { container, network }])
      }
    }
  }
  return new Map([...candidates].map(([name, found]) => [name, destinationOf(asker, found)]))
}

/** The names that Docker gives a container in one network, in lower case. */
export function namesInNetwork(
  { name, id }: Pick<ProjectContainer, 'name' | 'id'>,
  network: Pick<ProjectNetwork, 'name' | 'aliases'>,
): string[] {
  const names = new Set([name.toLowerCase(), ...network.aliases, ...(id === undefined ? [] : [id])])
  return [...names].flatMap((each) => [each, `${each}.${network.name.toLowerCase()}`])
}

type Candidate = { container: ProjectContainer; network: ProjectNetwork }

function destinationOf(asker: ProjectContainer, found: readonly Candidate[]): Destination {
  const containersOf = (chosen: readonly Candidate[]) => [...new Set(chosen.map(({ container }) => container))]
  const local = found.filter(({ container }) => container.host === asker.host)
  if (local.length > 0) return { outcome: 'own-host', containers: containersOf(local) }
  const open = found.filter(({ network }) => !network.isInternal)
  // Like Docker, answer from the asker's first network that has the name.
  for (const { name } of asker.networks) {
    const containers = open
      .filter(({ container, network }) => network.name === name && container.address !== '')
      .map(({ container }) => ({ ...container, address: addressInNetwork(asker, container, name) }))
    if (containers.length > 0) return { outcome: 'other-hosts', containers }
  }
  return open.length > 0
    ? { outcome: 'stopped', containers: containersOf(open) }
    : { outcome: 'internal', containers: containersOf(found) }
}
