/** The cleanup that `x-rollcall: {prune-images: true}` asks for. */
import { during } from 'rollcall-core/engine/activities'
import { messageOf } from 'rollcall-core/model/errors'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { imagesOfService } from '../../resources/images/project-images.ts'
import type { Resources } from '../../resources/resources.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { oldImagesOf, releaseOldImage } from './old-images.ts'

/** Call after the revision has been stored. Never fails. */
export async function cleanUpAfterUp(
  resources: Resources,
  deployment: LockedProject,
  project: ComposeProject,
): Promise<void> {
  const { cleanup } = settingsOf(project)
  if (cleanup === undefined) return
  const attempt = (purpose: string, work: () => Promise<unknown>): Promise<unknown> =>
    during(`Waiting for the hosts to ${purpose}`, work).catch((error) =>
      deployment.warn(`cannot ${purpose}: ${messageOf(error)}`),
    )
  const wanted = Object.keys(project.services).flatMap((service) => imagesOfService(project, service))
  // An unreachable host may have a container or a backup that needs an image.
  if (deployment.state.unobservedHosts.length === 0)
    await attempt('remove old images', async () => {
      for (const image of await oldImagesOf(resources, deployment, wanted))
        await attempt(`remove the image ${image.name}`, async () => {
          if (await releaseOldImage(resources, project.name, image))
            resources.inform?.(`Removed the old image ${image.name}`)
        })
    })
  // Docker 28 has renamed the parameter.
  const query = `all=1&keep-storage=${cleanup.buildCacheMax}&reserved-space=${cleanup.buildCacheMax}`
  if (Object.values(project.services).some(({ build }) => build))
    await attempt('limit the build cache', async () =>
      (await resources.hosts.primary()).engine.call('POST', `/build/prune?${query}`),
    )
}
