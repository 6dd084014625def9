/** The three answers of the overview and its projects as lines for a terminal, for `registry status` and `docker rollcall status`. Pure. */
import { wrap } from '../formats/flags.ts'
import { parseRfc3339 } from '../formats/go-time.ts'
import { ageText } from '../lib/age.ts'
import { count, shortened } from '../lib/counts.ts'
import { oneLine } from '../lib/one-line.ts'
import {
  type Answer,
  type BacklogShape,
  backlogShapeText,
  backupsAnswer,
  type HostLossShape,
  hasManyProjects,
  lossAnswer,
  mirrorMethods,
  type OverviewShape,
  otherProjectCaveats,
  type ProjectLineShape,
  projectOverview,
  shownLosses,
  sitesAnswer,
  survivalAdvice,
  survivalAnswer,
  survivalCaveats,
  withoutTakeovers,
  worstFirst,
} from './overview.ts'
import { backupTestText } from './plugin/backup-tests.ts'
import { cloneText } from './plugin/clones.ts'
import type { ClusterStatusShape } from './shapes.ts'

interface OverviewOptions {
  /** Limits the answers to this project, and lists all of its rows. */
  project?: string | undefined
  /** Adds a mark or a colour to an answer. */
  marked?: (status: Answer['Status'], text: string) => string
}

const indent = ' '.repeat(11)
const widths = { answer: 100 - indent.length, row: 78 - indent.length }
const rowsMax = 5

/** Empty for a cluster without projects. Control characters are escaped. */
export function overviewLines(
  { Overview, Time }: Pick<ClusterStatusShape, 'Overview' | 'Time'>,
  { project, marked = (_, text) => text }: OverviewOptions = {},
): string[] {
  if (Overview === undefined) return []
  const overview = project === undefined ? Overview : projectOverview(Overview, project)
  const section = (title: string, { Status, Text }: Answer, rows: string[], notes: string[] = []): string[] => {
    const shown = project === undefined && rows.length > rowsMax + 1 ? rows.slice(0, rowsMax) : rows
    const rest = shown.length < rows.length ? [`and ${rows.length - shown.length} more`] : []
    const [answer = '', ...overflow] = wrap(oneLine(Text), widths.answer, '').split('\n')
    return [
      `${title.padEnd(indent.length)}${marked(Status, answer)}`,
      ...overflow.map((line) => indent + line),
      ...[...shown, ...rest, ...notes].flatMap((row) =>
        wrap(oneLine(row), widths.row - 2, `${indent}  `)
          .slice(2)
          .split('\n'),
      ),
    ]
  }
  const { Projects = [] } = overview
  const clones = Projects.flatMap(({ Name, Clone }) => (Clone ? `${Name}: ${cloneText(Clone)}` : []))
  const cloneAnswer: Answer = { Status: '', Text: count(clones.length, 'isolated clone') }
  const removal = `docker rollcall compose -p ${project ?? 'NAME'} down -v`
  const cloneLines =
    clones.length > 0
      ? [...section('Clones', cloneAnswer, clones, ['To delete a clone, run:']), `${indent}  ${removal}`]
      : []
  // The three answers do not count a clone.
  if (project !== undefined && clones.length > 0) return cloneLines
  const tests = testRows(Projects)
  const rows = hasManyProjects(overview) ? urgentRows(overview) : allRows(overview, Time)
  const backups = backupsAnswer(overview)
  const caveats = [
    ...survivalCaveats(overview),
    ...(project === undefined ? [] : otherProjectCaveats(Overview, project)),
  ]
  return [
    ...section('Sites', sitesAnswer(overview), rows.sites),
    ...section('Host loss', survivalAnswer(overview), rows.losses, [
      ...survivalAdvice(overview),
      ...[...mirrorMethods(overview), ...caveats].map((each) => `${each}.`),
    ]),
    ...section('Backups', { ...backups, Text: `${backups.Text} ${ago(backups.At, Time)}`.trim() }, rows.backups),
    ...(tests.length > 0
      ? section(
          'Tests',
          testsAnswer(tests),
          tests.map(({ Text }) => Text),
        )
      : []),
    ...cloneLines,
  ]
}

