/** The output of `registrator explain`: for each port of a container its service, the rules that decided, and the checks' results. */

import type { CheckShape, Client } from 'registry/client'
import { cloneLabel } from 'registry/clones'
import { containerMarks, defaultCheckId, dockerCheckId } from 'registry/container-marks'
import { privateNetworkService } from 'registry/model'
import { oneLine } from 'registry/one-line'
import { destinationLines } from 'registry/project-words'
import { readProjects } from 'registry/projects'
import { shownTag, shownText } from 'registry/secrets'
import { type Container, portText } from '../docker/container.ts'
import type { DesiredService } from '../services/desired-services.ts'
import { Neighbours } from '../services/neighbours.ts'
import type { GivenRules, Registered, SyncResult } from './service-sync.ts'

/** Length limit of a check's output, which may be a whole web page. */
const outputLengthMax = 200
/** Up to this many ports with the same reason are listed; more become one line. */
const portsListedMax = 8

/**
 * @param which name or beginning of the id of a container
 * @param refusals why the agent refused registrations, by their ids
 * @returns undefined when no such container exists
 */
export function explanation(
  which: string,
  { containers, desired, registered }: Omit<SyncResult, 'unregistered'>,
  { labels: programs, prefix }: Pick<GivenRules, 'labels' | 'prefix'>,
  refusals: ReadonlyMap<string, string> = new Map(),
): string[] | undefined {
  const { decisions, dockerChecks, warnings } = desired
  const checks = registered?.checks
  const saidOf = (name: string) => warnings.filter((warning) => /^container ([^:, ]+)/.exec(warning)?.[1] === name)
  const container = containerCalled(which, containers)
  // A container that could not be inspected appears only in a warning.
  if (container === undefined) return saidOf(which).length > 0 ? saidOf(which).map(shownLine) : undefined
  const { id, name, image, state, networkMode, exposed, published } = container
  const life = state.running ? (state.paused ? 'paused' : 'running') : `exited with code ${state.exitCode}`
  const lines = [`${name} (${id.slice(0, 12)}), image ${image}, ${life}, network ${networkMode}`]
  if (cloneLabel in container.labels)
    return [...lines, '  not registered: the container belongs to an isolated clone'].map(shownLine)
  const own = decisions.filter((decision) => decision.container === id)
  const ignored = new Map<string, string[]>()
  const ignore = (port: string, reason: string) => ignored.get(reason)?.push(port) ?? ignored.set(reason, [port])
  for (const { port, addressRule, outcome } of own) {
    if ('ignored' in outcome) {
      ignore(port, outcome.ignored)
      continue
    }
    const { service, nameRule, withheld } = outcome
    const { ID, Name, Address, Port, Tags } = service
    const tags = Tags.length > 0 ? `, tags ${Tags.map(shownTag).join(', ')}` : ''
    lines.push(`  ${port}  ${Name} at ${Address || "the node's address"}:${Port}, id ${ID}${tags}`)
    const condition = dockerChecks.get(ID)
    const details = [
      ...absence(service, registered, refusals.get(ID)),
      ...outage(ID, checks),
      `address: ${addressRule}`,
      `name: ${nameRule}`,
      ...metaLines(service, withheld, prefix),
      ...checkLines(service, prefix, checks),
      ...(condition === undefined ? [] : [`the Docker check is ${condition.status}: ${condition.output}`]),
    ]
    lines.push(...details.map((line) => `    ${line}`))
  }
  const mentioned = new Set([...own.map(({ port }) => port), ...published.map(portText)])
  const bare = (container.bareExposed ?? []).map((containerPort) => ({ containerPort, protocol: 'tcp' as const }))
  const unreachable = unreachableReason(container, containers)
  // In the host's network every port has an address: those without a decision belong to a range.
  for (const port of state.running && networkMode !== 'host' ? [...exposed, ...bare] : []) {
    const text = portText(port)
    if (!mentioned.has(text)) ignore(text, unreachable)
    mentioned.add(text)
  }
  for (const [reason, ports] of ignored) {
    const listed = ports.length > portsListedMax ? [`${ports[0]} and ${ports.length - 1} more`] : ports
    lines.push(...listed.map((port) => `  ${port}  not registered: ${reason}`))
  }
  if (lines.length === 1) {
    const advice =
      networkMode === 'host'
        ? `; name the port with ${prefix}8080_NAME=…, or add expose: ["8080/tcp"] to the Compose file`
        : ''
    lines.push(
      state.running ? `  no port is published or exposed${advice}` : '  not registered: the container is not running',
    )
  }
  if (!programs.has('traefik') && Object.keys(container.labels).some((key) => key.startsWith('traefik.'))) {
    lines.push('  Traefik labels are not registered; to register them, use -labels=traefik,prometheus')
  }
  if (desired.localSites.includes(id)) {
    lines.push(
      '  its Traefik labels work only with a Traefik on this host; for a Traefik on another host, publish the port or use the private network',
    )
  }
  const ofAll = warnings.filter((warning) => !warning.startsWith('container '))
  return [...lines, ...[...saidOf(name), ...ofAll].map((warning) => `  warning: ${warning}`)].map(shownLine)
}

const shownLine = (line: string): string => oneLine(shownText(line))

