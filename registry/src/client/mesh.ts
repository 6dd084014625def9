/** The calls of `/v1/config` and `/v1/connect/intentions`, which only store. Part of `Client`, and fails like it. */
import type { ConfigEntryShape, IntentionRequest, IntentionShape } from '../api/config-shapes.ts'
import { expectOk, parsed } from './acl.ts'
import { fitsInPath } from './path.ts'
import { type ApiRequest, type ClientOptions, InvalidName, send } from './request.ts'

export type IntentionName = { id: string } | { source: string; destination: string }

const intentions = '/v1/connect/intentions'
const entryPath = (...names: string[]) => `/v1/config/${names.map(encodeURIComponent).join('/')}`
/** A name that the path cannot carry goes into the query. Consul does not support that form. */
const entryTarget = (kind: string, name: string, cas?: string): [path: string, query: ApiRequest['query']] =>
  fitsInPath(name) ? [entryPath(kind, name), { cas }] : [entryPath(), { id: `${kind}/${name}`, cas }]
const target = (which: IntentionName): [path: string, query?: ApiRequest['query']] =>
  'id' in which ? [`${intentions}/${encodeURIComponent(which.id)}`] : [`${intentions}/exact`, which]

export class MeshClient {
  readonly #options: ClientOptions

  constructor(options: ClientOptions) {
    this.#options = options
  }

  /** Configuration entries. With `cas`, `write` and `delete` give false when the entry's `ModifyIndex` differs. */
  readonly entry = {
    list: (kind: string): Promise<ConfigEntryShape[]> => this.#json('GET', entryPath(kind)),
    read: async (kind: string, name: string): Promise<ConfigEntryShape> => {
      const entry = await this.#json<ConfigEntryShape>('GET', ...entryTarget(kind, name))
      if (Array.isArray(entry)) throw new InvalidName(name)
      return entry
    },
    write: (entry: object, cas?: string): Promise<boolean> => this.#json('PUT', '/v1/config', { cas }, entry),
    delete: async (kind: string, name: string, cas?: string): Promise<boolean> =>
      (await this.#json('DELETE', ...entryTarget(kind, name, cas))) !== false,
  }

  readonly intention = {
    list: (): Promise<IntentionShape[]> => this.#json('GET', intentions),
    /** Undefined when there is no such intention. */
    read: async (which: IntentionName): Promise<IntentionShape | undefined> => {
      const [path, query = {}] = target(which)
      const response = await send(this.#options, { method: 'GET', path, query })
      return response.status === 404 ? undefined : parsed(expectOk(response))
    },
    match: (by: 'source' | 'destination', name: string): Promise<Record<string, IntentionShape[]>> =>
      this.#json('GET', `${intentions}/match`, { by, name }),
    check: (source: string, destination: string): Promise<{ Allowed: boolean }> =>
      this.#json('GET', `${intentions}/check`, { source, destination }),
    create: (intention: IntentionRequest): Promise<{ ID: string }> => this.#json('POST', intentions, {}, intention),
    replace: (which: IntentionName, intention: IntentionRequest): Promise<unknown> => {
      const [path, query] = target(which)
      return this.#json('PUT', path, query, intention)
    },
    delete: (which: IntentionName): Promise<unknown> => this.#json('DELETE', ...target(which)),
  }

  async #json<T>(
    method: ApiRequest['method'],
    path: string,
    query: ApiRequest['query'] = {},
    body?: object,
  ): Promise<T> {
    const request = { method, path, query, ...(body && { body: JSON.stringify(body) }) }
    return parsed(expectOk(await send(this.#options, request)))
  }
}
