/** The plans of the scheduled jobs on one host, and the output of their runs. */
import fs from 'node:fs'
import { isRunId, type JobName } from 'registry/scheduled-jobs'
import { jsonFileIn } from 'rollcall-core/model/backups/recovery-plan'
import { unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import type { JobPlan } from 'rollcall-core/model/jobs/job-plan'
import * as z from 'zod/mini'
import type { RecoveryFiles } from '../host/recovery-files.ts'

const text = z.string()
const planSchema = z.object({
  id: text,
  project: text,
  service: text,
  schedule: text,
  timezone: text,
  request: z.object({ Image: text }),
})

const planPath = (name: JobName): string => jsonFileIn('jobs', unitNameOf(name))
const outputFolder = (name: JobName): string => planPath(name).replace(/json$/, 'output')

/** @param name `PROJECT.SERVICE` @throws Error if the file is unreadable */
export function readJobPlan(files: RecoveryFiles, name: string): JobPlan {
  const plan = files.readIfIntact<JobPlan>(jsonFileIn('jobs', name), planSchema)
  if (plan === undefined) throw new Error('the plan is damaged. Run "docker rollcall protect"')
  return plan
}

export const saveJobPlan = (files: RecoveryFiles, plan: JobPlan): void => files.write(planPath(plan), plan)

export function removeJobFiles({ directory }: RecoveryFiles, name: JobName): void {
  for (const path of [planPath(name), outputFolder(name)])
    fs.rmSync(`${directory}/${path}`, { recursive: true, force: true })
}

export function saveOutput(
  files: RecoveryFiles,
  name: JobName,
  run: string,
  output: string,
  keptRuns: readonly string[],
): void {
  const folder = files.folder(outputFolder(name))
  for (const each of fs.readdirSync(folder)) if (!keptRuns.includes(each)) fs.rmSync(`${folder}/${each}`)
  if (keptRuns.includes(run)) files.writeText(`${outputFolder(name)}/${run}`, output)
}

export function savedOutput({ directory }: RecoveryFiles, name: JobName, run: string): string | undefined {
  const file = `${directory}/${outputFolder(name)}/${run}`
  return isRunId(run) && fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : undefined
}
