/** The images that an upgrade starts, and the images that it keeps for a rollback. */
import { hasImage, imageId, inspect, inspectImage } from '../host/engine.ts'
import type { Installation } from '../host/installation.ts'
import { say } from '../host/terminal.ts'
import { docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'

export const wayBack =
  'To return to the previous release, check it out or unpack its archive, then run its scripts/join.sh'

/** A version such as "1.2.3 (1a2b3c4)", with the commit if the image knows it. */
export const buildOf = (image: string): string =>
  inspectImage(
    image,
    '{{index .Config.Labels "org.opencontainers.image.version"}}{{with index .Config.Labels "org.opencontainers.image.revision"}} ({{.}}){{end}}',
  ) || 'unknown'

export class Builds {
  readonly services = ['registry', 'registrator']
  readonly rollsBack: boolean
  readonly #host: Installation

  constructor(host: Installation, rollsBack: boolean) {
    this.#host = host
    this.rollsBack = rollsBack
    const lost = rollsBack && this.services.find((service) => !hasImage(`rollcall/${service}:former`))
    if (lost)
      fail(
        `cannot roll back, because the image rollcall/${lost}:former does not exist. Either this host has not been upgraded, or the image was deleted. ${wayBack}`,
      )
    if (host.hasNetwork) this.services.push('network')
  }

  /** A host that joined the private network after its last upgrade has no previous image for that service. */
  wanted(service: string): string {
    return this.rollsBack && hasImage(`rollcall/${service}:former`)
      ? `rollcall/${service}:former`
      : `rollcall/${service}`
  }

  /** Compose starts the images with the default tag. Call this method after the last check that can refuse. */
  tagWanted(): void {
    for (const service of this.services) docker`tag ${this.wanted(service)} rollcall/${service}`.must()
  }

  /** The image of the service's container. Empty if that is the wanted image. */
  replaced(service: string): string {
    const running = inspect(this.#host.container(service), '{{.Image}}')
    return running === imageId(this.wanted(service)) ? '' : running
  }

  /** If the running image is gone, a rollback must not skip a version. */
  keepForRollback(service: string): void {
    const running = this.replaced(service)
    if (running && hasImage(running)) docker`tag ${running} rollcall/${service}:former`.must()
    else if (running) docker`rmi rollcall/${service}:former`.run()
  }

  /** The newest image gets its tag back, so that the next run continues with it. */
  async withImage<T>(service: string, image: string, work: () => Promise<T>): Promise<T> {
    const newest = imageId(`rollcall/${service}`)
    docker`tag ${image} rollcall/${service}`.must()
    return work().finally(() => docker`tag ${newest} rollcall/${service}`.must())
  }

  sayOtherChanges(): void {
    const lost: string[] = []
    for (const service of this.services) {
      const running = this.replaced(service)
      if (running && service !== 'registry')
        say(`the ${service} container will change from build ${buildOf(running)} to ${buildOf(this.wanted(service))}`)
      // images.sh prevents this loss, but "docker compose build" does not.
      if (running && !hasImage(running)) lost.push(`rollcall/${service}`)
    }
    if (lost.length > 0)
      say(
        `warning: this script will not be able to roll back, because Docker no longer has the running version of ${lost.join(', ')}. With the containerd image store, a build deletes the image that it replaces. ${wayBack}`,
      )
  }
}
