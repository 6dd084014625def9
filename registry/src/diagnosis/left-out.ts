/** Why DNS leaves out an instance, in words: since when, and what the deciding check says. */
import type { Instance } from '../model.ts'
import { spelled } from '../words/counts.ts'
import { healthOf } from './health.ts'
import type { LastChanges } from './last-changes.ts'
import { outputLine } from './output-line.ts'
import { type Phrase, phrase, time } from './phrase.ts'

/** Reasons that are told; the table has all. */
const reasonsMax = 2

/** A sentence about all that are left out. @param all how many instances there are */
export function leftOutSentence(leftOut: readonly Instance[], all: number, changes: LastChanges): Phrase {
  const reasons = [...new Set(leftOut.map(leftOutReason))]
  const [first] = leftOut
  const at = leftOut.length === 1 && first !== undefined ? changes.of(first) : undefined
  const number = leftOut.length < all ? spelled(leftOut.length) : all === 1 ? 'Its only instance' : 'All'
  const more = reasons.length > reasonsMax && `; and ${reasons.length - reasonsMax} more reasons`
  const told = reasons.slice(0, reasonsMax).join('; ')
  return phrase`${number} ${leftOut.length === 1 ? 'is' : 'are'} left out of DNS${at !== undefined && phrase` since ${time(at)}`}: ${told}${more}${!/[.!?…]$/.test(told) && '.'}`
}

/** A clause: `the check docker on host3 is critical: connection refused`. */
export function leftOutReason({ node, checks }: Pick<Instance, 'node' | 'checks'>): string {
  const { word, cause } = healthOf(checks)
  if (word === 'host silent') return `${node.name} has not been heard from`
  if (word === 'stopping') return `the container on ${node.name} is being stopped`
  const [said, subject] = [
    outputLine(cause?.output ?? ''),
    cause?.serviceId === '' ? node.name : `the one on ${node.name}`,
  ]
  if (word === 'in maintenance') {
    const notes = outputLine(cause?.notes ?? '')
    return `${subject} is in maintenance${notes === '' ? '' : `: ${notes}`}`
  }
  const verdict = word === 'warning' ? 'has a warning' : `is ${word}`
  return `the check ${cause?.name || cause?.id} on ${node.name} ${verdict}${said === '' ? '' : `: ${said}`}`
}
