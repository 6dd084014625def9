/**
 * A page: its address, and a function that renders it from the agent's state. The same function serves the first request, a
 * browser without JavaScript, and every live update, so it must give the same text for the same state: times are written with
 * `diagnosis/phrase.ts`, which the browser turns into "4 minutes ago".
 */

import type { SecretAttempts } from '../acl/secret-attempts.ts'
import type { AgentApi } from '../agent/agent-api.ts'
import type { Steps } from '../lib/steps.ts'
import type { StoreView, Topic } from '../store/view.ts'
import type { Html } from './html.ts'
import type { PageAccess } from './page-access.ts'
import type { WebServices } from './web-options.ts'

/** The links of the navigation, in their order: name and path. */
export const sections = {
  Overview: '',
  Projects: 'projects',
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
  /** The decoded `:name` segment of the address; '' without one. */
  name: string
  query: URLSearchParams
}

export interface PageContext extends PageRequest {
  /** Whether this client may write (`http_config.allow_write_http_from`). */
  mayWrite: boolean
  /** The reader's time zone as an IANA name; `UTC` while it is unknown. */
  timeZone: string
  /** The token that asks, and what it may see. */
  access: PageAccess
  /** The connection is encrypted, or does not leave the host. */
  isConfidential: boolean
  /** The page's address below the root, with the query. */
  address: string
  /** The agent as the request's token may use it. */
  api: AgentApi
  /** This agent's copy of the state: pages never wait for a leader. */
  view: StoreView
  services: WebServices
  /** Runs long work, and lets other requests through meanwhile. `view` can change before the result arrives. */
  inSlices<Result>(steps: Steps<Result>): Promise<Result>
}

export interface Page {
  /** The title of the window. */
  title: string
  /** The content of `<main>`, with one `<h1>`. */
  content: Html
  /** The page is rendered again when one of these changes. */
  topics: readonly Topic[]
  /** Render the page every second: it depends on something without a topic, like gossip members. */
  polled?: boolean
  /** When a page with a time axis must be rendered again; wall clock. */
  outdatedAt?: number
  /** Another agent's answer did not come in time. A browser keeps its complete version for some seconds. */
  isIncomplete?: boolean
  /** The HTTP status; 200 by default. */
  status?: 403 | 404
}

/** A file to download. */
export interface PageFile {
  file: Uint8Array
  name: string
}

/** Another page, relative to the page's root. */
export interface Redirect {
  location: string
  /** The key that the browser keeps as its sign-in from now on; '' signs out. */
  signInKey?: string
}

/** A form that was sent. Values are as the browser sent them, with line breaks as LF. */
export interface FormRequest extends PageContext {
  form: URLSearchParams
  /** The client's address; '' if unknown. */
  clientAddress: string
  signInAttempts: SecretAttempts
}

/** Where the browser goes next, or a page that says what to correct. */
export type FormResult = Redirect | Page

export type RenderResult = Page | PageFile | Redirect

export interface PageDefinition {
  /** The path below `/ui/`, without a leading slash: `services/:name`. */
  path: string
  section: Section | undefined
  render(context: PageContext): RenderResult | Promise<RenderResult>
  /** The page's form changes nothing in the cluster, so clients that may not write can send it, too. */
  isOpenToReaders?: boolean
  /** Handles `POST` to the same address. Only called for requests of our own pages. */
  submit?(request: FormRequest): Promise<FormResult>
}
