/**
 * The records and the rcode that answer a question, as Consul 1.8 answers it. Pure and immediate: made of what this node's
 * store holds now, also during an election or behind a partition. Aliases that lead out of the store are listed in `unresolved`;
 * `resolver.ts` looks them up and `withResolved` adds what it found. Times to live come from `ttl.ts`.
 */

import type { LookupQuery, LookupResult, QueryResult } from '../agent/agent-api.ts'
import { wanAddresses } from '../agent/datacenters/wan-addresses.ts'
import { isUnconfirmed } from '../api/container-meta.ts'
import { askedInstances, askedPort, portLabels } from '../api/port-names.ts'
import { isInternet } from '../formats/dns/codec.ts'
import {
  type Name,
  type Question,
  type RecordData,
  type ResourceRecord,
  rcodes,
  record,
  types,
} from '../formats/dns/message.ts'
import { preferredInstances } from '../health/preferred-instances.ts'
import { isHealthy } from '../health/worst-status.ts'
import type { Random } from '../io/random.ts'
import { formatIp, parseIp } from '../lib/ip.ts'
import { type Instance, type Node, privateNetworkTag, publishedPortTag, versionMetaKey } from '../model.ts'
import { hexLabel } from './address-names.ts'
import type { DnsSettings } from './dns-options.ts'
import { nameFrom, sameName, subjectOf, textOf, toOctets, zoneOf } from './name.ts'
import type { CatalogReader } from './tracked-catalog.ts'
import { negativeTtl, nodeTtl, preparedQueryTtl, reverseTtl, serviceTtl } from './ttl.ts'

/** A name whose addresses belong in the answer, and are not in the store. */
export interface UnresolvedName {
  name: Name
  /** True: a name in our domain, about another datacenter or a prepared query. False: a recursor has to be asked. */
  ours: boolean
  /** The record type: A or AAAA. */
  type: number
  /** Replaces the TTL of the records found, in seconds; undefined keeps it. */
  ttl: number | undefined
  section: 'answers' | 'additional'
}

export interface Resolution {
  rcode: number
  authoritative: boolean
  answers: ResourceRecord[]
  authority: ResourceRecord[]
  additional: ResourceRecord[]
  /** The answers are instances in random order, and any subset is a valid answer. */
  interchangeable: boolean
  /** Records were dropped, or ordered behind an alias, at random. Not cached, so that the next client gets others. */
  randomized: boolean
  /** A recursor's answer replaces this one, if there is a recursor. */
  forwardable: boolean
  unresolved: UnresolvedName[]
  /** The answer from another datacenter replaces this one, if that datacenter exists. */
  remote?: RemoteLookup
  /** If this datacenter exists, the name has others below it, and the rcode is NOERROR. */
  belowDatacenter?: string
  /** The result of this prepared query replaces the answer, if the query exists. */
  preparedQuery?: PreparedQueryName
}

export interface PreparedQueryName {
  name: string
  /** The query's datacenter; undefined: ours. */
  datacenter: string | undefined
}

export interface RemoteLookup {
  datacenter: string
  query: LookupQuery
}

/** The longest chain of aliases in our domain that is followed. */
export const aliasDepthMax = 3

/** The most name servers in one answer, as in Consul. */
const nameServersMax = 3

export function answer(question: Question, view: CatalogReader, random: Random, settings: DnsSettings): Resolution {
  return new Lookup(question, view, random, settings, aliasDepthMax).answer()
}

/**
 * The answer to a question about another datacenter, from what was found there (undefined: no server there replied). Domain,
 * times to live and limits are this agent's; `view` is our own store.
 */
export function answerRemote(
  question: Question,
  { datacenter, found }: { datacenter: string; found: LookupResult | undefined },
  view: CatalogReader,
  random: Random,
  settings: DnsSettings,
): Resolution {
  if (found === undefined || found.index === 0) return emptyResolution(rcodes.SERVFAIL)
  const instances = withWanAddresses(found.instances, settings)
  const node = found.node && (settings.translateWanAddresses ? nodeAtWanAddress(found.node) : found.node)
  const there = remoteCatalog(Math.max(1, view.index), node, instances)
  return new Lookup(question, there, random, { ...settings, datacenter }, aliasDepthMax, { view, settings }).answer()
}

