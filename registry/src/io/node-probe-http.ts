/**
 * HTTP checks, and HTTP handlers of watches: sends a request, follows redirects as Go's client does, and reports the outcome.
 */
import { isSecretName, shownUrl, withoutEchoes } from '../api/secrets.ts'
import { urlDecoded } from '../lib/values.ts'
import { withoutPadding } from './address.ts'
import type { ProbeOutcome, ProbeRequest } from './io.ts'
import { type Dialer, dialError } from './node-dialer.ts'
import { type HttpClientResponse, sendHttpRequest } from './node-http-client.ts'
import { timerDelay } from './timer-delay.ts'

type HttpRequest = Extract<ProbeRequest, { kind: 'http' }>

const redirectsMax = 10
/** Headers that Go's client sets itself. */
const computedHeaders: ReadonlySet<string> = new Set(['Host', 'Content-Length', 'Transfer-Encoding', 'Trailer'])
/** Headers that are not sent to any host but the original one. */
const sensitiveHeaders: ReadonlySet<string> = new Set([
  'Authorization',
  'Cookie',
  'Cookie2',
  'Proxy-Authenticate',
  'Proxy-Authorization',
  'Www-Authenticate',
])

/** The parts of a request that a redirect can change. */
interface Hop {
  url: URL
  method: string
  body: string
  /** The `Host` header; '' for the host of the URL. */
  host: string
  secrets: boolean
}

export async function probeHttp(request: HttpRequest, dialer: Dialer): Promise<ProbeOutcome> {
  const method = request.method === '' ? 'GET' : request.method.toUpperCase()
  // A single deadline for name resolution, connection, redirects, headers and body.
  const deadline = AbortSignal.timeout(timerDelay(request.timeout))
  let phase = 'awaiting headers'
  let currentUrl = request.url
  try {
    const first = parseUrl(request.url)
    let hop: Hop = { url: first, method, body: request.body, host: headerOf(request, 'Host'), secrets: true }
    for (let redirects = 0; ; redirects++) {
      const { answer, close } = await sendHop(request, hop, dialer, deadline)
      try {
        const { status, statusText, location } = answer
        const follows = request.disableRedirects !== true && [301, 302, 303, 307, 308].includes(status)
        if (!follows || location === undefined) {
          phase = 'reading body'
          const body = await readTail(answer.body, request.outputMax, deadline)
          return {
            status: status >= 200 && status < 300 ? 'passing' : status === 429 ? 'warning' : 'critical',
            output: `HTTP ${method} ${shownUrl(request.url)}: ${statusText} Output: ${withoutEchoes(body, credentialsOf(request, first))}`,
          }
        }
        hop = redirected(hop, first, status, location)
        currentUrl = hop.url.href
        if (redirects + 1 >= redirectsMax) throw new Error(`stopped after ${redirectsMax} redirects`)
      } finally {
        close()
      }
    }
  } catch (error) {
    const reason = deadline.aborted
      ? `context deadline exceeded (Client.Timeout exceeded while ${phase})`
      : dialError(error, currentUrl)
    return {
      status: 'critical',
      output: `${method[0]}${method.slice(1).toLowerCase()} "${shownUrl(currentUrl)}": ${reason}`,
    }
  }
}

/** As in current Go versions: headers that one redirect removed stay removed for all later ones. */
function redirected({ url, method, body, host, secrets }: Hop, first: URL, status: number, location: string): Hop {
  const next = parseUrl(location, url)
  const isSame = next.hostname === first.hostname || next.hostname.endsWith(`.${first.hostname}`)
  const isRelative = !/^([a-z][a-z\d+.-]*:|[/\\]{2})/i.test(location)
  return {
    url: next,
    // Only 307 and 308 repeat method and body.
    ...(status >= 307 ? { method, body } : { method: method === 'HEAD' ? 'HEAD' : 'GET', body: '' }),
    host: isRelative ? host : '',
    secrets: secrets && isSame,
  }
}

