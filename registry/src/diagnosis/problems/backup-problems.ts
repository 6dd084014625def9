/** Backups of this agent that fail, did not come when they should have, or pile up. */
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import { outputEnd } from '../output-line.ts'
import type { OwnFacts, UndeletedFile } from '../own-facts.ts'
import { phrase, time } from '../phrase.ts'
import type { Problem } from './problem.ts'

/** A backup may be this late before it is a problem: the cluster may be without a leader for a while. */
const delayMax: Millis = 3_600_000

export function backupProblems(agent: string, { backup, clock }: Pick<OwnFacts, 'backup' | 'clock'>): Problem[] {
  const state = backup?.()
  if (state === undefined) return []
  const { every, last, since, error, undeleted } = state
  const isOverdue = clock.wall() - (last ?? since) > every + Math.min(every, delayMax)
  if (!isOverdue && error === undefined) return undeleted === undefined ? [] : [pilingUp(agent, undeleted)]
  const former =
    last === undefined
      ? 'There has been no successful backup yet.'
      : phrase`The last successful backup was ${time(last, 'ago')}.`
  return [
    {
      id: 'backup',
      topic: 'host',
      host: agent,
      tone: isOverdue ? 'bad' : 'warn',
      title: isOverdue ? `The backup on ${agent} is overdue` : `The backup on ${agent} failed`,
      detail: phrase`${error !== undefined && `The last attempt failed${outputEnd(error)} `}${former}`,
      next: {
        address: 'cluster',
        label: 'View cluster',
        command: 'registry snapshot save backup.snap',
        on: agent,
      },
    },
  ]
}

const pilingUp = (agent: string, { file, reason }: UndeletedFile): Problem => ({
  id: 'backup-undeleted',
  topic: 'host',
  host: agent,
  tone: 'warn',
  title: `Old backups on ${agent} cannot be deleted`,
  detail: `${file}: ${reason}. New backups are still saved, so the directory keeps growing. Give the agent permission to delete the file, or delete it yourself.`,
  next: { address: 'cluster', label: 'View cluster', command: `rm -r ${shellWord(file)}`, on: agent },
})
