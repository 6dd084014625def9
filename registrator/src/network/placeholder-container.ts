/**
 * A container that sleeps in the network `rollcall`. `docker network prune` removes networks in which nothing runs, and stopped containers
 * cannot start in one that was made anew. It also shows whether containers of the network find names.
 */
import type Docker from 'dockerode'
import { ignoreNotFound } from '../docker/docker.ts'
import { networkName } from '../docker/private-address.ts'
import { addressIn, type Subnet } from '../subnet.ts'
import { exitStatusIn } from './container-exec.ts'

export const placeholderName = 'rollcall-network-keeper'
const image = 'rollcall/network'

/** The last address, so that the first addresses stay for other containers. */
export const placeholderAddress = (subnet: Subnet): string => addressIn(subnet, 254)

export class PlaceholderContainer {
  readonly #docker: Docker
  /** Whether this process started the container. A container of an earlier process may have an older image. */
  #isStarted = false

  constructor(docker: Docker) {
    this.#docker = docker
  }

  /** Starts the placeholder, unless it runs. @throws Error when the engine refuses */
  async ensure(subnet: Subnet): Promise<void> {
    const filters = { name: [`^/?${placeholderName}$`] }
    if (this.#isStarted && (await this.#docker.listContainers({ filters })).length > 0) return
    await this.remove()
    const container = await this.#docker.createContainer({
      name: placeholderName,
      Image: image,
      Entrypoint: ['sleep', 'infinity'],
      User: '10001:10001',
      // As process 1 it would ignore all other signals.
      StopSignal: 'SIGKILL',
      HostConfig: {
        NetworkMode: networkName,
        RestartPolicy: { Name: 'unless-stopped' },
        ReadonlyRootfs: true,
        CapDrop: ['ALL'],
        SecurityOpt: ['no-new-privileges:true'],
      },
      NetworkingConfig: {
        EndpointsConfig: { [networkName]: { IPAMConfig: { IPv4Address: placeholderAddress(subnet) } } },
      },
    })
    await container.start()
    this.#isStarted = true
  }

  /** Whether the placeholder resolves a registry name, like any container without --dns. @throws Error if it does not run */
  async resolvesNames(): Promise<boolean> {
    const status = await exitStatusIn(this.#docker.getContainer(placeholderName), [
      'getent',
      'hosts',
      'consul.service.consul.',
    ])
    // 2 is getent's "not found".
    if (status !== 0 && status !== 2) throw new Error(`getent exited with status ${status}`)
    return status === 0
  }

  async remove(): Promise<void> {
    await this.#docker.getContainer(placeholderName).remove({ force: true, v: true }).catch(ignoreNotFound)
  }
}
