/** The host's side of a move. The plugin sends `[operation, ...arguments]` and receives `{ result }`. An error ends the process. */

import { checkedItem } from '../model/moves/move-paths.ts'
import type { MovedItem } from '../model/moves/move-record.ts'
import { type Channel, ChannelClosed } from './channel.ts'
import { contentOf, type LocalMount, listFiles } from './local-files.ts'
import type { Owner } from './protocol.ts'
import { toBytes } from './protocol.ts'
import { receiveArchive, sendArchive } from './moves/archive.ts'
import { PeerLink } from './peer-link.ts'
import { discard, publish, removeStaging, reserve, setAside } from './moves/renames.ts'
import { contentAt, placeOf } from './moves/survey.ts'

export type Operations = ReturnType<typeof operationsOf>

const stallTimeout = 120_000
const reportInterval = 4e6

/** Answers requests until the channel closes. @param root where the host's root directory is mounted */
export async function serveOperations(channel: Channel, root: string): Promise<void> {
  const peer = new PeerLink()
  const operations = operationsOf(channel, root, peer)
  try {
    await channel.send('ready')
    for (;;) {
      const [name, ...args] = await channel.receive<[keyof Operations, ...unknown[]]>()
      await channel.send({ result: await Reflect.apply(operations[name], undefined, args) })
    }
  } catch (error) {
    if (!(error instanceof ChannelClosed)) throw error
  } finally {
    peer.close()
  }
}

const operationsOf = (channel: Channel, root: string, peer: PeerLink) => ({
  places: (paths: readonly string[]) => paths.map((path) => placeOf(root, path)),
  measure: (path: string) => contentAt(root + path),
  reserve: (item: MovedItem, rootGroup: number) => reserve(root, item, rootGroup),
  send: (item: MovedItem) => sendArchive(channel, root, item),
  receive: (item: MovedItem) => receiveArchive(channel, root, item),
  listen: (address: string, key: string) => peer.listen(address, key),
  connect: (address: string, port: number, key: string) => peer.connect(address, port, key),
  /** Sends the plugin only numbers of bytes. */
  sendToPeer: (item: MovedItem) =>
    peer.use(stallTimeout, async (link) => {
      let unreported = 0
      const result = await sendArchive(link, root, item, (bytes) => {
        unreported += bytes
        if (unreported < reportInterval) return
        channel.send(unreported).catch(() => {})
        unreported = 0
      })
      await link.send({ result })
    }),
  receiveFromPeer: (item: MovedItem) => peer.use(0, (link) => receiveArchive(link, root, item)),
  publish: (items: readonly MovedItem[]) => publish(root, items.map(checkedItem)),
  removeStaging: (item: MovedItem) => removeStaging(root, checkedItem(item)),
  discard: (item: MovedItem) => discard(root, checkedItem(item)),
  setAside: (item: MovedItem) => setAside(root, checkedItem(item)),
  /** With `read`, lets this host take the place of the user's machine in an upload. */
  list: async (mounts: readonly LocalMount[], owner: Owner) => {
    const below = mounts.map((mount) => ({ ...mount, source: toBytes(root) + mount.source }))
    return [...(await listFiles(below, owner, new Map()))]
  },
  read: async (source: string, size: number) => {
    for await (const chunk of contentOf(toBytes(root) + source, size)) await channel.sendFrame(chunk)
  },
})
