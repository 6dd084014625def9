/** Projects that span hosts, in words: for `registry network`, the page and `registrator explain`. */
import {
  type Destination,
  destinationsOf,
  type HostProjects,
  type NameFault,
  type ProjectContainer,
} from './projects.ts'

export const nameFaultTexts: Readonly<Record<NameFault, string>> = {
  'own-dns': 'with a name server of its own, a container finds no names of other hosts. Remove its "dns"',
  ndots:
    'with the option ndots, Docker hands on no single word, and a container finds no names of other hosts. Remove it, and a search domain of the registry with it, from "dns_opt" of the service, "dns-opts" of /etc/docker/daemon.json or /etc/resolv.conf',
  search:
    'with a search domain of the registry, a name that is not found leads to the service of that name, which may be another project\'s. Remove it from "dns_search" of the service, "dns-search" of /etc/docker/daemon.json or /etc/resolv.conf',
}

export interface ProjectOverview {
  project: string
  /** The hosts that take part in the project, sorted by name. */
  hosts: { host: string; containers: ProjectContainer[] }[]
  notes: string[]
}

/** All projects, sorted by name. */
export function projectOverviews(all: readonly HostProjects[]): ProjectOverview[] {
  const sorted = all.toSorted((one, other) => (one.host < other.host ? -1 : 1))
  return [...new Set(all.flatMap(({ projects }) => projects))].sort().map((project) => {
    const hosts = sorted
      .filter(({ projects }) => projects.includes(project))
      .map(({ host, containers }) => ({ host, containers: containers.filter((each) => each.project === project) }))
    const containers = hosts.flatMap((each) => each.containers)
    const alone =
      hosts.length > 1 ? [] : [`Only ${hosts[0]?.host} has named it: "scripts/join.sh --projects" on the others, too.`]
    const faults = Object.entries(nameFaultTexts).flatMap(([fault, text]) => {
      const found = containers.filter(({ isRunning, nameFault }) => isRunning && nameFault === fault)
      return found.length === 0 ? [] : `${found.map(({ name, host }) => `${name} on ${host}`).join(', ')}: ${text}.`
    })
    return { project, hosts, notes: [...alone, ...doubleNotes(containers), ...faults] }
  })
}

export function placeText({ address, isRunning }: ProjectContainer): string {
  return address || (isRunning ? 'this host only' : 'stopped')
}

/** Compose gives each container the name of its service as the first alias that we keep. */
export const serviceOf = ({ networks }: ProjectContainer): string => networks[0]?.aliases[0] ?? ''

/** Notes about services that run on several hosts. */
function doubleNotes(containers: readonly ProjectContainer[]): string[] {
  return [...Map.groupBy(containers, serviceOf)].flatMap(([service, instances]) => {
    const hosts = [...new Set(instances.map(({ host }) => host))]
    if (service === '' || hosts.length < 2) return []
    return `${service} is on ${hosts.join(' and ')}: containers there get their own host's, also while it is stopped. If one is too many: "docker compose rm -sf ${service}" on its host, and start the others with "up -d --no-deps NAME" or "up -d --scale ${service}=0".`
  })
}

/** Where the names of the project's other services lead for this container, and why. */
export function destinationLines(asker: ProjectContainer, all: readonly ProjectContainer[]): string[] {
  const ownProject = all.filter(({ project }) => project === asker.project)
  const destinations = destinationsOf(asker, ownProject)
  const services = [...new Set(ownProject.map(serviceOf))].filter((name) => name !== '' && name !== serviceOf(asker))
  return [
    `project ${asker.project} spans hosts; its address at the tunnel: ${placeText(asker)}`,
    ...(asker.nameFault === undefined ? [] : [`  ${nameFaultTexts[asker.nameFault]}`]),
    ...services.sort().map((name) => {
      const elsewhere = ownProject.filter((each) => serviceOf(each) === name && each.host !== asker.host)
      return `  ${name} ${destinationText(destinations.get(name), elsewhere)}`
    }),
  ]
}

function destinationText(destination: Destination | undefined, elsewhere: readonly ProjectContainer[]): string {
  if (destination === undefined) return 'is not found: the two share no network'
  const { outcome, containers } = destination
  const listed = containers
    .map(({ name, host, address }) => `${name} on ${host}${outcome === 'other-hosts' ? ` (${address})` : ''}`)
    .join(', ')
  switch (outcome) {
    case 'other-hosts':
      return `leads to ${listed}: they share a network, and no container of this host has the name`
    case 'own-host': {
      const hidden =
        elsewhere.length === 0
          ? ''
          : `; it hides that of ${elsewhere[0]?.host} until it is removed ("docker compose rm -sf")`
      return `${containers.some(({ isRunning }) => isRunning) ? 'leads to' : 'is not found, as it is stopped:'} ${listed}, the own host${hidden}`
    }
    case 'stopped':
      return `is not found, as it is stopped: ${listed}`
    case 'internal':
      return `is not found: it shares only an internal network with ${listed}, and those reach no other host`
  }
}
