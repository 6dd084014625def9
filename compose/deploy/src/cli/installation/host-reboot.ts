/** `docker rollcall host reboot`: reboots hosts in turn. Each host first hands its units over to their standbys. */
import { print, printError } from 'registrator/print'
import type { OverviewShape } from 'registry/overview'
import { dataUnit } from 'registry/ownership'
import { fail } from 'rollcall-installer/lib/errors'
import { phase } from 'rollcall-installer/lib/phases'
import type { Clock } from '../../engine/clock.ts'
import type { Resources } from '../../resources/resources.ts'
import { UsageError } from '../command-line.ts'
import { failOver } from '../commands/failover.ts'
import { requireMember } from '../commands/hosts.ts'
import {
  awaitNoObstacle,
  awaitScheduledJobs,
  examineMembers,
  type OwnedUnit,
  overviewOf,
  quorumWarnings,
  runningDeployment,
  unitsOf,
  unreadyStandby,
} from './connected-cluster.ts'
import { type ContainerState, namesOf, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
import { reviewAndApply } from './plan-review.ts'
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
  const [hosts, units, overview] = await laptop.withCluster(async (cluster) => {
    for (const name of operands) requireMember(cluster, name)
    const deployment = await runningDeployment(cluster)
    if (deployment) fail(deployment)
    return [
      await examineMembers(laptop, cluster, (name) => flags.has('all') || operands.includes(name), 'a reboot'),
      await unitsOf(cluster),
      await overviewOf(cluster),
    ] as const
  })
  // If an owner reboots after its standby, the data moves only once. The reboot of this machine ends the command.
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
  const advice = (): string =>
    remaining.length > 0
      ? `No further host was rebooted. Fix the cause, then run "docker rollcall host reboot ${remaining.join(' ')}".`
      : 'For the cause, run "docker rollcall status".'
  const phases = hosts.flatMap((host) =>
    phase(
      `Hand the work of ${host.name} over, reboot the host, and ${host.machine.isLocal ? 'end, because it is this machine' : 'wait until it is back'}`,
      async () => {
        const turn = new RebootTurn(host)
        await turn.requireQuorum()
        await laptop.withCluster((cluster) => handOverWork(cluster, host.name, seconds))
        const before = { bootMark: await host.machine.bootMark(), containers: await host.machine.containerStates() }
        const turnObstacle = await awaitNoObstacle(laptop.clock, seconds, () => turn.take())
        if (turnObstacle) fail(`${host.name} was not rebooted: ${turnObstacle}`)
        const bootObstacle = await reboot(laptop.clock, host, before, seconds).finally(() => turn.release())
        remaining.shift()
        const obstacle =
          bootObstacle ||
          (await laptop.withCluster((cluster) => awaitNoObstacle(laptop.clock, seconds, () => newRisk(cluster))))
        if (obstacle) fail(`${host.name} is not ready ${timeout} seconds after its reboot: ${obstacle}.`)
      },
    ),
  )
  const notes = outagesIn(overview, hosts).map(
    ({ Host, Subject, Text }) => `Warning: while ${Host} reboots, ${Subject} ${Text}.`,
  )
  // With a project, the overview has this warning.
  if (!overview) notes.push(...(await quorumWarnings(hosts, 'reboots')))
  if (await reviewAndApply(options, phases, notes, advice)) print(`Rebooted ${namesOf(hosts)}.`)
  return 0
}

async function handOverWork(cluster: Resources, name: string, seconds: number): Promise<void> {
  await awaitScheduledJobs(cluster, name, seconds)
  // Another user may have started a deployment since the plan was shown.
  const deployment = await awaitNoObstacle(cluster.clock, seconds, () => runningDeployment(cluster))
  if (deployment) fail(deployment)
  for (const { project, unit, owner, isArmed } of await unitsOf(cluster))
    if (owner === name && isArmed) await failOver(cluster, project, unit, true)
}

/** @returns why the host is not ready */
async function reboot(
  clock: Clock,
  { machine, name }: Server,
  before: { bootMark: string; containers: readonly ContainerState[] },
  timeout: number,
): Promise<string | undefined> {
  const running = before.containers.flatMap(({ name, state }) => (state === 'stopped' ? [] : name))
  await machine.startReboot()
  let stopped: string[] = []
  let hasBooted = false
  const obstacle = await awaitNoObstacle(clock, timeout, async () => {
    if (!hasBooted) {
      await machine.reconnect()
      hasBooted = (await machine.bootMark()) !== before.bootMark
      if (!hasBooted) return 'the host has not shut down'
    }
    const health = await machine.ask('await-healthy', { host: name, goal: 'votes', seconds: 5 })
    if (!health?.ok) return `its agent is not healthy${health ? ` (${health.obstacle})` : ''}`
    const containers = (await machine.containerStates()).filter((each) => running.includes(each.name))
    stopped = containers.flatMap(({ name, state }) => (state === 'stopped' ? name : []))
    const starting = containers.find(({ state }) => state === 'starting')
    return starting && `${starting.name} is still starting`
  })
  if (stopped.length > 0)
    printError(
      `Warning: these containers on ${name} have not started again: ${stopped.join(', ')}. Start them, and give them a restart policy such as "unless-stopped".`,
    )
  return obstacle
}
