/** The failures that a cluster under faults may report. Tests over HTTP see only the text, so the patterns are kept in this one file. */

/** Whether the message says that a write may or may not have been applied. */
export function isUnknownOutcome(message: string): boolean {
  return /write may or may not have (happened|been applied)|outcome (of this write )?is unknown/.test(message)
}

/** Whether the message says that the agent did not catch up with the leader in time. */
export function isBehindLeader(message: string): boolean {
  return /(?:could not reach|did not catch up to index) \d+ within/.test(message)
}
