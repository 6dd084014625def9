/**
 * The services that should be registered for an engine's containers: a pure function of the containers and the options. One service for
 * each port that other hosts reach (`service-ports.ts`), under the names of `service-names.ts`; settings (`SERVICE_…`) in environment and
 * labels change or suppress it. With names of images the rules are those of gliderlabs/registrator, except where its result could not
 * work; the test against its recorded results lists these cases.
 */

import { type CheckRegistration, isUnsafeInPath, type ServiceRegistration } from 'registry/client'
import { cloneLabel } from 'registry/clones'
import { type Millis, privateNetworkTag, publishedPortTag } from 'registry/model'
import { generationOf } from 'registry/replacements'
import { typedTruth } from 'registry/typed-values'
import { composeServiceOf } from '../docker/compose-labels.ts'
import { type Container, portText } from '../docker/container.ts'
import { swarmServiceId } from '../docker/swarm.ts'
import { withBlockingRouters } from './blocking-routers.ts'
import { authorityOf, type CheckTarget, configuredCheck } from './configured-check.ts'
import { defaultCheck } from './default-check.ts'
import { type DockerCheckResult, type DockerCheckRules, dockerCheckResult } from './docker-check.ts'
import { databasePorts, isOfOtherProtocol } from './known-ports.ts'
import { isTrue, type Metadata, metadataOf, misspelledSettings, splitList } from './metadata.ts'
import { Neighbours } from './neighbours.ts'
import { type Owner, ownerMeta } from './owner.ts'
import { additionsFromLabels, type LabelAdditions } from './program-labels.ts'
import { serviceMeta } from './service-meta.ts'
import { type Candidate, type NamingRules, type PortNames, type ServiceName, serviceNames } from './service-names.ts'
import { type AddressRules, type ServicePort, servicePortsOf } from './service-ports.ts'
import { createCommonTags, type PageOf } from './tags.ts'
import { hiddenTag, isRoutingTag, withAddressTag } from './traefik-labels.ts'

export interface ServiceRules extends AddressRules, DockerCheckRules, NamingRules {
  owner: Owner
  /** First part of each service id. */
  hostname: string
  /** Register only ports with a configured name. */
  explicit: boolean
  /** Tags of all services: a list that may contain templates. */
  tags: string
  /** Web pages for `httpGet` in templates. */
  pageOf: PageOf
  /** on-success: a container that exited with a failure stays registered until it is removed. */
  deregister: 'always' | 'on-success'
  /** The TTL of the heartbeat check; 0: no heartbeat. */
  ttl: Millis
  /** The cluster's setting; see `default-check.ts`. */
  hasDefaultChecks?: boolean
}

export type DesiredService = ServiceRegistration &
  Required<Pick<ServiceRegistration, 'ID' | 'Meta' | 'Tags' | 'Checks'>>

/** Result for one port of one container, with the reason; shown by `registrator explain`. */
interface Decision {
  /** The container's id. */
  container: string
  /** `80/tcp` */
  port: string
  addressRule: string
  /** `withheld`: variables that are not in its Meta. */
  outcome: { service: DesiredService; nameRule: string; withheld: string[] } | { ignored: string }
}

export interface Desired {
  /** The services, sorted by container name, then port. Ids are unique. */
  services: DesiredService[]
  /** Result of the Docker check, by service id. */
  dockerChecks: Map<string, DockerCheckResult>
  /** Ids of containers whose registrations stay unchanged: failed under on-success, or not completely known yet. */
  retained: Set<string>
  /** Settings of containers that cannot be fulfilled. */
  warnings: string[]
  /** Ids of containers with labels for Traefik and no port that other hosts reach. */
  localSites: string[]
  decisions: Decision[]
}

export function nothingDesired(): Desired {
  return { services: [], dockerChecks: new Map(), retained: new Set(), warnings: [], localSites: [], decisions: [] }
}

/** A running container, with its ports. */
interface Examined extends Candidate {
  /** All ports that have an address, with the reason why some are no services. */
  ignoreReasons: ReadonlyMap<ServicePort, string | undefined>
  warn(warning: string): void
}

/**
 * @param containers all of the engine's, including stopped ones; a container may share the network of another one
 * @param unknown ids of containers and swarm services that exist but could not be inspected
 */
