/** Named ports of a service in DNS: `http.port.web.service.consul` has the form of a name with the tag `http.port`. */
import type { Instance, NamedPort, ServiceDefinition } from '../model.ts'

type Named = Pick<ServiceDefinition, 'tags' | 'ports'>

const ending = '.port'

/** The labels before the name of the service. */
export const portLabels = ({ name }: NamedPort): string => name + ending

/** The port's name in a tag: `http` for `http.port`. */
export const portNameIn = (tag: string | undefined): string | undefined =>
  tag?.endsWith(ending) ? tag.slice(0, -ending.length) : undefined

const hasTag = ({ tags }: Named, tag: string) => tags.some((each) => each.toLowerCase() === tag)

/** The port that a lower-case tag names. Undefined if the instance has that very tag, which then counts as any tag. */
export function askedPort(service: Named, tag: string | undefined): NamedPort | undefined {
  if (tag === undefined || service.ports === undefined || hasTag(service, tag)) return undefined
  return service.ports.find((port) => portLabels(port).toLowerCase() === tag)
}

/** Whether the instance has the tag, or the port that it names. */
export const isAskedFor = (service: Named, tag: string | undefined): boolean =>
  tag === undefined || hasTag(service, tag) || askedPort(service, tag) !== undefined

/** The instances that a name in DNS is about, healthy or not. */
export function askedInstances(
  view: { instances(service: string, tags: readonly string[]): { value: readonly Instance[] } },
  service: string,
  tag: string | undefined,
): readonly Instance[] {
  if (portNameIn(tag) === undefined) return view.instances(service, tag === undefined ? [] : [tag]).value
  return view.instances(service, []).value.filter((instance) => isAskedFor(instance.service, tag))
}

/** The service that the registrator makes of a further port of a container: `web-9090` for `9090.port.web`. */
export function containerPortService(service: string, tag: string | undefined): string | undefined {
  const name = portNameIn(tag)
  return name !== undefined && /^\d+$/.test(name) ? `${service}-${name}` : undefined
}

/** Converts a port to the API's spelling. */
export const consulPort = ({ name, port, isDefault }: NamedPort) => ({ Name: name, Port: port, Default: isDefault })
export const namedPort = ({
  Name,
  Port,
  Default = false,
}: {
  Name: string
  Port: number
  Default?: boolean
}): NamedPort => ({ name: Name, port: Port, isDefault: Default })

/** Ports in words: `http 8080, metrics 9090`. */
export const portsText = (ports: readonly NamedPort[]): string =>
  ports.map(({ name, port }) => `${name} ${port}`).join(', ')
