/** Reads from the HTTP API of the primary datacenter, with the replication token, whose rules there limit what is read. */
import { managementPolicyId } from '../../acl/model.ts'
import type { Index, Millis } from '../../model.ts'
import type { DatacentersApi } from '../agent-api.ts'

interface PrimaryReaderOptions {
  datacenter: string
  /** The name of this agent. */
  node: string
  /** The current secret of the replication token. */
  token: () => string
  http: DatacentersApi['http']
}

/** The wait time of a blocking list request. The primary adds up to a sixteenth. */
const listWait: Millis = 60_000

export class PrimaryReader {
  readonly #options: PrimaryReaderOptions

  constructor(options: PrimaryReaderOptions) {
    this.#options = options
  }

  /**
   * @param after waits until there is something newer than this index; 0: answers at once
   * @throws Error with the answer, if it is a refusal; as `DatacentersApi.http`
   */
  async list<Row>(table: string, after: Index, signal: AbortSignal): Promise<{ rows: Row[]; index: Index }> {
    const query = after === 0 ? '' : `index=${after}&wait=${listWait / 1000}s`
    const { status, index, text } = await this.#get(`/v1/acl/${table}`, query, signal)
    if (status !== 200) throw this.#refusal(table, text)
    return { rows: JSON.parse(text) as Row[], index }
  }

  /** The index of the latest change of any table, from the cheapest read; 0 if the request is refused. @throws as `DatacentersApi.http` */
  async index(signal: AbortSignal): Promise<Index> {
    return (await this.#get(`/v1/acl/policy/${managementPolicyId}`, '', signal)).index
  }

  /** One row; undefined if it was deleted after the list was read. @throws as `list` */
  async row<Row>(table: 'policy' | 'token', id: string, signal: AbortSignal): Promise<Row | undefined> {
    const { status, text } = await this.#get(`/v1/acl/${table}/${id}`, '', signal)
    if (status === 403 && text === 'ACL not found') return undefined
    if (status !== 200) throw this.#refusal(table, text)
    return JSON.parse(text) as Row
  }

  async #get(path: string, query: string, signal: AbortSignal) {
    const { datacenter, node, token, http } = this.#options
    const request = { method: 'GET', path, query, headers: { 'x-consul-token': token() }, body: new Uint8Array() }
    const wait = query === '' ? 0 : (listWait * 17) / 16
    const { status, headers, body } = await http(datacenter, { ...request, pretty: false, node }, wait, signal)
    const index = Object.entries(headers).find(([name]) => name.toLowerCase() === 'x-consul-index')?.[1]
    return { status, index: Number(index ?? 0), text: Buffer.from(body).toString() }
  }

  #refusal(table: string, text: string): Error {
    return new Error(`failed to retrieve ${table} of datacenter "${this.#options.datacenter}": ${text}`)
  }
}
