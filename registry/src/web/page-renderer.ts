/** Finds the page of an address and renders it with its frame, for the first request and for live updates alike. */

import { SecretAttempts } from '../acl/secret-attempts.ts'
import type { AgentApi } from '../agent/agent-api.ts'
import { AclNotFound, NoLeader, PermissionDenied, Stopped } from '../errors.ts'
import { requestSliceLength, TimeSlice } from '../io/time-slice.ts'
import { urlDecoded } from '../lib/values.ts'
import { body, type FrameState, frameState } from './frame.ts'
import { type Html, html } from './html.ts'
import type { FormResult, Page, PageContext, PageDefinition, PageFile, Redirect, RenderResult } from './page.ts'
import { authorizerSteps, type PageAccess, pageAccess } from './page-access.ts'
import { signInPage, signInPrompt } from './pages/sign-in/sign-in.ts'
import { pages } from './pages.ts'
import { deniedPage } from './parts/refusal.ts'
import type { WebServices } from './web-options.ts'

export interface RenderedPage extends Pick<Page, 'topics' | 'title'> {
  /** The content of `<body>`. */
  body: Html
  polled: boolean
  outdatedAt: number | undefined
  isIncomplete: boolean
  status: 200 | 400 | 403 | 404 | 500
}

/** The browser of a request. */
export interface PageClient extends Pick<PageContext, 'mayWrite' | 'timeZone' | 'isConfidential'> {
  /** The key of the browser's sign-in; '' without one. */
  signInKey: string
  /** The client's address; '' if unknown. */
  clientAddress: string
}

interface Found {
  definition: PageDefinition | undefined
  context: PageContext
}

export class PageRenderer {
  readonly #api: AgentApi
  readonly #services: WebServices
  readonly #signInAttempts: SecretAttempts

  constructor(api: AgentApi, services: WebServices) {
    this.#api = api
    this.#services = services
    this.#signInAttempts = new SecretAttempts(services.clock)
  }

