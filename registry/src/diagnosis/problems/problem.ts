/**
 * One thing that needs attention: what is wrong, where, since when, what follows, and what to type. The page, `registry
 * status`, `registry doctor` and messages show it, and know nothing about any single problem.
 */
import { outcomeSentence } from '../../api/problem-text.ts'
import type { ProblemTopic, ProjectOutcomeShape } from '../../api/shapes.ts'
import type { Millis, NodeName, ServiceName } from '../../model.ts'
import type { Phrase } from '../phrase.ts'

export interface Problem {
  /** Stays the same as long as the problem lasts, and in every build: agents store the ids that they have reported. */
  id: string
  /** The id under which notifications report the problem, if it is the last stage of another problem. */
  continues?: string
  topic: ProblemTopic
  tone: 'warn' | 'bad'
  /** The host that has the problem, if it is one. */
  host?: NodeName | undefined
  /** The service that has the problem, if it is one. */
  service?: ServiceName
  /** The multi-host project that has the problem, if it is one. */
  project?: string
  /** The projects that a host's shortage affects. */
  affectedProjects?: readonly string[]
  /** The website that no visitor can use, if the problem is that outage. */
  downSite?: string
  /** When the problem began by the wall clock, if that is known. */
  since?: Millis | undefined
  /** A sentence without a full stop. */
  title: Phrase
  /** Cause and consequence. */
  detail: Phrase
  next: NextStep
  /** The single problems, if this one stands for several. */
  parts?: () => Problem[]
  /** If this host is lost or hands its services over, the problem becomes one of the `consequences` of that event. */
  lostHost?: NodeName | undefined
  /** The part of `detail` that is still shown then. */
  brief?: Phrase
  /** Replaces `title` then. Problems with the same words share a sentence. */
  sharedTitle?: { subject: string; one: string; many: string }
  /** Notifications report the problem separately even then. */
  hasOwnAlert?: true
  /** The problems that follow from this problem. */
  consequences?: readonly Problem[]
  /** The consequences that notifications report separately. */
  alerts?: readonly Problem[]
  /** For a lost host or its takeovers, the table of the projects, which follows `detail`. */
  projects?: readonly ProjectOutcomeShape[]
  /** The problem tells of an event that is over, and says nothing about the present state of its project. */
  isPast?: true
  /** Replaces the headline of the cluster. */
  headline?: string
}

export interface NextStep {
  /** The page that shows the cause, or where something can be done about it. */
  address: string
  /** The text of the link to that page. */
  label: string
  /** The counterpart of the page for a shell. Default: a command that shows the members. */
  command?: string
  /** The host on which the command has to run. Default: any. */
  on?: NodeName
}

/** Up to this many problems of a kind have rows of their own; more are folded into one row. */
export const rowsMax = 4

/** @param collapsed makes one problem of all */
export function collapseAbove<Item>(
  items: readonly Item[],
  each: (item: Item) => Problem,
  collapsed: (items: readonly Item[]) => Problem,
): Problem[] {
  return items.length > rowsMax ? [{ ...collapsed(items), parts: () => items.map(each) }] : items.map(each)
}

/** The rows of the problem's table as sentences. */
export const projectSentences = ({ projects = [] }: Problem): string[] => projects.map(outcomeSentence)

export const downSites = (problems: readonly Problem[]): string[] =>
  problems
    .flatMap((each) => each.consequences ?? each)
    .flatMap((each) => (each.id === 'sites' && each.parts?.()) || each)
    .flatMap(({ downSite }) => downSite ?? [])
