/**
 * The reported problems and the unsent messages: a JSON document in an ordinary key, so that the next leader goes on
 * where the last one was lost. Agents of every build apply it; only those with `notify` in their configuration write it.
 */
import type { Millis } from '../model.ts'

/** Keys with this prefix belong to the agents: a cluster that holds nothing else counts as empty. */
export const agentKeysPrefix = '_rollcall/'

/** A problem as the web page shows it, in plain text. */
export interface ReportedProblem {
  /** An id that stays the same for as long as the problem lasts. */
  id: string
  status: 'warning' | 'critical'
  title: string
  detail: string
}

export interface ProblemChange extends ReportedProblem {
  state: 'new' | 'over'
  /** When the problem began. All times in this file are wall clock: the next leader has another monotonic clock. */
  since: Millis
  /** When the problem ended, if it is over. */
  until?: Millis
  /** How often the problem occurred, if it came and went. */
  times: number
}

export interface NotificationMessage {
  /** An id that stays the same when any agent sends the message again. */
  id: string
  at: Millis
  /** The agent that created the message. */
  by: string
  news: ProblemChange[]
  /** The number of news items that did not fit. */
  more?: number
}

interface OpenProblem extends Omit<ReportedProblem, 'id'> {
  since: Millis
  /** The agent that reported the problem. */
  by: string
}

export interface NotificationState {
  /** Problems that were reported, and whose end was not reported yet. */
  open: Record<string, OpenProblem>
  /** The unsent messages, in order. Only the first may be in flight, so later news is added to the last of several. */
  messages: NotificationMessage[]
}

export const emptyState: NotificationState = { open: {}, messages: [] }

/** Parses the key. Any client may have written it, so an invalid document counts as empty. */
export function parseState(text: string | undefined): NotificationState {
  if (text === undefined) return emptyState
  try {
    const { open, messages } = JSON.parse(text) as Partial<NotificationState>
    const isValid =
      typeof open === 'object' &&
      open !== null &&
      Object.values(open).every((each) => typeof each?.title === 'string' && isTime(each.since)) &&
      Array.isArray(messages) &&
      messages.every(
        (each) =>
          typeof each?.id === 'string' &&
          isTime(each.at) &&
          Array.isArray(each.news) &&
          each.news.every(isProblemChange),
      )
    return isValid ? { open, messages } : emptyState
  } catch {
    return emptyState
  }
}

function isProblemChange(news: Partial<ProblemChange> | null): boolean {
  const texts = [news?.id, news?.title, news?.detail, news?.state, news?.status]
  const isOver = news?.until !== undefined
  return texts.every((each) => typeof each === 'string') && isTime(news?.since) && (!isOver || isTime(news?.until))
}

/** The latest time that can be written as a date. */
const timeMax: Millis = 8.64e15
const isTime = (value: unknown) => typeof value === 'number' && Math.abs(value) <= timeMax
