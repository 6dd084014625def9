/** Fetches the security updates for this host. `docker rollcall host upgrade` does the same over SSH. */
import { hasImage } from '../host/engine.ts'
import { textOf } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { patiently, say } from '../host/terminal.ts'
import { command, onTerminal } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { deferringSignals } from '../lib/interruption.ts'
import { allImages } from '../remote/delivery.ts'
import { baseImage, updateImages, updateTraefikImage } from '../remote/image-updates.ts'
import { Machine } from '../remote/machine.ts'

export async function fetchUpdates(host: Installation): Promise<void> {
  const machine = new Machine('')
  await patiently('pulling Traefik', updateTraefikImage(machine, host.file.values, say))
  if (!host.hasSources)
    return say(
      'this directory has no sources to rebuild Rollcall\'s images from. For their security updates, run "docker rollcall host upgrade", or use a recent release archive',
    )
  const names = allImages.filter((name) => hasImage(`rollcall/${name}`))
  const update = {
    origin: process.env.RUNTIME_IMAGE || baseImage(),
    dockerfile: textOf(`${host.root}/compose/image/updates.Dockerfile`),
    names,
    say,
    async build(): Promise<void> {
      if (!(await command`${host.root}/scripts/images.sh ${names}`.start(onTerminal)).ok)
        fail('the build failed (see above)')
    },
  }
  await deferringSignals(() => patiently('updating the images', updateImages(machine, update)))
}
