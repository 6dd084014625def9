/** The Hono application below `/ui/`: pages, their files, forms, and the stream that keeps pages up to date. */
import { type Context, Hono } from 'hono'
import { bodyLimit } from 'hono/body-limit'
import { getCookie } from 'hono/cookie'
import { streamSSE } from 'hono/streaming'
import type { AgentApi } from '../agent/agent-api.ts'
import { parameterCountError } from '../formats/parameter-count.ts'
import { isOwnHost } from '../lib/own-host.ts'
import { isConfidential, isOwnForm, securityHeadersFor } from './access.ts'
import { htmlDocument } from './frame.ts'
import { liveEvents, subscriptionsMax, versionOf } from './live/live-stream.ts'
import { formAnswer, type Subscription, timeZoneCookie } from './live/page-update.ts'
import type { PageFile, Redirect } from './page.ts'
import { type PageClient, PageRenderer, type RenderedPage } from './page-renderer.ts'
import { keepSignInKey, signInKeyOf } from './sign-in-cookies.ts'
import type { WebAsset, WebOptions } from './web-options.ts'

export interface WebBindings {
  /** The `Host` header as the client sent it. */
  host?: string | undefined
  /** The client's address. */
  address?: string | undefined
}

type WebContext = Context<{ Bindings: WebBindings }>

const foreverSeconds = 31_536_000

export function webApp(api: AgentApi, options: WebOptions): Hono<{ Bindings: WebBindings }> {
  const { root, hostNames, clock, assets, mayWrite, isStopping } = options
  const renderer = new PageRenderer(api, options)
  const app = new Hono<{ Bindings: WebBindings }>()
  const below = ({ req }: WebContext) => addressBelow(root, req.url)
  const clientOf = (context: WebContext): PageClient => {
    const { address } = context.env
    return {
      mayWrite: mayWrite === undefined || (address !== undefined && mayWrite(address)),
      timeZone: knownTimeZone(getCookie(context, timeZoneCookie)),
      isConfidential: isConfidential(context.req.raw.headers),
      signInKey: signInKeyOf(context),
      clientAddress: address ?? '',
    }
  }
  const respond = async (context: WebContext, page: RenderedPage | PageFile | Redirect, isAnswer = false) => {
    if ('location' in page) {
      if (page.signInKey !== undefined) keepSignInKey(context, root, page.signInKey)
      return context.redirect(`${root}${page.location}`, isAnswer ? 303 : 302)
    }
    if ('file' in page) return fileResponse(context, page)
    const version = isAnswer ? formAnswer : versionOf(String(page.body))
    const html = htmlDocument(page, version, root, await assets())
    const headers = { 'Content-Type': 'text/html; charset=utf-8', 'Cache-Control': 'no-store', Vary: 'Accept-Encoding' }
    const isGzip = options.gzip !== undefined && encodings(context).includes('gzip')
    if (!isGzip || options.gzip === undefined) return context.body(html, page.status, headers)
    const body = (await options.gzip(html)) as Uint8Array<ArrayBuffer>
    return context.body(body, page.status, { ...headers, 'Content-Encoding': 'gzip' })
  }

  app.use(async (context, next) => {
    for (const [name, value] of Object.entries(securityHeadersFor(context.req.raw.headers))) context.header(name, value)
    const { host } = context.env
    if (isOwnHost(host, hostNames)) return next()
    return context.text(
      `The web UI does not accept the host name "${host}". It accepts only IP addresses, localhost and the names configured for this agent.\n` +
        `To allow this name, start the agent with -ui-host-name=${host?.replace(/:\d+$/, '')}\n`,
      421,
    )
  })
  app.use(async (context, next) => {
    const refusal = parameterCountError(context.req.url)
    return refusal === undefined ? next() : context.text(`${refusal}\n`, 400)
  })
  app.get(`${root}assets/:name`, async (context) => {
    const file = (await assets())?.files.get(context.req.param('name'))
    return file === undefined ? context.notFound() : assetResponse(context, file)
  })
  app.get(`${root}live`, (context) => {
    const subscriptions = (context.req.queries('page') ?? []).map(subscriptionOf)
    if (subscriptions.length > subscriptionsMax)
      return context.text(`expected at most ${subscriptionsMax} pages\n`, 400)
    return streamSSE(context, async (stream) => {
      const gone = new AbortController()
      stream.onAbort(() => gone.abort())
      const events = liveEvents(
        subscriptions,
        { api, renderer, client: clientOf(context), clock, isStopping },
        gone.signal,
      )
      for await (const event of events) await stream.writeSSE(event)
    })
  })
  app.get(`${root}*`, async (context) => respond(context, await renderer.render(below(context), clientOf(context))))
  // A form may hold the longest value twice, old and new, and each byte takes up to three when encoded.
  const formBytesMax = 8 * options.valueBytesMax + 64 * 1024
  app.post(`${root}*`, bodyLimit({ maxSize: formBytesMax }), async (context) => {
    if (!isOwnForm(context.env.host, context.req.raw.headers))
      return context.text('Forms from other sites are not accepted.\n', 403)
    const client = clientOf(context)
    const address = below(context)
    if (!client.mayWrite && renderer.writes(address)) return context.text('Access is restricted\n', 403)
    const form = await context.req.text()
    const refusal = parameterCountError(form)
    if (refusal !== undefined) return context.text(`${refusal}\n`, 400)
    const result = await renderer.submit(address, client, new URLSearchParams(form))
    return result === undefined
      ? context.text('This page does not accept forms.\n', 405)
      : respond(context, result, true)
  })
  return app
}

function knownTimeZone(name = ''): string {
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone
  } catch {
    return 'UTC'
  }
}

/** The part of a URL after the root, with the query. */
function addressBelow(root: string, url: string): string {
  const start = url.indexOf('/', url.indexOf('//') + 2)
  return url.slice(start + root.length)
}

/** Parses `VERSION ADDRESS`. */
function subscriptionOf(text: string): Subscription {
  const at = text.indexOf(' ')
  return { version: text.slice(0, at), address: text.slice(at + 1) }
}

function encodings({ req }: WebContext): string[] {
  return (req.header('accept-encoding') ?? '').split(',').map((each) => each.trim().replace(/;.*$/, ''))
}

/** Always a download, never displayed: users wrote the content. */
function fileResponse(context: WebContext, { file, name }: PageFile): Response {
  return context.body(file as Uint8Array<ArrayBuffer>, 200, {
    'Content-Type': 'application/octet-stream',
    'Content-Disposition': `attachment; filename*=UTF-8''${encodeURIComponent(name).replace(/['()*]/g, hexEscape)}`,
  })
}

const hexEscape = (character: string) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`

function assetResponse(context: WebContext, { type, text, brotli, gzip }: WebAsset): Response {
  const accepted = encodings(context)
  const encoding = accepted.includes('br') ? 'br' : accepted.includes('gzip') ? 'gzip' : undefined
  const body = encoding === 'br' ? brotli : encoding === 'gzip' ? gzip : text
  return context.body(body as Uint8Array<ArrayBuffer>, 200, {
    'Content-Type': type,
    'Cache-Control': `public, max-age=${foreverSeconds}, immutable`,
    Vary: 'Accept-Encoding',
    ...(encoding && { 'Content-Encoding': encoding }),
  })
}
