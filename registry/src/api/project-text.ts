/** Projects that span hosts, in words: for `registry network`, the page and `registrator explain`. */
import {
  type Destination,
  destinationsOf,
  type HostProjects,
  type NameFault,
  type ProjectContainer,
} from './projects.ts'

export const nameFaultTexts: Readonly<Record<NameFault, string>> = {
  'own-dns':
    'a container with a custom DNS server cannot resolve the names of containers on other hosts. Remove "dns" from the service',
  ndots:
    'with the ndots option set, Docker does not forward single-label names, so the container cannot resolve the names of containers on other hosts. Remove the option, and any Rollcall search domain, from the service\'s "dns_opt", from "dns-opts" in /etc/docker/daemon.json, or from /etc/resolv.conf',
  search:
    'with a Rollcall search domain, a name that is not found in the project resolves to the service of that name, which might belong to another project. Remove the domain from the service\'s "dns_search", from "dns-search" in /etc/docker/daemon.json, or from /etc/resolv.conf',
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
    return { project, hosts, notes: [...setupNotes(hosts), ...doubleNotes(hosts.flatMap((each) => each.containers))] }
  })
}

/** Notes about settings that keep a project's containers from finding each other. @param hidesHosts the reader may not see all hosts */
export function setupNotes(hosts: ProjectOverview['hosts'], hidesHosts = false): string[] {
  const containers = hosts.flatMap((each) => each.containers)
  const alone =
    hosts.length !== 1 || hidesHosts
      ? []
      : [`Only ${hosts[0]?.host} lists this project. Run "scripts/join.sh --projects" on the other hosts as well.`]
  const faults = Object.entries(nameFaultTexts).flatMap(([fault, text]) => {
    const found = containers.filter(({ isRunning, nameFault }) => isRunning && nameFault === fault)
    return found.length === 0 ? [] : `${found.map(({ name, host }) => `${name} on ${host}`).join(', ')}: ${text}.`
  })
  return [...alone, ...faults]
}

export function placeText({ address, isRunning }: ProjectContainer): string {
  return address || (isRunning ? 'this host only' : 'stopped')
}

/** Compose gives each container the name of its service as the first alias that we keep. */
export const serviceOf = ({ networks }: ProjectContainer): string => networks[0]?.aliases[0] ?? ''

/** The service of a container that `docker compose run` has named; undefined for other containers. */
export const oneOffServiceOf = ({ name, project }: ProjectContainer): string | undefined =>
  /^[-_](.+)[-_]run[-_][0-9a-f]+$/.exec(name.slice(project.length))?.[1]

/** Notes about services that run on several hosts. */
function doubleNotes(containers: readonly ProjectContainer[]): string[] {
  return [...Map.groupBy(containers, serviceOf)].flatMap(([service, instances]) => {
    const hosts = [...new Set(instances.map(({ host }) => host))]
    if (service === '' || hosts.length < 2) return []
    return `${service} exists on ${hosts.join(' and ')}. Containers on these hosts always use the local ${service}, even while it is stopped. To remove an unwanted copy, run "docker compose rm -sf ${service}" on its host, and start the other services there with "up -d --no-deps NAME" or "up -d --scale ${service}=0".`
  })
}

/** Where the names of the project's other services lead for this container, and why. */
export function destinationLines(asker: ProjectContainer, all: readonly ProjectContainer[]): string[] {
  const ownProject = all.filter(({ project }) => project === asker.project)
  const destinations = destinationsOf(asker, ownProject)
  const services = [...new Set(ownProject.map(serviceOf))].filter((name) => name !== '' && name !== serviceOf(asker))
  return [
    `multi-host project ${asker.project}; this container's tunnel address: ${placeText(asker)}`,
    ...(asker.nameFault === undefined ? [] : [`  ${nameFaultTexts[asker.nameFault]}`]),
    ...services.sort().map((name) => {
      const elsewhere = ownProject.filter((each) => serviceOf(each) === name && each.host !== asker.host)
      return `  ${name} ${destinationText(destinations.get(name), elsewhere)}`
    }),
  ]
}

function destinationText(destination: Destination | undefined, elsewhere: readonly ProjectContainer[]): string {
  if (destination === undefined) return 'does not resolve: the containers do not share a network'
  const { outcome, containers } = destination
  const listed = containers
    .map(({ name, host, address }) => `${name} on ${host}${outcome === 'other-hosts' ? ` (${address})` : ''}`)
    .join(', ')
  switch (outcome) {
    case 'other-hosts':
      return `resolves to ${listed}: the containers share a network, and no container on this host has that name`
    case 'own-host': {
      const hidden =
        elsewhere.length === 0
          ? ''
          : `; this container hides the container on ${elsewhere[0]?.host} until you remove it ("docker compose rm -sf")`
      return `${containers.some(({ isRunning }) => isRunning) ? 'resolves to' : 'does not resolve because the container is stopped:'} ${listed} (this host)${hidden}`
    }
    case 'stopped':
      return `does not resolve because the container is stopped: ${listed}`
    case 'internal':
      return `does not resolve: the only network shared with ${listed} is internal, and internal networks do not span hosts`
  }
}
