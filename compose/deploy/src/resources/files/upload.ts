/** The plugin's side of the synchronization of one tree. */

import { isWithin, toBuffer } from 'rollcall-core/files/byte-paths'
import { contentOf, type LocalMount, listFiles } from 'rollcall-core/files/local-files'
import { Refusal } from 'rollcall-core/model/errors'
import type { Channel } from 'rollcall-core/protocol/channel'
import type { Hashes, Listing, Owner, Progress, Report, Request, TreeName } from 'rollcall-core/protocol/file-sync'

const heartbeatInterval = 20_000

/** Where the files come from. */
export interface Origin {
  listFiles: typeof listFiles
  contentOf: typeof contentOf
}

export interface UploadOptions extends Omit<Listing, 'mounts' | 'entries'> {
  origin?: Origin
  /** Runs `send`, which sends the content of files, and reports the size of each chunk. */
  track?(files: number, bytes: number, send: (advance?: (bytes: number) => void) => Promise<void>): Promise<void>
}

/** @returns the host's report, with local paths */
export async function upload(
  channel: Channel,
  tree: TreeName,
  mounts: LocalMount[],
  root: Owner,
  { origin = { listFiles, contentOf }, track = (_files, _bytes, send) => send(), ...scope }: UploadOptions,
): Promise<Report> {
  await channel.send({ action: 'synchronize', tree, rootGroup: root.gid } satisfies Request)
  const hashes = new Map(await channel.receive<Hashes>())
  const heartbeat = setInterval(() => channel.write('\n').catch(() => {}), heartbeatInterval)
  const entries = await origin.listFiles(mounts, root, hashes).finally(() => clearInterval(heartbeat))
  await channel.send({ mounts, entries: [...entries], ...scope } satisfies Listing)

  const sourceOf = (path: string): string => {
    const mount = mounts.find((each) => isWithin(path, each.path))
    return mount ? `${mount.source}${path.slice(mount.path.length)}` : path
  }
  const shown = (path: string) => toBuffer(sourceOf(path)).toString()
  const changed = (path: string) =>
    new Refusal(`${shown(path)} changed while it was being copied; stop the program that writes to it, and try again`)
  for (;;) {
    const progress = await channel.receive<Progress>()
    if ('skipped' in progress)
      return Object.fromEntries(
        Object.entries(progress).map(([kind, paths]) => [kind, paths.map(shown)]),
      ) as unknown as Report
    if ('failure' in progress) {
      if (progress.failure === 'changed') throw changed(progress.path)
      throw new Refusal(
        `cannot copy ${shown(progress.path)}: permission denied; make it readable, or mount an absolute path of the host instead`,
      )
    }
    const bytes = progress.wanted.reduce((sum, path) => sum + (entries.get(path)?.size ?? 0), 0)
    await track(progress.wanted.length, bytes, async (advance) => {
      for (const path of progress.wanted) {
        // The host gets no file that is not mounted, whatever it asks for.
        let left = entries.get(path)?.size ?? 0
        for await (const chunk of origin.contentOf(sourceOf(path), left)) {
          left -= chunk.length
          await channel.write(chunk)
          advance?.(chunk.length)
        }
        if (left > 0) throw changed(path)
      }
    })
  }
}
