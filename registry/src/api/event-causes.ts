/**
 * Interprets the causes of events. The store's wording (`store/state-changes.ts`) is replicated state and cannot change, and the event log
 * keeps every cause in the words in which it was written. Other code calls these functions instead of matching the text.
 */
import { parseRfc3339, rfc3339Time } from '../formats/go-time.ts'
import type { ClusterEventKind, Millis } from '../model.ts'
import { notAnsweredYetOutput } from './container-meta.ts'

interface WithCause {
  cause: string
}

/** Whether a container exited with an error. Containers that were told to stop exit with 0, 130 or 143. */
export const isCrash = ({ cause }: WithCause): boolean => /exited with code (?!(?:0|130|143)\b)\d/.test(cause)

/** Whether an instance moved to this service from a service of another name. */
export const isRename = ({ cause }: WithCause): boolean => /(?:^|; )it was /.test(cause)

/** Whether instances were deregistered because their host left. */
export const removedInstances = ({ cause }: WithCause): boolean => cause.endsWith('deregistered with it')

/** A time without a leader counts as an outage if it is longer than this. Elections are shorter. */
export const outageMin: Millis = 10_000

const outagePrefix = 'last known leader at '

/** The cause of a `server-outage` event. */
export const outageCause = (start: Millis): string => outagePrefix + rfc3339Time(start)

/** When the outage of a `server-outage` event began, at the earliest. */
export const outageStart = ({ cause, since }: WithCause & { since: Millis }): Millis =>
  parseRfc3339(cause.slice(outagePrefix.length)) ?? since

/** The API call that `http/endpoints/catalog/write-cause.ts` records when a client gives no reason. */
const call = /^(?:PUT|POST|DELETE) \/v1\/(\w+)\S*(?=$|;| from )/
/** The private network check's output for a host that it reaches; the end may be cut off. */
const reachedHost = /\S+ \([\d./]+\) at \S+ since .*?(?: sent|…$)/g

/** Causes that agents write as a whole. Only an exact match is translated. */
const wholeCauses: ReadonlyMap<string, string> = new Map([
  ['its agent does not have it', 'not registered with its agent'],
  ['its agent still has it', 'still registered with its agent'],
  ["it is not in its agent's configuration any more", "removed from the agent's configuration"],
  ["its agent's configuration defines it", "defined in the agent's configuration"],
  [
    'it fails its check, and no token of it may write that',
    'its check is failing, and its token cannot update the check',
  ],
  ['the registrator ends, and takes its services along', 'the registrator stopped and deregistered its services'],
])

type Translation = readonly [stored: RegExp, shown: string]

const replacedAgent: Translation = [
  /^another agent has its name: the host came back with an empty disk, or another one took the name/,
  'another agent has the same name: the host came back with an empty disk, or another host took the name',
]
const arrival: Translation = [/^its agent answers at (\S+)$/, 'its agent is reachable at $1']
const containerRuns: Translation = [/^(container \S+ \(\S+\)) runs(?=$|; )/, '$1 is running']
const noGrants: Translation = [/(?<=^|; )without any policy$/, 'no policies']
const formerUsers: Translation = [/(?<=^|; )(\d+ (?:token|role)s?(?: and \d+ roles?)?) had it$/, 'was used by $1']

/**
 * Translations by kind of event. A cause can start with a user's reason (`?reason=`), and the store appends its own words after `; `.
 * Each pattern is therefore anchored to the place where agents write those words.
 */
const translations: Readonly<Partial<Record<ClusterEventKind, readonly Translation[]>>> = {
  'service-registered': [containerRuns],
  'service-changed': [
    containerRuns,
    // At the start of a longer cause, "it was slow" could be a user's reason.
    [/^it was ([^\s;]+)$/, 'renamed from $1'],
    [/(?<=; )it was ([^\s;]+)(?=$|; (?:new |no tags any more|other named ports))/, 'renamed from $1'],
    [/(?<=^|; )no tags any more(?=(?:; other named ports)?(?:; new settings)?$)/, 'all tags removed'],
    [/(?<=^|; )other named ports(?=(?:; new settings)?$)/, 'named ports changed'],
  ],
  'service-deregistered': [[/^(container \S+) does not offer it any more$/, '$1 no longer provides this service']],
  draining: [
    [/^(container \S+) was told to stop, and has all the time it wants to finish$/, '$1 is stopping, with no timeout'],
    [/^(container \S+) was told to stop, and has (\S+ s) to finish$/, '$1 is stopping, with a timeout of $2'],
  ],
  'member-joined': [arrival],
  'member-returned': [arrival],
  'member-failed': [replacedAgent, [/^no answer to (other agents|[^\s;]+)(?=$|; its )/, 'unreachable from $1']],
  'member-left': [
    replacedAgent,
    [/^it had failed, and was forced to leave(?=$|; \d)/, 'removed after it failed'],
    [/(?<=^|; )(\d+ instances?) deregistered with it$/, '$1 deregistered'],
  ],
  'leader-elected': [
    [/^the former leader /, 'the previous leader '],
    [/ was no longer heard as the leader(?=; )/, ' stopped sending heartbeats'],
    [/ handed over(?=; )/, ' transferred leadership'],
  ],
  'server-added': [[/^it votes once it has caught up$/, 'it becomes a voter after it catches up']],
  'server-removed': [[/^no agent has its id any more$/, 'no agent has its node ID']],
  'lock-lost': [
    [/(?<= ended: )it was not renewed in time$/, 'its TTL expired'],
    [/(?<= ended: )its check (.+) failed$/, 'health check $1 failed'],
  ],
  'token-created': [noGrants],
  'token-changed': [noGrants],
  'role-created': [noGrants],
  'role-changed': [noGrants],
  login: [noGrants],
  'policy-changed': [
    [/(?<=^|; )it was ([\w-]+)(?=(?:, new rules)?(?:, other datacenters)?$)/, 'renamed from $1'],
    [/(?<=^|[;,] )other datacenters$/, 'datacenters changed'],
  ],
  'policy-deleted': [formerUsers],
  'role-deleted': [formerUsers],
  'method-deleted': [formerUsers],
}

/** A stored cause as people see it. Users' reasons and the output of their checks are not reworded. */
export function describeCause(kind: string, cause: string): string {
  const ofKind = Object.hasOwn(translations, kind) ? translations[kind as ClusterEventKind] : undefined
  const known = kind.startsWith('service-') ? wholeCauses.get(cause) : undefined
  return (ofKind ?? [])
    .reduce((text, [stored, shown]) => text.replace(stored, shown), known ?? describeOutput(cause))
    .replace(call, (_, part) => (part === 'agent' ? 'requested through the API' : 'written to the catalog'))
    .replace(reachedHost, '')
    .trim()
}

/** A check's output as people see it. The stored text marks a phase of the container, so it cannot be reworded. */
export const describeOutput = (output: string): string =>
  output === notAnsweredYetOutput
    ? 'The port has not accepted a connection yet. The check takes effect after the first successful connection'
    : output
