/**
 * Each Traefik orders its own certificates, but the ACME server sends its challenge to the host that the site's name leads to. Traefik
 * passes challenges to this relay, which asks the Traefiks of all hosts.
 */
import { createServer, type Server } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { type ProxyAddress, requestProxy } from './proxy-request.ts'

/** Also in `compose/traefik-routes.yml`. With the header, Traefik answers from its own orders. */
export const relayPort = 8080
const relayedHeader = { 'X-Rollcall-Relayed': 'yes' }

/** The relay answers this challenge itself, so that an entry host can test where a name leads. */
export const probe = { path: '/.well-known/acme-challenge/rollcall-probe', answer: 'rollcall-probe.entry' }

const challengePath = /^\/\.well-known\/acme-challenge\/[\w-]{1,200}$/
/** ACME servers wait ten seconds or longer. */
const answerTimeout: Millis = 8_000
const retryDelay: Millis = 250

export function challengeRelay(proxies: () => readonly ProxyAddress[]): Server {
  return createServer(async ({ method, url: path = '', headers }, response) => {
    if (path === probe.path) return void response.end(probe.answer)
    const asked = method === 'GET' && challengePath.test(path) ? proxies() : []
    const isOver = () => response.writableEnded || response.destroyed
    const answers = asked.map((proxy) => keyAuthorization({ ...proxy, site: headers.host ?? '', path }, isOver))
    const body = await Promise.any(answers).catch(() => undefined)
    response.writeHead(body === undefined ? 404 : 200, { 'Content-Type': 'text/plain' }).end(body)
  })
}

/** A Traefik renews its certificates as soon as it starts, before it has its routes. @throws Error if the proxy does not know the token */
async function keyAuthorization(
  challenge: ProxyAddress & { site: string; path: string },
  isOver: () => boolean,
): Promise<string> {
  const token = challenge.path.split('/').at(-1)
  for (const deadline = performance.now() + answerTimeout; !isOver(); await pause(retryDelay)) {
    const timeout = Math.ceil(deadline - performance.now())
    if (timeout <= 0) break
    const answer = await requestProxy({ ...challenge, timeout, headers: relayedHeader }).catch(() => undefined)
    const body = answer && (await text(answer))
    // A key authorization begins with the token (RFC 8555, section 8.1).
    if (answer?.statusCode === 200 && body?.startsWith(`${token}.`)) return body
    // Only the handler of challenges sends this status without a body.
    if (answer?.statusCode === 404 && body === '') break
  }
  throw new Error(`${challenge.host} does not know the challenge`)
}