export function desiredServices(
  containers: readonly Container[],
  rules: ServiceRules,
  unknown: ReadonlySet<string> = new Set(),
): Desired {
  const desired: Desired = { ...nothingDesired(), retained: new Set(unknown) }
  // A clone has production's variables and images, and must neither get production's clients nor affect its names.
  const candidates = containers.filter(({ labels }) => !(cloneLabel in labels))
  const neighbours = new Neighbours(candidates)
  const { warnings } = desired
  const examined: Examined[] = []
  for (const container of candidates.toSorted(byName)) {
    if (!container.state.running) {
      if (rules.deregister === 'on-success' && isFailure(container.state.exitCode)) desired.retained.add(container.id)
    } else if (dependencyIds(container).some((id) => unknown.has(id))) desired.retained.add(container.id)
    else {
      const warn = (text: string) => void warnings.push(`container ${container.name}: ${text}`)
      examined.push(examine(container, neighbours, rules, warn))
    }
  }
  const names = serviceNames(examined, rules)
  const context = {
    desired,
    rules,
    neighbours,
    ids: new Set<string>(),
    commonTagsOf: createCommonTags(rules.tags, rules.pageOf),
  }
  for (const each of examined) addServices(each, names.get(each.container.id) as PortNames, context)
  unhideSharedNames(desired, rules)
  return { ...desired, warnings: [...new Set(warnings)] }
}

/** Ids of the container whose network it shares, and of the swarm service whose labels apply to it. */
function dependencyIds(container: Container): string[] {
  return [/^container:(.+)$/.exec(container.networkMode)?.[1], swarmServiceId(container)].flatMap((id) => id ?? [])
}

function examine(container: Container, neighbours: Neighbours, rules: ServiceRules, warn: Examined['warn']): Examined {
  const { ports: all, warnings } = servicePortsOf(container, neighbours, rules)
  warnings.forEach(warn)
  const ignoreReasons = new Map(all.map((port) => [port, ignoreReason(container, port, neighbours, rules)]))
  const ports = all.filter((port) => ignoreReasons.get(port) === undefined)
  if (ports.length > 0) misspelledSettings(container, rules.prefix).forEach(warn)
  const lentPorts = new Map<ServicePort, string>()
  for (const guest of neighbours.guestsOf(container)) {
    const served = new Set(examine(guest, neighbours, rules, () => {}).ports.map(portText))
    for (const port of ports)
      if (served.has(portText(port)) && !port.metadata.values.get('name')) lentPorts.set(port, guest.name)
  }
  // A port with several bindings counts once.
  const severalPorts = all.filter(({ binding, isBare }) => binding === 0 && !isBare).length > 1
  return { container, ports, severalPorts, lentPorts, ignoreReasons, warn }
}

function ignoreReason(
  container: Container,
  port: ServicePort,
  neighbours: Neighbours,
  rules: ServiceRules,
): string | undefined {
  const { prefix, explicit } = rules
  const { values, ofPort } = port.metadata
  if (isTrue(values.get('ignore'))) return `${prefix}IGNORE is set`
  if (explicit && !values.get('name')) return `-explicit is set, and the port has no ${prefix}NAME`
  if (port.unreachable !== undefined || port.isPublished) return port.unreachable
  if (composeServiceOf(container)?.isOneOff) return 'this is a one-off container from "docker compose run"'
  // A Redis that is called `queue` serves.
  const server = databasePorts.has(port.containerPort) ? undefined : neighbours.serverOf(container)
  if (server === undefined || ofPort.size > 0 || typedTruth(values.get('ignore') ?? '').value === false)
    return undefined
  const name = values.get('name')
  if (name && name !== metadataOf(server, port, prefix).values.get('name')) return undefined
  return `this container appears to be a worker that does not use the port, because ${server.name} has the same image and serves it; set ${prefix}IGNORE=false to register it`
}

interface ServicesContext {
  desired: Desired
  rules: ServiceRules
  neighbours: Neighbours
  /** The ids of the services so far. */
  ids: Set<string>
  commonTagsOf: ReturnType<typeof createCommonTags>
}

