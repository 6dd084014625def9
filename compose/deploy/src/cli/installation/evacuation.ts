/** Moves the containers, the data and the received backups off a running host. */
import { printError } from 'registrator/print'
import { type Command, docker, pipeFrom } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { linesOf } from 'rollcall-installer/lib/text'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { repositoriesDirectory } from '../../model/backups/recovery-plan.ts'
import { Refusal } from '../../model/errors.ts'
import { failoverLabel } from '../../model/failover/failover-policy.ts'
import { composeIdentity } from '../../model/labels.ts'
import { remainingData } from '../../operations/relocation/remaining-data.ts'
import { spreadNotifySettings } from '../../resources/notify-settings.ts'
import type { Resources } from '../../resources/resources.ts'
import { drain } from '../commands/drain.ts'
import { failOver } from '../commands/failover.ts'
import { hostNamed } from '../commands/hosts.ts'
import { move } from '../commands/move.ts'
import { awaitScheduledJobs, spreadCopies, unitsOf, withCluster } from './connected-cluster.ts'
import { namesOf, type Server } from './servers.ts'

/** @param targets get the backups, and the services that a drain does not move */
export const evacuationPhases = (host: Server, targets: readonly Server[]): Phase[] =>
  [
    phase(`Copy the backups that ${host.name} has received to ${namesOf(targets).replaceAll(',', ' or')}`, () =>
      copyBackups(host, targets),
    ),
    phase(`Drain ${host.name}, and move its services with their data and revisions`, () =>
      withCluster(async (cluster) => {
        await spreadNotifySettings(cluster)
        await evacuate(cluster, host.name, targets)
        await awaitScheduledJobs(cluster, host.name, 600)
        await spreadCopies(cluster)
      }),
    ),
  ].flat()

/** Only root can read the directory. */
const inRepositories = (script: string, name = ''): Command =>
  docker`run --rm -i --network none --user 0 --userns host --no-healthcheck --log-driver none --entrypoint sh
    --security-opt label=disable -v ${repositoriesDirectory}:/backups -w /backups rollcall/registrator -ec ${script} ${name}`

async function copyBackups(host: Server, targets: readonly Server[]): Promise<void> {
  const list = inRepositories('chmod go= .; for each in *; do [ ! -e "$each/config" ] || echo "$each"; done')
  const [own = [], ...present] = await inParallel([host, ...targets], async ({ machine }) =>
    linesOf(await machine.must('list the backups', list)),
  )
  for (const name of own) {
    const { machine } = targets.find((_, index) => !present[index]?.includes(name)) ?? {}
    if (!machine) {
      printError(
        `  ${namesOf(targets)} has backups of ${name} already. The copy on ${host.name} stays in ${repositoriesDirectory}.`,
      )
      continue
    }
    // A backup may arrive meanwhile, which tar reports with status 1. In this order, the archive has the data of all its snapshots.
    const pack = inRepositories('tar -cC "$0" config keys snapshots index data || [ $? = 1 ]', name)
    const unpack = inRepositories('rm -rf .copy; mkdir -p .copy/locks; tar -xC .copy')
    machine.check(
      `store the backups of ${name}`,
      await pipeFrom(host.machine.spawn(pack), (input) => machine.run(unpack, { input })),
    )
    await machine.must(`store the backups of ${name}`, inRepositories('sync -f .; mv -T .copy "$0"', name))
  }
}

async function evacuate(cluster: Resources, name: string, targets: readonly Server[]): Promise<void> {
  const host = hostNamed(cluster, name)
  const { records, inventory, log } = cluster
  for (const [project, { move: unfinished }] of await records.projects())
    if (unfinished?.source === name) await move(cluster, ['--yes', project, unfinished.service, unfinished.target])
  // A drain hands over only the units of `x-rollcall`.
  for (const { project, unit, owner, isArmed, members } of await unitsOf(cluster))
    if (owner === name && isArmed && !members) await failOver(cluster, project, unit, true)
  if ((await drain(cluster, [name])) === 0) return
  const projects = await records.projects()
  const deployed = async () =>
    (await host.engine.containers.list({})).flatMap((container) => {
      const { project = '', service = '', isOneOff } = composeIdentity(container.Labels) ?? {}
      return !isOneOff && (projects.faults.has(project) || projects.has(project))
        ? { ...container, project, service }
        : []
    })
  for (const { Id, project, service } of await deployed()) {
    if (!(await deployed()).some((each) => each.Id === Id)) continue
    const refuse = (error: unknown): unknown => (error instanceof Refusal ? log(error.message) : Promise.reject(error))
    for (const target of targets)
      if ((await move(cluster, ['--yes', project, service, target.name]).catch(refuse)) === 0) break
  }
  const subjects = [
    ...(await deployed()).map(({ Names }) => Names[0]?.slice(1)),
    ...(await remainingData(cluster, host, await inventory.containers())).map(({ subject }) => subject),
  ]
  for (const { project, service, Labels } of await deployed())
    if (Labels[failoverLabel] === 'exclusive')
      log(
        `If ${service} of project ${project} has no standby, set its label ${failoverLabel} to "false", and run "up" first.`,
      )
  if (subjects.length > 0)
    fail(
      `${name} stays in the cluster, because it still has ${[...new Set(subjects)].join(', ')}; follow the advice above, or run "docker rollcall undrain ${name}" to keep the host`,
    )
}
