/**
 * Keeps the names of containers from leading to a neighbour after a reboot or a restart of Docker, which hands out ports and addresses anew.
 *
 * The agent loads its registrations from disk before the registrator has looked at Docker. Unless it knows that it was restarted alone, it
 * marks each service of a container as unconfirmed: the service's Docker check is critical until the registrator sets or removes it. Three
 * more measures cover the time until that mark is in the catalog:
 *
 * - The agent has a gossip tag until then, and the leader leaves a failed host failed while it has the tag.
 * - DNS on this host distrusts its own store's container addresses, since the store is from before the reboot.
 * - When Docker stops, the registrator sets the marks, and an agent that stops at the same moment waits for them.
 *
 * On a busy host the registrator may be too late for that, and the agent takes itself for restarted alone. So it has the tag then, too,
 * until a registrator says that it has seen the containers. That costs nothing unless the host had failed meanwhile. DNS on this host waits
 * for the same word before it answers with this host's containers, where a registrator has given it in the last run.
 */

import { dockerCheckHours, dockerCheckId, isUnconfirmed, markOf, unconfirmedOutput } from '../../api/container-meta.ts'
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { Io } from '../../io/io.ts'
import {
  type Instance,
  type Millis,
  type NodeName,
  privateNetworkTag,
  type ServiceDefinition,
  type ServiceId,
} from '../../model.ts'
import { caseFolded } from '../../store/table.ts'
import type { Deadlines } from '../deadlines.ts'
import type { GossipPool } from '../members/gossip-pool.ts'
import type { Replication } from '../rpc/replication.ts'
import { loadJson, saveJson } from '../storage/json-file.ts'
import type { AntiEntropy } from './anti-entropy.ts'
import type { LocalState } from './local-state.ts'

/** The gossip tag of an agent whose marks are not in the catalog yet. */
export const unconfirmedTag = 'unconfirmed'

/** The file in the data directory. */
const file = 'last-run.json'
interface LastRun {
  bootId: string
  /** The wall-clock time of the stop. Absent while the agent runs, after a crash, and when it stopped with Docker. */
  stoppedAt?: Millis
  /** A registrator has said that it has seen the containers. */
  hasRegistrator?: boolean
}

/** The longest downtime that counts as a restart of the agent alone. After a longer one Docker may have restarted. */
const restartMax: Millis = 30_000
/** How long an agent that stops waits for the registrator, which gets its stop signal at the same moment when Docker stops. */
const registratorTimeout: Millis = 1_500
/** A host whose registrator does not come back has its services again after this time. */
const holdMax: Millis = 30_000
/** How long a starting agent needs at most to find a leader, if there is one. */
const leaderTimeout: Millis = 5_000
/** How long doubts last after the first comparison with the catalog: the leader needs seconds to find hosts that did not boot. */
const confirmationPeriod: Millis = 30_000

interface ContainerGuardOptions {
  io: Io
  deadlines: Deadlines
  local: LocalState
  antiEntropy: Pick<AntiEntropy, 'firstSyncAt' | 'sync'>
  node: NodeName
  /** An id that differs after each boot. Undefined: the agent keeps nothing over a restart. */
  bootId: string | undefined
  lan: Pick<GossipPool, 'gossip' | 'isLive' | 'setTag'>
  replication: Pick<Replication, 'leader'>
}

/**
 * `first`: the data directory has no record of a run. `reboot`: containers may have other addresses.
 * `alone`: they seem to have kept them. `uncertain`: as `alone`, but a registrator has yet to confirm it.
 */
type StartKind = 'first' | 'alone' | 'uncertain' | 'reboot'

/** Determines the kind of this start, and records that the agent runs now. */
export async function startKind(io: Io, bootId: string | undefined): Promise<StartKind> {
  if (bootId === undefined) return 'first'
  const last = (await loadJson(io.disk, file).catch(() => ({}))) as Partial<LastRun> | undefined
  await save(io, { bootId })
  if (last === undefined) return 'first'
  const isSoon = Math.abs(io.clock.wall() - (last?.stoppedAt ?? Number.NaN)) < restartMax
  if (!isSoon || last.bootId !== bootId) return 'reboot'
  return last.hasRegistrator === true ? 'uncertain' : 'alone'
}

/** On a full disk the former file stays, and the next start has doubts. */
const save = (io: Io, run: LastRun): Promise<void> =>
  saveJson(io.disk, file, run).catch((error: Error) => io.log('debug', 'agent', `${file}: ${error.message}`))

export class ContainerGuard {
  readonly #options: ContainerGuardOptions
  readonly #startedAt: Millis
  #hasUnconfirmed = false
  #hasTag = false
  /** After a restart of the agent alone, the tag stays until this time, or until a registrator has seen the containers. */
  #heldUntil: Millis = 0
  #isUncertain = false
  #hasRegistrator = false

  constructor(options: ContainerGuardOptions) {
    this.#options = options
    this.#startedAt = options.io.clock.now()
  }

