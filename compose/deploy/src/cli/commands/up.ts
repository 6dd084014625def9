/** The steps of a detached `up`, in their order. Each step takes the result of the step that it depends on. */

import { print } from 'registrator/print'
import { isJobTemplate } from 'rollcall-core/model/jobs/job-labels'
import { composeIdentity, pathsLabel } from 'rollcall-core/model/labels'
import { listOf } from 'rollcall-core/model/lists'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import { failoverWarnings } from '../../operations/failover/standby-choices.ts'
import { containersWithOldSecrets, warnOfJobsLeftBehind } from '../../operations/jobs/outdated-jobs.ts'
import type { Deployment, DeploymentOutcome, DeploymentResult } from '../../operations/projects/deployment.ts'
import { type PendingWork, pendingSteps } from '../../operations/projects/pending-work.ts'
import { containersOf, type ProjectState } from '../../operations/projects/project-state.ts'
import type { ProxyContext } from '../../proxy/call.ts'
import { unknownSummary } from '../../proxy/container-directory.ts'
import { readDeployKeys } from '../../store/deploy-keys.ts'
import { newSites } from '../sites/new-sites.ts'
import { adviseAfterUp, type FormerProject, formerProjectOf } from '../sites/site-advice.ts'
import { checkSites } from '../sites/site-check.ts'
import { warnOfDangers } from '../warnings/dangers.ts'
import { type ComposeArguments, isSet } from './compose-arguments.ts'
import { recordModes, warnOfFormerData, warnOfUncoveredData } from './data-warnings.ts'
import type { LocalProject } from './local-project.ts'
import { type PlacedProject, placeAndAnnounce, requireChangeable } from './project-checks.ts'
import { rolloutOf, runRollout } from './rolling-up.ts'
import { runningTable } from './tables.ts'
import type { UpReview } from './up-review.ts'

/** @param options more options of the command */
export type RunCompose = (options?: readonly string[]) => Promise<number>

interface UpCommand {
  context: ProxyContext
  parsed: ComposeArguments
  local: LocalProject
  runCompose: RunCompose
  /** Without a review, all work is pending. */
  review: UpReview | undefined
}

/** Compose has exited. */
interface ComposeResult extends PlacedProject {
  status: number
}

interface AppliedUp extends ComposeResult, DeploymentResult {
  deployment: Deployment
  former: FormerProject
  /** The lasting warnings that an `up` without changes repeats instead of asking the hosts. */
  dangers: string[]
}

/** @returns the exit status */
export async function up(command: UpCommand): Promise<number> {
  const { context, local, review } = command
  if (review && pendingSteps(review.pending).length === 0) return reportUnchanged(command, review)
  review?.forget()
  const options = { areImagesRecorded: review?.pending.revision === false }
  const applied = await context.deployments.change(local.project.name, (locked) => apply(command, locked), options)
  const outcome = await finish(command, applied)
  const { deployment, status, former } = applied
  if (status !== 0) return status
  const { state } = deployment
  reportOutcome(command, state, outcome)
  await adviseAfterUp(context, deployment, local, former)
  await checkSites(context, newSites(local.project, former.containers, containersOf(state)), state.otherContainers)
  // A pipeline must notice that the project runs without its backups or standbys.
  return Number(outcome.lacksProtection)
}

async function apply(command: UpCommand, deployment: Deployment): Promise<AppliedUp> {
  const { context, parsed, local } = command
  const former = formerProjectOf(deployment.state)
  await requireChangeable(context, deployment, local, parsed)
  const [pending] = await Promise.all([skipFinishedWork(command, deployment), deployment.planner.survey()])
  await deployment.jobContainers.restore()
  deployment.jobContainers.expectsStarts = !isSet(parsed, 'no-start')
  const placed = await placeAndAnnounce(context, deployment, local, parsed)
  const outdatedJobs = await containersWithOldSecrets(deployment, local.project, local.services)
  context.images.composeLabels.outdatedIds.push(...outdatedJobs)
  const result = await updateContainers(command, deployment, placed)
  const hasChanged = pending?.revision !== false || deployment.history.hasAttempts
  if (result.status === 0) await recordContainers(command, deployment, hasChanged)
  else await deployment.observe().catch(() => {})
  // A service may have failed because it has lost its data.
  await warnOfFormerData(context, deployment, local, former.containers)
  const knownDangers = pending?.revision === false ? command.review?.dangers : undefined
  const dangers = await warnOfDangers(context, deployment, local, knownDangers)
  const deployedProject = result.status === 0 && hasChanged ? local.project : undefined
  return { ...result, deployment, deployedProject, former, dangers }
}

