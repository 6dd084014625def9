/** `docker rollcall protect --accept-data PROJECT`: lets the mirror follow a directory that was replaced without a command. */
import { print } from 'registrator/print'
import { dataUnit } from 'registry/ownership'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { readOwnership } from 'rollcall-core/store/ownership-records'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import type { Resources } from '../../resources/resources.ts'
import { UsageError } from '../command-line.ts'
import { requireProject } from './backup.ts'

export async function acceptData(resources: Resources, operands: readonly string[]): Promise<number> {
  const [project] = operands
  if (project === undefined || operands.length > 1)
    throw new UsageError('protect --accept-data requires the name of one project')
  await requireProject(resources, project)
  const deployment = await beginDeployment(resources, project)
  // The hosts' plans stay valid, so the deployment must not replace them at its end.
  await acceptOnOwner(resources, deployment).finally(() => deployment.release())
  return 0
}

async function acceptOnOwner({ registry, hosts }: Resources, { state, recovery }: LockedProject): Promise<void> {
  const { name: project, unobservedHosts } = state
  const { ownership } = await inRegistry(() => readOwnership(registry, project, dataUnit))
  if (!ownership?.owner)
    throw new PluginError(
      404,
      `project ${project} has no mirror, so there is no data to accept. Only the services with data that "x-rollcall: {failover: true}" covers have a mirror.`,
    )
  const { standby, members = [] } = ownership
  const title = unitTitle(members)
  if (ownership.isStarting)
    throw new Refusal(`${title} is failing over to ${ownership.owner}. Run the command again in a moment.`)
  const owner = hosts.all.find(({ name }) => name === ownership.owner && !unobservedHosts.includes(name))
  if (owner === undefined)
    throw new Refusal(
      `cannot accept the data of ${title}, because ${ownership.owner} is unreachable. Run the command again when ${ownership.owner} is back.`,
    )
  await recovery.call(owner, 'acceptData', project)
  const effect = standby ? ` That data replaces the mirror on ${standby}.` : ''
  print(`Accepted the present data of ${title} on ${owner.name}.${effect}`)
}
