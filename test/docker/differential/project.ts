/**
 * Generates a Compose project from a seed. No two containers have a name in common, and no two share an external network: a name on
 * the own host hides remote instances, and external networks do not span hosts.
 */
import { Random } from '../../../registry/src/io/random.ts'

export interface Project {
  seed: number
  name: string
  networks: Network[]
  /** In start order. */
  services: Service[]
}

export interface Network {
  /** The network's key in the Compose file. */
  key: string
  /** The network's name in Docker. */
  name: string
  isExternal: boolean
}

export interface Service {
  name: string
  /** The container's name, whether Compose or `container_name` gives it. */
  container: string
  hostname: string | undefined
  memberships: { network: Network; aliases: string[] }[]
  /** The index of the service's host, if the project is split. */
  host: 0 | 1
}

export function generateProject(seed: number): Project {
  const random = new Random(seed)
  const pick = <T>(...items: T[]) => random.pick(items) as T
  let wordCount = 0
  // The first letter decides Docker's order of networks. The number makes each word unique.
  const word = () => `${pick(...'abfmqstwz')}${pick(...'aeiou')}${pick('', '-', '_')}${pick(...'klnp')}${++wordCount}`
  const alias = () => pick(word(), word().toUpperCase(), `${word()}.internal`, `${word()}.Example.${word()}`)
  const external = (name: string): Network => ({ key: name, name, isExternal: true })

  const name = `${pick('', '', '', '7')}${word()}${pick('-', '_')}${seed}`
  const own = Array.from({ length: pick(1, 2, 3, 3, 3) }, (_, index): Network => {
    const key = index === 0 && random.chance(0.3) ? 'default' : word()
    return { key, name: random.chance(0.3) ? word() : `${name}_${key}`, isExternal: false }
  })
  const count = pick(3, 4, 4, 5, 5)
  const hosts = random.shuffle([0, 1, ...Array.from({ length: count - 2 }, () => pick(0, 1))] as const)
  const inRollcall = random.chance(0.5) ? random.between(0, count - 1) : undefined
  const services = hosts.map((host, index): Service => {
    const service = word()
    const networks = random.shuffle(own).slice(0, pick(1, 1, 1, 2, 2, 3))
    if (random.chance(0.35)) networks.push(external(`${pick('0', 'zz')}-${word()}`))
    if (index === inRollcall) networks.push(external('rollcall'))
    return {
      name: service,
      container: random.chance(0.3) ? pick(word(), word().toUpperCase()) : `${name}-${service}-1`,
      hostname: random.chance(0.4) ? word().replace('_', '-') : undefined,
      memberships: networks.map((network) => ({ network, aliases: Array.from({ length: pick(0, 1, 1, 2) }, alias) })),
      host: host as 0 | 1,
    }
  })
  return { seed, name, networks: [...new Set(services.flatMap(networksOf))], services }
}

export function networksOf({ memberships }: Service): Network[] {
  return memberships.map(({ network }) => network)
}

export function sharedNetworks(one: Service, other: Service): Network[] {
  return networksOf(one).filter((network) => networksOf(other).includes(network))
}

/** Docker gives the default route to the network whose name sorts first. */
export function defaultRouteNetwork(service: Service): Network {
  return networksOf(service).reduce((first, each) => (each.name < first.name ? each : first))
}
