/** Scheduled jobs whose last run has not succeeded, or whose next run lacks something or has not started in time. */
import { qualifiedName } from '../../api/container-reports.ts'
import { currentRun, isOverdue, type JobName, type JobState } from '../../api/plugin/scheduled-jobs.ts'
import { shownText } from '../../api/secrets.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { projectAddress } from '../links.ts'
import { phrase, time } from '../phrase.ts'
import type { Problem } from './problem.ts'

type Job = JobName & JobState

export function jobProblems({ scheduledJobs }: ClusterState, now: Millis): Problem[] {
  return scheduledJobs.flatMap((job) =>
    job.isPaused ? [] : [...failure(job), ...lack(job), ...(isOverdue(job, now) ? [delay(job)] : [])],
  )
}

const logsCommand = ({ project, service }: Job): string => `docker rollcall jobs logs ${project} ${service}`

function about({ project, service }: Job, kind: string, command: string): Omit<Problem, 'title' | 'detail'> {
  const next = { address: projectAddress(project), label: 'View project', command }
  return { id: `${kind}-job/${project}/${service}`, topic: 'services', tone: 'bad', project, next }
}

function failure(job: Job): Problem[] {
  const last = job.runs.find(({ result }) => result !== 'running')
  if (last === undefined || last.result === 'succeeded') return []
  return [
    {
      ...about(job, 'failed', `${logsCommand(job)} ${last.id}`),
      since: last.endedAt || last.startedAt,
      title: `The job ${qualifiedName(job)} ${last.result === 'failed' ? 'has failed' : 'was interrupted'}`,
      detail: shownText(
        `The last run on ${last.host} did not succeed: ${last.reason}. Rollcall does not repeat a run.`,
      ),
    },
  ]
}

function lack(job: Job): Problem[] {
  const lacking = job.hosts.filter((host) => job.missing?.[host])
  if (lacking.length === 0) return []
  const facts = lacking.map((host) => `${host} lacks ${job.missing?.[host]}.`)
  return [
    {
      ...about(job, 'incomplete', 'docker rollcall compose up -d'),
      tone: lacking[0] === job.hosts[0] ? 'bad' : 'warn',
      title: `The job ${qualifiedName(job)} cannot run on ${lacking.join(' or ')}`,
      detail: shownText(`${facts.join(' ')} Deploy the project again from its directory.`),
    },
  ]
}

function delay(job: Job): Problem {
  const run = currentRun(job)
  const cause = run
    ? `The previous run on ${run.host} has not ended`
    : `A run needs ${job.hosts.join(' or ')}, and waits for a deployment, a move or a restore of the project`
  return {
    ...about(job, 'overdue', run ? logsCommand(job) : `docker rollcall protect ${job.project}`),
    since: job.nextAt,
    title: `The job ${qualifiedName(job)} is overdue`,
    detail: phrase`A run has been due ${time(job.nextAt, 'since')}. ${shownText(cause)}.`,
  }
}
