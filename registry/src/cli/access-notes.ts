/** Collects the access control headers of the responses to one command. */
import type { Fetch, FetchResponse } from '../client/client.ts'

export class AccessNotes {
  /** The permission for lack of which the last failed request was refused: `key:write:app%2Fa`. */
  missing: string | undefined
  /** Path of the last failed request. */
  path = ''
  /** A request whose answer lacks rows that its token may not read: `GET /v1/catalog/nodes`. */
  filtered: string | undefined
  #hasPrintedRows = false

  /** Sees each response before the client does. */
  around(fetch: Fetch): Fetch {
    return async (url, init) => {
      const response = await fetch(url, init)
      this.observe(init.method, url, response)
      return response
    }
  }

  observe(method: string, url: string, { status, headers }: Pick<FetchResponse, 'status' | 'headers'>): void {
    const { pathname, search } = new URL(url)
    // A failed command may go on to clean up with requests that succeed.
    if (status >= 400) {
      this.missing = headers.get('X-Rollcall-Missing') ?? undefined
      this.path = pathname
    }
    if (headers.get('X-Consul-Results-Filtered-By-ACLs') === 'true') this.filtered = `${method} ${pathname}${search}`
  }

  /** Notes that the command writes this to standard output. */
  printed(output: string | Uint8Array): void {
    this.#hasPrintedRows ||= typeof output !== 'string' || !['', '[]', '{}', 'null'].includes(output.trim())
  }

  /** Like `filtered`, but only if the command showed no row. */
  get hidden(): string | undefined {
    return this.#hasPrintedRows ? undefined : this.filtered
  }
}
