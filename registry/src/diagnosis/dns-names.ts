/** The names under which DNS finds a service. */
import { containerPortService, portLabels } from '../api/port-names.ts'
import type { Instance, ServiceName } from '../model.ts'

/** A label that resolvers accept in a host name. */
const label = /^[a-z0-9_-]{1,63}$/i
const tagsMax = 6

/** Whether containers can ask for a service of this name. A dot would separate a tag from a name. */
export const hasDnsName = (name: ServiceName) => label.test(name)

/** The names for all instances, for each tag and for ports; [] if the service's name is no valid label. */
export function dnsNames(name: ServiceName, instances: readonly Instance[], domain: string): string[] {
  if (!hasDnsName(name)) return []
  const whole = `${name}.service.${domain}`
  const tags = new Set(instances.flatMap(({ service }) => service.tags))
  const usable = [...tags].filter((tag) => tag.split('.').every((part) => label.test(part)) && !tag.startsWith('_'))
  const tagged = usable.sort().map((tag) => `${tag}.${whole}`)
  return [
    whole,
    ...tagged.filter((each) => each.length < 254).slice(0, tagsMax),
    `_${name}._tcp.service.${domain}`,
    ...portNames(whole, instances),
  ]
}

type Instances = readonly Pick<Instance, 'service'>[]

function portNames(whole: string, instances: Instances): string[] {
  const ports = instances.flatMap(({ service }) => service.ports ?? []).filter(({ name }) => label.test(name))
  return [...new Set(ports.map((port) => `${portLabels(port)}.${whole}`))].slice(0, tagsMax)
}

/** Alternatives to a name whose port no instance has: the service of that container port, or this service's names. */
export function namesInsteadOfPort(
  { service, tag, domain }: Record<'service' | 'tag' | 'domain', string>,
  instances: Instances,
  isService: (name: ServiceName) => boolean,
): string[] {
  const other = containerPortService(service, tag)
  if (other !== undefined && isService(other)) return [`${other}.service.${domain}`]
  const whole = `${service}.service.${domain}`
  return [whole, ...portNames(whole, instances)]
}

/** The command that says why a container has no name, on a host of `scripts/join.sh`. */
export const explainCommand = 'registrator explain CONTAINER'
