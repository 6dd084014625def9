/** The page's dependencies besides the agent: the caller in `cli/` provides them. */

import type { OwnFacts } from '../diagnosis/own-facts.ts'
import type { Log } from '../io/io.ts'
import type { WebDns } from './web-dns.ts'

export interface WebAsset {
  /** The file's name has a hash of its content, so browsers cache it for good. */
  name: string
  type: string
  text: Uint8Array
  brotli: Uint8Array
  gzip: Uint8Array
}

export interface WebAssets {
  /** The files by name. */
  files: ReadonlyMap<string, WebAsset>
  style: string
  script: string
  worker: string
}

export interface WebServices extends OwnFacts {
  log: Log
  /** The version of Rollcall. */
  build: string
  /** The longest value of a key, in bytes. */
  valueBytesMax: number
  /** Address of a dashboard for a service, with `{{Service.Name}}` and `{{Datacenter}}` in it. */
  dashboard?: string | undefined
  dns: WebDns
  /** Waits for a turn of the event loop between two time slices of a page. */
  sliceTurn?: () => Promise<void>
}

export interface WebOptions extends WebServices {
  /** The page's files; undefined if they could not be built: pages are then readable, without colours. */
  assets(): Promise<WebAssets | undefined>
  gzip?: (body: string) => Promise<Uint8Array>
  /** The agent is about to stop: streams end, and browsers go on with another one. */
  isStopping(): boolean
  /** The path below which all pages are. Ends in `/`. */
  root: string
  /** Names under which browsers may reach the page, besides IP addresses and `localhost`. In lower case, without port. */
  hostNames: readonly string[]
  /** Whether a client at that address may write. Absent: all may. */
  mayWrite?: ((address: string) => boolean) | undefined
}
