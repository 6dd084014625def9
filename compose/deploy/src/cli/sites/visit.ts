/** Requests a site at one address, whatever the DNS says, and reports what happens. Never rejects, and never reads more than a few bytes of a page. */
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { isIP, type Socket } from 'node:net'
import { addAbortSignal } from 'node:stream'
import { text } from 'node:stream/consumers'
import { connect as connectTls, type TLSSocket } from 'node:tls'
import { isDefaultCertificate } from 'registry/entry-point'
import type { VisitorNetwork } from '../../engine/visitor-network.ts'

export interface ClosedPort {
  address: string
  port: number
  /** `unroutable` means that the connection may not have left this machine's network. */
  reason: 'refused' | 'silent' | 'unroutable'
}

interface Certificate {
  /** `default` is the certificate that Traefik presents until it has a certificate for the name. */
  state: 'valid' | 'default' | 'other-name' | 'expired' | 'untrusted'
  fingerprint: string
}

type Outcome =
  | { kind: 'closed'; port: ClosedPort }
  | { kind: 'status'; status: number }
  /** `no-route` is the page that Traefik sends for an unknown site. */
  | { kind: 'no-route' | 'redirect-loop' | 'timeout' | 'client-certificate' }
  | { kind: 'error'; code: string }

export interface Visit {
  address: string
  outcome: Outcome
  /** Undefined without a TLS handshake. */
  certificate?: Certificate | undefined
}

const missingRoutePage = '404 page not found\n'
const redirectsMax = 10

/** Follows the redirects that stay on the site. */
export async function visit(network: VisitorNetwork, site: URL, address: string): Promise<Visit> {
  const signal = AbortSignal.timeout(network.timeout)
  // A site may redirect to the same page in order to set a cookie.
  const cookies = new Map<string, string>()
  const requested = new Set<string>()
  let certificate: Certificate | undefined
  const ending = (outcome: Outcome): Visit => ({ address, outcome, certificate })
  for (let url = site; ;) {
    const step = [url.href, ...cookies.keys()].join(' ')
    if (requested.has(step) || requested.size > redirectsMax) return ending({ kind: 'redirect-loop' })
    requested.add(step)
    const socket = await open(network, address, url.protocol === 'https:' ? 443 : 80, signal)
    if ('reason' in socket) return ending({ kind: 'closed', port: socket })
    try {
      const secured = url.protocol === 'https:' ? await startTls(socket, url.hostname, signal) : undefined
      certificate ??= secured && certificateOf(secured, url.hostname)
      const response = await get(secured ?? socket, url, [...cookies.values()], signal)
      const next = redirectOf(response, url)
      if (next === undefined) return ending(await outcomeOf(response))
      for (const [cookie = ''] of response.headers['set-cookie']?.map((line) => line.split(';')) ?? [])
        cookies.set(cookie.replace(/=.*/, ''), cookie)
      url = next
    } catch (error) {
      return ending(signal.aborted ? { kind: 'timeout' } : failureOf(error as NodeJS.ErrnoException))
    } finally {
      socket.destroy()
    }
  }
}

/** @returns undefined if the port accepts a connection */
export async function tryPort(network: VisitorNetwork, address: string, port: number): Promise<ClosedPort | undefined> {
  const socket = await open(network, address, port, AbortSignal.timeout(network.timeout))
  if ('reason' in socket) return socket
  socket.destroy()
  return undefined
}

/** The signal also ends the open connection. */
async function open(
  network: VisitorNetwork,
  address: string,
  port: number,
  signal: AbortSignal,
): Promise<Socket | ClosedPort> {
  const socket = addAbortSignal(signal, network.connect(address, port)).on('error', () => {})
  try {
    await once(socket, 'connect')
    return socket
  } catch (error) {
    const isRefused = (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'
    return { address, port, reason: isRefused ? 'refused' : signal.aborted ? 'silent' : 'unroutable' }
  }
}

/** Accepts any certificate, so that one visit also finds the faults behind the certificate. The request has no secrets. */
async function startTls(socket: Socket, name: string, signal: AbortSignal): Promise<TLSSocket> {
  const secured = connectTls({
    socket,
    host: name,
    ...(!isIP(name) && { servername: name }),
    rejectUnauthorized: false,
  })
  await once(
    secured.on('error', () => {}),
    'secureConnect',
    { signal },
  )
  return secured
}

function certificateOf(socket: TLSSocket, name: string): Certificate | undefined {
  const certificate = socket.getPeerX509Certificate()
  if (certificate === undefined) return undefined
  const { fingerprint256: fingerprint, validTo } = certificate
  if (socket.authorized) return { state: 'valid', fingerprint }
  if (isDefaultCertificate(certificate)) return { state: 'default', fingerprint }
  if (!(isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name)))
    return { state: 'other-name', fingerprint }
  return { state: Date.parse(validTo) < Date.now() ? 'expired' : 'untrusted', fingerprint }
}

async function get(socket: Socket, url: URL, cookies: string[], signal: AbortSignal): Promise<IncomingMessage> {
  const headers = {
    Host: url.host,
    'User-Agent': 'docker-rollcall',
    Accept: '*/*',
    ...(cookies.length > 0 && { Cookie: cookies.join('; ') }),
  }
  const sent = request({ createConnection: () => socket, path: url.pathname + url.search, headers, signal })
  const [response] = (await once(sent.on('error', () => {}).end(), 'response', { signal })) as [IncomingMessage]
  return response.on('error', () => {})
}

function redirectOf({ statusCode = 0, headers: { location } }: IncomingMessage, url: URL): URL | undefined {
  const next = location && [301, 302, 303, 307, 308].includes(statusCode) ? URL.parse(location, url.href) : null
  return next?.host === url.host && /^https?:$/.test(next.protocol) ? next : undefined
}

async function outcomeOf(response: IncomingMessage): Promise<Outcome> {
  const { statusCode: status = 0, headers } = response
  const lacksRoute =
    status === 404 &&
    Number(headers['content-length']) === missingRoutePage.length &&
    (await text(response)) === missingRoutePage
  return lacksRoute ? { kind: 'no-route' } : { kind: 'status', status }
}

function failureOf({ code, name }: NodeJS.ErrnoException): Outcome {
  const wantsCertificate = /ALERT_(CERTIFICATE_REQUIRED|BAD_CERTIFICATE)/.test(code ?? '')
  return wantsCertificate ? { kind: 'client-certificate' } : { kind: 'error', code: code ?? name }
}
