/**
 * A client of one host's Docker Engine API. The proxy must pass unknown fields, headers and raw streams through unchanged, so this client
 * works on the level of HTTP, unlike dockerode.
 */

import { once } from 'node:events'
import http, { type IncomingMessage, type OutgoingHttpHeaders } from 'node:http'
import type { Socket } from 'node:net'
import { type Duplex, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { EngineInfo } from '../model/docker-shapes.ts'
import { HostUnreachable, PluginError } from '../model/errors.ts'
import { during } from './activities.ts'
import { ContainerOperations, VolumeOperations } from './docker-operations.ts'
import { timeoutAdvice } from './host-timeout.ts'

export interface EngineRequest {
  method: string
  /** Path and query. Without an API version, the engine uses its own. */
  path: string
  headers?: OutgoingHttpHeaders
  /** A stream, or a value to send as JSON. */
  body?: unknown
  signal?: AbortSignal
}

/** Opens a connection to the engine's socket. The connection must allow half-closing. */
export type Dial = () => Promise<Duplex>

/** The API of Docker 20.10, the oldest supported engine. */
const oldestSupportedApi = '1.41'

export class Engine {
  readonly host: string
  readonly containers = new ContainerOperations(this)
  readonly volumes = new VolumeOperations(this)
  readonly #dial: Dial
  readonly #sockets = new Set<Duplex & Partial<Pick<Socket, 'bytesRead' | 'bytesWritten'>>>()
  readonly #agent: http.Agent
  #apiVersion = ''
  #apiVersionMin: string | undefined

  /** @param idleTimeout closes the connections that are unused for this many milliseconds */
  constructor(host: string, dial: Dial, idleTimeout?: number) {
    this.#agent = new http.Agent({ keepAlive: true, timeout: idleTimeout })
    this.host = host
    this.#dial = async () => {
      const socket = await dial()
      this.#sockets.add(socket)
      return socket.once('close', () => this.#sockets.delete(socket))
    }
    this.#agent.createConnection = (_options, done) => {
      this.#dial().then(
        (socket) => done?.(null, socket),
        (error) => done?.(error, undefined as never),
      )
      return undefined
    }
  }

  /** The newest version of the API that the engine supports. Empty before its first response. */
  get apiVersion(): string {
    return this.#apiVersion
  }

  /** Raises the API version in a path to the engine's minimum. Docker 29.0 to 29.2 have no version in common with Docker 20.10. */
  async acceptedPath(path: string): Promise<string> {
    const version = /^\/v([\d.]+)\//.exec(path)?.[1] ?? ''
    if (compareApiVersions(version, oldestSupportedApi) < 0 || compareApiVersions(version, this.#apiVersion) >= 0)
      return path
    this.#apiVersionMin ??= (await this.find<{ MinAPIVersion?: string }>('/version'))?.MinAPIVersion ?? ''
    return compareApiVersions(version, this.#apiVersionMin) < 0 ? path.replace(version, this.#apiVersionMin) : path
  }

  /** A raw connection, for attach, exec and BuildKit. @throws HostUnreachable */
  async connect(): Promise<Duplex> {
    try {
      return await this.#dial()
    } catch (error) {
      throw new HostUnreachable(this.host, error)
    }
  }

  /** Resolves when the response's headers arrive, whatever its status. @throws HostUnreachable */
  async open({ method, path, headers, body, signal }: EngineRequest): Promise<IncomingMessage> {
    const isJson = body !== undefined && !(body instanceof Readable)
    const request = http.request({
      agent: this.#agent,
      method,
      // Only clients name a version. The plugin's own streams get their error handler without delay.
      path: path.startsWith('/v1.') ? await this.acceptedPath(path) : path,
      headers: { ...(isJson && { 'content-type': 'application/json' }), ...headers },
      ...(signal && { signal }),
    })
    // After the headers, the response reports errors.
    request.on('error', () => {})
    if (body instanceof Readable) body.on('error', (error) => request.destroy(error)).pipe(request)
    else request.end(isJson ? dockerJson(body) : undefined)
    try {
      // A request that still waits for its connection does not report the signal.
      const [response] = await once(request, 'response', { signal })
      const { 'api-version': apiVersion = this.#apiVersion } = response.headers
      if (apiVersion !== this.#apiVersion) this.#apiVersionMin = undefined
      this.#apiVersion = apiVersion
      return response
    } catch (error) {
      throw new HostUnreachable(
        this.host,
        signal?.reason?.name === 'TimeoutError' ? `no response in time. ${timeoutAdvice}` : error,
      )
    }
  }

  /** Like `open`. @throws PluginError with the engine's status and message if the status is 400 or above */
  async stream(request: EngineRequest): Promise<IncomingMessage> {
    const response = await this.open(request)
    const status = response.statusCode ?? 500
    if (status < 400) return response
    const body = await this.#text(response)
    throw new PluginError(status, `${this.host}: ${body.startsWith('{') ? JSON.parse(body).message : body.trim()}`)
  }

  /** Returns the JSON of the response, or undefined if the response is empty. */
  async call<T = unknown>(method: string, path: string, body?: unknown): Promise<T> {
    const json = await during(`Waiting for Docker on ${this.host}`, async () =>
      this.#text(await this.stream({ method, path, body })),
    )
    return json === '' ? (undefined as T) : JSON.parse(json)
  }

  /** A GET request. Returns undefined for status 404. */
  async find<T>(path: string): Promise<T | undefined> {
    try {
      return await this.call<T>('GET', path)
    } catch (error) {
      if (error instanceof PluginError && error.status === 404) return undefined
      throw error
    }
  }

  info(): Promise<EngineInfo> {
    return this.call('GET', '/info')
  }

  /** The bytes that the open connections have carried. */
  get traffic(): number {
    return [...this.#sockets].reduce((sum, { bytesRead = 0, bytesWritten = 0 }) => sum + bytesRead + bytesWritten, 0)
  }

  /** Closes all connections, including raw connections, and fails the requests in progress. Later requests open new connections. */
  disconnect(): void {
    this.#agent.destroy()
    for (const socket of this.#sockets) socket.destroy()
  }

  async #text(response: IncomingMessage): Promise<string> {
    try {
      return await text(response)
    } catch (error) {
      throw new HostUnreachable(this.host, error)
    }
  }
}

/** All versions have the form 1.N. */
export const compareApiVersions = (a: string, b: string): number => Number(a.slice(2)) - Number(b.slice(2))

/** JavaScript rounds the largest 64-bit integer, a common value for "unlimited", up to a number that Docker rejects. */
export function dockerJson(value: unknown): string {
  const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown }
  return JSON.stringify(value, (_key, each) => (each === 2 ** 63 ? rawJSON('9223372036854775807') : each))
}
