/**
 * `status`: one screen about the cluster, in the words and the order of the web page. A few hosts and services are all
 * listed; where there are many, the healthy ones are only counted.
 */

import { overviewLines, projectCells, projectHeads } from '../../api/overview-text.ts'
import type { ClusterStatusShape, HostStatusShape } from '../../api/shapes.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import {
  healthLabel,
  remainingToleranceText,
  roleLabel,
  serversText,
  toleranceSentence,
} from '../../diagnosis/labels.ts'
import { wrap } from '../../formats/flags.ts'
import { ageText } from '../../lib/age.ts'
import { count } from '../../lib/counts.ts'
import type { TextStyle } from '../colour.ts'
import { defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { absence, failureTolerance, leaderlessNote } from '../known-servers.ts'
import { unservedReason, unservedTitle } from '../unserved-agent.ts'
import { problemLines } from './shared/problem-lines.ts'
import { markedStatus } from './shared/project-table.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'
import { namedColumns, serviceTable, tones } from './shared/service-table.ts'

/** Up to this many hosts or services are all listed. */
const allMax = { hosts: 12, projects: 20, services: 15 }
/** In longer lists, at most this many unhealthy ones are shown. */
const unwellMax = 10
const width = 78
const eventsMin = 2
const blankLine = 1

/** The summary without its sentence about fault tolerance, which `serverLines` repeats. */
const shortSummary = ({ Summary, Servers }: ClusterStatusShape): string =>
  Summary.replace(` ${toleranceSentence(Servers.Spare)}`, '')

export const status = defineCommand({
  usage: 'status [options]',
  takesNoArguments: true,
  help: `Shows the cluster's problems, projects, hosts, services and recent events. Each problem is followed by the command to run next.
With projects, first shows whether the sites are up, what the loss of each host would stop, and how old the backups are.
The agent responds from its local state, so this command also works without a leader.
Exits with status 2 if a problem needs attention, or with status 1 if the status cannot be determined.
Single points of failure, data without backups, and warnings about ports on a public address do not change the exit status.

    $ registry status || send-alert`,
  errorPrefix: 'Error reading the status',
  reportsHiddenRows: true,
  flags: [datacenterFlag, formatFlag],
  async run(call) {
    const { client, out, err, style, screenHeight = Number.POSITIVE_INFINITY } = call
    const found = await rollcallOnly(client.operator.status()).catch((error) => {
      const reason = unservedReason(error)
      if (reason === undefined) throw error
      return reason
    })
    if (typeof found === 'string') {
      if (printedAsJson(call, unservedStatus(found))) return 2
      for (const line of [style.out.strong(unservedTitle), ...wrap(found, width, '').split('\n')]) out(line)
      return 2
    }
    const exitCode = exitCodeOf(found)
    if (printedAsJson(call, found)) return exitCode
    const answers = overviewLines(found, { marked: (status, text) => markedStatus(status, text, style.out) })
    const lines = [
      style.out.strong(found.Headline),
      ...wrap(shortSummary(found), width, '').split('\n'),
      ...(answers.length > 0 ? ['', ...answers, ''] : []),
      ...serverLines(found).flatMap((line) => wrap(line, width, '').split('\n')),
      ...found.Problems.flatMap((problem) => ['', ...problemLines(problem, style.out)]),
      ...(found.Warnings ?? []).flatMap((warning) => [
        '',
        ...problemLines({ ...warning, Title: `Warning: ${warning.Title}` }, style.out),
      ]),
      ...projectLines(found, style.out),
      ...(found.Hosts.length > 0 ? ['', ...hostLines(found.Hosts, style.out)] : []),
    ]
    // The prompt comes back below them, and the headline stays on the screen.
    const room = screenHeight - 1 - lines.length
    lines.push(...serviceLines(found, room - blankLine - eventsMin, style.out))
    const eventsMax = Math.max(eventsMin, screenHeight - 1 - lines.length - blankLine)
    // Only a screen needs each event on one line.
    lines.push(
      ...eventLines(found, eventsMax, call.screenHeight === undefined ? Number.POSITIVE_INFINITY : width, style.out),
    )
    for (const line of lines) out(line)
    const note = isRefused(found) ? undefined : leaderlessNote(found)
    if (note !== undefined) err(['', note])
    return exitCode
  },
})

/** The fields of a status that are known without a server. */
function unservedStatus(reason: string): Partial<ClusterStatusShape> {
  const Next = { Label: '', Page: '', Command: 'registry doctor', Node: '' }
  const Problems = [{ ID: 'no-server', Status: 'critical' as const, Title: unservedTitle, Detail: reason, Next }]
  return { Headline: unservedTitle, Summary: reason, Leader: null, Problems, Hosts: [], Services: [], Events: [] }
}

/** A token that may see no host or no service must not make a script believe that all is well. */
function exitCodeOf({
  Problems,
  Hosts,
  Services,
  Projects = [],
  ResultsFilteredByACLs,
}: ClusterStatusShape): 0 | 1 | 2 {
  if (Problems.length > 0) return 2
  return ResultsFilteredByACLs && (Hosts.length === 0 || Services.length + Projects.length === 0) ? 1 : 0
}

/** The servers only seem to be away to an agent that they do not let in. */
const isRefused = ({ Leader, Servers, Problems }: ClusterStatusShape): boolean =>
  (Leader === null || Servers.Spare < 0) && Problems.some(({ ID }) => ID.startsWith('refused-'))

/** The leader, and how many servers can fail without a loss of quorum. */
function serverLines(found: ClusterStatusShape): string[] {
  const { Leader, Servers, Time } = found
  const { Voters, Spare, NonVoting } = Servers
  const elected = Leader?.Since ? ` (elected ${ageText(Date.parse(Time) - Date.parse(Leader.Since))} ago)` : ''
  const leader = Leader === null ? 'There is no leader.' : `Leader: ${Leader.Node || Leader.Address}${elected}.`
  if (Voters === 0 || isRefused(found)) return [leader]
  const unreachable = absence(found)
  if (unreachable === undefined) {
    return [`${leader} ${serversText(Voters, NonVoting)}; ${failureTolerance(Servers)}.`]
  }
  return [`${leader} ${unreachable}.`, ...(Spare < 0 ? [] : [`The cluster ${remainingToleranceText(Spare)}.`])]
}

/** All rows, or those that are not well and how many others there are. */
function collapsed<Row>(
  rows: readonly Row[],
  max: number,
  isWell: (row: Row) => boolean,
): { shown: Row[]; rest: number } {
  const shown = rows.length <= max ? [...rows] : rows.filter((row) => !isWell(row)).slice(0, unwellMax)
  return { shown, rest: rows.length - shown.length }
}

function projectLines({ Overview, Time }: ClusterStatusShape, style: TextStyle): string[] {
  if (Overview?.Projects === undefined) return []
  const isWell = ({ Status }: { Status: string }) => Status === 'passing' || Status === ''
  const { shown, rest } = collapsed(Overview.Projects, allMax.projects, isWell)
  const rows = shown.map((each) => projectCells({ ...each, Text: markedStatus(each.Status, each.Text, style) }, Time))
  return [
    '',
    ...(rows.length === 0 ? [] : namedColumns([projectHeads, ...rows])),
    ...restLines(rest, 'project', Overview.Projects.filter(isWell).length, 'registry projects'),
  ]
}

function hostLines(hosts: readonly HostStatusShape[], { health }: TextStyle): string[] {
  const isWell = ({ Status }: HostStatusShape) => Status === 'passing'
  const { shown, rest } = collapsed(hosts, allMax.hosts, isWell)
  const rows = shown.map(({ Name, Address, Role, Witness, Status, Health, Instances, Answering }) => [
    ...[Name, Address, roleLabel(Role, Witness), health(tones[Status], healthLabel(Health))],
    Answering === Instances ? String(Instances) : `${Answering} of ${Instances} healthy`,
  ])
  const table = rows.length === 0 ? [] : namedColumns([['Host', 'Address', 'Role', 'Health', 'Instances'], ...rows])
  return [...table, ...restLines(rest, 'host', hosts.filter(isWell).length, 'registry members -health')]
}

/** @param room in lines */
function serviceLines({ Services }: ClusterStatusShape, room: number, style: TextStyle): string[] {
  if (Services.length === 0) return []
  const isWell = ({ Status }: { Status: string }) => Status === 'passing'
  const { shown, rest } = collapsed(Services, Math.min(allMax.services, room - blankLine - 1), isWell)
  const table = shown.length === 0 ? [] : namedColumns(serviceTable(shown, style))
  return ['', ...table, ...restLines(rest, 'service', Services.filter(isWell).length, 'registry services')]
}

function restLines(rest: number, what: string, well: number, command: string): string[] {
  if (rest === 0) return []
  const unwell = rest - well
  const others = unwell === 0 ? '' : `; ${unwell} more ${unwell === 1 ? 'is' : 'are'} unhealthy`
  return [`${count(well, what)} ${well === 1 ? 'is' : 'are'} healthy${others}. To list them all, run "${command}".`]
}

function eventLines({ Events, Time }: ClusterStatusShape, max: number, lineMax: number, { soft }: TextStyle): string[] {
  const now = Date.parse(Time)
  const rows = Events.slice(0, max).map((event) => [`${ageText(now - Date.parse(event.Time))} ago`, event.Text])
  const ageWidth = Math.max(0, ...rows.map(([age = '']) => age.length))
  const lines = rows.map(
    ([age = '', text = '']) => `${soft(age.padEnd(ageWidth))}  ${shortened(text, lineMax - ageWidth)}`,
  )
  return lines.length === 0 ? [] : ['', ...lines]
}

const shortened = (text: string, max: number) => (text.length > max ? `${[...text].slice(0, max - 1).join('')}…` : text)
