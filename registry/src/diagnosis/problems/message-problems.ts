/** Notifications that do not arrive. Only the page can show this, since every other problem is reported by them. */
import type { Millis } from '../../model.ts'
import type { OwnFacts } from '../own-facts.ts'
import { phrase, time } from '../phrase.ts'
import type { Problem } from './problem.ts'

/** Delivery may fail this long before it is a problem: a receiver may be away for a moment. */
const gracePeriod: Millis = 120_000

export function messageProblems(agent: string, { undelivered, clock }: OwnFacts): Problem[] {
  const failure = undelivered?.()
  if (failure === undefined || clock.wall() - failure.since < gracePeriod) return []
  return [
    {
      id: 'messages',
      topic: 'host',
      host: agent,
      since: failure.since,
      tone: 'warn',
      title: `Notifications from ${agent} are not being delivered`,
      detail: phrase`Delivery has been failing ${time(failure.since, 'since')}: ${failure.reason}.`,
      next: { address: 'cluster', label: 'View cluster', command: 'registry notify test', on: agent },
    },
  ]
}
