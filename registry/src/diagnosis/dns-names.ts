/** The names under which DNS finds a service. */
import type { Instance, ServiceName } from '../model.ts'

/** What resolvers accept as a part of a host name. */
const label = /^[a-z0-9_-]{1,63}$/i
const tagsMax = 6

/** Whether containers can ask for a service of this name. A dot would separate a tag from a name. */
export const hasDnsName = (name: ServiceName) => label.test(name)

/** Of all instances, of those with one tag, and for their ports; [] when the service's name cannot be a part of a name. */
export function dnsNames(name: ServiceName, instances: readonly Instance[], domain: string): string[] {
  if (!hasDnsName(name)) return []
  const whole = `${name}.service.${domain}`
  const tags = new Set(instances.flatMap(({ service }) => service.tags))
  const usable = [...tags].filter((tag) => tag.split('.').every((part) => label.test(part)) && !tag.startsWith('_'))
  const tagged = usable.sort().map((tag) => `${tag}.${whole}`)
  return [whole, ...tagged.filter((each) => each.length < 254).slice(0, tagsMax), `_${name}._tcp.service.${domain}`]
}

/** Says why a container has no name, on a host of `scripts/join.sh`. */
export const explainCommand = 'docker exec rollcall-registrator-1 registrator explain CONTAINER'
