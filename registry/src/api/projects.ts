/**
 * Compose projects that span hosts. Each host of the private network says in the Meta of its entry which projects it has named, and their
 * containers. `registrator network` makes rules and DNS answers of that; commands and the page show it. Pure.
 *
 * Two containers are neighbours when they have the same project, and a network of the same name. As in Docker, a container knows its
 * neighbours by their names in the networks that they share, and no others.
 */
import { parseIpv4 } from '../lib/ip.ts'
import type { NodeName } from '../model.ts'

export interface ProjectNetwork {
  name: string
  /** The container's aliases in this network, in lower case, besides its own name. */
  aliases: readonly string[]
  /** An internal network reaches no other host. */
  isInternal: boolean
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
  isRunning: boolean
  /** The container's address in the tunnel; '' while it does not run, or has no network that reaches other hosts. */
  address: string
  nameFault: NameFault | undefined
  /** The container's networks that belong to its project. */
  networks: readonly ProjectNetwork[]
}

type Meta = Readonly<Record<string, string>>

/** Whether Compose allows this project name. */
export const isProjectName = (text: string): boolean => /^[a-z0-9][a-z0-9_-]*$/.test(text)

/** The longest value of Meta. Meta also holds at most 64 pairs, and the entry itself uses one. */
const valueLength = 512
const valuesMax = 63
const metaKey = (at: number): string => `projects-${at + 1}`

/** Encodes projects as Meta; the last containers may not fit. Names may have letters, digits, `_`, `.` and `-`. */
export function projectMeta(
  projects: readonly string[],
  containers: readonly ProjectContainer[],
): { meta: Meta; leftOut: number } {
  let text = projects.join(' ')
  let leftOut = 0
  for (const { project, name, isRunning, address, nameFault = '-', networks } of containers) {
    // Most names begin with that of the project.
    const short = (text: string) =>
      encodeURIComponent(text)
        .replaceAll('~', '%7E')
        .replace(new RegExp(`^${project}`), '~')
    const places = networks.map((each) => `${short(each.name)}${each.isInternal ? '@' : '='}${each.aliases}`)
    const line = `;${[project, short(name), address || (isRunning ? 'running' : 'stopped'), nameFault, ...places].join(' ')}`
    if (leftOut > 0 || text.length + line.length > valueLength * valuesMax) leftOut++
    else text += line
  }
  const values = text.match(new RegExp(`.{1,${valueLength}}`, 'g')) ?? []
  return { meta: Object.fromEntries(values.map((value, at) => [metaKey(at), value])), leftOut }
}

export interface HostProjects {
  host: NodeName
  /** The projects that the host has named. */
  projects: string[]
  containers: ProjectContainer[]
}

/** Decodes the projects in a host's Meta. Invalid lines are skipped. */
export function readProjects(host: NodeName, meta: Meta | null | undefined): HostProjects {
  const text = Array.from({ length: valuesMax }, (_, at) => meta?.[metaKey(at)] ?? '').join('')
  const [named = '', ...lines] = text.split(';')
  const projects = named.split(' ').filter(isProjectName)
  const containers = lines.flatMap((line): ProjectContainer[] => {
    const [project = '', ...words] = line.split(' ')
    const [name = '', state = '', fault, ...places] = words.map((word) => word.replace(/^~/, () => project))
    if (!projects.includes(project) || !/^[\w.-]+$/.test(name)) return []
    const networks = places.flatMap((place) => {
      const [, network, mark, aliases = ''] = /^([^=@]+)([=@])([\w.,-]*)$/.exec(place) ?? []
      if (network === undefined) return []
      return { name: network, aliases: aliases.split(',').filter((each) => each !== ''), isInternal: mark === '@' }
    })
    const address = parseIpv4(state) === undefined ? '' : state
    const nameFault = nameFaults.find((each) => each === fault)
    return [{ host, project, name, isRunning: state !== 'stopped', address, nameFault, networks }]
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

/** Whether the tunnel carries packets between the two. */
export function mayTalk(one: ProjectContainer, other: ProjectContainer): boolean {
  return one.address !== '' && other.address !== '' && sharedNetworks(one, other).some(({ isInternal }) => !isInternal)
}

export interface Destination {
  /** `own-host`: a container there has the name, running or not, so Docker decides. `internal`: only such networks are shared. */
  outcome: 'own-host' | 'other-hosts' | 'stopped' | 'internal'
  containers: ProjectContainer[]
}

/** Where each name of its neighbours leads for this container. */
export function destinationsOf(asker: ProjectContainer, all: readonly ProjectContainer[]): Map<string, Destination> {
  const candidates = new Map<string, { container: ProjectContainer; isInternal: boolean }[]>()
  for (const container of all) {
    for (const { aliases, isInternal } of sharedNetworks(asker, container)) {
      for (const name of [...aliases, container.name.toLowerCase()]) {
        candidates.set(name, [...(candidates.get(name) ?? []), { container, isInternal }])
      }
    }
  }
  const destinations = new Map<string, Destination>()
  for (const [name, found] of candidates) {
    const open = found.filter(({ isInternal }) => !isInternal)
    const outcomes = [
      ['own-host', found.filter(({ container }) => container.host === asker.host)],
      ['other-hosts', open.filter(({ container }) => container.address !== '')],
      ['stopped', open],
      ['internal', found],
    ] as const
    const [outcome, chosen] = outcomes.find(([, each]) => each.length > 0) ?? outcomes[3]
    destinations.set(name, { outcome, containers: [...new Set(chosen.map(({ container }) => container))] })
  }
  return destinations
}
