/** The host's side of a move. The plugin sends `[operation, ...arguments]` and receives `{ result }`. An error ends the process. */
import { type Channel, ChannelClosed } from '../../files/channel.ts'
import { contentOf, type LocalMount, listFiles, type Owner } from '../../files/local-files.ts'
import { toBytes } from '../../files/protocol.ts'
import type { MovedItem } from '../move-record.ts'
import { receiveArchive, sendArchive } from './archive.ts'
import { discard, publish, removeStaging, reserve, setAside } from './renames.ts'
import { contentAt, placeOf } from './survey.ts'

export type Operations = ReturnType<typeof operationsOf>

/** Answers requests until the channel closes. @param root where the host's root directory is mounted */
export async function serveMove(channel: Channel, root: string): Promise<void> {
  const operations = operationsOf(channel, root)
  try {
    await channel.send('ready')
    for (;;) {
      const [name, ...args] = await channel.receive<[keyof Operations, ...unknown[]]>()
      await channel.send({ result: await Reflect.apply(operations[name], undefined, args) })
    }
  } catch (error) {
    if (!(error instanceof ChannelClosed)) throw error
  }
}

const operationsOf = (channel: Channel, root: string) => ({
  places: (paths: readonly string[]) => paths.map((path) => placeOf(root, path)),
  measure: (path: string) => contentAt(root + path),
  reserve: (item: MovedItem, rootGroup: number) => reserve(root, item, rootGroup),
  send: (item: MovedItem) => sendArchive(channel, root, item),
  receive: (item: MovedItem) => receiveArchive(channel, root, item),
  publish: (items: readonly MovedItem[]) => publish(root, items),
  removeStaging: (item: MovedItem) => removeStaging(root, item),
  discard: (item: MovedItem) => discard(root, item),
  setAside: (item: MovedItem) => setAside(root, item),
  /** With `read`, lets this host take the place of the user's machine in an upload. */
  list: async (mounts: readonly LocalMount[], owner: Owner) => {
    const below = mounts.map((mount) => ({ ...mount, source: toBytes(root) + mount.source }))
    return [...(await listFiles(below, owner, new Map()))]
  },
  read: async (source: string, size: number) => {
    for await (const chunk of contentOf(toBytes(root) + source, size)) await channel.sendFrame(chunk)
  },
})
