/**
 * A container that sleeps in the network `rollcall`. `docker network prune` removes networks in which nothing runs, and stopped containers
 * cannot start in one that was made anew. It also shows whether containers of the network find names.
 */
import { once } from 'node:events'
import type Docker from 'dockerode'
import { ignoreNotFound } from '../docker/docker.ts'
import { networkName } from '../docker/private-address.ts'
import { addressIn, type Subnet } from '../subnet.ts'

export const placeholderName = 'rollcall-network-keeper'
const image = 'rollcall/network'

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
      // The last address, so that the first ones stay for others.
      NetworkingConfig: { EndpointsConfig: { [networkName]: { IPAMConfig: { IPv4Address: addressIn(subnet, 254) } } } },
    })
    await container.start()
    this.#isStarted = true
  }

  /** Whether the placeholder resolves a registry name, like any container without --dns. @throws Error if it does not run */
  async resolvesNames(): Promise<boolean> {
    const lookup = await this.#docker.getContainer(placeholderName).exec({
      Cmd: ['getent', 'hosts', 'consul.service.consul.'],
      AttachStdout: true,
    })
    await once((await lookup.start({})).resume(), 'end')
    const { ExitCode } = await lookup.inspect()
    // 2 is getent's "not found".
    if (ExitCode !== 0 && ExitCode !== 2) throw new Error(`getent exited with status ${ExitCode}`)
    return ExitCode === 0
  }

  async remove(): Promise<void> {
    await this.#docker.getContainer(placeholderName).remove({ force: true, v: true }).catch(ignoreNotFound)
  }
}
