/** The rule for every row of day-two.test.ts: an outage is named, is not hidden while it lasts, and is notified once. */
import assert from 'node:assert/strict'
import { assertMentions, mentions } from '../../mentions.ts'
import { type HostName, names, until } from '../hosts.ts'
import { problemText, type Timeline } from './monitor.ts'
import { monitor, registry } from './site.ts'

/** The services and hosts that one problem must name. */
export type Culprit = [string, ...string[]]

/** Requests that fail for longer than this many milliseconds are an outage. */
const outageMin = 10_000
/** Failures that are further apart do not belong to one outage. */
const gapMax = 3000

const firstNaming = ({ statuses }: Timeline, culprit: Culprit): Timeline['statuses'][number] | undefined =>
  statuses.find(({ problems }) => problems.some((problem) => mentions(problemText(problem), ...culprit)))

/** The time of the last failed request that was part of an outage. */
function outageEnd({ failures }: Timeline): number | undefined {
  let [first, last, end] = [0, 0, undefined as number | undefined]
  for (const { at } of failures) {
    if (at - last > gapMax) first = at
    if (at - first > outageMin) end = at
    last = at
  }
  return end
}

/**
 * Runs a change, waits until all is well again, prints the figures, and applies the rule if there was an outage.
 * @param cutOff a host that may also deliver its own report of a missing leader, between its return and its first contact with the leader
 */
export async function observe(
  culprit: Culprit,
  change: (start: number) => Promise<unknown>,
  cutOff?: HostName,
): Promise<Timeline> {
  const start = Date.now()
  await change(start)
  await monitor.untilHealthy()
  const timeline = monitor.since(start)
  const { visits, failures, alerts } = timeline
  const named = firstNaming(timeline, culprit)
  const seconds = (time?: number): string => (time ? `${((time - start) / 1000).toFixed(1)} s` : '-')
  console.log(
    `      failed: ${failures.length} of ${visits.length}, from ${seconds(failures[0]?.at)} to ${seconds(failures.at(-1)?.at)};`,
    `named: ${seconds(named?.end)}; notified: ${alerts.map(({ at }) => seconds(at)).join(', ') || '-'}`,
  )
  const counted = alerts.filter(({ Agent, Problems }) => Agent !== cutOff || Problems.some(({ ID }) => ID !== 'leader'))
  assert.ok(counted.length <= 1, `expected one notification at most: ${JSON.stringify(alerts, null, 2)}`)
  const end = outageEnd(timeline)
  if (end !== undefined) assertNotHidden(timeline, named?.end ?? assert.fail(`no status named ${culprit}`), end)
  assert.equal(registry('host1', 'status').code, 0)
  return timeline
}

/** Like `untilNotified`, but first waits until the failures are an outage. */
export async function untilReported(start: number, culprit: Culprit, host: HostName = 'host1'): Promise<string> {
  await until('requests fail', () => outageEnd(monitor.since(start)))
  return untilNotified(start, culprit, host)
}

/** Asserts that the notification and `registry status` on that host each have one problem. @returns the problem's text in the status */
export async function untilNotified(start: number, culprit: Culprit, host: HostName = 'host1'): Promise<string> {
  const alert = await until('a notification', () => monitor.since(start).alerts[0])
  const { code, output } = registry(host, 'status -format=json')
  assert.equal(code, 2, output)
  for (const problems of [JSON.parse(output).Problems, alert.Problems]) {
    assert.equal(problems.length, 1, `expected one problem: ${JSON.stringify(problems, null, 2)}`)
    assertMentions(problemText(problems[0]), ...culprit)
  }
  return problemText(JSON.parse(output).Problems[0])
}

/** Once an agent has reported a problem, it must not be green again before the last request that fails. */
function assertNotHidden({ statuses }: Timeline, namedAt: number, lastFailure: number): void {
  const hidden = names.flatMap((name) => {
    const own = statuses.filter(({ host, at, end }) => host === name && at >= namedAt && end < lastFailure)
    const first = own.findIndex(({ problems }) => problems.length > 0)
    const green = own.slice(Math.max(first, 0)).find(({ problems }) => problems.length === 0)
    return green ? [`${name} was green ${lastFailure - green.end} ms before the last failed request`] : []
  })
  assert.deepEqual(hidden, [])
}
