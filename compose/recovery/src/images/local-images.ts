/** Saves and loads images through the socket of the helper's own engine, so that layers which the target has never leave their host. */

import { once } from 'node:events'
import { connect } from 'node:net'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { Engine } from 'rollcall-core/engine/engine'
import { resolveBelow } from 'rollcall-core/files/examine'
import { layerEntriesOf, withoutEntries } from 'rollcall-core/files/image-archive'
import type { Channel } from 'rollcall-core/protocol/channel'

/** An image in transit. */
export interface ImageItem {
  /** The ID on the source. */
  image: string
  /** The digests of the uncompressed layers, from the lowest layer to the highest. */
  layers: string[]
  /** The number of lowest layers that the target has. */
  presentLayers: number
  /** Whether the source names each layer in its archive after that digest. Otherwise the source reads the archive twice. */
  namesLayersByDigest: boolean
}

export class LocalImages {
  /** The engine's messages about the latest archive that it has received. */
  loadOutput = ''
  readonly #root: string
  #engine: Engine | undefined

  /** @param root where the host's root directory is mounted */
  constructor(root: string) {
    this.#root = root
  }

  /** Selects the socket at which the engine with this ID responds. A host can have several engines. */
  async useEngine(id: string, sockets: readonly string[]): Promise<void> {
    for (const socket of sockets) {
      const { existing, rest } = resolveBelow(this.#root, socket)
      const engine = new Engine('Docker', async () => {
        const connection = connect({ path: this.#root + existing, allowHalfOpen: true })
        await once(connection, 'connect')
        return connection
      })
      if (rest.length === 0 && (await engine.info().catch(() => undefined))?.ID === id) this.#engine ??= engine
    }
    if (this.#engine === undefined) throw new Error(`Docker's socket is not at ${sockets.join(' or ')}`)
  }

  /** How many of the lowest layers are also the lowest layers of one of the host's images. */
  async countPresent(layers: readonly string[]): Promise<number> {
    const engine = this.#engine as Engine
    let count = 0
    for (const { Id } of await engine.call<{ Id: string }[]>('GET', '/images/json')) {
      const image = await engine.find<{ RootFS: { Layers?: string[] } }>(`/images/${Id}/json`).catch(() => undefined)
      const difference = layers.findIndex((layer, at) => image?.RootFS.Layers?.[at] !== layer)
      count = Math.max(count, difference < 0 ? layers.length : difference)
    }
    return count
  }

  /** Sends the archive in frames. */
  async send(channel: Channel, item: ImageItem, advance?: (bytes: number) => void): Promise<void> {
    const { image, layers, presentLayers, namesLayersByDigest } = item
    const save = () => (this.#engine as Engine).stream({ method: 'GET', path: `/images/${image}/get` })
    let entries = layers.map((digest) => `blobs/${digest.replace(':', '/')}`)
    if (presentLayers > 0 && !namesLayersByDigest) {
      const archive = await save()
      entries = await layerEntriesOf(archive).finally(() => archive.destroy())
    }
    // An image can have one layer twice.
    const omitted = entries.slice(0, presentLayers).filter((entry) => !entries.includes(entry, presentLayers))
    for await (const chunk of withoutEntries(await save(), omitted)) {
      await channel.sendFrame(chunk)
      advance?.(chunk.length)
    }
  }

  async receive(channel: Channel): Promise<void> {
    const body = Readable.from(channel.frames())
    const headers = { 'content-type': 'application/x-tar' }
    const request = { method: 'POST', path: '/images/load?quiet=1', headers, body }
    const [output] = await Promise.all([(this.#engine as Engine).stream(request).then(text), once(body, 'end')])
    this.loadOutput = output
  }
}
