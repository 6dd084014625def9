/** Creates, replaces and removes the container of the recovery process. */

import { hash } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { recoveryService } from 'registry/backup-reports'
import type { Engine } from 'rollcall-core/engine/engine'
import { recoveryNetwork as network, recoveryAddress } from 'rollcall-core/engine/recovery-address'
import { fileCapabilities, recoveryImage, recoveryProgram } from 'rollcall-core/model/backups/recovery-plan'
import { hostNetworkPath } from '../failover/fence.ts'

const guardTimeout = 5000
const settingsLabel = 'rollcall.settings'
/** The container that ends a freeze if the recovery process cannot. */
export const thawGuardName = 'rollcall-thaw'

/**
 * Leaves a running container with the same image and settings alone. The settings depend on no plan, so that no deployment interrupts the
 * heartbeats and backups of other projects. Call with the host's lock.
 * @param socket the path of Docker's socket on the host
 */
export async function startRecoveryContainer(engine: Engine, socket: string): Promise<void> {
  const [address, image, present] = await Promise.all([
    recoveryAddress(engine),
    engine.call<{ Id: string }>('GET', `/images/${recoveryImage}/json`),
    engine.containers.find(recoveryService),
  ])
  const request = {
    Image: recoveryImage,
    // restic recognizes its own stale locks by the host name.
    Hostname: `${recoveryService}-${address.replaceAll('.', '-')}`,
    Entrypoint: ['/usr/local/bin/init', 'INT TERM', ...recoveryProgram, 'run', socket],
    Env: ['MALLOC_ARENA_MAX=1'],
    HostConfig: {
      // Through the host's root directory, the process also finds Docker's socket after Docker has recreated it.
      Binds: ['/:/host', `/proc/1/ns/net:${hostNetworkPath}`],
      NetworkMode: network,
      RestartPolicy: { Name: 'unless-stopped' },
      ReadonlyRootfs: true,
      ShmSize: 512e6,
      UsernsMode: 'host',
      CgroupnsMode: 'host',
      CapDrop: ['ALL'],
      // SYS_PTRACE lets `data/share-waits.ts` read where the threads of a container wait.
      CapAdd: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', ...fileCapabilities, 'NET_ADMIN', 'SYS_PTRACE'],
      SecurityOpt: ['no-new-privileges', 'label=disable'],
      LogConfig: { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '3' } },
    },
    NetworkingConfig: { EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: address } } } },
  }
  const key = hash('sha256', JSON.stringify([request, image.Id]))
  if (present?.Config.Labels?.[settingsLabel] !== key) {
    await removeRecoveryContainer(engine)
    // An image that Compose has built passes the labels of its project on to its containers.
    const Labels = { [settingsLabel]: key, 'com.docker.compose.project': '', 'com.docker.compose.service': '' }
    await engine.call('POST', `/containers/create?name=${recoveryService}`, { ...request, Labels })
  }
  await engine.containers.start(recoveryService)
}

export async function removeRecoveryContainer(engine: Engine): Promise<void> {
  const present = await engine.containers.find(recoveryService)
  if (present === undefined) return
  if (!(settingsLabel in (present.Config.Labels ?? {})))
    throw new Error(`Rollcall needs the container name ${recoveryService}; rename the container that has it`)
  await engine.containers.stop(present.Id)
  await engine.containers.remove(present.Id)
  // The guard thaws and exits by itself, but Docker needs a moment to remove its container.
  const removal = { method: 'POST', path: `/containers/${thawGuardName}/wait?condition=removed` } as const
  await engine
    .stream({ ...removal, signal: AbortSignal.timeout(guardTimeout) })
    .then(buffer)
    .catch(() => {})
}
