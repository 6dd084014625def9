/** `docker rollcall readmit HOST`: takes an abandoned host back. Removes its old containers first, and keeps their data, except for deleted clones. */

import { print } from 'registrator/print'
import { nameserversLabel } from 'registry/spanning-networks'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { composeIdentity } from 'rollcall-core/model/labels'
import { listOf, union } from 'rollcall-core/model/lists'
import type { Cluster } from '../../engine/cluster.ts'
import { deletedClonesOn, removeRemains } from '../../operations/clones/clone-remains.ts'
import { resourcesOf } from '../../resources/resources.ts'
import { markedHosts, unmarkHost } from '../../store/host-records.ts'
import { confirm } from '../confirmation.ts'
import { hostNamed, parseHostArguments } from './hosts.ts'
import { protectProjects } from './protect.ts'

/** @param cluster includes the abandoned hosts */
export async function readmit(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { name, isConfirmed } = parseHostArguments('readmit', args, ['yes'])
  const { registry, log } = cluster
  const host = hostNamed(cluster, name)
  if (!(await markedHosts(registry, 'abandoned')).has(name)) throw new Refusal(`${name} is not abandoned.`)
  const [all, records] = await Promise.all([resources.inventory.containers(), resources.records.projects()])
  const failure = cluster.hosts.failureOf(host)
  if (failure !== undefined) throw new Refusal(`cannot look for old containers: ${failure.message}`)
  const projects = [...records.keys(), ...records.faults.keys()]
  const stopped = all
    .flatMap((each) => (each.host === host ? [each.value] : []))
    .filter(({ Labels }) => nameserversLabel in Labels || projects.includes(composeIdentity(Labels)?.project ?? ''))
  // A container of plain Compose may belong to a separate installation.
  const isReplaced = ({ Names: [own = ''] }: ContainerSummary): boolean =>
    all.some((each) => each.host !== host && nameserversLabel in each.value.Labels && each.value.Names.includes(own))
  const old = stopped.filter((container) => nameserversLabel in container.Labels || isReplaced(container))
  const kept = stopped.filter((container) => !old.includes(container)).map(({ Names }) => Names[0]?.slice(1))
  const clones = await deletedClonesOn(resources, host)
  const withData = old.filter(({ Labels }) => !clones.includes(composeIdentity(Labels)?.project ?? ''))
  const data = withData.flatMap(({ Mounts }) =>
    (Mounts ?? []).flatMap(({ Type, Name, Source, RW }) =>
      Type === 'volume' ? [`volume ${Name}`] : Type === 'bind' && RW ? [Source] : [],
    ),
  )
  if (old.length > 0)
    log(`These containers on ${name} will be removed: ${old.map(({ Names }) => Names[0]?.slice(1)).join(', ')}`)
  if (data.length > 0) {
    log(`Their data stays on ${name}: ${union(data).join(', ')}`)
    log(
      'A service that has new data on another host keeps the new data. For any other service, "up" finds the old data again.',
    )
  }
  if (kept.length > 0)
    log(
      `These containers on ${name} will only be stopped, because docker rollcall has neither created nor replaced them: ${kept.join(', ')}`,
    )
  if (clones.length > 0) log(`The data of these deleted clones will be deleted on ${name} too: ${listOf(clones)}`)
  if (stopped.length + clones.length > 0) await confirm(`Readmit ${name}?`, isConfirmed)
  await Promise.all(stopped.map(({ Id }) => host.engine.containers.stop(Id)))
  for (const project of union(old.flatMap(({ Labels }) => composeIdentity(Labels)?.project ?? [])))
    await resources.files.cleanUp(host, project)
  await Promise.all(old.map(({ Id }) => host.engine.containers.remove(Id, { force: true })))
  for (const clone of clones) await removeRemains(resources, host, clone)
  await unmarkHost(registry, name, 'abandoned')
  print(`${name} takes new containers.`)
  const abandoned = await markedHosts(registry, 'abandoned')
  if (cluster.hosts.all.every((each) => !abandoned.has(each.name))) await protectProjects(resources)
  else print(`To let ${name} stand by, run "docker rollcall protect".`)
  return 0
}
