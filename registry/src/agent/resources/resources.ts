/**
 * The resource use of all hosts. Each agent keeps only its own samples, and asks another agent while a client wants that host's samples,
 * so an idle cluster sends nothing. Only servers listen for requests.
 */
import type { HostResources, ResourceSample } from '../../api/resources.ts'
import type { Clock } from '../../io/io.ts'
import type { Member, Millis, NodeName } from '../../model.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { serverOf } from '../servers/bootstrap.ts'
import { parseHostResources } from './parse-sample.ts'
import { SampleHistory } from './sample-history.ts'

/** Why a host has no resources to show, as the end of a sentence. */
export const resourceGaps = {
  unsampled: 'its agent receives no samples from a starter container, which scripts/join.sh installs',
  unreachable: 'its agent does not respond',
  client: 'the host is not a server. Only its own agent can show its samples',
  unknown: 'no agent has that name, or the token cannot read the node',
} as const

export type ResourceAnswer = HostResources | keyof typeof resourceGaps

export interface ResourcesApi {
  /** Adds a sample of this host. */
  report(sample: ResourceSample): void
  /** @param node in its exact spelling, to which ACL rules apply */
  of(node: NodeName): Promise<ResourceAnswer>
}

interface ResourcesOptions {
  clock: Pick<Clock, 'now'>
  rpc: Pick<RpcChannel, 'register' | 'request'>
  node: NodeName
  datacenter: string
  members(): Member[]
}

const requestTimeout: Millis = 2_000
/** All clients share one request to a host for this time. */
const cacheTime: Millis = 5_000

export class Resources implements ResourcesApi {
  readonly #options: ResourcesOptions
  readonly #history = new SampleHistory()
  readonly #requests = new Map<NodeName, { at: Millis; answer: Promise<ResourceAnswer> }>()

  constructor(options: ResourcesOptions) {
    this.#options = options
    options.rpc.register('resources', () => this.#history.current(options.clock.now()) ?? null)
  }

  report(sample: ResourceSample): void {
    this.#history.add(sample, this.#options.clock.now())
  }

  async of(node: NodeName): Promise<ResourceAnswer> {
    const { clock, rpc, members, datacenter } = this.#options
    const now = clock.now()
    if (node === this.#options.node) return this.#history.current(now) ?? 'unsampled'
    const member = members().find(({ name }) => name === node)
    if (member === undefined) return 'unknown'
    if (member.status === 'failed' || member.status === 'left') return 'unreachable'
    const server = serverOf(member, datacenter)
    if (server === undefined) return 'client'
    for (const [name, { at }] of this.#requests) if (now - at >= cacheTime) this.#requests.delete(name)
    const request = this.#requests.get(node) ?? {
      at: now,
      answer: rpc
        .request(server.rpcAddress, 'resources', {}, requestTimeout)
        .then((reply): ResourceAnswer => (reply === null ? 'unsampled' : parseHostResources(reply)))
        .catch((): ResourceAnswer => 'unreachable'),
    }
    this.#requests.set(node, request)
    return request.answer
  }
}