  /** To be called before the agent joins others. */
  begin(start: StartKind): void {
    const { io, lan } = this.#options
    const count = this.#containerServices().length
    this.#hasUnconfirmed = start === 'reboot'
    this.#isUncertain = start === 'uncertain'
    if (start === 'first' || count === 0) return
    this.#hasTag = true
    lan.setTag(unconfirmedTag, '1')
    if (start !== 'reboot') this.#heldUntil = io.clock.now() + holdMax
    else {
      this.#markAll()
      io.log('info', 'agent', 'container services are on hold until the registrator confirms them', { count })
    }
  }

  /** A registrator says that the registrations are those of the containers as they run now. */
  onContainersSeen(): void {
    this.#hasRegistrator = true
    if (this.#heldUntil === 0) return
    void this.#options.antiEntropy.sync().then(() => {
      this.#heldUntil = 0
    })
  }

  tick(now: Millis): void {
    const { firstSyncAt } = this.#options.antiEntropy
    if (firstSyncAt === undefined) return
    this.#hasUnconfirmed &&= now - firstSyncAt < confirmationPeriod
    if (!this.#hasTag || now < this.#heldUntil) return
    this.#options.lan.setTag(unconfirmedTag, undefined)
    this.#hasTag = false
    this.#heldUntil = 0
  }

  /** Tests whether an instance's address in the store may be another container's by now. Undefined: none is in doubt. */
  get unconfirmed(): ((instance: Instance) => boolean) | undefined {
    return this.#hasUnconfirmed || this.#isOwnUnconfirmed ? (instance) => this.#isUnconfirmed(instance) : undefined
  }

  /** To be called after a stop signal, while the agent still answers. */
  async awaitRegistrator(): Promise<void> {
    const { io, deadlines, antiEntropy } = this.#options
    if (this.#containerServices().length === 0) return
    const until = io.clock.now() + registratorTimeout
    while (!this.#hasMarks && io.clock.now() < until && !deadlines.stopped) await deadlines.until(io.clock.now() + 1)
    if (!this.#hasMarks) return
    // The registrator marks one service after the other, and may not get to the last.
    this.#markAll()
    await antiEntropy.sync()
  }

  async stop(): Promise<void> {
    const { io, bootId } = this.#options
    const isCurrent = !this.#hasMarks && (!this.#hasUnconfirmed || this.#options.antiEntropy.firstSyncAt !== undefined)
    if (bootId === undefined || !isCurrent) return
    const hasRegistrator = this.#hasRegistrator || this.#isOwnUnconfirmed
    await save(io, { bootId, stoppedAt: Math.round(io.clock.wall()), hasRegistrator })
  }

  get #isOwnUnconfirmed(): boolean {
    return this.#isUncertain && this.#heldUntil > 0 && this.#options.io.clock.now() < this.#heldUntil
  }

  #isUnconfirmed({ node, service }: Instance): boolean {
    const { io, local, antiEntropy, replication, lan } = this.#options
    if (markOf(service, 'container') === undefined) return false
    if (caseFolded(node.name) === caseFolded(this.#options.node)) {
      if (this.#isUncertain && !this.#hasRegistrator) return true
      const own = local.service(service.id)
      const check = local.check(dockerCheckId(service.id))
      return own === undefined || addressOf(own) !== addressOf(service) || (check !== undefined && isUnconfirmed(check))
    }
    if (!this.#hasUnconfirmed) return false
    // Without a quorum nobody can have written anything newer.
    const isAlone = replication.leader === '' && io.clock.now() - this.#startedAt > leaderTimeout
    if (antiEntropy.firstSyncAt === undefined && !isAlone) return true
    return !lan.isLive(node.name) || unconfirmedTag in (lan.gossip.get(node.name)?.tags ?? {})
  }

  get #hasMarks(): boolean {
    return this.#options.local.checks().some(({ result }) => isUnconfirmed(result))
  }

  #containerServices(): ServiceId[] {
    const services = this.#options.local.services().map(({ definition }) => definition)
    return services.filter((service) => markOf(service, 'container') !== undefined).map(({ id }) => id)
  }

  #markAll(): void {
    this.#options.local.failChecks(this.#containerServices().map(dockerCheck), unconfirmedOutput)
  }
}

function addressOf({ name, address, port, taggedAddresses }: ServiceDefinition): string {
  return [name, address, port, taggedAddresses?.[privateNetworkTag]?.address].join(' ')
}

function dockerCheck(serviceId: ServiceId): CheckDefinition {
  return {
    id: dockerCheckId(serviceId),
    name: 'Docker',
    notes: '',
    serviceId,
    initialStatus: 'critical',
    initialOutput: unconfirmedOutput,
    successesBeforePassing: 0,
    failuresBeforeCritical: 0,
    deregisterServiceAfter: 0,
    how: { type: 'ttl', ttl: dockerCheckHours * 3_600_000 },
  }
}