/** The answer to a question about a prepared query, from its result; `view` is our own store. */
export function answerPreparedQuery(
  question: Question,
  executed: QueryResult,
  view: CatalogReader,
  random: Random,
  settings: DnsSettings,
): Resolution {
  const { datacenter } = executed
  if (datacenter === settings.datacenter) {
    return new Lookup(question, view, random, settings, aliasDepthMax).prepared(executed)
  }
  const instances = withWanAddresses(executed.instances, settings)
  const there = remoteCatalog(Math.max(1, view.index), undefined, instances)
  const lookup = new Lookup(question, there, random, { ...settings, datacenter }, aliasDepthMax, { view, settings })
  return lookup.prepared({ ...executed, instances })
}

/** Instances of another datacenter at the addresses that reach them from here. */
function withWanAddresses(instances: Instance[], { translateWanAddresses }: DnsSettings): Instance[] {
  return translateWanAddresses ? instances.map(instanceAtWanAddress) : instances
}

function nodeAtWanAddress(node: Node): Node {
  const { any, ipv4, ipv6 } = wanAddresses(node.address, (tag) => node.taggedAddresses?.[tag])
  return { ...node, address: any, taggedAddresses: { lan_ipv4: ipv4, lan_ipv6: ipv6 } }
}

/**
 * An instance without an address of its own gets the node's WAN address, if there is one: the SRV target is then made of the
 * address, as the node's name leads to the LAN address.
 */
function instanceAtWanAddress({ node, service, checks }: Instance): Instance {
  const { any, ipv4, ipv6 } = wanAddresses(service.address, (tag) => service.taggedAddresses?.[tag]?.address)
  const port = service.taggedAddresses?.wan?.port || service.port
  const taggedAddresses = { lan_ipv4: { address: ipv4, port }, lan_ipv6: { address: ipv6, port } }
  const there = nodeAtWanAddress(node)
  if (any === '' && there.address !== node.address) {
    const tagged = Object.entries(there.taggedAddresses ?? {}).map(([tag, address]) => [tag, { address, port }])
    const moved = { ...service, address: there.address, port, taggedAddresses: Object.fromEntries(tagged) }
    return { node: there, service: moved, checks }
  }
  return { node: there, service: { ...service, address: any, port, taggedAddresses }, checks }
}

/** A site at its published port, because only Traefik reaches the site's own address. */
function instanceAtPublishedPort(instance: Instance): Instance {
  const { [publishedPortTag]: published, [privateNetworkTag]: inside } = instance.service.taggedAddresses ?? {}
  if (published === undefined) return instance
  const taggedAddresses = inside === undefined ? {} : { [privateNetworkTag]: inside }
  return { ...instance, service: { ...instance.service, ...published, taggedAddresses } }
}

/** An instance whose container is in the private network, at its own address and port there. */
function instanceInPrivateNetwork({ node, service, checks }: Instance): Instance {
  const inside = service.taggedAddresses?.[privateNetworkTag]
  return inside === undefined
    ? { node, service, checks }
    : { node, service: { ...service, ...inside, taggedAddresses: {} }, checks }
}

/** An instance at the port that the name asks for, if it does. Tagged addresses have a port for the default one only. */
function instanceAtPort(instance: Instance, tag: string): Instance {
  const asked = askedPort(instance.service, tag)
  if (asked === undefined || asked.isDefault) return instance
  const { [privateNetworkTag]: _, ...taggedAddresses } = instance.service.taggedAddresses ?? {}
  return { ...instance, service: { ...instance.service, port: asked.port, taggedAddresses } }
}