function addServices(examined: Examined, namesOf: PortNames, context: ServicesContext): void {
  const { container, ignoreReasons, warn } = examined
  const { desired, rules, neighbours, ids } = context
  const condition = dockerCheckResult(container, neighbours.networkHolderOf(container), rules)
  let common: string[] | undefined = []
  try {
    if (ignoreReasons.size > 0) common = context.commonTagsOf(container)
  } catch (error) {
    warn(`cannot apply -tags, so the container is registered without those tags: ${(error as Error).message}`)
  }
  if (common === undefined) desired.retained.add(container.id)
  const names = new Map([...ignoreReasons].map(([port, reason]) => [port, reason ?? namesOf(port)]))
  const registered = examined.ports.filter((port) => typeof names.get(port) !== 'string')
  const {
    additionsFor,
    warnings: labelWarnings,
    isLocalSite,
  } = additionsFromLabels(container, registered.map(portForTraefik), rules)
  // A port that settings ignore is meant to be missing.
  if (registered.length > 0 || ignoreReasons.size === 0) labelWarnings.forEach(warn)
  if (isLocalSite) desired.localSites.push(container.id)
  const shared = neighbours.sharedAliasOf(container)
  if (shared !== undefined) {
    warn(
      `the name ${shared.alias} might resolve to ${shared.other.name}, which belongs to another project and is also in the network rollcall; do not attach a project's internal services to that network`,
    )
  }
  for (const [port, found] of names) {
    const text = portText(port)
    const decide = (outcome: Decision['outcome'], { addressRule } = port) =>
      desired.decisions.push({ container: container.id, port: text, addressRule, outcome })
    if (condition === 'absent') decide({ ignored: 'the container is paused, stopping or not healthy yet' })
    else if (typeof found === 'string') decide({ ignored: found })
    else if (common === undefined) decide({ ignored: 'waiting for a URL that the -tags template fetches' })
    if (condition === 'absent' || typeof found === 'string' || common === undefined) continue
    let firstId: string | undefined
    for (const [index, name] of found.entries()) {
      const id = idOf(container, port, index === 0 ? undefined : name.text, rules, ids)
      const wanted = chosenId(container, port)
      if (wanted && wanted !== id && index === 0) {
        const instead = id === undefined ? 'this port is not registered' : `this port is registered as ${id}`
        desired.warnings.push(
          `container ${container.name}, port ${text}: the ID ${wanted} is already in use, so ${instead}`,
        )
      }
      if (id === undefined) continue
      if (isUnsafeInPath(id)) {
        warn(
          `the service ID "${id}" cannot be used in a URL path; Rollcall agents can deregister the service, but Consul agents cannot`,
        )
      }
      ids.add(id)
      firstId ??= id
      if (name.isRenamed) warn(`${name.rule}, so the service is ${name.text}; set ${rules.prefix}NAME to another name`)
      if (!/^[\w-]{1,63}$/.test(name.text)) {
        warn(
          `"${name.text}" is not a valid DNS name; set ${rules.prefix}NAME to a name that contains only letters, digits and dashes`,
        )
      }
      const parts = {
        id,
        firstId,
        name,
        common,
        additions: additionsFor(port),
        registered,
        sharedAlias: shared?.alias,
      }
      const { service, withheld, offered } = serviceOf(examined, port, parts, rules)
      desired.services.push(service)
      if (condition !== undefined) desired.dockerChecks.set(id, condition)
      decide({ service, nameRule: name.rule, withheld }, offered)
    }
  }
}

/**
 * Traefik joins the switches of all instances of a name, so one `traefik.enable=false` could take the sites of others off the web.
 * Without the tag, a Traefik with `exposedByDefault: false` leaves that instance alone, too.
 */
function unhideSharedNames({ services }: Desired, { claims }: ServiceRules): void {
  const routed = new Set(services.flatMap(({ Name, Tags }) => (Tags.some(isRoutingTag) ? Name : [])))
  for (const service of services) {
    const { Name, Tags } = service
    if (!Tags.includes(hiddenTag) || Tags.some(isRoutingTag)) continue
    if (routed.has(Name) || claims.isRouted(Name)) service.Tags = Tags.filter((tag) => tag !== hiddenTag)
  }
}

interface ServiceParts {
  id: string
  /** The id of the service with the port's first name. */
  firstId: string
  name: ServiceName
  /** The tags from `-tags`. */
  common: readonly string[]
  additions: LabelAdditions
  /** All ports of the container that are services. */
  registered: readonly ServicePort[]
  sharedAlias: string | undefined
}

