/**
 * Finds the records that answer a question, wherever they are: in this node's store (`answer.ts`), by a prepared query, in another
 * datacenter, or, for aliases that lead out of our domain, from a recursor. Returns no promise when the store is enough.
 */
import type { NamesApi, SuspectsApi } from '../agent/agent-api.ts'
import { classes, type EdnsOption, type Question, type ResourceRecord, rcodes, types } from '../formats/dns/message.ts'
import type { Random } from '../io/random.ts'
import type { StoreView, Topic } from '../store/view.ts'
import {
  aliasDepthMax,
  answer,
  answerPreparedQuery,
  answerRemote,
  emptyResolution,
  isAddressOrAlias,
  type PreparedQueryName,
  type RemoteLookup,
  type Resolution,
  type UnresolvedName,
  withResolved,
} from './answer.ts'
import type { DnsSettings } from './dns-options.ts'
import { type PreparedQueries, type PreparedQueryOutcome, subnetAddress } from './prepared-queries.ts'
import type { Query } from './query.ts'
import type { RecursorLookup } from './recursors/recursors.ts'
import type { RemoteDatacenters } from './remote-datacenters.ts'
import { TrackedCatalog, type UnconfirmedFilter } from './tracked-catalog.ts'

export interface ResolverOptions {
  view: () => StoreView
  /** Whether the token of DNS does not exist, so that nothing is found. Absent: no token is needed. */
  lacksToken?: () => boolean
  /** Marks unconfirmed instances after a start: the store may have container addresses from before a reboot. */
  unconfirmed?: () => UnconfirmedFilter | undefined
  names?: NamesApi | undefined
  /** Undefined: no host is ever suspected. */
  suspects?: Pick<SuspectsApi, 'hosts'> | undefined
  random: Random
  settings: DnsSettings
  /** Undefined: names outside our domain are refused. */
  recursors?: RecursorLookup | undefined
  /** Undefined: there is no other datacenter. */
  remoteDatacenters?: RemoteDatacenters | undefined
  /** Undefined: there are no prepared queries. */
  preparedQueries?: PreparedQueries | undefined
}

export interface Answered {
  /** The query as asked, except that OPT of the reply may name a narrower subnet. */
  query: Query
  resolution: Resolution
  /** All topics that the answer was made from; undefined: it must not be cached. */
  topics?: readonly Topic[] | undefined
}

export class Resolver {
  readonly #options: ResolverOptions

  constructor(options: ResolverOptions) {
    this.#options = options
  }

