/** The host's side of moves, copies of images, and revisions. */

import { toBytes } from 'rollcall-core/files/byte-paths'
import { contentOf, type LocalMount, listFiles } from 'rollcall-core/files/local-files'
import { checkedItem } from 'rollcall-core/model/moves/move-paths'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import { serveCalls } from 'rollcall-core/protocol/calls'
import type { Channel } from 'rollcall-core/protocol/channel'
import type { Owner } from 'rollcall-core/protocol/file-sync'
import type { ImageItem } from '../images/local-images.ts'
import { LocalImages } from '../images/local-images.ts'
import { type ArchivedItem, receiveArchive, sendArchive } from '../moves/archive.ts'
import { EarlyCopies } from '../moves/early-copies.ts'
import { discard, publish, removeStaging, reserve, setAside } from '../moves/renames.ts'
import { contentAt, placeOf, untouchedPlaceOf } from '../moves/survey.ts'
import { PeerLink } from '../peers/peer-link.ts'
import { revisionOperations } from '../revisions/revision-directory.ts'

export type Operations = ReturnType<typeof operationsOf>

export type TransferItem = ArchivedItem | ImageItem

const stallTimeout = 120_000
const reportInterval = 4e6

/** Answers requests until the channel closes. @param root where the host's root directory is mounted */
export async function serveOperations(channel: Channel, root: string): Promise<void> {
  const peer = new PeerLink()
  // A transfer takes any reply for a success, and a failed transfer leaves unread frames in the channel.
  await serveCalls(channel, operationsOf(channel, root, peer), { endsAtError: true }).finally(() => peer.close())
}

function operationsOf(channel: Channel, root: string, peer: PeerLink) {
  const images = new LocalImages(root)
  return {
    ...moveOperations(channel, root),
    ...transferOperations(channel, root, peer, images),
    ...revisionOperations(channel, root),
    useEngine: (id: string, sockets: readonly string[]) => images.useEngine(id, sockets),
    countPresentLayers: (layers: readonly string[]) => images.countPresent(layers),
    loadOutput: () => images.loadOutput,
  }
}

function transferOperations(channel: Channel, root: string, peer: PeerLink, images: LocalImages) {
  const earlyCopies = new EarlyCopies()
  const send = (link: Channel, item: TransferItem, advance?: (bytes: number) => void): Promise<unknown> =>
    'image' in item ? images.send(link, item, advance) : sendArchive(link, root, item, earlyCopies, advance)
  const receive = (link: Channel, item: TransferItem): Promise<void> =>
    'image' in item ? images.receive(link) : receiveArchive(link, root, item)
  return {
    send: (item: TransferItem) => send(channel, item),
    receive: (item: TransferItem) => receive(channel, item),
    listen: (address: string, key: string) => peer.listen(address, key),
    connect: (address: string, port: number, key: string) => peer.connect(address, port, key),
    /** Sends the plugin only numbers of bytes. */
    sendToPeer: (item: TransferItem) =>
      // An engine can take minutes to prepare the archive of a large image.
      peer.use('image' in item ? 0 : stallTimeout, async (link) => {
        let unreported = 0
        const result = await send(link, item, (bytes) => {
          unreported += bytes
          if (unreported < reportInterval) return
          channel.send(unreported).catch(() => {})
          unreported = 0
        })
        await link.send({ result })
        await channel.send(unreported)
      }),
    receiveFromPeer: (item: TransferItem) => peer.use(0, (link) => receive(link, item)),
  }
}

const moveOperations = (channel: Channel, root: string) => ({
  places: (paths: readonly string[]) => paths.map((path) => placeOf(root, path)),
  untouchedPlaces: (paths: readonly string[]) => paths.map((path) => untouchedPlaceOf(root, path)),
  measure: (path: string) => contentAt(root + path),
  reserve: (item: MovedItem, rootGroup: number) => reserve(root, item, rootGroup),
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
