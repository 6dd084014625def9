/** Builds the images that a restore lacks, as `docker rollcall compose build` in the current directory would. Creates no container. */
import { during } from 'rollcall-core/engine/activities'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import type { Cluster } from '../../../engine/cluster.ts'
import { type BuildImage, NeedsCheckout } from '../../../operations/restores/recreation.ts'
import { parseImageName } from '../../../resources/images/image-name.ts'
import { imagesOfService } from '../../../resources/images/project-images.ts'
import { confirm } from '../../confirmation.ts'
import { compose } from '../compose.ts'
import { parseComposeArguments } from '../compose-arguments.ts'
import { type LocalProject, readLocalProject } from '../local-project.ts'

/** Reads the directory only when an image is missing, and builds each image once. */
export function imageBuilder(cluster: Cluster, projectName: string, isConfirmed: boolean): BuildImage {
  let reading: Promise<LocalProject> | undefined
  const builtImages = new Set<string>()
  return async (service, lost) => {
    reading ??= during('Reading the project', () => readCheckout(projectName))
    const { project, directory, commit } = await reading
    if (!Object.hasOwn(project.services, service)) return undefined
    const ownImageOf = (name: string): string => imagesOfService(project, name)[0] as string
    const image = lost.target === '' ? ownImageOf(service) : parseImageName(lost.name).reference
    // A worker often uses the image that another service builds.
    const builder = [service, ...Object.keys(project.services)].find(
      (name) => project.services[name]?.build !== undefined && ownImageOf(name) === image,
    )
    if (builder === undefined) return undefined
    if (!builtImages.has(image)) {
      // The build also gives the image to the next `up`, even if the user then declines the restore.
      await confirm(`No reachable host has ${lost.name}. Build ${builder} from ${directory}?`, isConfirmed)
      cluster.log(`Building the image of ${builder}, because no reachable host has ${lost.name}`)
      if ((await compose(cluster, ['build', builder])) !== 0)
        throw new Refusal(`cannot build the image of ${builder} in ${directory}. No data was changed.`)
      builtImages.add(image)
    }
    return { name: image, origin: commit ? `${directory} (${commit})` : directory }
  }
}

/** @throws NeedsCheckout */
async function readCheckout(projectName: string): Promise<LocalProject> {
  const local = await readLocalProject(parseComposeArguments(['build']), undefined).catch((error) => {
    if (!(error instanceof PluginError)) throw error
    throw new NeedsCheckout(`The current directory has no valid Compose project: ${error.message.replace(/\.?$/, '.')}`)
  })
  if (local.project.name === projectName) return local
  throw new NeedsCheckout(
    `${local.directory} has project ${local.project.name}. If you deploy ${projectName} from there with -p, set COMPOSE_PROJECT_NAME=${projectName}.`,
  )
}
