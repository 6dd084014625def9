/** The three answers of the overview as lines for a terminal, for `registry status` and `docker rollcall status`. Pure. */
import { wrap } from '../formats/flags.ts'
import { parseRfc3339 } from '../formats/go-time.ts'
import { ageText } from '../lib/age.ts'
import { shortened } from '../lib/counts.ts'
import { oneLine } from '../lib/one-line.ts'
import {
  type Answer,
  backupsAnswer,
  lossAnswer,
  otherProjectCaveats,
  projectOverview,
  shownLosses,
  sitesAnswer,
  survivalAdvice,
  survivalAnswer,
  survivalCaveats,
  worstFirst,
} from './overview.ts'
import type { ClusterStatusShape } from './shapes.ts'

interface OverviewOptions {
  /** Limits the answers to this project, and lists all of its rows. */
  project?: string | undefined
  /** Adds a mark or a colour to an answer. */
  marked?: (status: Answer['Status'], text: string) => string
}

const indent = ' '.repeat(11)
const width = 78 - indent.length
const rowsMax = 5

/** Empty for a cluster without projects, and for the status of an older agent. Control characters are escaped. */
export function overviewLines(
  { Overview, Time }: Pick<ClusterStatusShape, 'Overview' | 'Time'>,
  { project, marked = (_, text) => text }: OverviewOptions = {},
): string[] {
  if (Overview === undefined) return []
  const overview = project === undefined ? Overview : projectOverview(Overview, project)
  const ago = (at = ''): string => at && ` ${ageText((parseRfc3339(Time) ?? 0) - (parseRfc3339(at) ?? 0))} ago`
  const section = (title: string, { Status, Text }: Answer, rows: string[], notes: string[] = []): string[] => {
    const shown = project === undefined && rows.length > rowsMax + 1 ? rows.slice(0, rowsMax) : rows
    const rest = shown.length < rows.length ? [`and ${rows.length - shown.length} more`] : []
    return [
      `${title.padEnd(indent.length)}${marked(Status, oneLine(Text))}`,
      ...[...shown, ...rest, ...notes].flatMap((row) =>
        wrap(oneLine(row), width - 2, `${indent}  `)
          .slice(2)
          .split('\n'),
      ),
    ]
  }
  const losses = worstFirst(shownLosses(overview).map((loss) => ({ ...loss, ...lossAnswer(loss) })))
  const reasons = [...new Set(losses.flatMap(({ Reasons }) => Reasons))].map((reason) => {
    const hosts = losses.flatMap(({ Host, Reasons }) => (Reasons.includes(reason) ? Host : []))
    return `Without ${shortened(hosts).replace(' and ', ' or ')}, ${reason}.`
  })
  const backups = backupsAnswer(overview)
  const { Takeovers = [] } = overview
  const commands = Takeovers.flatMap(({ Command }) =>
    Command ? oneLine(`To take over at once, run "${Command}".`) : [],
  )
  return [
    ...(commands.length > 0 ? [...commands, ''] : []),
    ...section(
      'Sites',
      sitesAnswer(overview),
      worstFirst(overview.Sites).map(({ URL, Text }) => `${URL}: ${Text}`),
    ),
    ...section('Host loss', survivalAnswer(overview), reasons, [
      ...survivalAdvice(overview),
      ...survivalCaveats(overview)
        .concat(project === undefined ? [] : otherProjectCaveats(Overview, project))
        .map((each) => `${each}.`),
    ]),
    ...section(
      'Backups',
      { ...backups, Text: `${backups.Text}${ago(backups.At)}` },
      worstFirst(overview.Backups).map(({ Service, At, Text }) => `${Service}:${At && `${ago(At)},`} ${Text}`),
    ),
  ]
}
