/**
 * The agent as DNS sees it. Queries carry no token, so the agent's DNS token decides what they may read. Follows
 * changes of that token and of its policies, and warns while DNS can see nothing.
 */

import type { Authorizer } from '../../acl/access.ts'
import { RuleAuthorizer } from '../../acl/rule-authorizer.ts'
import { AclNotFound } from '../../errors.ts'
import type { Log } from '../../io/io.ts'
import type { Index, Millis } from '../../model.ts'
import type { StoreView } from '../../store/view.ts'
import type { AgentApi, DatacentersApi, QueriesApi, TokenAccess } from '../agent-api.ts'
import type { ContainerGuard } from '../local/container-guard.ts'
import type { AccessControl } from './access-control.ts'
import { authorizedApi } from './authorized-api.ts'

interface DnsAgent extends AgentApi {
  readonly acl: AccessControl
  readonly containers: Pick<ContainerGuard, 'unconfirmed'>
  /** Time since the leader was heard. */
  readonly lastContactAtTick: Millis
}

/** The interval between checks that DNS can see anything, and the delay of the first check. */
const visibilityInterval: Millis = 5_000

/** The parts of the agent that DNS may use now. */
interface Allowed {
  access: TokenAccess
  api: AgentApi
}

const nothing: Authorizer = new RuleAuthorizer([], false)
const noAccess: TokenAccess = { accessor: '', key: '', description: '', origin: 'dns', authorizer: nothing }

export class DnsAccess {
  readonly #agent: DnsAgent
  readonly #log: Log
  readonly queries: Omit<QueriesApi, 'execute' | 'restrictedTo'>
  readonly datacenters: Pick<DatacentersApi, 'knows' | 'lookUp' | 'executeQuery'>
  #allowed: Allowed | undefined
  readonly #withoutToken: Allowed
  /** The ACL index at which `#allowed` was looked up; -1: look it up again. */
  #index: Index = -1
  #nextLook: Millis = Number.NEGATIVE_INFINITY
  /** The subject of the last warning. */
  #warned = ''

  constructor(agent: DnsAgent, log: Log) {
    this.#agent = agent
    this.#log = log
    this.#withoutToken = { access: noAccess, api: authorizedApi(agent, noAccess) }
    agent.acl.tokens.subscribe(() => {
      this.#index = -1
      this.#nextLook = Number.NEGATIVE_INFINITY
    })
    const queries = () => (agent.acl.enabled ? this.#current.api.queries : agent.queries)
    this.queries = {
      resolve: (name) => queries().resolve(name),
      executeLocally: (query, parameters) => queries().executeLocally(query, parameters),
      hasFailover: (query) => queries().hasFailover(query),
      failOver: (query, parameters, local, timeout) => queries().failOver(query, parameters, local, timeout),
    }
    this.datacenters = {
      knows: (datacenter) => agent.datacenters.knows(datacenter),
      lookUp: (datacenter, query, timeout) => agent.datacenters.lookUp(datacenter, this.#withToken(query), timeout),
      executeQuery: (datacenter, query, timeout) =>
        agent.datacenters.executeQuery(datacenter, this.#withToken(query), timeout),
    }
  }

  get identity() {
    return this.#agent.identity
  }

  get names() {
    return this.#agent.names
  }

  get unconfirmed() {
    return this.#agent.containers.unconfirmed
  }

  get suspects() {
    return this.#agent.suspects
  }

  get view(): StoreView {
    return this.#agent.acl.enabled ? this.#current.api.view : this.#agent.view
  }

  /** The DNS token does not exist, so names that DNS does not find may exist. */
  get lacksToken(): boolean {
    return this.#agent.acl.enabled && this.#current === this.#withoutToken
  }

  get lastContactAtTick(): Millis {
    return this.#agent.lastContactAtTick
  }

  read: AgentApi['read'] = (freshness) => this.#agent.read(freshness)

  readNow: AgentApi['readNow'] = (freshness) => this.#agent.readNow(freshness)

  waitForChange: AgentApi['waitForChange'] = (topics, wait, signal) => this.#agent.waitForChange(topics, wait, signal)

  /** Warns once when DNS cannot see any of the catalog, and logs when it can again. */
  tick(now: Millis): void {
    // An agent that has never reached a server has no tokens yet, nor has a cluster that starts.
    const { acl, lastContactAtTick, view } = this.#agent
    const isReady = acl.enabled && lastContactAtTick < Number.POSITIVE_INFINITY && view.index > 0
    if (!isReady || now < this.#nextLook) return
    this.#nextLook = now + visibilityInterval
    const problem = this.#problem()
    if (problem === this.#warned) return
    this.#warned = problem
    if (problem === '') this.#log('info', 'dns', 'the DNS token can now read nodes and services')
    else this.#log('warn', 'dns', `${problem}: ${remedy}`)
  }

  #problem(): string {
    if (this.lacksToken) return 'DNS cannot resolve any names, because the DNS token does not exist'
    const all = this.#agent.view
    const [nodes, services] = [all.nodes().value.length > 0, all.services().value.size > 0]
    if (nodes && this.view.nodes().value.length === 0)
      return 'DNS cannot resolve any names, because the DNS token cannot read any node'
    if (services && this.view.services().value.size === 0) {
      return 'DNS cannot resolve services, because the DNS token cannot read any service'
    }
    return ''
  }

  /** The other datacenter answers by its own rules for the token. */
  #withToken<Query extends object>(query: Query): Query & { tokenKey?: string } {
    return this.#agent.acl.enabled ? { ...query, tokenKey: this.#current.access.key } : query
  }

  /** Called for every question: a token can expire without any change of the state. */
  get #current(): Allowed {
    const { acl, view } = this.#agent
    try {
      if (view.acl.index !== this.#index) {
        const access = acl.agentAccess('dns')
        // The caches of DNS last as long as the view.
        if (access.accessor !== this.#allowed?.access.accessor) {
          this.#allowed = { access, api: authorizedApi(this.#agent, access) }
        }
        this.#index = view.acl.index
      }
      // `authorizer` throws once the token has expired or was deleted.
      return this.#allowed?.access.authorizer === undefined ? this.#withoutToken : this.#allowed
    } catch (error) {
      if (!(error instanceof AclNotFound)) throw error
      this.#allowed = undefined
      this.#index = -1
      return this.#withoutToken
    }
  }
}

const remedy =
  'set acl.tokens.dns to a token that can read node_prefix "" and service_prefix "", or grant these permissions to the anonymous token'
