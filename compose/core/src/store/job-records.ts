/** The keys of scheduled jobs. The hosts write these keys too, without the project's lock. */
import { type Client, textOf } from 'registry/client'
import type { Index } from 'registry/model'
import { type JobName, type JobState, jobKey, jobNameIn, jobsPrefix, jobText, parseJob } from 'registry/scheduled-jobs'
import { Refusal } from '../model/errors.ts'
import { inRegistry } from './in-registry.ts'

export interface StoredJob {
  state: JobState | undefined
  /** 0 if the key is missing. */
  index: Index
}

/** Works without a quorum. The state of an unreadable key is undefined. */
export async function listJobs({ kv }: Client): Promise<[JobName, JobState | undefined][]> {
  const { value } = await inRegistry(() => kv.list(jobsPrefix, { stale: true }))
  return value.flatMap((pair): [JobName, JobState | undefined][] => {
    const name = jobNameIn(pair.Key)
    return name ? [[name, parseJob(textOf(pair))]] : []
  })
}

/** @throws Refusal if the key is unreadable */
export async function readJob({ kv }: Client, name: JobName): Promise<StoredJob> {
  const { value: pair } = await kv.get(jobKey(name), { consistent: true })
  const state = pair && parseJob(textOf(pair))
  if (pair && !state) throw unreadableJob(name)
  return { state, index: pair?.ModifyIndex ?? 0 }
}

export const unreadableJob = (name: JobName): Refusal =>
  new Refusal(
    `the key ${jobKey(name)} is damaged or has a newer format. Upgrade Rollcall, or delete the key and run "docker rollcall protect ${name.project}".`,
  )

/** Repeats until no other write comes between. @param change returns its argument to write nothing, and undefined to delete the key */
export function changeJob(
  registry: Client,
  name: JobName,
  change: (state: JobState | undefined) => JobState | undefined,
): Promise<JobState | undefined> {
  const { kv } = registry
  const key = jobKey(name)
  return inRegistry(async () => {
    for (;;) {
      const { state, index: cas } = await readJob(registry, name)
      const after = change(state)
      if (after === state || (await (after ? kv.put(key, jobText(after), { cas }) : kv.delete(key, { cas }))))
        return after
    }
  })
}
