/** The refusal of a service's public ports, with the lines for each intention. The lines also work in an override file. Pure. */
import type { GuardedPort } from 'registry/guarded-ports'
import { parsePorts, portText, publicLabel, publishLabel } from 'registry/port-lists'
import { dangerText, exposureText } from 'registry/public-port-text'
import { listOf, union } from 'rollcall-core/model/lists'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { exposedPortsOf } from '../../model/sites/http-ports.ts'
import { listText, shortSyntaxOf } from '../../model/sites/unpublished-ports.ts'
import type { AddedPort } from './added-ports.ts'

type PortEntry = NonNullable<ComposeService['ports']>[number]

interface RefusedService {
  name: string
  service: ComposeService
  /** The hosts of the service's containers. */
  ownHosts: readonly string[]
  /** Whether the ports may come from the options of `run`. */
  hasOptions: boolean
}

/** One intention of the user, and the keys of the service that express the intention. */
type Remedy = [intention: string, keys: string[]]

/** One message for all ports of the service, or no message. */
export function portRefusals(refused: RefusedService, ports: readonly AddedPort[]): string[] {
  if (ports.length === 0) return []
  const { name, service, hasOptions } = refused
  const facts = union(
    ports.map((port) => exposureSentence(refused, port)),
    ports.map(dangerText),
  )
  if (hasOptions) return [[...facts, ...union(ports.map(optionAdvice))].join(' ')]
  const remedies = service.network_mode === 'host' ? hostNetworkRemedies(service, ports) : portRemedies(service, ports)
  return [
    [
      `${facts.join(' ')} Change ${name} in the Compose file or in an override file.`,
      ...remedies.flatMap(([intention, keys]) => [`  ${intention}:`, ...keys.map((key) => `    ${key}`)]),
    ].join('\n'),
  ]
}

function exposureSentence({ name, ownHosts }: RefusedService, port: AddedPort): string {
  const exposure = `${name} would ${port.usesHostNetwork ? 'open' : 'publish'} ${exposureText(port)}`
  if (port.kind === 'relay') return `${exposure}.`
  const own = port.publicHosts.filter((host) => ownHosts.includes(host))
  if (own.length > 0) return `${exposure} of ${listOf(own.sort())}.`
  const cause = port.isOnEveryHost ? `because of the label ${publishLabel}` : 'after a takeover'
  return `${exposure} of ${listOf(port.publicHosts.toSorted())}, ${cause}.`
}

function optionAdvice(port: GuardedPort): string {
  const { kind, hostPort, containerPort, protocol, usesHostNetwork } = port
  if (usesHostNetwork || kind === 'relay') return `To allow that, add "--label ${publicLabel}=${textOf(port)}".`
  const mapping = `${hostPort}:${containerPort}${protocol === 'tcp' ? '' : `/${protocol}`}`
  return `Name an address in the option -p or in ports: 127.0.0.1:${mapping} for the host alone, or 0.0.0.0:${mapping} for everybody.`
}

function hostNetworkRemedies(service: ComposeService, ports: readonly GuardedPort[]): Remedy[] {
  return [
    ["For the project's services alone, which then use the service's name", ['network_mode: !reset null']],
    ["To stay in the host's network", [consentKey(service, ports)]],
  ]
}

function portRemedies(service: ComposeService, ports: readonly GuardedPort[]): Remedy[] {
  const relays = ports.filter(({ kind }) => kind === 'relay')
  const others = ports.filter(({ kind }) => kind !== 'relay')
  const unfollowed = ports.some(({ isOnEveryHost }) => isOnEveryHost) ? [unfollowingKey(service, ports)] : []
  const consent = relays.length > 0 ? [consentKey(service, relays)] : []
  // The agent has port 53 at the address of docker0.
  const dnsNote = relays.some(({ hostPort }) => hostPort === '53')
    ? " (also name the host's address for port 53 in ports)"
    : ''
  if (others.length === 0)
    return [
      [`To answer only on the container's host, where clients keep their addresses${dnsNote}`, unfollowed],
      ['If the server trusts no private address', consent],
    ]
  const entries = service.ports ?? []
  const isRefused = ({ target, published = '', protocol = 'tcp', host_ip }: PortEntry): boolean =>
    !host_ip &&
    others.some((port) => port.containerPort === target && port.hostPort === published && port.protocol === protocol)
  const boundTo = (host_ip: string): string =>
    portsKey(entries.map((entry) => (isRefused(entry) ? { ...entry, host_ip } : entry)))
  const sitePorts = others.flatMap(({ kind, containerPort }) => (kind === 'site' ? containerPort : []))
  // The registrator offers Traefik only the ports that a container exposes or publishes.
  const unexposed = union(sitePorts).filter((port) => !exposedPortsOf(service).includes(port))
  const exposure = unexposed.length > 0 ? [`expose: ${listText(union(service.expose, unexposed.map(String)))}`] : []
  return [
    [
      sitePorts.length > 0 ? "For Traefik and the project's services alone" : "For the project's services alone",
      [portsKey(entries.filter((entry) => !isRefused(entry))), ...exposure, ...unfollowed],
    ],
    ['Also for the host itself, and for a tunnel with "ssh -L"', [boundTo('127.0.0.1'), ...unfollowed]],
    ['For everybody', [boundTo('0.0.0.0'), ...consent]],
  ]
}

/** Without a tag, Compose adds the ports of an override file to the former ports. */
const portsKey = (entries: readonly PortEntry[]): string =>
  entries.length === 0 ? 'ports: !reset []' : `ports: !override ${listText(shortSyntaxOf(entries))}`

const textOf = ({ hostPort, protocol }: GuardedPort): string => `${hostPort}/${protocol}`

const listedIn = (list = ''): string[] => parsePorts(list).ports.map(portText)

const consentKey = ({ labels }: ComposeService, ports: readonly GuardedPort[]): string =>
  `labels: { ${publicLabel}: "${union(listedIn(labels?.[publicLabel]), ports.map(textOf)).join(', ')}" }`

const unfollowingKey = ({ labels }: ComposeService, ports: readonly GuardedPort[]): string =>
  `labels: { ${publishLabel}: "${withoutPorts(labels?.[publishLabel], ports)}" }`

/** @param list the value of a label */
export const withoutPorts = (list: string | undefined, ports: readonly GuardedPort[]): string =>
  listedIn(list)
    .filter((text) => !ports.map(textOf).includes(text))
    .join(', ')
