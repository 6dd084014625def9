/** Copies only the layers that a host lacks, directly between the two hosts if they reach each other. */

import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { compareApiVersions } from 'rollcall-core/engine/engine'
import type { Host } from 'rollcall-core/engine/hosts'
import type { EngineInfo } from 'rollcall-core/model/docker-shapes'
import { PluginError } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import type { Cluster } from '../../engine/cluster.ts'
import { HostDisk } from '../../helper/host-disk.ts'
import { findImage } from './image-uses.ts'
import { loadedId } from './transfers.ts'
import type { HostImage } from './version-choice.ts'
import type { ImageDetails } from './versions.ts'
import { platformManifestsOf } from './versions.ts'

/** From this version of the API, the classic store saves images in the OCI layout. */
const ociLayoutVersion = '1.44'

/**
 * @param advance gets the size of each chunk
 * @returns the ID of the copy, and its way for the user
 * @throws PluginError if the hosts cannot copy layers, or if the copy is incomplete
 */
export async function copyMissingLayers(
  { registry }: Cluster,
  { host: from, value: image }: HostImage,
  to: Host,
  advance: (bytes: number) => void,
): Promise<{ id: string; summary: string }> {
  const name = `rollcall-image-${randomBytes(6).toString('hex')}`
  const [source, target] = [from, to].map((host) => HostDisk.of(host, name, 'host')) as [HostDisk, HostDisk]
  try {
    const [{ DriverStatus }] = await Promise.all([useEngine(from, source), useEngine(to, target)])
    const layers = image.RootFS.Layers ?? []
    const presentLayers = await target.call('countPresentLayers', layers)
    const node = await registry.catalog.node(to.name, { stale: true }).catch(() => undefined)
    const address = node?.value?.Node.Address
    const isDirect = address !== undefined && (await source.linkTo(target, address))
    const isClassic = !DriverStatus?.some(([key]) => key === 'driver-type')
    const namesLayersByDigest = isClassic && compareApiVersions(from.engine.apiVersion, ociLayoutVersion) >= 0
    const item = { image: image.Id, layers, presentLayers, namesLayersByDigest }
    await source.copyTo(target, item, advance, new AbortController().signal)
    const id = (await loadedId(to, Readable.from([await target.call('loadOutput')]))) ?? image.Id
    if (presentLayers > 0 && !isComplete(await findImage(to, id)))
      throw new PluginError(500, `${to.name} has the layers with another compression`)
    const way = isDirect ? `directly from ${from.name}` : 'through this machine'
    return { id, summary: `${layers.length - presentLayers} of ${layers.length} layers, ${way}` }
  } finally {
    await Promise.all([source.close(), target.close()])
  }
}

/** The starter mounts the socket of its engine, wherever the socket is. */
async function useEngine({ engine }: Host, disk: HostDisk): Promise<EngineInfo> {
  disk.prepare()
  const [info, starters] = await Promise.all([
    engine.info(),
    engine.containers.list({ label: ['com.docker.compose.service=starter'] }),
  ])
  const mounts = starters
    .flatMap(({ Mounts }) => Mounts ?? [])
    .filter(({ Destination }) => Destination === '/docker.sock')
  await disk.call(
    'useEngine',
    info.ID,
    union(
      ['/var/run/docker.sock'],
      mounts.map(({ Source }) => Source),
    ),
  )
  return info
}

/** The containerd store can run an image whose compressed layers are missing, but cannot pass that image on. */
const isComplete = (image: ImageDetails | undefined): boolean =>
  Boolean(image?.Architecture) && (!image?.Manifests?.length || platformManifestsOf(image).length > 0)