/** Stores the revision, sets up the backups and the standbys, and releases the lock. */
async function finish(command: UpCommand, applied: AppliedUp): Promise<DeploymentOutcome> {
  const { context, parsed, review } = command
  const { deployment, deployedProject, status } = applied
  const { state, history } = deployment
  const isComplete = review !== undefined && status === 0 && !isSet(parsed, 'no-recreate') && !isSet(parsed, 'no-start')
  context.deployments.detach(state.name)
  const [outcome] = await Promise.all([
    deployment.finish({ deployedProject }),
    // Otherwise the next command would record the images of the new containers.
    isComplete && history.hasAttempts && context.images.versions.recordProject(state.name),
  ])
  const mayBeSkipped = isComplete && outcome.isSetUp && !outcome.lacksProtection
  await deployment.release(mayBeSkipped ? rememberSuccess(command, review, applied) : undefined)
  return outcome
}

/** Lets the next `up` end early if nothing has changed. Needs the lock. */
async function rememberSuccess(
  { context, local }: UpCommand,
  review: UpReview,
  { deployment, standbys, dangers }: AppliedUp,
): Promise<void> {
  const { state, planner, lastingWarnings } = deployment
  const lasting = [
    ...(await planner.place(local)).warnings,
    ...failoverWarnings(state, local, standbys),
    ...lastingWarnings,
  ]
  // Any other warning may be about work that the next `up` has to repeat.
  if ([...context.warnings].every((warning) => lasting.includes(warning)))
    await review.remember([...new Set(lasting)], dangers)
}

function reportUnchanged({ context: { log, hosts }, local }: UpCommand, { snapshot, warnings }: UpReview): number {
  const { project, services } = local
  if (project.warnings) log(project.warnings)
  for (const { container } of snapshot.containers) {
    const { service = '', isOneOff } = composeIdentity(container.Labels) ?? {}
    if (!isOneOff && services.includes(service))
      log(` Container ${container.Names[0]?.slice(1)}  ${isJobTemplate(container.Labels) ? 'Scheduled' : 'Running'}`)
  }
  for (const warning of warnings) log(`Warning: ${warning}`)
  log(`Project ${project.name} is up to date.`)
  print(`\n${runningTable(snapshot.containers, hosts.all)}`)
  return 0
}

/** @returns undefined if all work is pending */
async function skipFinishedWork(
  { context, local, review }: UpCommand,
  { files, revisions }: Deployment,
): Promise<PendingWork | undefined> {
  if (review === undefined) return undefined
  const { snapshot, pending } = review
  const keys = await readDeployKeys(context.registry)
  // Another command may have run between the snapshot and the lock.
  if (keys.projectVersion(local.project.name) !== snapshot.recordVersion) return undefined
  for (const host of context.hosts.all)
    if (host.name in snapshot.files && !pending.files.includes(host.name))
      files.noteCurrent(host, local.directory, local.services)
  if (!pending.revision) revisions.noteExisting()
  return pending
}

/** The images and files reach their hosts before Compose's first change to a container, or else when Compose has succeeded. */
async function updateContainers(
  { context, parsed, local, runCompose }: UpCommand,
  deployment: Deployment,
  placed: PlacedProject,
): Promise<ComposeResult> {
  const run = (): Promise<number> => runCompose(placed.scales)
  const status = isSet(parsed, 'no-start')
    ? await run()
    : await runRollout(context, deployment, rolloutOf(context, deployment, local, parsed), run)
  if (status === 0) await placed.preparation.run({ withImages: false })
  return { ...placed, status }
}

/** Call when Compose has succeeded. */
async function recordContainers(
  { context, parsed, local }: UpCommand,
  deployment: Deployment,
  hasChanged: boolean,
): Promise<void> {
  const { state } = deployment
  const keepsContainers = isSet(parsed, 'no-recreate')
  if (hasChanged) {
    deployment.revisions.noteSuccess(local, !keepsContainers)
    await deployment.observe()
  }
  for (const service of local.services) await deployment.backups.noteModel(service, local, { keepsContainers })
  recordModes(deployment, local)
  deployment.retention.note(local, 'deployed')
  await context.volumes.confirmAdoption(
    state.containers.filter(
      ({ container: { Labels } }) =>
        !(pathsLabel in Labels) && local.services.includes(composeIdentity(Labels)?.service ?? ''),
    ),
  )
  warnOfUncoveredData(deployment, local)
  await warnOfJobsLeftBehind(context, deployment, local, keepsContainers ? [] : local.services)
}

function reportOutcome({ context }: UpCommand, state: ProjectState, { unprotectedServices }: DeploymentOutcome): void {
  print(`\n${runningTable(allContainers(state), context.hosts.all)}`)
  if (unprotectedServices.length > 0)
    context.log(
      `Error: cannot set up the backups or the standby of ${listOf(unprotectedServices)}. When the cluster works again, run "docker rollcall compose up -d".`,
    )
}

/** Includes the recorded containers of unreachable hosts. */
const allContainers = ({ containers, record, unobservedHosts }: ProjectState): HostContainer[] => [
  ...containers,
  ...record.containers
    .filter(({ host }) => unobservedHosts.includes(host))
    .map((recorded) => ({ host: recorded.host, container: unknownSummary(recorded) })),
]
