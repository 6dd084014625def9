/**
 * Docker copies the image's files into an empty volume only while it creates a container. It then also gives the volume the owner and the
 * mode of the image's directory, so the caller must set those afterwards.
 */
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerDetails, MountRequest } from 'rollcall-core/model/docker-shapes'
import { createHelper } from 'rollcall-core/protocol/helper-container'

/** Creates a temporary container, so that Docker copies the image's files into these volumes. Skips the volumes that `container` does not mount. */
export async function fillFromImage(
  host: Host,
  container: ContainerDetails,
  volumes: readonly string[],
): Promise<void> {
  const Mounts = (container.Mounts ?? []).flatMap(({ Name = '', Destination }): MountRequest[] =>
    volumes.includes(Name) && copiesImage(container, Name)
      ? [{ Type: 'volume', Source: Name, Target: Destination }]
      : [],
  )
  if (Mounts.length === 0) return
  const name = `rollcall-fill-${container.Name.slice(1)}`
  const id = await createHelper(host, {
    name,
    image: container.Image,
    program: ['true'],
    Mounts,
    replacesPredecessor: true,
  })
  await host.engine.containers.discard(id)
}

function copiesImage({ HostConfig: { Binds, Mounts } }: ContainerDetails, volume: string): boolean {
  const { NoCopy, Subpath } = Mounts?.find(({ Source }) => Source === volume)?.VolumeOptions ?? {}
  const options = Binds?.find((bind) => bind.startsWith(`${volume}:`))?.split(':')[2] ?? ''
  return !NoCopy && !Subpath && !options.includes('nocopy')
}
