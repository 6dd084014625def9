/** Stores what the containers of a service run. */

import { hash, randomBytes } from 'node:crypto'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { KeptMount, ServiceEntry, ServiceRevision } from 'rollcall-core/model/revision'
import { configHashOf, keptMountSizeMax } from 'rollcall-core/model/revision'
import { definitionOf } from '../../model/service-changes.ts'
import { composeImageLabel, namedUsesOf, withVersion } from '../../resources/images/image-uses.ts'
import { keptHashOf, keptNameOf } from '../../resources/images/kept-images.ts'
import { tag } from '../../resources/images/transfers.ts'
import { hashOfText, textOfRevision } from '../../resources/revisions/revision-files.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { containersOf } from '../projects/project-state.ts'
import type { Original } from '../relocation/original.ts'
import { specificationOf } from '../relocation/specification.ts'

/** Neither a move nor a rollback changes these labels. */
export function fingerprintOf(containers: readonly HostContainer[]): string {
  const lines = containers.map(({ container: { Labels } }) =>
    [composeIdentity(Labels)?.number, configHashOf(Labels), Labels[composeImageLabel]].join(),
  )
  return hash('sha256', lines.sort().join('\n')).slice(0, 16)
}

/** A container may be replaced, so a revision names its companions. */
export const namesById = (all: readonly Original[]): Map<string, string> =>
  new Map(all.map(({ summary, name }) => [summary.Id, name]))

interface Capture {
  service: string
  /** The containers of all services. */
  all: readonly Original[]
  previous: ServiceRevision | undefined
  /** The project from which the containers were deployed, if that is known. */
  model: ProjectModel | undefined
}

/** Stores the revision on the host of one container, and tags the images on all. */
export async function captureService(
  deployment: LockedProject,
  { service, all, previous, model }: Capture,
): Promise<ServiceEntry> {
  const { state, revisionFiles: files } = deployment
  const originals = all.filter(({ identity }) => identity.service === service)
  const containers = await Promise.all(originals.map((each) => specificationOf(each, namesById(all))))
  const { host, projectMounts, summary } = originals.reduce((a, b) => (b.summary.Created > a.summary.Created ? b : a))
  const mounts: KeptMount[] = []
  for (const mount of projectMounts.filter(({ isData }) => !isData)) mounts.push(await files.keepMount(host, mount))
  for (const { path } of mounts.filter(({ files }) => files === undefined))
    deployment.warn(`${path} is larger than ${keptMountSizeMax / 1e6} MB, so a rollback cannot restore its files.`)
  const isAsBefore = previous?.containers.some(
    ({ request }) => configHashOf(request.Labels) === configHashOf(summary.Labels),
  )
  const { definition, isRolling } = model?.project.services[service]
    ? { definition: definitionOf(model.project, service), isRolling: model.isRolling }
    : (isAsBefore && previous) || ({} as Partial<ServiceRevision>)
  const salt = previous?.salt ?? randomBytes(16).toString('hex')
  const revision = { project: state.name, service, salt, containers, mounts, definition, isRolling }
  const text = textOfRevision(revision)
  await files.write({ revision, text, host }, host)
  await keepImages(originals)
  return {
    hash: hashOfText(text),
    fingerprint: fingerprintOf(containersOf(state, service)),
    hosts: [host.name],
    images: union(...containers.map(({ images }) => images.map(keptHashOf))),
    isRunning: originals.some(({ summary }) => !/^(created|exited)$/.test(summary.State)),
  }
}

export async function keepImages(originals: readonly Original[]): Promise<void> {
  for (const { host, summary, identity } of originals)
    for (const use of await namedUsesOf(host, summary)) {
      const { image, ...kept } = await withVersion(use)
      if (image !== undefined) await tag(host, image.Id, keptNameOf(identity.project, kept))
    }
}
