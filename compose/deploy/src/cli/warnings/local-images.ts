/** Explains how to send an image that the hosts cannot pull, and that this machine has. Runs only after Compose has failed. */
import { existsSync } from 'node:fs'
import { oneLine } from 'registry/one-line'
import { shellWord } from 'registry/shell-word'
import { union } from 'rollcall-core/model/lists'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { architectureOf } from 'rollcall-core/model/placement/constraints'
import { dockerOutput } from '../../proxy/docker-cli.ts'
import { parseImageName } from '../../resources/images/image-name.ts'
import type { Resources } from '../../resources/resources.ts'
import { contextSocket } from '../access/context.ts'
import { parseEngines } from '../access/settings.ts'
import type { LocalProject } from '../commands/local-project.ts'

/** Runs the user's `docker` command, and returns its output. */
type Docker = (args: readonly string[]) => Promise<string>

interface LocalImage {
  /** The options that select the engine with the image. */
  options: string[]
  architecture: string
}

/** Never fails. */
export async function localImageAdvice(
  resources: Pick<Resources, 'hosts' | 'images'>,
  { project, services }: Pick<LocalProject, 'project' | 'services'>,
  environment: NodeJS.ProcessEnv = process.env,
  docker: Docker = dockerOutput,
): Promise<string[]> {
  const { hosts, images } = resources
  const advice = services.map(async (name) => {
    const service = project.services[name] ?? {}
    const { image = '', build, pull_policy } = service
    const { reference, isDigest } = parseImageName(image)
    // A copy loses its digest.
    if (image === '' || build !== undefined || isDigest) return []
    if (!images.delivery.failedPulls.has(reference) && pull_policy !== 'never') return []
    if (await images.inspect(image)) return []
    const local = await findLocalImage(reference, environment, docker)
    if (local === undefined) return []
    const engines = await Promise.all((await hosts.reachable()).map(({ engine }) => engine.info()))
    const architectures = union(engines.map(({ Architecture }) => architectureOf(Architecture)))
    return oneLine(adviceText(service, local, architectures, environment))
  })
  return union((await Promise.all(advice.map((each) => each.catch(() => [])))).flat())
}

/** Asks only the engines of this machine, beginning with the current context. */
async function findLocalImage(
  reference: string,
  environment: NodeJS.ProcessEnv,
  docker: Docker,
): Promise<LocalImage | undefined> {
  const list = await docker(['context', 'ls', '--format', '{{.Name}} {{.Current}} {{.DockerEndpoint}}'])
  const contexts = [...list.matchAll(/^(\S+) (true|false) unix:\/\/(.+)$/gm)]
    .filter(([, , , socket]) => socket !== contextSocket(environment))
    .map(([, name = '', isCurrent]) => (isCurrent === 'true' ? [] : ['--context', name]))
    .sort((a, b) => a.length - b.length)
  for (const options of contexts) {
    const query = [...options, 'image', 'inspect', '--format', '{{.Architecture}}', '--', reference]
    const output = await docker(query).catch(() => undefined)
    if (output !== undefined) return { options, architecture: output.trim() }
  }
  return undefined
}

function adviceText(
  { image = '', platform, pull_policy }: ComposeService,
  { options, architecture }: LocalImage,
  hostArchitectures: readonly string[],
  environment: NodeJS.ProcessEnv,
): string {
  const save = ['docker', ...options, 'save', parseImageName(image).reference].map(shellWord).join(' ')
  const fits = architecture === '' || hostArchitectures.includes(architecture) || platform?.includes(architecture)
  const { command, requirement } = loadCommand(environment)
  return [
    `The image ${image} is on this machine, but not on the hosts. Rollcall does not copy images from this machine.`,
    'To build the image on a host, add "build" to the service.',
    fits
      ? ''
      : `The image is for ${architecture}, so build it with --platform linux/${hostArchitectures[0]} before you send it.`,
    ['missing', 'if_not_present', 'never', undefined].includes(pull_policy)
      ? ''
      : `Remove "pull_policy: ${pull_policy}" if you send the image.`,
    requirement,
    `To send the image, run: ${save} | ${command}`,
  ]
    .filter(Boolean)
    .join(' ')
}

/** With ROLLCALL_ENGINES, the context is missing, or leads to another cluster. */
function loadCommand(environment: NodeJS.ProcessEnv): { command: string; requirement: string } {
  const { ROLLCALL_ENGINES: engines } = environment
  if (engines) {
    const { url = 'ssh://USER@HOST' } = parseEngines(engines).find((host) => !/^none$|\?jump=/.test(host.url)) ?? {}
    return { command: `docker -H ${shellWord(url)} load`, requirement: '' }
  }
  const isServed = existsSync(contextSocket(environment))
  const requirement = isServed
    ? ''
    : 'Keep "docker rollcall serve" running in another terminal while you send the image.'
  return { command: 'docker --context rollcall load', requirement }
}
