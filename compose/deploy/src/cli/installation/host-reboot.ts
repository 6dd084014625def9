/** `docker rollcall host reboot`: reboots hosts in turn. Each host first hands its units over to their standbys, and then gets them back. */
import { print, printError } from 'registrator/print'
import type { OverviewShape } from 'registry/overview'
import { dataUnit } from 'registry/ownership'
import { placeholderPrefix } from 'rollcall-core/model/failover/failover-plan'
import { listOf, union } from 'rollcall-core/model/lists'
import { fail } from 'rollcall-installer/lib/errors'
import { phase } from 'rollcall-installer/lib/phases'
import type { Clock } from '../../engine/clock.ts'
import { takeoverShortages } from '../../model/balance/cluster-load.ts'
import { withoutNewRuns } from '../../operations/jobs/job-holds.ts'
import { readClusterLoad } from '../../resources/cluster-load.ts'
import type { Resources } from '../../resources/resources.ts'
import { shortageText } from '../balance/balance-report.ts'
import { handoverCommand } from '../balance/handover-target.ts'
import { UsageError } from '../command-line.ts'
import { passHistories } from '../commands/backups/pass-histories.ts'
import { requireMember } from '../commands/hosts.ts'
import {
  awaitNoObstacle,
  examineMembers,
  type OwnedUnit,
  overviewOf,
  quorumWarnings,
  runningDeployment,
  unitsOf,
  unreadyStandby,
} from './connected-cluster.ts'
import { namesOf, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
import { reviewAndApply } from './plan-review.ts'
import { RebootAnnouncement } from './reboot-announcement.ts'
import { projectsHandedOver, RebootHandovers } from './reboot-handovers.ts'
import { RebootTurn } from './reboot-turn.ts'

/** What stops while one of these hosts is down. */
const outagesIn = (overview: OverviewShape | undefined, hosts?: readonly Server[]) =>
  (overview?.HostLosses ?? [])
    .filter(({ Host }) => hosts?.some(({ name }) => name === Host) ?? true)
    .flatMap(({ Host, Effects }) =>
      Effects.filter(({ Outcome }) => Outcome === 'stops').map((effect) => ({ ...effect, Host })),
    )

export async function rebootHosts(laptop: Laptop, options: HostOptions): Promise<number> {
  const {
    operands,
    flags,
    values: { timeout = '600' },
  } = options
  if (flags.has('all') === operands.length > 0)
    throw new UsageError('host reboot requires either the names of hosts or --all')
  if (!/^[1-9]\d*$/.test(timeout))
    throw new UsageError(`--timeout: expected a number of seconds, received "${timeout}"`)
  const seconds = Number(timeout)
  const [hosts, units, overview, load] = await laptop.withCluster(async (cluster) => {
    for (const name of operands) requireMember(cluster, name)
    const deployment = await runningDeployment(cluster)
    if (deployment) fail(deployment)
    return [
      await examineMembers(laptop, cluster, (name) => flags.has('all') || operands.includes(name), 'a reboot'),
      await unitsOf(cluster),
      await overviewOf(cluster),
      await readClusterLoad(cluster),
    ] as const
  })
  // Each turn checks the quorum again.
  for (const host of hosts) await new RebootTurn(host).requireQuorum()
  const shortages = takeoverShortages(load.hosts, load.units)
  // An update that keeps a host from booting should meet the host with the least data first. The reboot of this machine ends the command.
  const rank = ({ name, machine }: Server): number =>
    !machine.isLocal ? units.filter(({ owner, unit }) => owner === name && unit === dataUnit).length : units.length + 1
  hosts.sort((a, b) => rank(a) - rank(b))
  const armed = (now: OwnedUnit[]): OwnedUnit[] =>
    now.filter(({ title }) => units.some((each) => each.title === title && each.isArmed))

  /** The next host waits until the cluster is as safe as the plan has shown. */
  async function newRisk(cluster: Resources): Promise<string | undefined> {
    const now = await overviewOf(cluster)
    const outage = outagesIn(now).find(({ Subject }) => !outagesIn(overview).some((each) => each.Subject === Subject))
    return (
      (await runningDeployment(cluster)) ||
      unreadyStandby(armed(await unitsOf(cluster))) ||
      now?.Uncertainty ||
      (outage && `without ${outage.Host}: ${outage.Subject} ${outage.Text}`)
    )
  }

  const remaining = hosts.map(({ name }) => name)
  const projects = union(...remaining.map((name) => projectsHandedOver(units, name)))
  const announcement = new RebootAnnouncement(laptop, { hosts: [...remaining], projects })
  let handovers: RebootHandovers | undefined

  async function rebootInTurn(host: Server): Promise<void> {
    const { name, machine } = host
    const turn = new RebootTurn(host)
    const own = new RebootHandovers(name)
    const failFor = (obstacle: string | undefined): void => {
      if (obstacle) fail(`${name} is not ready ${timeout} seconds after its reboot: ${obstacle}.`)
    }
    const untilSafe = async (cluster: Resources): Promise<void> =>
      failFor(await awaitNoObstacle(laptop.clock, seconds, () => newRisk(cluster)))
    handovers = own
    await turn.requireQuorum()
    const { running, obstacle } = await announcement.withCluster(name, (cluster) =>
      withoutNewRuns(cluster, name, async () => {
        await own.handOver(cluster, seconds)
        const before = { bootMark: await machine.bootMark(), running: await runningContainers(cluster, host) }
        const turnObstacle = await awaitNoObstacle(laptop.clock, seconds, () => turn.take())
        if (turnObstacle) fail(`${name} was not rebooted: ${turnObstacle}`)
        return { ...before, obstacle: await reboot(laptop.clock, host, before, seconds).finally(() => turn.release()) }
      }),
    )
    remaining.shift()
    failFor(obstacle)
    await announcement.withCluster(name, async (cluster) => {
      await untilSafe(cluster).finally(() => warnOfStopped(host, running))
      await own.handBack(cluster)
      await untilSafe(cluster)
      // As the standby, the host has received its own projects' backups. The host retries a failed copy.
      for (const project of projectsHandedOver(units, name)) await passHistories(cluster, { project, host: name })
    })
  }

  function advice(): string {
    const next =
      remaining.length > 0
        ? `No further host was rebooted. Fix the cause, then run "docker rollcall host reboot ${remaining.join(' ')}".`
        : 'For the cause, run "docker rollcall status".'
    return [next, ...returnAdvice(handovers?.returnCommands ?? [])].join(' ')
  }

  const phases = hosts.flatMap((host) => phase(turnTitle(host, units), () => rebootInTurn(host)))
  const notes = [
    ...(projects.length > 0 ? [`Each handover stops the project's services for a moment, and loses no data.`] : []),
    ...hosts
      .filter(({ machine }) => machine.isLocal)
      .flatMap(({ name }) => returnAdvice(projectsHandedOver(units, name).map((each) => handoverCommand(each, name)))),
    ...shortages.filter(({ owner }) => remaining.includes(owner)).map((each) => `Warning: ${shortageText(each)}`),
    ...outagesIn(overview, hosts).map(
      ({ Host, Subject, Text }) => `Warning: while ${Host} reboots, ${Subject} ${Text}.`,
    ),
  ]
  // With a project, the overview has this warning.
  if (!overview) notes.push(...(await quorumWarnings(hosts, 'reboots')))
  if (await reviewAndApply(options, phases, notes, advice).finally(() => announcement.end()))
    print(`Rebooted ${namesOf(hosts)}.`)
  return 0
}

function turnTitle({ name, machine }: Server, units: readonly OwnedUnit[]): string {
  const projects = listOf(projectsHandedOver(units, name))
  const start = projects ? `Hand ${projects} over, reboot ${name}` : `Reboot ${name}`
  if (machine.isLocal) return `${start}, and end, because it is this machine`
  return projects ? `${start}, and hand ${projects} back` : `${start}, and wait until it is back`
}

const returnAdvice = (commands: readonly string[]): string[] =>
  commands.length > 0 ? [`To return the projects afterwards, run ${listOf(commands.map((each) => `"${each}"`))}.`] : []

/** Leaves out isolated clones, and the placeholders of standbys, which the recovery process recreates. */
async function runningContainers({ records }: Resources, { machine }: Server): Promise<string[]> {
  const projects = await records.projects()
  return (await machine.containerStates())
    .filter(({ name, state }) => state !== 'stopped' && !name.startsWith(placeholderPrefix))
    .filter(({ project }) => !projects.get(project)?.clone?.isIsolated)
    .map(({ name }) => name)
}

/** @returns why the host is not ready */
async function reboot(
  clock: Clock,
  { machine, name }: Server,
  before: { bootMark: string; running: readonly string[] },
  timeout: number,
): Promise<string | undefined> {
  await machine.startReboot()
  let hasBooted = false
  return awaitNoObstacle(clock, timeout, async () => {
    if (!hasBooted) {
      await machine.reconnect()
      hasBooted = (await machine.bootMark()) !== before.bootMark
      if (!hasBooted) return 'the host has not shut down'
    }
    const health = await machine.ask('await-healthy', { host: name, goal: 'votes', seconds: 5 })
    if (!health?.ok) return `its agent is not healthy${health ? ` (${health.obstacle})` : ''}`
    const starting = (await machine.containerStates()).find(
      (each) => each.state === 'starting' && before.running.includes(each.name),
    )
    return starting && `${starting.name} is still starting`
  })
}

/** Call when the recovery process has had the time to start the containers of its units. */
async function warnOfStopped({ machine, name }: Server, running: readonly string[]): Promise<void> {
  const stopped = (await machine.containerStates())
    .filter((each) => each.state === 'stopped' && running.includes(each.name))
    .map((each) => each.name)
  if (stopped.length > 0)
    printError(
      `Warning: these containers on ${name} have not started again: ${stopped.join(', ')}. Start them, and give them a restart policy such as "unless-stopped".`,
    )
}