/** A catalog that holds only the rows found in another datacenter. */
function remoteCatalog(index: number, node: Node | undefined, instances: Instance[]): CatalogReader {
  return {
    index,
    node: () => ({ index, value: node && { node, services: [], checks: [] } }),
    instances: () => ({ index, value: instances }),
    nodes: () => ({ index, value: [] }),
    hasNodeBelow: () => false,
    nodeByAddress: () => undefined,
    serviceByAddress: () => undefined,
  }
}

/** The answer with the records of its unresolved names; `found` is in their order, [] for a name without any. */
export function withResolved(answer: Resolution, found: readonly (readonly ResourceRecord[])[]): Resolution {
  const answers = answer.answers.slice()
  const additional = answer.additional.slice()
  for (const [at, { section, ttl }] of answer.unresolved.entries()) {
    for (const resolved of found[at] ?? []) {
      pushNew(section === 'answers' ? answers : additional, ttl === undefined ? resolved : { ...resolved, ttl })
    }
  }
  return { ...answer, answers, additional, unresolved: [] }
}

/** An answer without records. */
export function emptyResolution(rcode: number): Resolution {
  return {
    rcode,
    authoritative: true,
    answers: [],
    authority: [],
    additional: [],
    interchangeable: false,
    randomized: false,
    forwardable: false,
    unresolved: [],
  }
}

/** The address or host name at which an instance or a node is reached. */
type AddressOrName = Address | { kind: 'name'; name: Name }
interface Address {
  kind: 'address'
  data: AddressData
  /** The instance has no address of its own, and this is the node's. */
  atNode: boolean
}
type AddressData = RecordData & { type: 'A' | 'AAAA' }

/** The store and settings for aliases in our domain, also for those that were found in another datacenter. */
interface LocalZone {
  view: CatalogReader
  settings: DnsSettings
}

class Lookup {
  readonly #question: Question
  readonly #view: CatalogReader
  readonly #random: Random
  readonly #settings: DnsSettings
  readonly #aliasDepth: number
  readonly #local: LocalZone
  /** The end of names in the answer: the datacenter and the domain of the question. */
  #suffix: string | undefined
  /** Names in the answer by their texts. */
  readonly #names = new Map<string, Name>()

  /** @param local needed when `view` and `settings` are of another datacenter */
  constructor(
    question: Question,
    view: CatalogReader,
    random: Random,
    settings: DnsSettings,
    aliasDepth: number,
    local: LocalZone = { view, settings },
  ) {
    this.#question = question
    this.#view = view
    this.#random = random
    this.#settings = settings
    this.#aliasDepth = aliasDepth
    this.#local = local
  }

