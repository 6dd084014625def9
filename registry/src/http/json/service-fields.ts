/** Fields of a service that Consul gained after 1.8, and those of its mesh: the same at the agent, in the catalog and in archives. */

import { BadRequest } from '../../errors.ts'
import type { NamedPort, ServiceDefinition } from '../../model.ts'
import { JsonFields } from './decode-json.ts'

/** Called for a mistake that an agent can run with. It fails a request, but in a file must not stop an agent. */
export type OnWarning = (error: string) => void

export const refuse: OnWarning = (error) => {
  throw new BadRequest(error)
}

/** JSON can express half of a surrogate pair, but the URL that would delete the object cannot. */
export function expectWellFormed(name: string, onWarning = refuse): void {
  if (!name.isWellFormed())
    onWarning(`the name ${JSON.stringify(name)} is not valid Unicode; remove the unpaired surrogate`)
}

type ServiceAddress = Pick<ServiceDefinition, 'port' | 'ports' | 'socketPath' | 'locality'>

/**
 * `Port`, `Ports`, `SocketPath` and `Locality`. Without `Port`, the default one of `Ports` stands there, for clients that know one
 * port only. Does not judge the ports: `expectUsable` does.
 * @param digits also accepts a string of digits, which old clients send when they register with an agent
 */
export function serviceAddress(fields: JsonFields, digits: 'digits' | 'numbers' = 'numbers'): ServiceAddress {
  const port = fields.integer('Port', digits)
  const ports = fields.list('Ports').map((value, _, all): NamedPort => {
    const each = new JsonFields(value, 'ServicePort')
    const isOnly = all.length === 1 && port === 0
    return { name: each.text('Name'), port: each.integer('Port'), isDefault: each.boolean('Default') || isOnly }
  })
  const socketPath = fields.text('SocketPath')
  const locality = fields.has('Locality') && fields.object('Locality', 'Locality')
  return {
    port: port || (ports.find(({ isDefault }) => isDefault)?.port ?? 0),
    ...(socketPath !== '' && { socketPath }),
    ...(ports.length > 0 && { ports }),
    ...(locality && { locality: { region: locality.text('Region'), zone: locality.text('Zone') } }),
  }
}

/**
 * Validates new registrations; an archive is restored as it is. The catalog takes an ordinary service with `Connect`, and the
 * log says that it is not kept: there it only describes the service, while an agent is asked for certificates or a sidecar.
 * @throws BadRequest for a part of the mesh, and for invalid ports
 */
export function expectUsable(
  fields: JsonFields,
  service: ServiceDefinition,
  at: 'agent' | 'catalog',
  onWarning = refuse,
): void {
  const refusal = at === 'agent' || isProxyKind(fields.text('Kind')) ? meshRefusal(fields) : undefined
  if (refusal !== undefined) throw new BadRequest(refusal)
  const error = portsError(service)
  if (error === undefined) return
  const given = service.ports?.map(({ name, port, isDefault }) => `${name}:${port}${isDefault ? ' (Default)' : ''}`)
  onWarning(`Invalid Ports: ${error}, received ${given?.join(', ')}`)
}

/** Unlike Consul we accept `Port` beside `Ports`: answers have both, and clients send them back. */
function portsError({ port, ports }: ServiceDefinition): string | undefined {
  if (ports === undefined) return undefined
  if (ports.some(({ name }) => name.trim() === '')) return 'each port must have a Name'
  if (ports.some((each) => each.port < 1 || each.port > 65_535)) return 'each Port must be between 1 and 65535'
  if (new Set(ports.map(({ name }) => name.toLowerCase())).size < ports.length) {
    return 'each port must have a unique Name (ignoring case, as DNS does)'
  }
  const [chosen, ...more] = ports.filter(({ isDefault }) => isDefault)
  if (port === 0 || more.length > 0) return 'exactly one port must be marked as Default'
  return chosen === undefined || chosen.port === port ? undefined : `omit Port ${port}, which is not the Default port`
}

export const isProxyKind = (kind: string): boolean =>
  /^(connect-proxy|(mesh|terminating|ingress|api)-gateway)$/.test(kind)

/** Why this is a service of the mesh, which would only be half understood. */
export function meshRefusal(service: JsonFields): string | undefined {
  const kind = service.text('Kind')
  if (isProxyKind(kind)) return `Kind ${JSON.stringify(kind)} is not supported by this version`
  const connect = service.object('Connect')
  const isConnected = connect.boolean('Native') || connect.has('SidecarService')
  return isConnected ? 'Connect is not supported by this version' : undefined
}