function testRows(projects: readonly ProjectLineShape[]): Answer[] {
  const rows = projects.flatMap(({ Name, BackupTests = [] }) =>
    BackupTests.map(
      (test): Answer => ({ Status: test.Failure ? 'critical' : 'passing', Text: backupTestText(Name, test) }),
    ),
  )
  return worstFirst(rows)
}

function testsAnswer(rows: readonly Answer[]): Answer {
  const failures = rows.filter(({ Status }) => Status === 'critical').length
  const subject = count(failures || rows.length, 'backup test has', 'backup tests have')
  return failures > 0
    ? { Status: 'critical', Text: `${subject} failed` }
    : { Status: 'passing', Text: `${subject} passed` }
}

const ago = (at: string | undefined, now: string): string =>
  at ? `${ageText((parseRfc3339(now) ?? 0) - (parseRfc3339(at) ?? 0))} ago` : ''

type Rows = Record<'sites' | 'losses' | 'backups', string[]>

function allRows(overview: OverviewShape, now: string): Rows {
  return {
    sites: worstFirst(overview.Sites).map(({ URL, Text }) => `${URL}: ${Text}`),
    losses: lossRows(shownLosses(overview)),
    backups: worstFirst(overview.Backups).map(
      ({ Service, At, Text }) => `${Service}: ${At && `${ago(At, now)}, `}${Text}`,
    ),
  }
}

/** The table of projects has the other facts. While a host is lost, its problem explains the answers. */
function urgentRows({ Sites, HostLosses, Backups, Takeovers = [] }: OverviewShape): Rows {
  if (Takeovers.length > 0 || HostLosses.some(({ Unreachable }) => Unreachable))
    return { sites: [], losses: [], backups: [] }
  return {
    sites: groupedRows(Sites, ({ Name }) => Name),
    losses: lossRows(HostLosses.map(withoutTakeovers)),
    backups: groupedRows(Backups, ({ Service }) => Service),
  }
}

/** The rows that need attention. Rows with the same text share a line. */
function groupedRows<Row extends Answer>(rows: readonly Row[], nameOf: (row: Row) => string): string[] {
  const urgent = worstFirst(rows).filter(({ Status }) => Status !== 'passing' && Status !== '')
  return [...Map.groupBy(urgent, ({ Text }) => Text)].map(([text, group]) => `${shortened(group.map(nameOf))}: ${text}`)
}

function lossRows(all: readonly HostLossShape[]): string[] {
  const losses = worstFirst(all.map((loss) => ({ ...loss, ...lossAnswer(loss) })))
  return [...new Set(losses.flatMap(({ Reasons }) => Reasons))].map((reason) => {
    const hosts = losses.flatMap(({ Host, Reasons }) => (Reasons.includes(reason) ? Host : []))
    return `Without ${shortened(hosts).replace(' and ', ' or ')}, ${reason}.`
  })
}

export const projectHeads = ['Project', 'State', 'Host', 'Standby', 'Possible loss', 'Newest backup']

/** The cells below `projectHeads`. @param now in RFC 3339 */
export function projectCells(project: ProjectLineShape, now: string): string[] {
  const { Name, Text, Hosts, PossibleLoss, BackupAt } = project
  const backup = BackupAt === undefined ? '' : ago(BackupAt, now) || 'none'
  return [Name, Text, hostsText(Hosts), standbyText(project), PossibleLoss, backup].map((cell) => cell || '-')
}

/** Such as `host1, host2` or `host1 +2`. */
export const hostsText = (hosts: readonly string[]): string =>
  hosts.length <= 2 ? hosts.join(', ') : `${hosts[0]} +${hosts.length - 1}`

/** '' for a project without failover. */
export function standbyText({ Standbys, StandbysReady, Backlog }: ProjectLineShape): string {
  if (Standbys.length === 0) return StandbysReady ? '' : 'none'
  return hostsText(Standbys) + readinessText(StandbysReady, Backlog)
}

/** Follows the name of a standby. '' for a standby that is ready and up to date. */
export function readinessText(isReady: boolean, backlog: BacklogShape | undefined): string {
  const notes = [...(isReady ? [] : ['not ready']), ...(backlog ? [backlogShapeText(backlog)] : [])]
  return notes.length === 0 ? '' : ` (${notes.join(': ')})`
}