  answer(): Resolution {
    const { name, type } = this.#question
    if (!isInternet(this.#question.class)) return { ...emptyResolution(rcodes.REFUSED), authoritative: false }
    if (type === types.AXFR || type === types.IXFR) return emptyResolution(rcodes.NOTIMP)
    const zone = zoneOf(name, this.#settings.domains)
    // Consul answers these two for every name below the domain with the records of the domain itself.
    if (zone !== undefined && type === types.SOA) return this.#startOfAuthority(zone)
    if (zone !== undefined && type === types.NS) return this.#nameServers(zone)

    const { domains, datacenter } = this.#settings
    const subject = subjectOf(name, { domains, datacenter })
    switch (subject.kind) {
      case 'outside':
        return this.#shortName() ?? this.#notOurs()
      case 'reverse':
        return type === types.PTR || type === types.ANY ? this.#pointer(subject.octets) : this.#notOurs()
      case 'unknown':
        return this.#noSuchName()
      case 'emptyNonTerminal':
        return subject.datacenter === undefined
          ? this.#noData()
          : { ...this.#noSuchName(), belowDatacenter: subject.datacenter }
      case 'address':
        return subject.octets === undefined ? emptyResolution(rcodes.NOERROR) : this.#addressName(subject.octets)
      case 'node':
        if (subject.datacenter !== undefined) return this.#remote(subject.datacenter, { node: subject.node })
        return this.#failIfStoreIsEmpty() ?? this.#node(subject.node)
      case 'service': {
        const { service, tag } = subject
        const { onlyPassing } = this.#settings
        if (subject.datacenter !== undefined) return this.#remote(subject.datacenter, { service, tag, onlyPassing })
        return this.#failIfStoreIsEmpty() ?? this.#service(service, tag, subject.onlySrv === true)
      }
      case 'query':
        if (subject.datacenter === undefined && this.#view.index === 0) return emptyResolution(rcodes.SERVFAIL)
        return { ...this.#noSuchName(), preparedQuery: { name: subject.query, datacenter: subject.datacenter } }
      default:
        return subject satisfies never
    }
  }

  /** The instances that a prepared query found, in its order. */
  prepared(executed: QueryResult): Resolution {
    const { instances } = executed
    return instances.length === 0
      ? (this.#failIfUnconfirmed(executed.service, undefined) ?? this.#noSuchName())
      : this.#instances(instances, preparedQueryTtl(this.#settings, executed))
  }

  /** In the private network, a name without a domain can be that of a service. */
  #shortName(): Resolution | undefined {
    const { name, type } = this.#question
    const [service, ...domain] = name
    if (!this.#settings.privateNetwork || service === undefined || domain.length > 0 || type === types.PTR)
      return undefined
    const instances = this.#healthy(service, undefined)
    return instances.length === 0
      ? this.#failIfUnconfirmed(service, undefined)
      : this.#instances(instances, serviceTtl(this.#settings, service))
  }

  #notOurs(): Resolution {
    return { ...emptyResolution(rcodes.REFUSED), authoritative: false, forwardable: true }
  }

  /** An NXDOMAIN answer. */
  #noSuchName(): Resolution {
    return { ...emptyResolution(rcodes.NXDOMAIN), authority: [this.#soa()] }
  }

  /** A lookup in another datacenter; NXDOMAIN unless that datacenter exists. */
  #remote(datacenter: string, query: LookupQuery): Resolution {
    return { ...this.#noSuchName(), remote: { datacenter, query } }
  }

  /** The name exists, and has no record of this type (NODATA, RFC 2308 §2.2). */
  #noData(): Resolution {
    return { ...emptyResolution(rcodes.NOERROR), authority: [this.#soa()] }
  }

  /** SERVFAIL while the store never had data from a leader: it cannot tell that a name does not exist, and another server may. */
  #failIfStoreIsEmpty(): Resolution | undefined {
    return this.#view.index === 0 ? emptyResolution(rcodes.SERVFAIL) : undefined
  }

  /** SERVFAIL, which makes clients try again, while a container of the service comes back from a restart of Docker. */
  #failIfUnconfirmed(service: string, tag: string | undefined): Resolution | undefined {
    const instances = askedInstances(this.#view, service, tag)
    return instances.some(({ checks }) => checks.some(isUnconfirmed)) ? emptyResolution(rcodes.SERVFAIL) : undefined
  }

  #startOfAuthority(zone: Name): Resolution {
    const { answers, additional } = this.#nameServers(zone)
    return { ...emptyResolution(rcodes.NOERROR), answers: [this.#soa()], authority: answers, additional }
  }

  #soa(): ResourceRecord {
    const { domainName, domains, soa } = this.#settings
    const zone = zoneOf(this.#question.name, domains) ?? domainName
    const ttl = negativeTtl(this.#settings)
    return record(zone, ttl, {
      type: 'SOA',
      nameServer: ['ns', ...zone],
      mailbox: ['hostmaster', ...zone],
      // Moves with every change of the store; Consul's is the time of day. Serials are 32 bits (RFC 1982).
      serial: this.#view.index % 2 ** 32,
      refresh: soa.refresh,
      retry: soa.retry,
      expire: soa.expire,
      minimum: ttl,
    })
  }

  /** The servers of this datacenter: the nodes of the healthy instances of the service `consul`. */
  #nameServers(zone: Name): Resolution {
    const result = emptyResolution(rcodes.NOERROR)
    const ttl = nodeTtl(this.#settings)
    // A node may have several instances, and no record comes twice (RFC 2181 §5).
    const nodes = new Map(this.#healthy('consul', undefined).map(({ node }) => [node.name, node]))
    for (const node of nodes.values()) {
      if (result.answers.length === nameServersMax) {
        result.randomized = true
        break
      }
      // Like Consul: a name server whose name is no host name would be of no use to a resolver.
      const target = /^[A-Za-z0-9-]+$/.test(node.name) ? this.#nodeName(node.name.toLowerCase()) : undefined
      if (target === undefined) continue
      result.answers.push(record(zone, ttl, { type: 'NS', target }))
      const where = nodeAddress(node, types.ANY)
      if (where?.kind === 'address') result.additional.push(record(target, ttl, where.data))
    }
    return result
  }

  /** The answer for `0a000001.addr.consul`: the address in the name. */
  #addressName(octets: number[]): Resolution {
    const type = octets.length === 4 ? types.A : types.AAAA
    if (this.#question.type !== type && this.#question.type !== types.ANY) return this.#noData()
    const answers = [record(this.#question.name, nodeTtl(this.#settings), addressData(octets))]
    return { ...emptyResolution(rcodes.NOERROR), answers }
  }

  /** The PTR of a node with this address, else of a service that has it; other addresses go to a recursor. */
  #pointer(octets: readonly number[]): Resolution {
    const address = formatIp(octets)
    const node = this.#view.nodeByAddress(address)
    const service = node === undefined ? this.#view.serviceByAddress(address) : undefined
    const target = node
      ? this.#nodeName(node.name)
      : service === undefined
        ? undefined
        : this.#nameInZone(`${service}.service`)
    if (target === undefined) return { ...this.#noSuchName(), forwardable: true }
    const answers = [record(this.#question.name, reverseTtl, { type: 'PTR', target })]
    return { ...emptyResolution(rcodes.NOERROR), answers }
  }

  #node(nodeName: string): Resolution {
    const { name, type } = this.#question
    const ttl = nodeTtl(this.#settings)
    const node = this.#view.node(nodeName).value?.node
    if (node === undefined) return this.#view.hasNodeBelow(nodeName) ? this.#noData() : this.#noSuchName()
    // No SOA here, as in Consul: for a node without a record of the type the answer is empty.
    const result = emptyResolution(rcodes.NOERROR)
    if (type === types.A || type === types.AAAA || type === types.ANY) {
      const where = nodeAddress(node, type)
      if (where?.kind === 'address') result.answers.push(record(name, ttl, where.data))
      else if (where?.kind === 'name') this.#addAlias(result, where.name, ttl, undefined)
      if (type !== types.ANY && this.#settings.nodeMetaTxt) result.additional.push(...metaRecords(name, node, ttl))
    }
    if (type === types.TXT || type === types.ANY) result.answers.push(...metaRecords(name, node, ttl))
    return result
  }

  /** Instances whose health allows them in an answer, in random order. */
  #healthy(service: string, tag: string | undefined): Instance[] {
    const instances = askedInstances(this.#view, service, tag)
    return this.#random.shuffle(instances.filter((instance) => isHealthy(instance, this.#settings.onlyPassing)))
  }

  #service(service: string, tag: string | undefined, onlySrv: boolean): Resolution {
    const instances = this.#healthy(service, tag)
    // Also when all instances are critical: NXDOMAIN, as in Consul.
    if (instances.length === 0) {
      return (
        this.#failIfUnconfirmed(service, tag) ??
        (this.#hasNamesBelow(service, tag) ? this.#noData() : this.#noSuchName())
      )
    }
    if (onlySrv && this.#question.type !== types.SRV) return this.#noData()
    const asked = tag === undefined ? instances : instances.map((instance) => instanceAtPort(instance, tag))
    return this.#instances(asked, serviceTtl(this.#settings, service))
  }

  #instances(found: readonly Instance[], ttl: number): Resolution {
    const isSrv = this.#question.type === types.SRV
    const reachable = found.map(instanceAtPublishedPort)
    const instances = this.#preferred(
      this.#settings.privateNetwork ? reachable.map(instanceInPrivateNetwork) : reachable,
    )
    const result = isSrv ? this.#srvRecords(instances, ttl) : this.#addressRecords(instances, ttl)
    return result.answers.length === 0 ? this.#noData() : result
  }

  /** Only an instance that the answer would include can replace an instance on a suspected host. */
  #preferred(instances: readonly Instance[]): readonly Instance[] {
    const { suspectedHosts } = this.#view
    if (suspectedHosts === undefined || suspectedHosts.size === 0) return instances
    const addressed = instances.filter((instance) => this.#instanceAddress(instance) !== undefined)
    // An answer with addresses has no CNAME.
    const withIp = addressed.filter((instance) => this.#instanceAddress(instance)?.kind === 'address')
    const isIpAnswer = this.#question.type !== types.SRV && withIp.length > 0
    return preferredInstances(isIpAnswer ? withIp : addressed, suspectedHosts)
  }

  /** Whether a name without records has others below it: tags may have dots, `port` stands behind ports and `_tcp` behind services. */
  #hasNamesBelow(service: string, tag: string | undefined): boolean {
    if (tag === undefined) return service === '_tcp'
    const ending = `.${tag}`
    const instances = this.#view.instances(service, []).value
    return instances.some(({ service: { tags, ports = [] } }) =>
      [...tags, ...ports.map(portLabels)].some((each) => each.toLowerCase().endsWith(ending)),
    )
  }

  #addressRecords(instances: readonly Instance[], ttl: number): Resolution {
    const { name, type } = this.#question
    const result = { ...emptyResolution(rcodes.NOERROR), interchangeable: true }
    const wanted = type === types.A || type === types.AAAA || type === types.ANY
    const added = new Set<string>()
    let alias: Name | undefined
    for (const instance of instances) {
      const where = this.#instanceAddress(instance)
      if (where?.kind === 'name') alias ??= where.name
      if (where?.kind !== 'address' || !wanted) continue
      // The same address often serves on several ports; it counts once, before any limit (`reply.ts`).
      const { address } = where.data
      if (added.has(address)) continue
      added.add(address)
      result.answers.push(record(name, ttl, where.data))
    }
    // A name with a CNAME has nothing else (RFC 1034 §3.6.2): addresses win, and only one alias can be given.
    if (result.answers.length === 0 && alias !== undefined) {
      result.randomized = true
      this.#addAlias(result, alias, ttl, ttl)
    }
    return result
  }

  /** The instance's address or host name; undefined if it has no address of this family. */
  #instanceAddress({ node, service }: Instance): AddressOrName | undefined {
    const { name, type } = this.#question
    if (service.address === '') return nodeAddress(node, type)
    const tag = lanTag(type)
    const own = addressOrName(service.address, tag && service.taggedAddresses?.[tag]?.address, type, false)
    // A service whose address is the name in the question is at its node.
    return own?.kind === 'name' && sameName(own.name, name) ? nodeAddress(node, type) : own
  }

  #srvRecords(instances: readonly Instance[], ttl: number): Resolution {
    const result = { ...emptyResolution(rcodes.NOERROR), interchangeable: true }
    /** Numbers of the targets so far. */
    const targets = new Map<Name, number>()
    /** Targets with their ports, as one number each: no record comes twice (RFC 2181 §5). */
    const added = new Set<number>()
    const nodesWithTexts = new Set<string>()
    for (const instance of instances) {
      const { node } = instance
      const where = this.#instanceAddress(instance)
      if (where === undefined) continue
      const target = this.#srvTarget(instance, where)
      if (target === undefined) continue
      const port = portOf(instance)
      const known = targets.get(target)
      const key = (known ?? targets.size) * 0x10000 + port
      if (added.has(key)) continue
      added.add(key)
      const data = { type: 'SRV', priority: 1, weight: weightOf(instance), port, target } as const
      result.answers.push(record(this.#question.name, ttl, data))
      if (known === undefined) {
        targets.set(target, targets.size)
        if (where.kind === 'address') result.additional.push(record(target, ttl, where.data))
        else this.#addTargetAddresses(result, 'additional', target, ttl)
      }
      if (!this.#settings.nodeMetaTxt || node.meta === null || nodesWithTexts.has(node.name)) continue
      if (result.additional.length > recordsMax) continue
      nodesWithTexts.add(node.name)
      const nodeName = this.#nodeName(node.name)
      if (nodeName !== undefined) result.additional.push(...metaRecords(nodeName, node, ttl))
    }
    return result
  }

  /** The name that the instance has for an address, the node's name when it is at the node's address, or a name made of the address. */
  #srvTarget({ node }: Instance, where: AddressOrName): Name | undefined {
    if (where.kind === 'name') return this.#name(textOf(where.name).slice(0, -1))
    const ofNode = where.atNode ? this.#nodeName(node.name) : undefined
    return ofNode ?? this.#nameInZone(`${hexLabel(parseIp(where.data.address) ?? [])}.addr`)
  }

  #nodeName(node: string): Name | undefined {
    return this.#nameInZone(`${node}.node`)
  }

  /** A name in the question's zone; undefined if it would not be valid. */
  #nameInZone(text: string): Name | undefined {
    const { datacenter, domainName, domains } = this.#settings
    this.#suffix ??= `.${datacenter}.${textOf(zoneOf(this.#question.name, domains) ?? domainName).slice(0, -1)}`
    return this.#name(text + this.#suffix)
  }

  /** The cached name for a text without a final dot. */
  #name(text: string): Name | undefined {
    const known = this.#names.get(text)
    if (known !== undefined) return known
    const name = nameFrom(text)
    if (name !== undefined) this.#names.set(text, name)
    return name
  }

  /** @param targetTtl replaces the time to live of the target's own records; undefined keeps it */
  #addAlias(result: Resolution, target: Name, ttl: number, targetTtl: number | undefined): void {
    result.answers.push(record(this.#question.name, ttl, { type: 'CNAME', target }))
    const { type } = this.#question
    if (type === types.A || type === types.AAAA || type === types.ANY) {
      this.#addTargetAddresses(result, 'answers', target, targetTtl)
    }
  }

  /** Adds the target's addresses when the store has them, else the target to `unresolved`. */
  #addTargetAddresses(
    result: Resolution,
    section: UnresolvedName['section'],
    target: Name,
    ttl: number | undefined,
  ): void {
    const { type } = this.#question
    const { view, settings } = this.#local
    if (zoneOf(target, this.#settings.domains) === undefined) {
      const family = type === types.AAAA ? types.AAAA : types.A
      pushUnresolved(result.unresolved, { name: target, ours: false, type: family, ttl, section })
      return
    }
    if (this.#aliasDepth === 0) return
    result.randomized = true
    const question = { ...this.#question, name: target, type: type === types.SRV ? types.ANY : type }
    const next = new Lookup(question, view, this.#random, settings, this.#aliasDepth - 1).answer()
    if (next.remote !== undefined || next.preparedQuery !== undefined) {
      pushUnresolved(result.unresolved, { name: target, ours: true, type: question.type, ttl, section })
    }
    for (const found of next.answers) {
      if (isAddressOrAlias(found.data)) pushNew(result[section], ttl === undefined ? found : { ...found, ttl })
    }
    for (const name of next.unresolved) result.unresolved.push({ ...name, ttl: ttl ?? name.ttl, section })
  }
}

function nodeAddress({ address, taggedAddresses }: Node, type: number): AddressOrName | undefined {
  const tag = lanTag(type)
  return addressOrName(address, tag && taggedAddresses?.[tag], type, true)
}

/** The tag of the address that is preferred in answers to questions of this type. */
function lanTag(type: number): 'lan_ipv4' | 'lan_ipv6' | undefined {
  return type === types.A ? 'lan_ipv4' : type === types.AAAA ? 'lan_ipv6' : undefined
}

/**
 * Reads the address of a node or service for a question of this type: the preferred one, else the other if it is of that family.
 * Undefined: there is none of that family.
 */
function addressOrName(
  address: string,
  preferred: string | undefined,
  type: number,
  atNode: boolean,
): AddressOrName | undefined {
  const isWanted = (data: AddressData | undefined) =>
    data !== undefined && ((type !== types.A && type !== types.AAAA) || types[data.type] === type)
  const best = preferred === undefined ? undefined : parsedAddress(preferred)
  const data = isWanted(best) ? best : parsedAddress(address)
  if (data !== undefined) return isWanted(data) ? { kind: 'address', data, atNode } : undefined
  const name = nameFrom(address)
  return name === undefined || name.length === 0 ? undefined : { kind: 'name', name }
}

/** Four numbers from 0 to 255: `parseIp` accepts no other form of an IPv4 address. */
const ipv4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?=\d)|$)){4}$/

function parsedAddress(text: string): AddressData | undefined {
  if (ipv4.test(text)) return { type: 'A', address: text }
  const octets = parseIp(text)
  return octets && addressData(octets)
}

function addressData(octets: readonly number[]): AddressData {
  return { type: octets.length === 4 ? 'A' : 'AAAA', address: formatIp(octets) }
}

export function isAddressOrAlias(data: RecordData): boolean {
  return data.type === 'A' || data.type === 'AAAA' || data.type === 'CNAME'
}

function pushUnresolved(names: UnresolvedName[], added: UnresolvedName): void {
  if (!names.some(({ name }) => sameName(name, added.name))) names.push(added)
}

/** Adds a record unless the section has it. Compares all of them: for the few records behind aliases only. */
function pushNew(section: ResourceRecord[], added: ResourceRecord): void {
  const key = JSON.stringify(added)
  if (!section.some((there) => JSON.stringify(there) === key)) section.push(added)
}

/** The catalog takes any number as a port. One too large for the record loses its upper bits, as in Consul. */
function portOf({ service }: Instance): number {
  return service.port & 0xffff
}

/** The SRV weight, 16 bits on the wire. A status other than passing or warning weighs 1, as in Consul. */
function weightOf({ service, checks }: Instance): number {
  const warning = checks.some(({ status }) => status === 'warning')
  const known = checks.every(({ status }) => status === 'warning' || status === 'passing')
  const weight = warning ? service.weights.warning : known ? service.weights.passing : 1
  return Math.min(Math.max(weight, 0), 65535)
}

/** A character string holds this many octets (RFC 1035 §3.3). */
const textMax = 255
/** More records than fit into any message. The catalog does not limit the meta of a node, so many nodes could have millions. */
const recordsMax = 10_000
/** The most octets of TXT data, length octets included. */
const textDataMax = 65535

/** One TXT per entry of the node's meta: `key=value` as RFC 1464 writes it, or only the value of `rfc1035-…` keys. */
function metaRecords(name: Name, node: Node, ttl: number): ResourceRecord[] {
  const records: ResourceRecord[] = []
  for (const [key, value] of Object.entries(node.meta ?? {})) {
    // The version would take room from the user's own entries in every answer.
    if (key === versionMetaKey) continue
    const text = toOctets(key.toLowerCase().startsWith('rfc1035-') ? value : attribute(key, value))
    const texts: string[] = []
    for (let from = 0; from === 0 || from < text.length; from += textMax) texts.push(text.slice(from, from + textMax))
    if (text.length + texts.length <= textDataMax) records.push(record(name, ttl, { type: 'TXT', texts }))
  }
  return records
}

/** RFC 1464: a grave accent quotes `=`, itself, and blanks at the ends of the key. */
function attribute(key: string, value: string): string {
  const quoted = key
    .replace(/[`=]/g, (character) => `\`${character}`)
    .replace(/^ +| +$/g, (blanks) => '` '.repeat(blanks.length))
  return `${quoted}=${value.replaceAll('`', '``')}`
}
