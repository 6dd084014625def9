/** Finds the mistakes in a Compose file that would keep a job from running on its schedule. Pure. */
import { scheduleLabel } from 'registry/container-reports'
import { nearestWord } from 'registry/nearest-word'
import { messageOf } from 'rollcall-core/model/errors'
import { hasSchedule, timezoneLabel } from 'rollcall-core/model/jobs/job-labels'
import { defaultTimezone, Schedule } from 'rollcall-core/model/jobs/schedule'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'

export function scheduleFaults({ services }: ComposeProject, name: string): string[] {
  const service = services[name] ?? {}
  const faults = Object.entries(service.labels ?? {}).flatMap(([label, value]) => {
    const meant = meantScheduleLabel(label)
    const key = `services.${name}.labels.${label}`
    if (meant === undefined) return []
    if (meant !== label) return `${key} is not a label of Rollcall. Use ${meant}.`
    if (!hasSchedule(service.labels)) return `${key} has no effect without the label ${scheduleLabel}.`
    const fault = label === scheduleLabel ? expressionFault(value) : timezoneFault(value)
    return fault ? `${key} is ${JSON.stringify(value)}; ${fault}.` : []
  })
  if (!hasSchedule(service.labels)) return faults
  if (replicaCountOf(service) > 1 || service.deploy?.mode === 'global')
    faults.push(`${name} has a schedule, and runs once in the cluster. Remove its replicas or "mode: global".`)
  for (const hook of ['pre_start', 'post_start', 'pre_stop'] as const)
    if (service[hook]?.length)
      faults.push(`${name} has a schedule, but only Compose can run ${hook}. Move the hook into the service's command.`)
  for (const [other, { depends_on = {} }] of Object.entries(services))
    if (Object.hasOwn(depends_on, name))
      faults.push(`${other} depends on ${name}, which runs only on its schedule. Remove the dependency.`)
  return faults
}

/** The schedules that are valid, but that probably do not run when their author expects. */
export function* scheduleWarnings({ services }: ComposeProject, name: string): Generator<string> {
  const service = services[name]
  const expression = service?.labels?.[scheduleLabel]
  if (expression === undefined || expressionFault(expression)) return
  if (replicaCountOf(service) === 0)
    yield `${name} has a schedule, but never runs, because it has 0 replicas. Remove deploy.replicas or scale; a job starts only on its schedule.`
  const [minute, hour, day = '*', month, weekday = '*'] = expression.trim().split(/\s+/)
  if (/^[*?]$/.test(day) || /^([*?]$|\+)/.test(weekday)) return
  const both = [minute, hour, day, month, `+${weekday}`].join(' ')
  yield `services.${name}.labels.${scheduleLabel} restricts both the day (${day}) and the weekday (${weekday}), so ${name} runs whenever either field matches. To require both, write "${both}".`
}

/** The label of schedules that a label is, or that its author probably meant. */
export function meantScheduleLabel(label: string): string | undefined {
  const letters = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '')
  if (/^rollcall.*(tz|zone)$/i.test(label)) return timezoneLabel
  if (/^rollcall(cron|crontab|jobschedule)$/.test(letters(label))) return scheduleLabel
  return [scheduleLabel, timezoneLabel].find((each) => nearestWord(letters(label), [letters(each)]))
}

function expressionFault(expression: string): string | undefined {
  const [, timezone, fields] = /^\s*(?:CRON_)?TZ=["']?([\w/+-]+)["']?\s+(.+)/is.exec(expression) ?? []
  if (fields !== undefined)
    return `expected no time zone in the expression. Write ${JSON.stringify(fields.trim())}, and add the label ${timezoneLabel}: ${timezone}`
  const expected =
    'expected five cron fields (minute, hour, day, month, weekday), such as "30 3 * * *", or a name such as "@daily"'
  try {
    return void new Schedule(expression, defaultTimezone).next(0)
  } catch (error) {
    const cause = messageOf(error).replace(/^CronPattern: |\.$/g, '')
    return expression.trim().split(/\s+/).length === 5 ? `${expected} (${cause})` : expected
  }
}

function timezoneFault(timeZone: string): string | undefined {
  // Intl takes BST for Bangladesh, and EST for a zone without daylight saving time.
  if (/^(?!UTC|GMT|[CEW]ET)[a-z]{3}$/i.test(timeZone))
    return 'expected the name of a time zone, such as Europe/London, because an abbreviation can be ambiguous'
  try {
    return void new Intl.DateTimeFormat('en', { timeZone })
  } catch {
    const example = nearestWord(timeZone, Intl.supportedValuesOf('timeZone')) ?? 'Europe/Berlin'
    return `expected the name of a time zone, such as ${example}`
  }
}
