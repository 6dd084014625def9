/**
 * Fetches the security updates of a host's images. A host that cannot get them keeps its images, and the upgrade continues.
 *
 * The image `rollcall/base` is the base image with Debian's updates. Later builds start from that image too, so a host that has gone
 * offline keeps both its updates and its build cache.
 */
import { command, docker, type Outcome } from '../lib/command.ts'
import { Failure } from '../lib/errors.ts'
import { lastLine, linesOf } from '../lib/text.ts'
import { buildNetworkOptions } from './build-host.ts'
import type { Machine } from './machine.ts'

export const defaultTraefikImage = 'traefik:v3'
export const baseImage = (): string => process.env.NODE_IMAGE || 'node:26-bookworm-slim'
/** The day on which an image got Debian's updates. The starter reads this label (`registrator/src/starter/old-images.ts`). */
export const updatedLabel = 'rollcall.updated'

const updatedBase = 'rollcall/base'
/** Followed by the day of the latest pull. The newest Traefik may be old, and Docker does not record a pull without a change. */
const pulledTag = 'rollcall/traefik:pulled-'

export interface ImageUpdate {
  /** The image that provides Debian. */
  origin: string
  /** The text of compose/image/updates.Dockerfile. */
  dockerfile: string
  names: readonly string[]
  /** Builds all these images. @throws Failure */
  build(): Promise<unknown>
  say(line: string): void
}

const today = (): string => new Date().toISOString().slice(0, 10)
const pull = (machine: Machine, image: string): Promise<Outcome> =>
  machine.run(command`timeout 600 docker pull -q ${image}`)
const reasonOf = ({ all, status }: Outcome): string =>
  linesOf(all).find((line) => line.startsWith('E: ')) ?? (lastLine(all) || `exit status ${status}`)

/** Empty without the image. */
async function inspectImage(machine: Machine, image: string, format: string): Promise<string> {
  const { ok, text } = await machine.run(docker`image inspect --format ${format} ${image}`)
  // A login script may print lines first.
  return ok ? lastLine(text) : ''
}

/** The image to build from. scripts/images.sh makes the same choice. */
export async function withUpdates(machine: Machine, origin: string): Promise<string> {
  const madeFrom = await inspectImage(machine, updatedBase, '{{index .Config.Labels "rollcall.origin"}}')
  return madeFrom && madeFrom === (await inspectImage(machine, origin, '{{.Id}}')) ? updatedBase : origin
}

/** Rebuilds all the images with the updates, or else gives every tag its former image back. */
export async function updateImages(machine: Machine, update: ImageUpdate): Promise<void> {
  const { origin, dockerfile, names, build, say } = update
  try {
    await restoringTags(machine, [origin], async () => {
      const pulled = await pull(machine, origin)
      const originId = await inspectImage(machine, origin, '{{.Id}}')
      if (!originId) throw new Failure(`could not pull ${origin}: ${reasonOf(pulled)}`)
      const network = await buildNetworkOptions(machine)
      const packageLists = await packageListHash(machine, origin, network)
      if (!pulled.ok) say(`keeping the Node.js of ${origin}, which could not be pulled: ${reasonOf(pulled)}`)
      say("rebuilding Rollcall's images with Debian's updates")
      await machine.run(docker`image prune -f --filter label=${updatedLabel}`)
      await restoringTags(machine, [updatedBase, ...names.map((name) => `rollcall/${name}`)], async () => {
        const buildBase = command`docker build --force-rm ${network} -t ${updatedBase} --build-arg ORIGIN=${origin}
          --build-arg PACKAGE_LISTS=${packageLists} --label rollcall.origin=${originId} --label ${updatedLabel}=${today()} -`
        await machine.must(
          "install Debian's updates",
          command`env BUILDX_NO_DEFAULT_ATTESTATIONS=1 ${buildBase}`,
          dockerfile,
        )
        await build()
      })
    })
  } catch (error) {
    const isInterruption = error instanceof Failure && error.status === 130
    if (!(error instanceof Failure) || isInterruption) throw error
    say(`Rollcall's images get no security updates this time: ${error.message}`)
  }
}

/** Changes whenever Debian publishes a package, so that only then the build leaves its cache. Fails soon without a mirror. */
async function packageListHash(machine: Machine, image: string, network: readonly string[]): Promise<string> {
  const script = `timeout 120 apt-get -qq update --error-on=any -o Acquire::Retries=0 -o Acquire::http::Timeout=10 &&
    cat /var/lib/apt/lists/*Release | sha256sum`
  const outcome = await machine.run(
    docker`run --rm ${network} -u 0 -e SERVICE_IGNORE=1 --entrypoint sh ${image} -c ${script}`,
  )
  const [hash] = /^[0-9a-f]{64}/m.exec(outcome.text) ?? []
  if (!outcome.ok || hash === undefined) throw new Failure(`could not reach Debian's mirror: ${reasonOf(outcome)}`)
  return hash
}

/** A second tag keeps each image meanwhile, because containerd's image store deletes an image that loses its last tag. */
async function restoringTags(machine: Machine, tags: readonly string[], work: () => Promise<void>): Promise<void> {
  const pairs = tags.flatMap((tag) => [tag, `rollcall/before-update:${tag.replaceAll(/\W/g, '-').slice(0, 100)}`])
  const forEachPair = (script: string): Promise<Outcome> =>
    machine.run(command`sh -c 'while [ $# -gt 0 ]; do tag=$1 kept=$2; shift 2; ${script}; done' sh ${pairs}`)
  await forEachPair('docker rmi "$kept"; docker tag "$tag" "$kept"')
  try {
    await work()
  } catch (error) {
    // A first `updatedBase` would keep later builds from their cache.
    await forEachPair(`docker tag "$kept" "$tag" || [ "$tag" != ${updatedBase} ] || docker rmi "$tag"`)
    throw error
  } finally {
    await forEachPair('docker rmi "$kept"')
  }
}

/** @param settings those of compose/.env */
export async function updateTraefikImage(
  machine: Machine,
  settings: Readonly<Record<string, string | undefined>>,
  say: ImageUpdate['say'],
): Promise<void> {
  if (settings.TRAEFIK !== 'yes') return
  const image = settings.TRAEFIK_IMAGE || defaultTraefikImage
  // A rollback gives the running image its tag back.
  await machine.run(docker`tag ${image} rollcall/traefik:former`)
  const pulled = await pull(machine, image)
  if (!pulled.ok) return say(`Traefik keeps its image, because ${image} could not be pulled: ${reasonOf(pulled)}`)
  const earlier = await machine.run(docker`image ls --format {{.Repository}}:{{.Tag}} ${pulledTag}*`)
  const outdated = linesOf(earlier.text).filter((tag) => tag.startsWith(pulledTag))
  if (outdated.length > 0) await machine.run(docker`rmi ${outdated}`)
  await machine.run(docker`tag ${image} ${pulledTag}${today()}`)
}
