/** One request of a Docker client, and the ways to answer it. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { dockerJson } from 'rollcall-core/engine/engine'
import type { Host } from 'rollcall-core/engine/hosts'
import { PluginError } from 'rollcall-core/model/errors'
import type { Resources } from '../resources/resources.ts'
import type { ContainerDirectory } from './container-directory.ts'
import type { Deployments } from './deployments.ts'
import type { ExecInstances } from './exec-instances.ts'
import type { CommandKind } from './job-view.ts'
import type { Rollout } from './rollout.ts'

export interface ProxyContext extends Resources {
  deployments: Deployments
  containers: ContainerDirectory
  execs: ExecInstances
  commandKind: CommandKind
  /** The warnings that an announced command has shown. */
  warnings: Set<string>
  /** Set while `docker rollcall compose up` runs Compose in detached mode. */
  rollout?: Rollout | undefined
}

/** The first route whose pattern matches "METHOD /path", without the API version, handles the call. */
export type Route = [
  pattern: RegExp,
  handle: (context: ProxyContext, call: Call, ...groups: string[]) => Promise<unknown>,
]

export function splitPath(url = '/'): { route: string; query: string } {
  const [, route = '', query = ''] = /^(?:\/v[\d.]+)?([^?]*)(.*)$/s.exec(url) ?? []
  return { route, query }
}

export const statusOf = (error: unknown): number => (error instanceof PluginError ? error.status : 500)

export class Call {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  /** With the API version and the query. */
  readonly path: string
  /** With its `?`, or empty. */
  readonly query: string
  /** Aborted when the client hangs up. */
  readonly signal: AbortSignal

  constructor(request: IncomingMessage, response: ServerResponse) {
    this.request = request
    this.response = response
    this.path = request.url ?? '/'
    this.query = splitPath(request.url).query
    const controller = new AbortController()
    response.on('close', () => response.writableFinished || controller.abort())
    this.signal = controller.signal
  }

  get isFromCompose(): boolean {
    return /compose/i.test(this.request.headers['user-agent'] ?? '')
  }

  parameter(name: string): string {
    return new URLSearchParams(this.query).get(name) ?? ''
  }

  async body<T>(): Promise<T> {
    const json = await text(this.request)
    try {
      return { ...JSON.parse(json) }
    } catch (error) {
      throw new PluginError(400, 'expected a JSON object as the body of the request', { cause: error })
    }
  }

  send(status: number, value?: unknown): void {
    this.response.writeHead(status, { 'content-type': 'application/json' }).end(dockerJson(value))
  }

  /** Sends the client's request to the host. */
  open({ engine }: Host, path: string = this.path): Promise<IncomingMessage> {
    const { method = 'GET', headers } = this.request
    const { connection: _connection, ...passed } = headers
    const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0
    return engine.open({
      method,
      path,
      headers: passed,
      signal: this.signal,
      body: hasBody ? this.request : undefined,
    })
  }

  async relay(reply: IncomingMessage): Promise<void> {
    // `wait` and `logs` send their headers long before their body, and clients wait for the headers.
    this.response.writeHead(reply.statusCode ?? 500, reply.headers).flushHeaders()
    await pipeline(reply, this.response)
  }

  async forward(host: Host): Promise<void> {
    await this.relay(await this.open(host))
  }
}
