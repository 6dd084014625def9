/** What `status` says about the spread of the projects. None of it is a problem, so it sends no alert and leaves the exit status alone. */

import { textOf } from 'registry/client'
import { wrap } from 'registry/flags'
import { ownershipPrefix, parseOwnership, stoppedReason } from 'registry/ownership'
import { plannedWorkKey } from 'registry/planned-work'
import { memoryText } from 'registry/size-text'
import { listOf } from 'rollcall-core/model/lists'
import { balancePlan } from '../../model/balance/balance-plan.ts'
import {
  type ClusterLoad,
  ownedBy,
  standingByOn,
  type TakeoverShortage,
  takeoverShortages,
} from '../../model/balance/cluster-load.ts'
import { readClusterLoad } from '../../resources/cluster-load.ts'
import type { Resources } from '../../resources/resources.ts'
import { handoverCommand } from './handover-target.ts'

/** Part of the output of `status --format json`. */
export interface BalanceReport {
  /** A sentence for each standby that lacks the memory for a takeover. */
  MemoryWarnings: string[]
  /** What is uneven; '' if no command helps. */
  Advice: string
  /** To be run in this order. */
  Commands: string[]
}

/** Never fails. Undefined if there is nothing to say, or while the hosts of the projects are changing. */
export async function balanceReport(resources: Resources, project?: string): Promise<BalanceReport | undefined> {
  try {
    return await readReport(resources, project)
  } catch {
    // `status` reports a registry that does not respond.
    return undefined
  }
}

export function balanceLines(report: BalanceReport | undefined, width: number): string[] {
  const { MemoryWarnings = [], Advice = '', Commands = [] } = report ?? {}
  const sentences = [...MemoryWarnings.map((text) => `Warning: ${text}`), ...(Advice ? [Advice] : [])]
  return [...sentences.flatMap((text) => wrap(text, width, '').split('\n')), ...Commands.map((each) => `  ${each}`)]
}

async function readReport(resources: Resources, project: string | undefined): Promise<BalanceReport | undefined> {
  const { value: pairs } = await resources.registry.kv.list(ownershipPrefix, { stale: true })
  if (pairs.length === 0 || pairs.some(({ Key }) => Key === plannedWorkKey)) return undefined
  const load = await readClusterLoad(resources)
  if (!load.isComplete) return undefined
  const units = pairs.flatMap((pair) => {
    const ownership = parseOwnership(textOf(pair))
    return ownership?.owner ? { ...ownership, project: pair.Key.slice(ownershipPrefix.length).split('/')[0] } : []
  })
  const MemoryWarnings = takeoverShortages(load.hosts, load.units)
    .filter(({ projects }) => project === undefined || projects.includes(project))
    .map(shortageText)
  const isSettled = units.every(({ isArmed, reason }) => isArmed || reason === stoppedReason)
  // A project whose services are all stopped cannot be handed over.
  for (const each of load.projects)
    if (!units.some((unit) => unit.project === each.project && unit.isArmed)) each.binding = 'unknown'
  const advice = isSettled && project === undefined ? adviceFor(load) : { Advice: '', Commands: [] }
  return MemoryWarnings.length + advice.Commands.length > 0 ? { MemoryWarnings, ...advice } : undefined
}

export const shortageText = ({ owner, standby, projects, memory, memoryFree }: TakeoverShortage): string =>
  `${standby} has ${memoryText(memoryFree)} of memory free, but needs ${memoryText(memory)} to take ${listOf(projects)} over from ${owner}.`

function adviceFor(load: ClusterLoad): Omit<BalanceReport, 'MemoryWarnings'> {
  const steps = balancePlan(load)
  const Commands = steps.map((step) =>
    step.kind === 'handover' ? handoverCommand(step.project, step.host) : 'docker rollcall protect',
  )
  const counts = (select: typeof ownedBy): string =>
    load.hosts
      .map(({ name }) => `${name} ${select(load.projects, name).length}`)
      .sort()
      .join(', ')
  if (steps.some(({ kind }) => kind === 'handover'))
    return { Advice: `The projects are spread unevenly (${counts(ownedBy)}). To even them out, run:`, Commands }
  if (steps.length > 0)
    return {
      Advice: `Other hosts have more room for standbys (${counts(standingByOn)}). To use that room, run:`,
      Commands,
    }
  return { Advice: '', Commands }
}
