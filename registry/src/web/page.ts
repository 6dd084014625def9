/**
 * A page: its address, and a function that renders it from the agent's state. The same function serves the first request, a
 * browser without JavaScript, and every live update, so it must give the same text for the same state: times are written with
 * `diagnosis/phrase.ts`, which the browser turns into "4 minutes ago".
 */
import type { AgentSurface } from '../agent/surface.ts'
import type { SecretAttempts } from '../secret-attempts.ts'
import type { StoreView, Topic } from '../store/view.ts'
import type { Html } from './html.ts'
import type { PageAccess } from './page-access.ts'
import type { WebServices } from './web-options.ts'

/** The links of the navigation, in their order: name and path. */
export const sections = {
  Overview: '',
  Services: 'services',
  Hosts: 'hosts',
  Keys: 'keys',
  DNS: 'dns',
  Events: 'events',
  Cluster: 'cluster',
  Access: 'access',
} as const

export type Section = keyof typeof sections

interface PageRequest {
  /** What the address has in place of `:name`, decoded; '' without. */
  name: string
  query: URLSearchParams
}

export interface PageContext extends PageRequest {
  /** Whether this client may write (`http_config.allow_write_http_from`). */
  mayWrite: boolean
  /** Of the person who reads: an IANA name; `UTC` while it is not known. */
  timeZone: string
  /** The token that asks, and what it may see. */
  access: PageAccess
  /** The connection is encrypted, or does not leave the host. */
  isConfidential: boolean
  /** Below the root, with the query. */
  address: string
  /** The agent as that token may use it. */
  surface: AgentSurface
  /** This agent's copy of the state: pages never wait for a leader. */
  view: StoreView
  services: WebServices
}

export interface Page {
  /** For the title of the window. */
  title: string
  /** The content of `<main>`, with one `<h1>`. */
  content: Html
  /** The page is rendered again when one of these changes. */
  topics: readonly Topic[]
  /** It also depends on something that has no topic, like members of the gossip pools: rendered every second. */
  polled?: boolean
  /** Wall clock: it has an axis of time, and is rendered again then. */
  outdatedAt?: number
  /** An answer that it needs did not come in time: a browser that shows more keeps that for some seconds. */
  isIncomplete?: boolean
  /** Default: 200. */
  status?: 403 | 404
}

/** To save. */
export interface PageFile {
  file: Uint8Array
  name: string
}

/** Another page, relative to the page's root. */
export interface Redirect {
  location: string
  /** What the browser keeps as its sign-in from now on; '': nothing. */
  signInKey?: string
}

/** A form that was sent. Values are as the browser sent them, with line breaks as LF. */
export interface FormRequest extends PageContext {
  form: URLSearchParams
  /** Of the client; '' if it is not known. */
  clientAddress: string
  signInAttempts: SecretAttempts
}

/** Where the browser goes next, or a page that says what to correct. */
export type FormResult = Redirect | Page

export type RenderResult = Page | PageFile | Redirect

export interface PageDefinition {
  /** Below `/ui/`, without a slash at its beginning: `services/:name`. */
  path: string
  section: Section | undefined
  render(context: PageContext): RenderResult | Promise<RenderResult>
  /** Its form changes nothing of the cluster: clients that may not write can send it, too. */
  isOpenToReaders?: boolean
  /** Handles `POST` to the same address. Only called for requests of our own pages. */
  submit?(request: FormRequest): Promise<FormResult>
}
