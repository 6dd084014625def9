/** How long commands take on the leader, from the request until they are applied, under the names of Consul's metrics. */

import { Summary } from '../../lib/counters.ts'
import type { Millis } from '../../model.ts'
import type { Command } from '../../store/command.ts'

/** The metric name of each command type. Other commands are internal to the leader. */
const names: Partial<Record<Command['type'], string>> = {
  'acl.token.set': 'acl.apply',
  'acl.token.delete': 'acl.apply',
  'acl.policy.set': 'acl.apply',
  'acl.policy.delete': 'acl.apply',
  'acl.role.set': 'acl.apply',
  'acl.role.delete': 'acl.apply',
  'kv.set': 'kvs.apply',
  'kv.delete': 'kvs.apply',
  'kv.lock': 'kvs.apply',
  'kv.unlock': 'kvs.apply',
  txn: 'txn.apply',
  'catalog.register': 'catalog.register',
  'catalog.deregister': 'catalog.deregister',
  'session.create': 'session.apply',
  'session.destroy': 'session.apply',
  'session.expire': 'session_ttl.invalidate',
  'query.set': 'prepared-query.apply',
  'query.delete': 'prepared-query.apply',
  'tombstones.reap': 'leader.reapTombstones',
}

export class CommandTimings {
  /** The tallies by Consul's name. All exist from the start, so that a rate includes the first command. */
  readonly summaries: ReadonlyMap<string, Summary> = new Map(Object.values(names).map((name) => [name, new Summary()]))

  add(type: Command['type'], took: Millis): void {
    const name = names[type]
    if (name !== undefined) this.summaries.get(name)?.add(took)
  }
}
