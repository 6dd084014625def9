/**
 * Writes the events that no command causes: this server's election, and the servers that the Raft configuration gained
 * and lost since. Looks at the whole configuration, so the origin of a change does not matter. A change that a former
 * leader made in its last moments is not reported.
 */

import { minimumFormat } from '../../format-versions.ts'
import { isReadReplica, type Member, type NodeName, type Term } from '../../model.ts'
import type { Configuration, ServerId } from '../../raft/message.ts'
import type { Predecessor } from '../../raft/raft.ts'
import type { Command } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'

interface Leadership {
  term: Term
  self: ServerId
  electedBy: readonly ServerId[]
  predecessor?: Predecessor | undefined
  configuration: Pick<Configuration, 'servers'>
  /** The members of the LAN pool. */
  members: readonly Member[]
  view: Pick<StoreView, 'level'>
}

type Happening = Extract<Command, { type: 'event.add' }>

export class LeaderEvents {
  #term: Term = 0
  /** The names of the servers in the last reported configuration, by id. */
  #servers: ReadonlyMap<ServerId, NodeName> = new Map()

  /**
   * Writes the events since the last call, in order. The next call retries those that could not be written.
   * @throws as `write`
   */
  async report(leadership: Leadership, write: (command: Command) => Promise<unknown>): Promise<void> {
    // A write would wait for the duty that raises the level, which runs after this report.
    if (leadership.view.level < minimumFormat) return
    const { term, configuration } = leadership
    const names = new Map(configuration.servers.map(({ id, address }) => [id, nameOf(id, leadership) ?? address]))
    if (term !== this.#term) {
      await write(election(leadership, names))
      this.#term = term
      this.#servers = names
    }
    for (const event of differences(this.#servers, names, leadership)) await write(event)
    this.#servers = names
  }
}

function election(leadership: Leadership, names: ReadonlyMap<ServerId, NodeName>): Happening {
  const { term, self, electedBy } = leadership
  const nameIn = (id: ServerId) => names.get(id) ?? id
  const voters = electedBy.filter((id) => id !== self).map(nameIn)
  const cause = `elected in term ${term}${voters.length === 0 ? '' : ` by ${voters.sort().join(', ')} and itself`}`
  return { type: 'event.add', kind: 'leader-elected', node: nameIn(self), cause: reason(leadership) + cause }
}

/** Why there was an election, as the beginning of its cause. */
function reason(leadership: Leadership): string {
  if (leadership.predecessor === undefined) return ''
  const { id, handedOver } = leadership.predecessor
  return `${nameOf(id, leadership) ?? 'the previous leader'} ${handedOver ? 'transferred leadership' : 'stopped sending heartbeats'}; `
}

function* differences(
  before: ReadonlyMap<ServerId, NodeName>,
  now: ReadonlyMap<ServerId, NodeName>,
  { members }: Leadership,
): Generator<Happening> {
  for (const [id, node] of before) {
    if (!now.has(id)) yield { type: 'event.add', kind: 'server-removed', node, cause: removalCause(id, members) }
  }
  for (const [id, node] of now) {
    if (before.has(id)) continue
    const isReplica = members.some(({ tags }) => tags.id === id && isReadReplica(tags))
    const cause = isReplica ? 'it is a non-voting server' : 'it becomes a voter once it has caught up'
    yield { type: 'event.add', kind: 'server-added', node, cause }
  }
}

function removalCause(id: ServerId, members: readonly Member[]): string {
  const member = members.find(({ tags }) => tags.id === id)
  if (member === undefined) return 'no agent has its node ID any more'
  if (member.status === 'left') return 'its agent left the cluster'
  return member.status === 'failed' ? 'its agent had failed' : 'an operator removed it'
}

function nameOf(id: ServerId, { members }: Leadership): NodeName | undefined {
  return members.find(({ tags }) => tags.id === id)?.name
}
