/** The cluster of the saved settings, whose list of hosts these commands change. */
import { print } from 'registrator/print'
import { lockPrefix } from 'registry/deployments'
import { type OverviewShape, survivalAdvice, survivalAnswer } from 'registry/overview'
import type { Ownership } from 'registry/ownership'
import { messageOf } from 'rollcall-core/model/errors'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { runLabel } from 'rollcall-core/model/jobs/job-labels'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { readOwnerships } from 'rollcall-core/store/ownership-records'
import { fail } from 'rollcall-installer/lib/errors'
import type { Clock } from '../../engine/clock.ts'
import { hostsAndWitnesses, isWitnessName } from '../../engine/cluster.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import type { Resources } from '../../resources/resources.ts'
import { endKeptLogins } from '../access/kept-logins.ts'
import { rememberKeyFiles } from '../access/key-files.ts'
import { type KnownHost, pluginDirectory, readSettings, writeSettings } from '../access/settings.ts'
import { hostNamed } from '../commands/hosts.ts'
import { protectProjects } from '../commands/protect.ts'
import type { Server } from './host-machine.ts'
import type { Laptop } from './laptop.ts'

/** Fails unless each of the chosen hosts is reachable, and has an agent. */
export async function examineMembers(
  laptop: Laptop,
  cluster: Resources,
  isChosen: (name: string) => boolean,
  rootOption = '',
): Promise<Server[]> {
  // Saves the URLs of hosts that have joined since the last command.
  const groups = hostsAndWitnesses(cluster)
  await Promise.all(groups.map((hosts) => hosts.reachable()))
  const saved = readSettings(process.env)?.hosts ?? []
  const addresses = groups
    .flatMap((hosts) => hosts.all.map((host) => ({ host, failure: hosts.failureOf(host) })))
    .filter(({ host }) => isChosen(host.name))
    .map(({ host, failure }) => {
      const url = saved.find(({ name }) => name === host.name)?.url
      if (failure)
        fail(
          `${failure.message}\nNo host was changed. If ${host.name} is gone, run "docker rollcall host replace ${host.name} USER@NEW" or "docker rollcall host remove ${host.name}".`,
        )
      return {
        url: url ?? fail(`the settings lack ${host.name}; run "docker rollcall connect"`),
        chosenName: host.name,
      }
    })
  const members = await laptop.examineServers(addresses, { rootOption })
  for (const { name, chosenName, cluster, installation, machine } of members)
    if (name !== chosenName || !cluster || !installation)
      fail(
        `${machine.label} lacks Rollcall's installation for ${chosenName}. If the host was wiped, run "docker rollcall host replace ${chosenName} ${machine.label}".`,
      )
  return members
}

export async function saveHostList(laptop: Laptop, added: readonly KnownHost[], removed = ''): Promise<void> {
  await rememberKeyFiles(process.env)
  const settings =
    readSettings(process.env) ?? fail('not connected to a cluster; run "docker rollcall connect USER@HOST"')
  const hosts = settings.hosts.filter(({ name }) => name !== removed && !added.some((each) => each.name === name))
  for (const { name, url } of added) {
    const publicAddress = await laptop.destinationOf(url)
    hosts.push({ name, url, ...(publicAddress && { publicAddress }) })
  }
  endKeptLogins(pluginDirectory(process.env))
  await writeSettings(process.env, {
    ...settings,
    hosts,
    entry: hosts.find(({ url }) => url !== 'none')?.url ?? settings.entry,
  })
}

/** For a plan that stops the agents of these hosts in turn. @param event completes "while the host" */
export async function quorumWarnings(hosts: readonly Server[], event: string): Promise<string[]> {
  const voters = ((await hosts[0]?.machine.ask('members', {})) ?? []).filter(({ isVoter }) => isVoter)
  const needed = voters.filter(({ name }) => voters.length < 3 && hosts.some((host) => host.name === name))
  return needed.map(
    ({ name }) => `Warning: while ${name} ${event}, the cluster will have no quorum, and writes will fail.`,
  )
}

export type OwnedUnit = Ownership & { project: string; unit: string; title: string }