function serviceOf(
  { container, warn }: Examined,
  port: ServicePort,
  { id, firstId, name, common, additions, registered, sharedAlias }: ServiceParts,
  rules: ServiceRules,
): { service: DesiredService; withheld: string[]; offered: ServicePort } {
  const { metadata } = port
  const weights = weightsOf(metadata, warn)
  const marks = { ...name.marks, sharedAlias, image: container.image }
  // While a port has two names, Traefik, Fabio and Prometheus go on seeing it once.
  const attributes = new Map(name.isAdded ? [] : additions.attributes)
  const tags = tagsOf(port, common, additions.tags).filter(
    (tag) => !name.isAdded || tag === hiddenTag || !/^(traefik\.|urlprefix-)/i.test(tag),
  )
  // Traefik reads only the instance's own address. The checks, DNS and Prometheus go on using the published port.
  const offered = tags.some(isRoutingTag) ? portForTraefik(port) : port
  const { address: Address, reachablePort: Port } = offered
  const published =
    offered === port ? undefined : { address: port.address || rules.hostAddress, port: port.reachablePort }
  const TaggedAddresses = {
    ...taggedAddressesOf(port),
    ...(published && { [publishedPortTag]: { Address: published.address, Port: published.port } }),
  }
  if (published && attributes.size > 0) attributes.set('published_address', authorityOf(published))
  const odd = splitList(metadata.values.get('tags') ?? '').find(
    (tag) => /^[^=]*[\s;[\]"]/.test(tag) && !/^(traefik\.|urlprefix-)/.test(tag),
  )
  if (odd !== undefined)
    warn(`${JSON.stringify(odd)} is treated as one tag; use only commas to separate the tags in ${rules.prefix}TAGS`)
  const { meta, withheld } = serviceMeta({ metadata, attributes, marks }, rules, warn)
  if (withheld.length > 0 && rules.naming !== 'project') {
    const variables = withheld.map((key) => rules.prefix + key.toUpperCase()).join(', ')
    warn(`these variables look like secrets and are not published: ${variables}`)
  }
  const service = {
    ID: id,
    Name: name.text,
    Address,
    Port,
    Tags: withAddressTag(
      rules.hasEntryPoint ? withBlockingRouters(tags) : tags,
      authorityOf({ address: Address || rules.hostAddress, port: Port }),
    ),
    Meta: { ...meta, ...ownerMeta(rules.owner, container.id) },
    EnableTagOverride: isTrue(metadata.values.get('enable_tag_override')),
    ...(weights === undefined ? {} : { Weights: weights }),
    ...(Object.keys(TaggedAddresses).length === 0 ? {} : { TaggedAddresses }),
    // Programs and operators know the former id: its reports and its maintenance count for both names.
    Checks: checksOf(
      id,
      name.isAdded
        ? { CheckID: `service:${id}`, AliasService: firstId }
        : portCheckOf(id, container, port, registered, rules, warn),
      rules,
    ),
  }
  return { service, withheld, offered }
}

/** Traefik's requests to a published port would cross the provider's network unencrypted. */
function portForTraefik(port: ServicePort): ServicePort {
  if (port.siteNetwork === undefined) return port
  const { name, address } = port.siteNetwork
  const addressRule = `the container's address in the network ${name}, for Traefik`
  return { ...port, address, reachablePort: port.containerPort, addressRule }
}

function taggedAddressesOf({ dualStack, privateAddress, containerPort, reachablePort: Port }: ServicePort) {
  return {
    ...(dualStack && { lan_ipv4: { Address: dualStack.ipv4, Port }, lan_ipv6: { Address: dualStack.ipv6, Port } }),
    ...(privateAddress && { [privateNetworkTag]: { Address: privateAddress, Port: containerPort } }),
  }
}

/** Exit codes from 129 to 254 mean "ended by a signal", as a stopped container does; 255 is a common code of failing programs. */
function isFailure(exitCode: number): boolean {
  return exitCode !== 0 && !(exitCode > 128 && exitCode < 255)
}

/**
 * Undefined if another container's `SERVICE_ID` has taken even this port's generated id.
 * @param furtherName undefined for the first name of the port
 */
function idOf(
  container: Container,
  port: ServicePort,
  furtherName: string | undefined,
  rules: ServiceRules,
  taken: ReadonlySet<string>,
): string | undefined {
  const { containerPort, protocol, binding, reachablePort } = port
  const parts = [
    rules.hostname,
    withGeneration(container.name, container),
    containerPort,
    ...(protocol === 'tcp' ? [] : [protocol]),
  ]
  if (binding > 0) parts.push(reachablePort)
  if (furtherName !== undefined) parts.push(furtherName)
  const own = parts.join(':')
  // If several ports or containers have the same SERVICE_ID, the first gets it: an id names one instance.
  return [chosenId(container, port) ?? own, own].find((id) => !taken.has(id))
}

/** `SERVICE_ID` */
function chosenId(container: Container, { metadata }: ServicePort): string | undefined {
  const id = metadata.values.get('id')
  return id ? withGeneration(id, container) : undefined
}

/** A successor runs beside its predecessor, which has the same name and settings. */
function withGeneration(text: string, { labels }: Container): string {
  const generation = generationOf(labels)
  return generation > 0 ? `${text}~${generation}` : text
}

/** Among tags for Traefik with the same key, the setting's wins, then the label's, then that of the option `-tags`. */
function tagsOf(
  { protocol, metadata: { values } }: ServicePort,
  common: readonly string[],
  labelled: readonly string[],
): string[] {
  const keyOf = (tag: string) => tag.split('=', 1)[0]?.toLowerCase()
  const without = (tags: readonly string[], others: readonly string[]) => {
    const keys = new Set(others.map(keyOf))
    return tags.filter((tag) => !keys.has(keyOf(tag)))
  }
  const own = splitList(values.get('tags') ?? '')
  const added = without(labelled, own)
  return [...new Set([...own, ...without(common, added), ...(protocol === 'udp' ? ['udp'] : []), ...added])]
}

/** A check for all ports of a container is about its web server, and could never pass at a port of another protocol. */
function protocolTest(port: ServicePort, registered: readonly ServicePort[]): CheckTarget['speaks'] {
  const { containerPort, protocol, reachablePort, metadata } = port
  const tcp = registered.filter((each) => each.protocol === 'tcp')
  const hasTcp =
    protocol === 'tcp' ||
    tcp.some((each) => each.containerPort === containerPort && each.reachablePort === reachablePort)
  return (kind) => {
    const isOwn = metadata.ofPort.has(`check_${kind}`)
    if (!hasTcp) return isOwn && !port.isPublished
    return (
      kind === 'tcp' ||
      isOwn ||
      !isOfOtherProtocol(containerPort, kind) ||
      tcp.every((each) => isOfOtherProtocol(each.containerPort, kind))
    )
  }
}

function portCheckOf(
  id: string,
  container: Container,
  port: ServicePort,
  registered: readonly ServicePort[],
  rules: ServiceRules,
  warn: Examined['warn'],
): CheckRegistration | undefined {
  const address = port.address || rules.hostAddress
  const target = { serviceId: id, address, port: port.reachablePort, speaks: protocolTest(port, registered) }
  const onError = (key: string, error: string) => warn(`${rules.prefix}${key.toUpperCase()} ${error}`)
  const configured = configuredCheck(port.metadata.values, target, onError)
  return configured ?? (rules.hasDefaultChecks ? defaultCheck(container, port, target, rules.prefix) : undefined)
}

function checksOf(id: string, check: CheckRegistration | undefined, rules: ServiceRules): CheckRegistration[] {
  const checks = check === undefined ? [] : [check]
  if (rules.ttl > 0) {
    // Agents do not return a check's TTL. With the TTL in the name, `plan` detects a changed one.
    const Name = `registrator heartbeat within ${rules.ttl / 1000} s`
    const heartbeat = { CheckID: heartbeatId(id), Name, TTL: `${rules.ttl}ms` }
    checks.push({ ...heartbeat, Status: 'passing' })
  }
  return checks
}

/** Id of the TTL check that the registrator keeps passing with `-ttl`. */
export function heartbeatId(serviceId: string): string {
  return `service:${serviceId}:heartbeat`
}

/** DNS weights of the instance while its checks pass and while they warn; 1 by default. */
function weightsOf(
  { values }: Metadata,
  warn: (warning: string) => void,
): { Passing: number; Warning: number } | undefined {
  const read = (key: string, least: number) => {
    const text = values.get(key)
    if (!text) return undefined
    if (/^\d{1,5}$/.test(text) && Number(text) >= least && Number(text) <= 65535) return Number(text)
    warn(`${key} must be a number from ${least} to 65535, got "${text}"; using 1 instead`)
    return undefined
  }
  const [passing, warning] = [read('weight_passing', 1), read('weight_warning', 0)]
  return passing === undefined && warning === undefined ? undefined : { Passing: passing ?? 1, Warning: warning ?? 1 }
}

function byName(one: Container, other: Container): number {
  if (one.name === other.name) return 0
  return one.name < other.name ? -1 : 1
}