  /** `forward`: only a recursor can answer it, and there is one. */
  resolve(query: Query): Answered | Promise<Answered> | 'forward' {
    const { view, recursors, preparedQueries, remoteDatacenters } = this.#options
    const { question } = query
    const store = view()
    const unconfirmed = this.#options.unconfirmed?.()
    const catalog = new TrackedCatalog(store, unconfirmed, this.#options.suspects?.hosts)
    const resolution = this.#answer(question, catalog)
    const isNoted = this.#noteFormerNames(catalog.topics, query)
    const { remote, belowDatacenter, preparedQuery } = resolution
    // Answers about other datacenters are not cached: the store does not change when datacenters do.
    if (remote !== undefined) {
      if (remoteDatacenters?.mayExist(remote.datacenter) !== true) return { query, resolution }
      return this.#resolveRemote(question, resolution, remote, remoteDatacenters).then((late) => ({
        query,
        resolution: late,
      }))
    }
    if (belowDatacenter !== undefined) {
      const exists = remoteDatacenters?.exists(belowDatacenter) === true
      return { query, resolution: exists ? { ...resolution, rcode: rcodes.NOERROR } : resolution }
    }
    if (preparedQuery !== undefined && preparedQueries !== undefined) {
      return this.#executeQuery(query, resolution, preparedQuery, preparedQueries)
    }
    if (recursors !== undefined && resolution.forwardable) return 'forward'
    if (this.#isIncomplete(resolution)) return this.#complete(resolution).then((late) => ({ query, resolution: late }))
    // SOA answers show the serial, which moves with every change. In other answers it does not matter.
    const isCacheable =
      question.type !== types.SOA && store.index > 0 && !resolution.randomized && !unconfirmed && !isNoted
    return { query, resolution, topics: isCacheable ? catalog.topics : undefined }
  }

  /** False for names outside our domain and in other datacenters: how old the store is makes no difference to them. */
  dependsOnStore({ question }: Query): boolean {
    const { remote, belowDatacenter, rcode } = this.#answer(question)
    return remote === undefined && belowDatacenter === undefined && rcode !== rcodes.REFUSED
  }

  /** @returns whether the answer was made from a former name */
  #noteFormerNames(topics: readonly Topic[], { client }: Query): boolean {
    const { names } = this.#options
    const former = topics.find((topic) => topic.kind === 'service' && names?.isFormer(topic.service))
    if (former?.kind === 'service') names?.noteQuery(former.service, `${client || 'a client'} via DNS`)
    return former !== undefined
  }

  #answer(question: Question, catalog: Parameters<typeof answer>[1] = this.#options.view()): Resolution {
    return answer(question, catalog, this.#options.random, this.#options.settings)
  }

  #executeQuery(
    query: Query,
    unknown: Resolution,
    name: PreparedQueryName,
    preparedQueries: PreparedQueries,
  ): Answered | Promise<Answered> {
    const { question, subnet, edns, client } = query
    const outcome = preparedQueries.execute(name, subnetAddress(subnet) ?? client)
    // Which instances are near may depend on the client's network: the answer is for that alone (RFC 7871 §7.2.1), as in Consul.
    const scoped = edns && subnet ? { ...query, edns: { ...edns, options: [scopedToSubnet(subnet)] } } : query
    const answered = (resolution: Resolution) => ({ query: scoped, resolution })
    if (outcome instanceof Promise) {
      return outcome.then((late) => this.#complete(this.#queryAnswer(question, unknown, late))).then(answered)
    }
    const resolution = this.#queryAnswer(question, unknown, outcome)
    if (this.#isIncomplete(resolution)) return this.#complete(resolution).then(answered)
    if (typeof outcome !== 'object') return answered(resolution)
    const read: Topic[] = [{ kind: 'queries' }, { kind: 'service', service: outcome.service }]
    const isNoted = this.#noteFormerNames(read, query)
    const topics =
      outcome.ordered || resolution.randomized || isNoted || this.#options.unconfirmed?.() ? undefined : read
    return { query: scoped, resolution, topics }
  }

  /** The answer from the result of a prepared query. */
  #queryAnswer(question: Question, unknown: Resolution, outcome: PreparedQueryOutcome): Resolution {
    if (outcome === 'unknown') return unknown
    if (outcome === undefined) return emptyResolution(rcodes.SERVFAIL)
    const { view, random, settings, suspects } = this.#options
    const unconfirmed = outcome.datacenter === settings.datacenter ? this.#options.unconfirmed?.() : undefined
    const found = unconfirmed
      ? { ...outcome, instances: outcome.instances.filter((each) => !unconfirmed(each)) }
      : outcome
    return answerPreparedQuery(
      question,
      found,
      new TrackedCatalog(view(), unconfirmed, suspects?.hosts),
      random,
      settings,
    )
  }

  /** @param depth how many more names, each leading to the next, may be looked up */
  async #resolveRemote(
    question: Question,
    unknown: Resolution,
    lookup: RemoteLookup,
    remoteDatacenters: RemoteDatacenters,
    depth = aliasDepthMax,
  ): Promise<Resolution> {
    const found = await remoteDatacenters.lookUp(lookup)
    if (found === 'unknown') return unknown
    const { view, random, settings } = this.#options
    return this.#complete(answerRemote(question, { ...lookup, found }, view(), random, settings), depth)
  }

  #isIncomplete({ unresolved }: Resolution): boolean {
    return unresolved.length > 0 && (this.#options.recursors !== undefined || unresolved.some(({ ours }) => ours))
  }

  /** The answer with the addresses of names that the store does not know. */
  async #complete(resolution: Resolution, depth = aliasDepthMax): Promise<Resolution> {
    if (!this.#isIncomplete(resolution)) return resolution
    const { recursors } = this.#options
    const found = resolution.unresolved.map((name) =>
      name.ours ? this.#ownRecords(name, depth - 1) : (recursors?.resolve(name.name, name.type) ?? []),
    )
    return withResolved(resolution, await Promise.all(found))
  }

  /** Records of a name in our domain that is about another datacenter or a prepared query. */
  async #ownRecords({ name, type }: UnresolvedName, depth: number): Promise<ResourceRecord[]> {
    if (depth === 0) return []
    const { remoteDatacenters, preparedQueries } = this.#options
    const question = { name, type, class: classes.IN }
    const unknown = this.#answer(question)
    const { remote, preparedQuery } = unknown
    let found = unknown
    if (remote !== undefined && remoteDatacenters?.mayExist(remote.datacenter) === true) {
      found = await this.#resolveRemote(question, unknown, remote, remoteDatacenters, depth)
    } else if (preparedQuery !== undefined && preparedQueries !== undefined) {
      const outcome = await preparedQueries.execute(preparedQuery, '')
      found = await this.#complete(this.#queryAnswer(question, unknown, outcome), depth)
    }
    return found.answers.filter(({ data }) => isAddressOrAlias(data))
  }
}

/** The client's subnet in an answer that holds for no larger network: scope and source prefix are the same. */
function scopedToSubnet({ code, octets }: EdnsOption): EdnsOption {
  return { code, octets: `${octets.slice(0, 3)}${octets[2]}${octets.slice(4)}` }
}