export function containerCalled(which: string, containers: readonly Container[]): Container | undefined {
  return containers.find(({ name }) => name === which) ?? containers.find(({ id }) => id.startsWith(which))
}

/** Where names lead for a container of a project that spans hosts. Nothing for others, and when the registry does not tell. */
export async function projectExplanation(container: string, client: Client): Promise<string[]> {
  const answers = Promise.all([client.catalog.service(privateNetworkService, { stale: true }), client.agent.self()])
  const [entries, self] = await answers.catch(() => [])
  const all = entries?.value.flatMap(({ Node, ServiceMeta }) => readProjects(Node, ServiceMeta).containers) ?? []
  const asker = all.find(({ host, name }) => host === self?.value.Config.NodeName && name === container)
  return asker === undefined ? [] : destinationLines(asker, all).map((line) => `  ${line}`)
}

/** Why the service is not registered; nothing while the agent has it under this name. */
function absence({ ID, Name }: DesiredService, registered: Registered | undefined, refusal = ''): string[] {
  if (registered === undefined) return []
  if (refusal !== '') return [`not registered: the agent rejected the service: ${refusal}`]
  if (registered.services[ID]?.Service === Name) return []
  return [
    'not registered: the agent does not have this service. If a registrator is running with these options, check its log for the reason',
  ]
}

/** The Meta that comes from the container, which everybody who reaches an agent may read. */
function metaLines({ Meta }: DesiredService, withheld: readonly string[], prefix: string): string[] {
  const variables = Meta[containerMarks.variables]?.split(',') ?? []
  const pairs = Object.entries(Meta)
    .filter(([key]) => !key.startsWith('registrator-'))
    .map(([key, value]) => `${key}=${value}${variables.includes(key) ? ' (from a variable)' : ''}`)
  const names = withheld.map((key) => prefix + key.toUpperCase())
  return [
    ...(pairs.length === 0 ? [] : [`Meta: ${pairs.join(', ')}`]),
    ...(names.length === 0
      ? []
      : [`not published: ${names.join(', ')}; to publish a value, set it as a label instead of a variable`]),
  ]
}

/** Why DNS does not return the service; nothing while it does. */
function outage(service: string, checks: Registered['checks'] = {}): string[] {
  const failing = Object.values(checks).filter(
    ({ ServiceID, Status }) => Status === 'critical' && (ServiceID === service || ServiceID === ''),
  )
  if (failing.length === 0) return []
  const reasons = failing.map((check) => `the check "${check.Name || check.CheckID}" is ${resultOf(check)}`)
  return [`not in DNS: ${reasons.join('; ')}`]
}

/** Checks that decide whether DNS returns the service, with their results; without the Docker check. */
function checkLines({ ID, Checks }: DesiredService, prefix: string, checks: Registered['checks'] = {}): string[] {
  const own = Checks.flatMap(({ CheckID = '', Name: _, ...check }) => {
    const actual = checks[CheckID]
    if (CheckID === defaultCheckId(ID)) {
      const line = `check: default TCP check of ${check.TCP} every ${check.Interval}; set ${prefix}CHECK_TCP=false to disable it`
      return actual === undefined ? [line] : [line, `  ${resultOf(actual)}`]
    }
    return [
      `check: ${JSON.stringify(check)}`,
      ...(actual === undefined ? [] : [`  ${resultOf(actual)}`, ...adviceOn(actual)]),
    ]
  })
  const known = new Set([...Checks.map(({ CheckID }) => CheckID), dockerCheckId(ID)])
  // Maintenance mode, and checks of other clients. A check without a service belongs to the node and applies to all its services.
  const others = Object.values(checks).filter(
    ({ CheckID, ServiceID, Status }) =>
      !known.has(CheckID) && (ServiceID === ID || (ServiceID === '' && Status === 'critical')),
  )
  return [
    ...own,
    ...others.map(
      (check) =>
        `${check.ServiceID === '' ? 'node check' : 'additional check'} "${check.Name || check.CheckID}": ${resultOf(check)}`,
    ),
  ]
}

function resultOf({ Status, Output, Notes }: CheckShape): string {
  const [text = ''] = shownText(Output || Notes)
    .trim()
    .split('\n')
  return text === ''
    ? Status
    : `${Status}: ${text.length > outputLengthMax ? `${text.slice(0, outputLengthMax)}…` : text}`
}

function adviceOn({ Status, Output }: CheckShape): string[] {
  if (Status !== 'critical' || !/refused|time[do ]*out|deadline|no route|unreachable/i.test(Output)) return []
  return [
    '  If other hosts can reach this port, a firewall might block containers from reaching their own host; "registry status" then shows the rule to add.',
    '  Docker before version 29 has the same effect with "userland-proxy": false. In that case, run the agent in the host network (compose/host-network.yml).',
  ]
}

/** Why an exposed port has no address. */
function unreachableReason(container: Container, containers: readonly Container[]): string {
  if (container.networkMode === 'none') return 'the container has no network'
  const holder = new Neighbours(containers).networkHolderOf(container)
  if (holder === undefined) return 'the container whose network it shares no longer exists; recreate this container'
  return holder.state.running
    ? 'the port is exposed but not published; publish it with docker run -p, or run the registrator with -internal'
    : 'the container whose network it shares is not running'
}