async function sendHop(
  request: HttpRequest,
  { url, method, body, host, secrets }: Hop,
  dialer: Dialer,
  signal: AbortSignal,
): Promise<{ answer: HttpClientResponse; close: () => void }> {
  const secure = url.protocol === 'https:'
  if (!secure && url.protocol !== 'http:') throw new Error(`unsupported protocol scheme "${url.protocol.slice(0, -1)}"`)
  const headers = Object.entries(request.headers)
    .flatMap(([name, values]) => values.map((value) => [canonical(name), value] as const))
    .filter(([name]) => !computedHeaders.has(name) && (secrets || !sensitiveHeaders.has(name)))
  const defaults: [string, string][] = [
    ['User-Agent', 'Consul Health Check'],
    ['Accept', 'text/plain, text/*, */*'],
    ['Connection', 'close'],
  ]
  if (url.username !== '' || url.password !== '') defaults.push(['Authorization', `Basic ${basicCredentials(url)}`])
  if (body !== '' || ['POST', 'PUT', 'PATCH'].includes(method))
    headers.push(['Content-Length', `${Buffer.byteLength(body)}`])
  const given = new Set(headers.map(([name]) => name))
  const all = [['Host', host || url.host] as const, ...defaults.filter(([name]) => !given.has(name)), ...headers]
  const port = url.port === '' ? (secure ? 443 : 80) : Number(url.port)
  const { tlsSkipVerify: skipVerify, tlsServerName: serverName } = request
  const tls = secure ? { skipVerify, serverName, alias: withoutPort(host) } : undefined
  const socket = await dialer.connect(withoutPort(url.host), port, signal, tls)
  // Ends TLS connections properly: servers log those that are just cut.
  const close = () => socket.destroySoon()
  try {
    return { answer: await sendHttpRequest(socket, { method, url, headers: all, body }), close }
  } catch (error) {
    close()
    throw error
  }
}

/** @throws Error when the text is not a URL */
function parseUrl(text: string, base?: URL): URL {
  // Otherwise zeros in front of an address's numbers would make them octal.
  const plain = text.replace(
    /^(\w+:\/\/(?:[^/?#@]*@)?)([\d.]+)(?=[:/?#]|$)/,
    (_, before, host) => before + withoutPadding(host),
  )
  const remedy = text.includes('://') ? '' : '; the URL must start with http:// or https://'
  if (!URL.canParse(plain, base?.href)) throw new Error(`invalid URL ${JSON.stringify(shownUrl(text))}${remedy}`)
  return new URL(plain, base)
}

/** Removes the port, and the brackets of IPv6. */
const withoutPort = (host: string) => host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')

const basicCredentials = ({ username, password }: URL): string =>
  Buffer.from(`${urlDecoded(username)}:${urlDecoded(password)}`).toString('base64')

/** The secrets of a request, which an error page may repeat. */
function credentialsOf({ headers }: HttpRequest, url: URL): string[] {
  const values = [...Object.entries(headers), ...url.searchParams].flatMap(([name, value]) =>
    isSecretName(name) ? value : [],
  )
  const password = url.password === '' ? [] : [url.password, basicCredentials(url)]
  return [...password, ...values.map((value) => value.replace(/^(?:Basic|Bearer) /i, ''))]
}

function headerOf({ headers }: HttpRequest, wanted: string): string {
  return Object.entries(headers).find(([name]) => canonical(name) === wanted)?.[1][0] ?? ''
}

/** `X-Api-Key`: Go's spelling, the only one that some servers accept. */
const canonical = (name: string) => name.toLowerCase().replace(/(^|-)[a-z]/g, (letter) => letter.toUpperCase())

/**
 * The last `max` bytes of the body, like Consul's circular buffer; fewer when the connection breaks. Unlike in Consul, the
 * check fails when the body does not end in time: a server that hangs in the middle of a response is not healthy.
 */
async function readTail(body: AsyncIterable<Uint8Array>, max: number, deadline: AbortSignal): Promise<string> {
  let chunks: Uint8Array[] = []
  let length = 0
  try {
    for await (const piece of body) {
      chunks.push(piece)
      length += piece.length
      if (length > 2 * max + 65_536) {
        chunks = [Buffer.concat(chunks).subarray(-max)]
        length = chunks[0]!.length
      }
    }
  } catch (error) {
    if (deadline.aborted) throw error
  }
  const all = Buffer.concat(chunks)
  return all.subarray(Math.max(0, all.length - max)).toString('utf8')
}
