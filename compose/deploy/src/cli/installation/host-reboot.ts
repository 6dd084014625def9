/** `docker rollcall host reboot`: reboots hosts in turn. Each host first hands its units over to their standbys. */
import { print, printError } from 'registrator/print'
import type { OverviewShape } from 'registry/overview'
import { dataUnit } from 'registry/ownership'
import { command, docker } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { phase } from 'rollcall-installer/lib/phases'
import { linesOf, wordsOf } from 'rollcall-installer/lib/text'
import { askAgent } from 'rollcall-installer/remote/facts'
import { lendTerminal } from '../../engine/activities.ts'
import type { Resources } from '../../resources/resources.ts'
import { UsageError } from '../command-line.ts'
import { failOver } from '../commands/failover.ts'
import { hostNamed } from '../commands/hosts.ts'
import {
  awaitNoObstacle,
  awaitScheduledJobs,
  examineMembers,
  type OwnedUnit,
  overviewOf,
  runningDeployment,
  unitsOf,
  unreadyStandby,
  withCluster,
} from './connected-cluster.ts'
import type { HostOptions } from './host-options.ts'
import { reviewAndApply } from './plan-review.ts'
import { namesOf, type Server } from './servers.ts'

/** A system container has the boot ID of its machine, so the start time of the first process counts too. */
const bootMark = command`sh -ec 'cat /proc/sys/kernel/random/boot_id; cut -d " " -f 22 /proc/1/stat'`

/** What stops while one of these hosts is down. */
const outagesIn = (overview: OverviewShape | undefined, hosts?: readonly Server[]) =>
  (overview?.HostLosses ?? [])
    .filter(({ Host }) => hosts?.some(({ name }) => name === Host) ?? true)
    .flatMap(({ Host, Effects }) =>
      Effects.filter(({ Outcome }) => Outcome === 'stops').map((effect) => ({ ...effect, Host })),
    )

export async function rebootHosts(options: HostOptions): Promise<number> {
  const {
    operands,
    flags,
    values: { timeout = '600' },
  } = options
  if (flags.has('all') === operands.length > 0)
    throw new UsageError('host reboot requires either the names of hosts or --all')
  if (!/^[1-9]\d*$/.test(timeout))
    throw new UsageError(`--timeout: expected a number of seconds, received "${timeout}"`)
  const [hosts, units, overview] = await withCluster(async (cluster) => {
    for (const name of operands) hostNamed(cluster, name)
    const deployment = await runningDeployment(cluster)
    if (deployment) fail(deployment)
    return [
      await examineMembers(cluster, (name) => flags.has('all') || operands.includes(name), 'a reboot'),
      await unitsOf(cluster),
      await overviewOf(cluster),
    ] as const
  })
  // If an owner reboots after its standby, the data moves only once. The reboot of this machine ends the command.
  const rank = ({ name, machine }: Server): number =>
    machine.target ? units.filter(({ owner, unit }) => owner === name && unit === dataUnit).length : units.length + 1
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
      `Hand the work of ${host.name} over, reboot the host, and ${host.machine.target ? 'wait until it is back' : 'end, because it is this machine'}`,
      async () => {
        const turn = await askAgent(host, 'await-turn', { host: host.name, purpose: 'reboot' })
        if (!turn || turn.state === 'blocked')
          fail(`${host.name} was not rebooted: ${turn?.obstacle ?? 'its agent does not respond'}`)
        await withCluster(async (cluster) => {
          await awaitScheduledJobs(cluster, host.name, Number(timeout))
          // Another user may have started a deployment since the plan was shown.
          const deployment = await awaitNoObstacle(Number(timeout), () => runningDeployment(cluster))
          if (deployment) fail(deployment)
          for (const { project, unit, owner, isArmed } of await unitsOf(cluster))
            if (owner === host.name && isArmed) await failOver(cluster, project, unit, true)
        })
        const bootObstacle = await reboot(host, Number(timeout))
        remaining.shift()
        const obstacle =
          bootObstacle || (await withCluster((cluster) => awaitNoObstacle(Number(timeout), () => newRisk(cluster))))
        if (obstacle) fail(`${host.name} is not ready ${timeout} seconds after its reboot: ${obstacle}.`)
      },
    ),
  )
  const notes = outagesIn(overview, hosts).map(
    ({ Host, Subject, Text }) => `Warning: while ${Host} reboots, ${Subject} ${Text}.`,
  )
  if (await reviewAndApply(options, phases, notes, advice)) print(`Rebooted ${namesOf(hosts)}.`)
  return 0
}

/** @returns why the host is not ready */
async function reboot(host: Server, timeout: number): Promise<string | undefined> {
  const { machine, name } = host
  const before = await machine.must('read the boot ID', bootMark)
  const running = linesOf(await machine.must('list the containers', docker`ps -q`))
  const outcome = await machine.run(
    command`sh -c 'if command -v systemctl >/dev/null; then systemctl reboot; else reboot; fi'`,
  )
  // The shutdown may end the command or the connection.
  if (outcome.status < 128) machine.check('start the reboot', outcome)
  let stopped: string[] = []
  let hasBooted = false
  const obstacle = await awaitNoObstacle(timeout, async () => {
    if (!hasBooted) {
      machine.disconnect()
      await lendTerminal('shared', () => machine.connect())
      hasBooted = (await machine.must('read the boot ID', bootMark)) !== before
      if (!hasBooted) return 'the host has not shut down'
    }
    const health = await askAgent(host, 'await-healthy', { host: name, goal: 'votes', seconds: 5 })
    if (!health?.ok) return `its agent is not healthy${health ? ` (${health.obstacle})` : ''}`
    const inspection = docker`inspect --format '{{.Name}} {{.State.Status}} {{with index .State "Health"}}{{.Status}}{{end}}' ${running}`
    const states = linesOf((await machine.run(inspection)).text).map((line) => wordsOf(line.slice(1)))
    stopped = states.flatMap(([container = '', status]) => (status === 'exited' ? container : []))
    const [starting] = states.find(([, status, health]) => status === 'running' && health === 'starting') ?? []
    return starting && `${starting} is still starting`
  })
  if (stopped.length > 0)
    printError(
      `Warning: these containers on ${name} have not started again: ${stopped.join(', ')}. Start them, and give them a restart policy such as "unless-stopped".`,
    )
  return obstacle
}
