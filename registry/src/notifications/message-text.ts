/** A message in words: a title that fits a phone, and a text with a paragraph for each problem. */

import { plannedWorkId } from '../api/plugin/planned-work.ts'
import { ageText } from '../lib/age.ts'
import type { NotificationMessage, ProblemChange } from './notification-state.ts'

interface MessageText {
  title: string
  text: string
}

export function messageText({ news, more = 0 }: NotificationMessage): MessageText {
  const [only] = news
  if (only !== undefined && news.length === 1 && more === 0) {
    return { title: lineOf(only), text: [detailOf(only), historyOf(only)].filter((each) => each !== '').join(' ') }
  }
  const fresh = news.filter(({ state }) => state === 'new')
  const over = news.length - fresh.length
  const parts = [
    fresh.length > 0 && `${problems(fresh.length)} ${fresh.length === 1 ? 'needs' : 'need'} attention`,
    over > 0 && `${problems(over)} resolved`,
  ]
  const ordered = [...fresh, ...news.filter(({ state }) => state === 'over')]
  const paragraphs = ordered.map((each) =>
    [lineOf(each), detailOf(each), historyOf(each)].filter((line) => line !== '').join('\n'),
  )
  if (more > 0) paragraphs.push(`See the web UI for ${more} more.`)
  return { title: parts.filter(Boolean).join(', '), text: paragraphs.join('\n\n') }
}

/** The worst status among the news; `passing`: all its problems are over. */
export function messageStatus({ news }: NotificationMessage): 'critical' | 'warning' | 'passing' {
  const fresh = news.filter(({ state }) => state === 'new')
  if (fresh.some(({ status }) => status === 'critical')) return 'critical'
  return fresh.length > 0 ? 'warning' : 'passing'
}

const problems = (number: number) => (number === 1 ? '1 problem' : `${number} problems`)
/** The detail is left out once the problem is over: it described the problem when it was new. */
const detailOf = ({ state, detail }: ProblemChange) => (state === 'over' ? '' : detail)
const lineOf = ({ id, state, title }: ProblemChange) =>
  state === 'over' ? `${id === plannedWorkId ? 'Ended' : 'Resolved'}: ${title}` : title

function historyOf({ state, since, until = since, times }: ProblemChange): string {
  const often = times > 1 ? `It occurred ${times} times.` : ''
  return state === 'over' ? `It lasted ${ageText(Math.max(1000, until - since))}. ${often}`.trim() : often
}