export async function unitsOf({ records, registry }: Resources): Promise<OwnedUnit[]> {
  const units: OwnedUnit[] = []
  for (const [project, { failovers }] of await records.projects())
    for (const [unit, ownership] of failovers ? await inRegistry(() => readOwnerships(registry, project, 'stale')) : [])
      if (ownership && !ownership.isSuspended)
        units.push({
          ...ownership,
          project,
          unit,
          title: `${unitTitle(ownership.members ?? [unit])} of project ${project}`,
        })
  return units
}

/** Undefined for a cluster without projects. An isolated clone does not count. */
export async function overviewOf({ registry }: Resources): Promise<OverviewShape | undefined> {
  const { Overview } = await inRegistry(() => registry.operator.status())
  return Overview?.Projects?.every(({ Clone }) => Clone) ? undefined : Overview
}

/** @returns the last obstacle, or nothing if the obstacles have gone in time */
export async function awaitNoObstacle(
  clock: Clock,
  seconds: number,
  findObstacle: () => Promise<string | undefined>,
): Promise<string | undefined> {
  for (const deadline = clock.now() + seconds * 1000; ; await clock.pause(1000)) {
    const obstacle = await findObstacle().catch(messageOf)
    if (!obstacle || clock.now() >= deadline) return obstacle
  }
}

/** A deployment suspends its project's units, so no standby could take over. An isolated clone has no units. */
export async function runningDeployment({ records, registry }: Resources): Promise<string | undefined> {
  for (const [project, { clone }] of await records.projects())
    if (!clone?.isIsolated && (await inRegistry(() => registry.kv.get(lockPrefix + project))).value?.Session)
      return `another command is changing project ${project}; try again when that command has ended`
  return undefined
}

/** An interrupted run is not repeated. */
export async function awaitScheduledJobs(cluster: Resources, name: string, seconds: number): Promise<void> {
  if (isWitnessName(cluster, name)) return
  const obstacle = await awaitNoObstacle(cluster.clock, seconds, async () => {
    const run = (await hostNamed(cluster, name).engine.containers.list({ label: [runLabel] })).find(
      ({ State }) => State === 'running' || State === 'created',
    )
    return (
      run &&
      `the scheduled job ${run.Names[0]?.slice(1)} is still running on ${name}; wait for the job, or stop its container`
    )
  })
  if (obstacle) fail(obstacle)
}

export function unreadyStandby(units: readonly OwnedUnit[]): string | undefined {
  const unit = units.find(({ standby, isArmed, isStarting }) => isStarting || (standby !== '' && !isArmed))
  return unit && `the standby for ${unit.title} is not ready${unit.reason && `: ${unit.reason}`}`
}

/** Gives each project's revisions two hosts that are not drained. The end of a deployment also chooses missing receivers of backups. */
export async function spreadCopies(cluster: Resources): Promise<void> {
  for (const [project, { move, restore, clone }] of await cluster.records.projects()) {
    if (move || restore || clone?.isIsolated) continue
    const deployment = await beginDeployment(cluster, project)
    await deployment.revisions.follow({ verifiesCopies: true }).finally(() => deployment.end())
  }
}

/** Chooses standbys and the receivers of backups again. @returns whether the services survive the loss of any host */
export async function restoreProtection(cluster: Resources): Promise<boolean> {
  await protectProjects(cluster)
  await spreadCopies(cluster)
  // Without a third vote, no standby becomes ready.
  const canSurvive = (await inRegistry(() => cluster.registry.status.peers())).value.length >= 3
  const obstacle =
    canSurvive && (await awaitNoObstacle(cluster.clock, 600, async () => unreadyStandby(await unitsOf(cluster))))
  if (obstacle) cluster.log(`Warning: ${obstacle}. The hosts keep trying; see "docker rollcall status".`)
  let overview: OverviewShape | undefined
  const risk = await awaitNoObstacle(cluster.clock, canSurvive ? 45 : 0, async () => {
    overview = await overviewOf(cluster)
    const { Status = '', Text } = overview ? survivalAnswer(overview) : {}
    return overview?.Uncertainty || (Status === '' || Status === 'passing' ? undefined : Text)
  })
  if (overview) print([`${survivalAnswer(overview).Text}.`, ...survivalAdvice(overview)].join('\n  '))
  return !risk
}
