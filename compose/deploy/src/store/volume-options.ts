/**
 * Keeps the drivers and options of volumes out of the registry, because they hold passwords and choose what root mounts. A record has only
 * an ID. Compose repeats the options of its own volumes, so those stay in memory. For any other volume, each reachable host keeps the
 * request in the label of a hidden, empty volume.
 */
import { randomBytes } from 'node:crypto'
import { filterQuery } from 'rollcall-core/engine/filters'
import type { Hosts } from 'rollcall-core/engine/hosts'
import type { Volume } from 'rollcall-core/model/docker-shapes'
import { storedFormat, storedJson } from 'rollcall-core/model/stored-json'
import { hasOptions, holderName, idOption } from 'rollcall-core/model/volume-requests'
import * as z from 'zod/mini'

const requestLabel = 'rollcall.deploy.volume'

export class VolumeOptions {
  readonly #hosts: Hosts
  readonly #composeRequests = new Map<string, Volume>()

  constructor(hosts: Hosts) {
    this.#hosts = hosts
  }

  /** The complete request. Undefined if the recorded request has no options, or if they are lost. */
  async find(recorded: Volume): Promise<Volume | undefined> {
    const name = holderName(recorded)
    if (name === undefined) return undefined
    if (this.#composeRequests.has(name)) return this.#composeRequests.get(name)
    const [holder] = await this.#hosts.collect<Volume>(`/volumes/${encodeURIComponent(name)}`)
    const text = holder?.value.Labels?.[requestLabel]
    if (text === undefined) return undefined
    const schema = z.object({ request: z.object({ Name: z.literal(recorded.Name) }) })
    const place = `the label of volume ${name} on ${holder?.host.name}`
    return storedJson<{ request: Volume }>(text, schema, place, 'Remove that volume on its host.').request
  }

  async save(recorded: Volume, request: Volume): Promise<void> {
    const Name = holderName(recorded)
    if (Name === undefined) return
    if (request.Labels?.['com.docker.compose.volume']) return void this.#composeRequests.set(Name, request)
    const Labels = {
      'rollcall.helper': `options of ${request.Name}`,
      [requestLabel]: JSON.stringify({ format: storedFormat, request }),
    }
    const hosts = await this.#hosts.reachable()
    await Promise.all(hosts.map(({ engine }) => engine.volumes.create({ Name, Labels })))
  }

  async remove(name: string): Promise<void> {
    const query = filterQuery({ label: [`rollcall.helper=options of ${name}`] })
    for (const { host, value } of await this.#hosts.collect<{ Volumes: Volume[] | null }>(`/volumes?${query}`))
      for (const { Name } of value.Volumes ?? []) await host.engine.volumes.remove(Name, '?force=1')
  }
}

/** Returns the same object if the request is fit for the registry. */
export function recordedRequest(request: Volume): Volume {
  if (!hasOptions(request) || holderName(request) !== undefined) return request
  const { Name, Driver = 'local', Labels = null } = request
  return { Name, Driver, Labels, DriverOpts: { [idOption]: randomBytes(8).toString('hex') } }
}
