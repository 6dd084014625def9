/** Reads the scheduled jobs from the keys that their hosts write. */
import { type JobName, type JobState, jobNameIn, jobsPrefix, parseJob } from '../api/plugin/scheduled-jobs.ts'
import type { KeyReads } from './view.ts'

const decoder = new TextDecoder()

export function readScheduledJobs(view: KeyReads): (JobName & JobState)[] {
  return view.kvWithPrefix(jobsPrefix).value.flatMap(({ key, value }) => {
    const [name, state] = [jobNameIn(key), parseJob(decoder.decode(value))]
    return name && state ? { ...state, ...name } : []
  })
}