  /** @param address below the root, with its query. @throws Stopped */
  async render(address: string, client: PageClient): Promise<RenderedPage | PageFile | Redirect> {
    await this.#timeSlice().run(authorizerSteps(this.#api, client.signInKey))
    let found = this.#find(address, client)
    // Behind a load balancer, the user may have signed in at another agent with a new token.
    if (found.context.access.signIn === 'lost' && (await this.#api.acl.catchUp())) found = this.#find(address, client)
    const { definition, context } = found
    if (needsSignIn(definition, context.access)) return this.#framed(undefined, signInPrompt(context), context)
    if (definition === undefined) return this.#framed(undefined, missingPage, context)
    if ((context.query.get('q') ?? '').length > searchLengthMax)
      return { ...this.#framed(undefined, longSearchPage, { ...context, address: '' }), status: 400 }
    try {
      const result: RenderResult = await definition.render(context)
      return 'content' in result ? this.#framed(definition, result, context) : result
    } catch (error) {
      if (error instanceof Stopped) throw error
      // The sign-in's token, or a token that the page shows, may have been deleted meanwhile.
      const { context: present } = this.#find(address, client)
      if (error instanceof AclNotFound && present.access.extent === 'nothing')
        return this.#framed(undefined, signInPrompt(present), present)
      if (error instanceof PermissionDenied) return this.#framed(definition, this.#denied(error, context), context)
      this.#services.log('error', 'web', `could not render the page ${definition.path}: ${(error as Error).stack}`)
      return { ...this.#framed(definition, failedPage(error as Error), context), status: 500 }
    }
  }

  /** Handles a form; undefined if the page takes none. */
  async submit(
    address: string,
    client: PageClient,
    form: URLSearchParams,
  ): Promise<Redirect | RenderedPage | undefined> {
    const { definition, context } = this.#find(address, client)
    if (definition?.submit === undefined) return undefined
    if (needsSignIn(definition, context.access)) return this.#framed(undefined, signInPrompt(context), context)
    const { clientAddress } = client
    let result: FormResult
    try {
      result = await definition.submit({ ...context, form, clientAddress, signInAttempts: this.#signInAttempts })
    } catch (error) {
      if (error instanceof Stopped) throw error
      result = error instanceof PermissionDenied ? this.#denied(error, context) : failedPage(error as Error)
    }
    return 'location' in result ? result : this.#framed(definition, result, context)
  }

  /** Whether the form of that page changes something of the cluster. */
  writes(address: string): boolean {
    return findPage(address).definition?.isOpenToReaders !== true
  }

  #find(address: string, client: PageClient): Found {
    const { definition, name, query } = findPage(address)
    const access = pageAccess(this.#api, client.signInKey)
    const { api } = access
    const { mayWrite, timeZone, isConfidential } = client
    const services = this.#services
    const slices = this.#timeSlice()
    const inSlices: PageContext['inSlices'] = (steps) => slices.run(steps)
    const asked = { mayWrite, timeZone, isConfidential, address, name, query }
    return { definition, context: { ...asked, access, api, view: api.view, services, inSlices } }
  }

  #timeSlice(): TimeSlice {
    const { clock, sliceTurn = async () => {} } = this.#services
    return new TimeSlice({ clock, turn: sliceTurn }, requestSliceLength)
  }

  /** The frame's current state for that browser. */
  frameStateFor({ signInKey }: PageClient): FrameState {
    return frameState(pageAccess(this.#api, signInKey), this.#services.build)
  }

  #denied(error: PermissionDenied, { access, address }: PageContext): Page {
    const { need } = error
    const { accessor, description } = access.token ?? {}
    const fields = { page: address, accessorID: accessor, token: description, ...need }
    this.#services.log('warn', 'acl', 'Request refused', fields)
    return deniedPage(error, access)
  }

  #framed(definition: PageDefinition | undefined, page: Page, { query, access, address }: PageContext): RenderedPage {
    const search = definition?.path === 'search' ? (query.get('q') ?? '') : ''
    return {
      title: `${page.title} · Rollcall`,
      body: body(page, definition?.section, frameState(access, this.#services.build), { address, search }),
      topics: page.topics,
      polled: page.polled === true,
      outdatedAt: page.outdatedAt,
      isIncomplete: page.isIncomplete === true,
      status: page.status ?? 200,
    }
  }
}

/** Whether the sign-in replaces the page, because the browser's token, or its lack of one, permits nothing. */
function needsSignIn(definition: PageDefinition | undefined, { extent }: PageAccess): boolean {
  return extent === 'nothing' && definition !== signInPage
}

function findPage(address: string): { definition: PageDefinition | undefined; name: string; query: URLSearchParams } {
  const at = address.indexOf('?')
  const path = at < 0 ? address : address.slice(0, at)
  const query = new URLSearchParams(at < 0 ? '' : address.slice(at))
  const [section = '', segment, ...rest] = path.split('/')
  const pattern = segment === undefined || segment === '' ? section : `${section}/:name`
  const definition = rest.length > 0 ? undefined : pages.find((page) => page.path === pattern)
  return { definition, name: query.get('name') ?? urlDecoded(segment ?? ''), query }
}

const missingPage: Page = {
  title: 'Page not found',
  content: html`<h1>Page not found</h1><p class="sub">Check the address for typos. <a href="./">Go to the overview</a></p>`,
  topics: [],
  status: 404,
}

/** Each word of a search is compared with every row. */
const searchLengthMax = 256

const longSearchPage: Page = {
  title: 'Search too long',
  content: html`<h1>Search too long</h1><p class="sub">A search can have at most ${searchLengthMax} characters. Go back and shorten it.</p>`,
  topics: [],
}

function failedPage(error: Error): Page {
  const next =
    error instanceof NoLeader
      ? 'Nothing was changed. Try again when the cluster has a leader.'
      : 'See the agent log for details. Reload the page to try again.'
  return {
    title: 'Something went wrong',
    content: html`<h1>Something went wrong</h1><p class="sub">${error.message}</p><p>${next}</p>`,
    topics: [],
  }
}
