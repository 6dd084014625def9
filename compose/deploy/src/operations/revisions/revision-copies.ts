/** Keeps each revision on the hosts of its containers and on one other host, and removes what no kept revision needs. */

import type { Host } from 'rollcall-core/engine/hosts'
import { messageOf } from 'rollcall-core/model/errors'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import type { RevisionList } from 'rollcall-core/model/revision'
import { releaseImages } from '../../resources/images/kept-images.ts'
import type { Resources } from '../../resources/resources.ts'
import type { StoredRevision } from '../../resources/revisions/revision-files.ts'
import { markedHosts } from '../../store/host-records.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { containersOf } from '../projects/project-state.ts'

/** Changes the hosts in the list, and in its entries. Call `pruneRevisions` after saving the list. Never fails. */
export async function spreadRevisions(
  { hosts, registry }: Resources,
  deployment: LockedProject,
  list: RevisionList,
): Promise<void> {
  const drained = await markedHosts(registry, 'drained', 'stale')
  const reachable = await hosts.reachable()
  const used = containersOf(deployment.state).map(({ host }) => host)
  const entries = list.revisions.flatMap(({ number, services }) =>
    Object.entries(services).map(([service, entry]) => ({ number, service, entry })),
  )
  // Revisions share the entry of an unchanged service.
  for (const copies of Map.groupBy(entries, ({ entry }) => entry.hash).values()) {
    const { number, service, entry } = copies.at(-1) as (typeof entries)[number]
    const own = union(hostsOfService(deployment.state, service))
    const members = entry.hosts.filter((name) => hosts.all.some((host) => host.name === name))
    const others = union(members, used.toSorted(), reachable.map(({ name }) => name).sort())
    const candidates = union(
      own,
      others.filter((name) => !drained.has(name)),
      members,
    )
    // An unreachable host without a copy cannot be one of the two holders.
    const canHold = (name: string): boolean => members.includes(name) || reachable.some((host) => host.name === name)
    const wanted = union(own, candidates.filter(canHold).slice(0, 2))
    const missing = reachable.filter(({ name }) => wanted.includes(name) && !entry.hosts.includes(name))
    try {
      const stored = missing.length > 0 ? await deployment.revisionFiles.read(number, service, entry, true) : undefined
      for (const host of missing) {
        list.hosts = union(list.hosts, [host.name])
        await deployment.revisionFiles.write(stored as StoredRevision, host)
        entry.hosts = union(entry.hosts, [host.name])
      }
      if (wanted.every((name) => entry.hosts.includes(name))) entry.hosts = wanted
    } catch (error) {
      deployment.warn(`cannot copy the revisions of ${service} to another host: ${messageOf(error)}`)
    }
    for (const copy of copies) copy.entry.hosts = entry.hosts
  }
}

/** Drops the hosts that lack their copies from the entries. A new host may have the name of a lost host. Never fails. */
export async function dropMissingCopies(
  { hosts }: Resources,
  deployment: LockedProject,
  list: RevisionList,
): Promise<void> {
  const reachable = await hosts.reachable()
  const entries = list.revisions.flatMap(({ services }) => Object.values(services))
  for (const [hash, copies] of Map.groupBy(entries, ({ hash }) => hash))
    for (const host of reachable.filter(({ name }) => copies.some((entry) => entry.hosts.includes(name))))
      if (!(await deployment.revisionFiles.has(host, hash).catch(() => true)))
        for (const entry of copies) entry.hosts = entry.hosts.filter((name) => name !== host.name)
}

/** Includes the recorded containers of unreachable hosts. */
const hostsOfService = ({ record }: ProjectState, service: string): string[] =>
  record.containers.flatMap(({ host, Labels }) => (composeIdentity(Labels)?.service === service ? host : []))

/** `HOST HASH` for each copy that the list names. */
export const copiesIn = ({ revisions }: RevisionList): string[] =>
  revisions.flatMap(({ services }) =>
    Object.values(services).flatMap(({ hash, hosts }) => hosts.map((host) => `${host} ${hash}`)),
  )

/** Once the list has no revisions, drops each host from the list that has been cleared. Never fails. */
export async function pruneRevisions(
  { hosts }: Resources,
  deployment: LockedProject,
  list: RevisionList,
): Promise<void> {
  const entries = list.revisions.flatMap(({ services }) => Object.values(services))
  const listed = hosts.all.filter(({ name }) => list.hosts.includes(name))
  const failed: string[] = []
  const prune = async (host: Host): Promise<void> => {
    try {
      if (hosts.failureOf(host)) throw hosts.failureOf(host)
      await deployment.revisionFiles.prune(
        host,
        entries.flatMap(({ hash, hosts }) => (hosts.includes(host.name) ? hash : [])),
      )
      await releaseImages(
        host,
        deployment.state.name,
        entries.flatMap(({ images }) => images),
      )
    } catch (error) {
      failed.push(host.name)
      if (entries.length === 0)
        deployment.warn(
          `${host.name} keeps revisions of the project, which include its secrets: ${messageOf(error)}. To remove the revisions, run "down" again.`,
        )
    }
  }
  await Promise.all(listed.map(prune))
  if (entries.length === 0) list.hosts = failed.sort()
}
