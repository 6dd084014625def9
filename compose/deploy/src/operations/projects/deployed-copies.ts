/** Finds the files of a read-only mount that is too large for a revision. Changes nothing. */
import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import { HostUnreachable, Refusal } from 'rollcall-core/model/errors'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { composeIdentity, mountsInLabels } from 'rollcall-core/model/labels'
import { contains, type ProjectMount } from 'rollcall-core/model/placement/project-data'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from './project-state.ts'

export interface DeployedCopy {
  host: Host
  source: string
}

/**
 * Prefers the copies that containers use, because only these follow the edits of the user.
 * @param mountsOn the mounts that a host is known to have received
 * @returns undefined if the target keeps its own copy
 * @throws Refusal if no reachable host has the files
 */
export async function findDeployedCopy(
  { hosts, files }: Resources,
  { name: project, containers, record }: ProjectState,
  { target, service, mount }: { target: Host; service: string; mount: ProjectMount },
  mountsOn: (host: Host) => ProjectMount[],
): Promise<DeployedCopy | undefined> {
  const copy = pathOnHost({ project, adoptedDirectory: undefined }, mount)
  const pathsOf = ({ name }: Host, mounts: ProjectMount[]): string[] =>
    mounts.map((each) => pathOnHost({ project, adoptedDirectory: record.adoptedDirectories[name] }, each))
  const covers = (path: string): boolean => contains(path, copy)
  const hasOnlyPart = (host: Host): boolean => {
    const paths = pathsOf(host, mountsOn(host))
    return !paths.some(covers) && paths.some((path) => contains(copy, path))
  }
  const candidates: (DeployedCopy & { rank: number })[] = []
  for (const host of await hosts.reachable()) {
    for (const { container } of containers.filter((each) => each.host === host.name)) {
      const identity = composeIdentity(container.Labels)
      const rank = identity?.service === service ? 1 : 2
      // Plain Compose mounts the project directory on the host.
      const source = posix.resolve(identity?.directory || '/', mount.path)
      if (pathsOf(host, mountsInLabels(container.Labels)).some(covers))
        candidates.push({ host, source: copy, rank: host === target ? 0 : rank })
      else if (container.Mounts?.some(({ Source }) => Source === source)) candidates.push({ host, source, rank })
    }
    if ((host === target || record.fileHosts.includes(host.name)) && !hasOnlyPart(host))
      candidates.push({ host, source: copy, rank: host === target ? 3 : 4 })
  }
  for (const { host, source } of candidates.sort((one, other) => one.rank - other.rank)) {
    const [facts] = await files
      .examine(host, [source])
      .catch((error) => (error instanceof HostUnreachable && host !== target ? [] : Promise.reject(error)))
    if (facts?.hasData) return host === target && source === copy ? undefined : { host, source }
  }
  const alternative = hasOnlyPart(target) ? '' : `, or copy the files to ${copy} on ${target.name}`
  throw new Refusal(
    `${service} mounts ${mount.path}, which is too large for a revision, and no reachable host has a copy. Run "docker rollcall compose up -d" with a Compose file that has this mount${alternative}. Then run this command again.`,
  )
}
