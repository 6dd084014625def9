/** Why instances of a service are unhealthy: each reason once, however many instances have it, with the next step. */
import { containerNotices } from '../../../api/container-meta.ts'
import { eventTone } from '../../../diagnosis/event-sentence.ts'
import { type Health, healthOf, maintenanceReason, quotedCheck } from '../../../diagnosis/health.ts'
import { hostLink } from '../../../diagnosis/links.ts'
import { outputLine } from '../../../diagnosis/output-line.ts'
import { endOf } from '../../../diagnosis/problems/container-problems.ts'
import { count, shortened } from '../../../lib/counts.ts'
import type { Check, ClusterEvent, Instance } from '../../../model.ts'
import type { NoticeList } from '../../../store/notices.ts'
import { caseFolded } from '../../../store/table.ts'
import { type Content, type Html, html } from '../../html.ts'
import { mark } from '../../parts/marks.ts'
import { containerCommands, containerOf } from './container-commands.ts'

/** At most this many reasons are listed; the table has all instances. */
const reasonsMax = 5
const hostsMax = 3

/** Undefined if all are healthy. @param notices the notices of all hosts; they report crashed containers */
export function reasons(
  name: string,
  instances: readonly Instance[],
  notices: readonly NoticeList[],
): Html | undefined {
  const unwell = instances.flatMap((instance) => {
    const health = healthOf(instance.checks)
    return health.cause === undefined ? [] : { instance, health, ...wordsOf(health, health.cause) }
  })
  const groups = [...Map.groupBy(unwell, ({ reason, source }) => `${reason}\0${source}`).values()]
  const items = groups
    .sort(
      (one, other) =>
        Number(other[0]?.health.tone === 'bad') - Number(one[0]?.health.tone === 'bad') || other.length - one.length,
    )
    .map((group) => {
      const { health, reason, source } = group[0] as (typeof unwell)[number]
      const hosts = [...new Set(group.map(({ instance }) => instance.node.name))]
      const locations = [
        hosts.slice(0, hostsMax).map((host, at) => [at > 0 && ', ', hostLink(host)]),
        hosts.length > hostsMax && ` and ${hosts.length - hostsMax} more`,
      ]
      // A container's log does not tell what is wrong with its host, or why somebody took it out.
      const own = health.cause?.serviceId === '' || health.word === 'in maintenance' ? [] : group
      const commands = [...Map.groupBy(own, ({ instance }) => containerOf(instance.service))]
        .slice(0, hostsMax)
        .map(([container, same]) =>
          containerCommands(container, shortened([...new Set(same.map(({ instance }) => instance.node.name))])),
        )
      return item(
        health,
        `${count(group.length, 'instance')}: ${reason}`,
        html`<p>${source} ${locations}.</p>${commands}`,
      )
    })
  const all = [...crashes(name, notices, instances.length === 0), ...items]
  if (all.length === 0) return undefined
  return html`<ul class="problems">${all.slice(0, reasonsMax)}${all.length > reasonsMax && html`<li><span></span><p>And ${count(all.length - reasonsMax, 'more reason')}.</p></li>`}</ul>`
}

const item = ({ tone }: Pick<Health, 'tone'>, title: string, rest: Content) =>
  html`<li>${mark(tone)}<div><strong>${title}</strong>${rest}</div></li>`

/** `source` goes on with the hosts. */
function wordsOf({ word }: Health, check: Check): { reason: string; source: string } {
  if (word === 'host silent') return { reason: 'host unreachable', source: 'No response from' }
  if (word === 'stopping') return { reason: 'being stopped', source: 'On' }
  if (word === 'starting') return { reason: 'waiting for the first health check', source: 'On' }
  const isOfHost = check.serviceId === ''
  if (word === 'in maintenance') {
    const why = outputLine(maintenanceReason(check))
    return {
      reason: `in maintenance mode${why && ` (${why})`}`,
      source: isOfHost ? 'Maintenance mode is enabled for the whole of' : 'On',
    }
  }
  const verdict = word === 'warning' ? 'has a warning' : `is ${word}`
  const source = `The ${isOfHost ? "host's " : ''}check ${quotedCheck(check)} ${verdict} on`
  return { reason: gist(check.output) || 'the check has no output', source }
}

/** As for problems, one crash does not count while the service has another instance. */
function crashes(name: string, lists: readonly NoticeList[], isGone: boolean): Html[] {
  return lists.flatMap(({ node, notices }) =>
    notices
      .filter((notice) => isCrashNotice(notice) && caseFolded(notice.service) === caseFolded(name))
      .filter(({ kind }) => isGone || kind === containerNotices.crashLoop)
      .map((notice) => {
        const again = notice.kind === containerNotices.crashLoop ? ' and keeps restarting' : ''
        return item(
          { tone: isGone ? 'bad' : 'warn' },
          `The container ${notice.subject} ${endOf(notice)}${again}`,
          containerCommands(notice.subject, node),
        )
      }),
  )
}

export const isCrashNotice = ({ kind }: { kind: string }) =>
  kind === containerNotices.crash || kind === containerNotices.crashLoop

/** The beginning of a probe's output, which names the instance's address. */
const target =
  /^(?:[A-Z][a-z]+ "[^"]*": |HTTP [A-Z]+ \S+: |TCP connect \S+: |(?:dial|read|write) (?:tcp|udp) \S+: |connect: |read: )+/

/** A check's output without the address: `connection refused`. */
function gist(output: string): string {
  return outputLine(output.replace(target, '')).replace(/ Output:$/, '')
}

/** Shortens the cause of each failure to its gist, and omits a gist that repeats the previous one. */
export function withShortCauses(events: readonly ClusterEvent[]): ClusterEvent[] {
  let last = ''
  return events.map((event) => {
    if (event.kind !== 'check-changed' || eventTone(event) !== 'bad') return event
    const [before, cause] = [last, gist(event.cause)]
    last = cause
    return { ...event, cause: cause !== '' && cause === before ? 'same reason' : cause }
  })
}
