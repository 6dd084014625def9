/** The plugin's side of the synchronization of one tree. */
import { Refusal } from '../errors.ts'
import type { Channel } from './channel.ts'
import { contentOf, type LocalMount, listFiles, type Owner } from './local-files.ts'
import {
  type Hashes,
  isWithin,
  type Listing,
  type Progress,
  type Request,
  type TreeName,
  toBuffer,
} from './protocol.ts'

const heartbeatInterval = 20_000

/** Where the files come from. */
export interface Origin {
  listFiles: typeof listFiles
  contentOf: typeof contentOf
  /** As in `Listing`. */
  isPartial: boolean
}

/** @returns the local paths whose changes were not applied */
export async function upload(
  channel: Channel,
  tree: TreeName,
  mounts: LocalMount[],
  root: Owner,
  origin: Origin = { listFiles, contentOf, isPartial: false },
): Promise<string[]> {
  await channel.send({ action: 'synchronize', tree, rootGroup: root.gid } satisfies Request)
  const hashes = new Map(await channel.receive<Hashes>())
  const heartbeat = setInterval(() => channel.write('\n').catch(() => {}), heartbeatInterval)
  const entries = await origin.listFiles(mounts, root, hashes).finally(() => clearInterval(heartbeat))
  await channel.send({ mounts, entries: [...entries], isPartial: origin.isPartial } satisfies Listing)

  const sourceOf = (path: string): string => {
    const mount = mounts.find((each) => isWithin(path, each.path))
    return mount ? `${mount.source}${path.slice(mount.path.length)}` : path
  }
  const shown = (path: string) => toBuffer(sourceOf(path)).toString()
  const changed = (path: string) =>
    new Refusal(`${shown(path)} changed while it was being copied; stop the program that writes to it, and try again`)
  for (;;) {
    const progress = await channel.receive<Progress>()
    if ('skipped' in progress) return progress.skipped.map(shown)
    if ('failure' in progress) {
      if (progress.failure === 'changed') throw changed(progress.path)
      throw new Refusal(
        `cannot copy ${shown(progress.path)}: permission denied; make it readable, or mount an absolute path of the host instead`,
      )
    }
    for (const path of progress.wanted) {
      // The host gets no file that is not mounted, whatever it asks for.
      let left = entries.get(path)?.size ?? 0
      for await (const chunk of origin.contentOf(sourceOf(path), left)) {
        left -= chunk.length
        await channel.write(chunk)
      }
      if (left > 0) throw changed(path)
    }
  }
}
