/** Gives the two hosts of a service what they need to run it, and describes that in a plan for each. */
import { randomBytes } from 'node:crypto'
import { addressLabels } from 'registrator/address-claims'
import { generationLabel, generationOf } from 'registry/replacements'
import type { Host } from '../../engine/hosts.ts'
import { backupPolicyOf } from '../../model/backups/backup-policy.ts'
import type { BackupJob } from '../../model/backups/recovery-plan.ts'
import type { ContainerRequest, Volume } from '../../model/docker-shapes.ts'
import { Refusal } from '../../model/errors.ts'
import { addPermit, type FailoverPlan, fixedAddressesOf, unitNameOf } from '../../model/failover/failover-plan.ts'
import { union } from '../../model/observed-record.ts'
import { requestedMounts } from '../../model/requested-project.ts'
import type { ContainerSpecification } from '../../model/revision.ts'
import { keptNameOf } from '../../resources/images/kept-images.ts'
import type { Resources } from '../../resources/resources.ts'
import type { StoredRevision } from '../../resources/revisions/revision-files.ts'
import { requestFor } from '../../resources/volumes/volumes.ts'
import { requestOn } from '../create-container.ts'
import type { Deployment } from '../projects/deployment.ts'
import { requireHostPaths } from '../relocation/mounted-paths.ts'
import type { Original } from '../relocation/original.ts'
import type { ServiceChoice } from './standby-choices.ts'

interface Pair {
  original: Original
  standby: Host
  stored: StoredRevision
  choice: ServiceChoice
  /** The address of the recovery process, by host. */
  addresses: Record<string, string>
}

/** @param base the fields that both plans share @returns the plans of the owner and of the standby */
export async function prepareHosts(
  resources: Resources,
  deployment: Deployment,
  pair: Pair,
  base: FailoverPlan,
): Promise<FailoverPlan[]> {
  const { original, standby, stored, choice, addresses } = pair
  const specification = stored.revision.containers[0] as ContainerSpecification
  const { name, injectedFiles } = specification
  await requireHostPaths(resources, deployment, standby, [specification])
  await deployment.revisions.provideImages(standby, [base.service])
  await deployment.files.restore(standby, stored, stored.revision.mounts)
  const hosts = [original.host, standby]
  const requests: ContainerRequest[] = []
  for (const host of hosts) requests.push(await requestOf(resources, deployment, pair, host))
  const inherited = union(...requests.map((each) => [...fixedAddressesOf(each), ...inheritedBy(each)]))
  const secret = randomBytes(32).toString('hex')
  const plans: FailoverPlan[] = []
  for (const [at, request] of requests.entries()) {
    const peer = hosts[1 - at] as Host
    request.Labels[addressLabels.inherited] = `${inherited}`
    request.Labels[generationLabel] = `${generationOf(original.summary.Labels)}`
    if (base.isExclusive) {
      const networks = Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {}).length
      if (request.HostConfig.NetworkMode !== 'none' && (networks === 0 || fixedAddressesOf(request).length < networks))
        throw new Refusal('the fence needs a fixed address in each network of the service')
      addPermit(request, base)
    }
    const address = addresses[peer.name] as string
    plans.push({
      ...base,
      containerId: at === 0 ? original.summary.Id : undefined,
      peer: { name: peer.name, address, secret },
      container: { name, request, injectedFiles },
      data: choice.hasData ? await dataOf(deployment, pair, request, peer, address) : undefined,
    })
  }
  return plans
}

const inheritedBy = ({ Labels }: ContainerRequest): string[] => Labels[addressLabels.inherited]?.match(/[^,]+/g) ?? []

async function requestOf(
  { images, networks, queues }: Resources,
  deployment: Deployment,
  { original, stored }: Pair,
  host: Host,
): Promise<ContainerRequest> {
  const { name: project } = deployment.state
  const specification = stored.revision.containers[0] as ContainerSpecification
  // A pull could give the image's own name to another version.
  const request = await requestOn(deployment, specification, host, async (image) => ({
    ...(await images.provideKept(host, project, image)),
    name: keptNameOf(project, image),
  }))
  const container = { name: specification.name, request, predecessor: original.summary, hasReplicas: false }
  await queues.run(host, () => networks.prepareContainer(host, container))
  return request
}

async function dataOf(
  { state, backups }: Deployment,
  { original, choice }: Pair,
  request: ContainerRequest,
  peer: Host,
  address: string,
): Promise<FailoverPlan['data']> {
  const { project, service } = original.identity
  const assignment = state.record.backups?.[unitNameOf({ project, service })]
  const policy = backupPolicyOf(original.summary.Labels, state.record.services[service]?.defaultBackup)
  if (assignment === undefined || policy === undefined) throw new Refusal('the service has no backups')
  const { epoch, isNew, revision } = assignment
  const job: BackupJob = {
    ...{ project, service, dataHost: '', epoch, isNew, revision, interval: policy.interval, pauseMax: policy.pauseMax },
    receiver: { name: peer.name, address },
  }
  const volumes: Volume[] = []
  for (const { type, source } of requestedMounts(request))
    if (type === 'volume') volumes.push(requestFor(await original.host.engine.volumes.inspect(source)))
  const [credential = ''] = await backups.recovery.call(peer, 'credentials', [job])
  return { lossMax: choice.policy.lossMax ?? 0, volumes, job, credential }
}
