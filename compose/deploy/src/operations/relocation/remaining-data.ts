/** The recorded data that keeps a drained host from being empty. */
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { composeIdentity } from 'rollcall-core/model/labels'
import { removalCommand } from '../../model/clones/clone-refusals.ts'
import { dataOnHost } from '../../model/recorded-data.ts'
import type { Resources } from '../../resources/resources.ts'
import { overlaps } from '../projects/former-data.ts'
import { type Leftover, moveCommand } from './drain-plan.ts'

/** Omits the data of the host's containers, which have their own entries. An isolated clone has one entry for its containers and data. @param all the containers of all hosts */
export async function remainingData(
  { records, files }: Resources,
  host: Host,
  all: readonly { host: Host; value: ContainerSummary }[],
): Promise<Leftover[]> {
  const projects = await records.projects()
  const clones = [...projects].flatMap(([name, { clone }]) =>
    clone?.isIsolated && clone.host === host.name ? name : [],
  )
  const recorded = dataOnHost(projects, await records.volumes('consistent'), host.name)
  const needed: Leftover[] = clones.map((name) => ({
    subject: `clone ${name}`,
    reason: 'an isolated clone cannot move',
    advice: removalCommand(name),
  }))
  const unused: Leftover[] = []
  for (const { project, service, data: subject } of recorded) {
    if (clones.includes(project)) continue
    const own = all.filter(({ value }) => {
      const identity = composeIdentity(value.Labels)
      return identity?.project === project && identity.service === service && !identity.isOneOff
    })
    const volume = /^volume (.+)/.exec(subject)?.[1]
    // A volume has one name in the whole cluster, but the same path on another host is other data.
    const users = all.filter((each) => volume || each.host === host || own.includes(each))
    const mounts = users.flatMap(({ value }) => value.Mounts ?? [])
    const isUnused = own.length > 0 && !mounts.some(({ Name, Source }) => overlaps(volume ?? subject, Name || Source))
    if (service === undefined || (volume && isUnused)) {
      const advice = `Copy the data that you need, and then run: docker --context rollcall volume rm ${volume}`
      unused.push({ subject, reason: 'no service mounts it', advice })
    } else if (isUnused) {
      const [facts] = await files.examine(host, [subject])
      const advice = `Copy the data that you need, and then rename or delete the path on ${host.name}.`
      if (facts?.hasData !== false) unused.push({ subject, reason: `${service} no longer mounts it`, advice })
    } else if (!own.some((each) => each.host === host)) {
      const advice = `docker rollcall compose up --no-start ${service} && ${moveCommand(project, service)}`
      needed.push({ subject, reason: `it is the data of ${service} in project ${project}`, advice })
    }
  }
  // A service without containers, also of another project, may share the data.
  return [...needed, ...unused.filter(({ subject }) => !needed.some((each) => overlaps(subject, each.subject)))]
}
