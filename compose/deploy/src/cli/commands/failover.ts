/** `docker rollcall failover`: lets a standby take over now. The hosts do the same work as after the loss of the owner. */
import { print } from 'registrator/print'
import { dataUnit } from 'registry/ownership'
import { PluginError } from 'rollcall-core/model/errors'
import { failoverLabel } from 'rollcall-core/model/failover/failover-policy'
import { unitsWith } from 'rollcall-core/model/failover/failover-records'
import { listOf } from 'rollcall-core/model/lists'
import type { Cluster } from '../../engine/cluster.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { prepareHandover } from '../balance/handover-target.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { failOverHost } from '../failover/host-takeover.ts'
import { planTakeover } from '../failover/unit-takeover.ts'
import { requireProject } from './backup.ts'

export async function failover(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags, values } = parseOperands('failover', args, ['yes'], ['from', 'to'])
  if (values.from !== undefined) {
    if (values.to !== undefined) throw new UsageError('failover takes either --from or --to, but received both')
    if (operands.length > 0)
      throw new UsageError(`failover --from takes all projects of the host, but received "${operands[0]}" too`)
    return failOverHost(resources, values.from, flags.has('yes'))
  }
  const [project, service] = operands
  if (project === undefined || operands.length > 2)
    throw new UsageError('failover requires the name of a project, and optionally of a service, or --from HOST')
  const record = await requireProject(resources, project)
  if (values.to !== undefined) {
    const isConfirmed = flags.has('yes')
    for (const unit of await prepareHandover(resources, { project, service, target: values.to, isConfirmed }))
      await failOver(resources, project, unit, isConfirmed)
    return 0
  }
  const units = Object.entries(record.failovers ?? {}).filter(([, { owner }]) => owner !== '')
  const [[unit] = []] =
    service === undefined
      ? units.filter(([name]) => name === dataUnit || units.length === 1)
      : unitsWith(record, service)
  const names = listOf(units.flatMap(([name, { members = [name] }]) => members))
  if (unit === undefined && service === undefined && names)
    throw new UsageError(`the services of project ${project} fail over separately. Name one of ${names}`)
  if (unit === undefined)
    throw new PluginError(
      404,
      `project ${project} has no service ${service ? `${JSON.stringify(service)} ` : ''}with failover. ${names && `Services with failover: ${names}. `}Add "x-rollcall: {failover: true}" or the label ${failoverLabel}, and run "docker rollcall compose up -d".`,
    )
  await failOver(resources, project, unit, flags.has('yes'))
  return 0
}

export async function failOver(
  resources: Resources,
  project: string,
  service: string,
  isConfirmed: boolean,
): Promise<void> {
  const deployment = await beginDeployment(resources, project)
  // The hosts' plans stay valid, so the deployment must not replace them at its end.
  try {
    const plan = await planTakeover(resources, deployment, service)
    print(plan.text)
    await confirm('Continue?', isConfirmed)
    await plan.start()
    print(await plan.finish())
  } finally {
    await deployment.release()
  }
}
