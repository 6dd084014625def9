/** Requests to a Traefik. `compose/traefik-routes.yml` defines the routes that only Rollcall uses. */
import { once } from 'node:events'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest, type RequestOptions } from 'node:https'
import type { Millis } from 'registry/model'

export interface ProxyAddress {
  host: string
  port: number
}

interface ProxyRequest extends ProxyAddress {
  /** The domain name of the site. */
  site: string
  path: string
  timeout: Millis
  isHttps?: boolean
  headers?: Record<string, string>
}

/** The caller must read or destroy the response, and judges the certificate. */
export async function requestProxy(request: ProxyRequest): Promise<IncomingMessage> {
  const { host, port, site, path, timeout, isHttps, headers } = request
  const options: RequestOptions = {
    host,
    port,
    path,
    agent: false,
    signal: AbortSignal.timeout(timeout),
    headers: { Host: site, 'User-Agent': 'rollcall-entry', ...headers },
    ...(isHttps && { servername: site, rejectUnauthorized: false }),
  }
  const sent = (isHttps ? httpsRequest : httpRequest)(options).on('error', () => {})
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage]
  return response.on('error', () => {})
}

/** The host name of Rollcall's own routes. */
export const proxySite = 'proxy.rollcall.invalid'

const pingTimeout: Millis = 3_000
/** The status of Traefik's service `noop`. */
const pingStatus = 418
const failuresMax = 2

/** Whether a Traefik responds. One lost request changes nothing. */
export class ProxyHealth {
  readonly #proxy: ProxyAddress
  #failures = failuresMax

  constructor(proxy: ProxyAddress) {
    this.#proxy = proxy
  }

  get isUp(): boolean {
    return this.#failures < failuresMax
  }

  async check(): Promise<boolean> {
    const ping = { ...this.#proxy, site: proxySite, path: '/', timeout: pingTimeout }
    const response = await requestProxy(ping).catch(() => undefined)
    this.#failures = response?.destroy().statusCode === pingStatus ? 0 : this.#failures + 1
    return this.isUp
  }
}
