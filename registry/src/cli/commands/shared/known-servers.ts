/** The words of commands for the leader and the servers, also while there is no leader. */
import type { KnownServersShape } from '../../../api/shapes.ts'
import { ageText } from '../../../lib/age.ts'
import { allOf, capitalized } from '../../../lib/counts.ts'

/** `1 of 3 servers is away: host3`; undefined while all are there. */
export function absence({ Servers: { Voters, Away } }: KnownServersShape): string | undefined {
  if (Away.length === 0) return undefined
  return `${Away.length} of ${Voters} servers ${Away.length === 1 ? 'is' : 'are'} away: ${Away.join(', ')}`
}

/** Why an answer may be old: a line for standard error. Undefined while there is a leader. */
export function leaderlessNote(known: KnownServersShape): string | undefined {
  if (known.Leader !== null) return undefined
  return `There is no leader, so this is what ${known.Agent} knows by itself. ${leaderlessCause(known)}`
}

export function leaderlessCause(known: KnownServersShape): string {
  const { Voters, Answering, Spare } = known.Servers
  if (Voters === 0) return 'It has not found a cluster yet.'
  const away = absence(known)
  if (away === undefined)
    return `${capitalized(allOf(Voters, 'known server', ['answers', 'answer']))}: an election may be under way.`
  return Spare >= 0
    ? `${away}. The other ${Answering} should elect one within seconds.`
    : `${away}. A leader needs ${Answering - Spare} that run.`
}

/** ` for 3 hours`; '' for a time that is not known. */
export function sinceText(since: string, now: string): string {
  return since === '' ? '' : ` for ${ageText(Date.parse(now) - Date.parse(since))}`
}
