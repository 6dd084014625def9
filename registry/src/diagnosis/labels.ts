/** The text that people see for health, roles and fault tolerance. The values behind it are part of the API, and never change. */
import { count } from '../lib/counts.ts'

const healthLabels: ReadonlyMap<string, string> = new Map([
  ['passing', 'healthy'],
  ['well', 'healthy'],
  ['critical', 'unhealthy'],
  ['host silent', 'unreachable'],
  ['runs, not checked', 'no health check'],
])

/** The text that people see for a `Health.word`, or for the health of a member. */
export const healthLabel = (word: string): string => healthLabels.get(word) ?? word

/** The text that people see for a `HostState.role`. */
export const roleLabel = (role: string, isWitness = false): string =>
  isWitness ? 'witness' : role === 'agent' ? 'client' : role

/** `can tolerate 1 server failure` @param spare how many more servers can fail without a loss of quorum */
export const toleranceText = (spare: number): string =>
  spare > 0 ? `can tolerate ${count(spare, 'server failure')}` : 'cannot tolerate a server failure'

export const toleranceSentence = (spare: number): string => `The cluster ${toleranceText(spare)}.`

/** As `toleranceText`, for a cluster in which a server has already failed. */
export const remainingToleranceText = (spare: number): string =>
  spare > 0 ? `can tolerate ${count(spare, 'more failure')}` : 'cannot tolerate another failure'

/** The noun for a server that counts toward the quorum. A cluster without non-voting servers needs no distinction. */
export const voterNoun = (nonVoting: readonly unknown[] = []): string => (nonVoting.length > 0 ? 'voter' : 'server')

/** `3 servers`, or `1 voter and 2 non-voting servers` */
export const serversText = (voters: number, nonVoting: readonly unknown[] = []): string =>
  nonVoting.length > 0
    ? `${count(voters, 'voter')} and ${count(nonVoting.length, 'non-voting server')}`
    : count(voters, 'server')
