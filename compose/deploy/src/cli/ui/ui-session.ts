/** A sign-in to the agents' web UI. The session keeps the cookie itself, because a browser would send the cookie to every local port. */
import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import type { EngineRequest } from 'rollcall-core/engine/engine'
import { hostTimeout } from 'rollcall-core/engine/host-timeout'
import { PluginError } from 'rollcall-core/model/errors'
import { tokenAdvice } from '../access/deploy-token.ts'
import type { AgentAccess, SendRequest } from '../access/registry-client.ts'

export class UiSession {
  /** The path of the UI on the agents, usually `/ui/`. */
  readonly root: string
  readonly #send: SendRequest
  #cookie = ''

  private constructor(send: SendRequest, root: string) {
    this.#send = send
    this.root = root
  }

  static async open({ send, token }: AgentAccess): Promise<UiSession> {
    const signal = AbortSignal.timeout(hostTimeout())
    const greeting = await send({ method: 'GET', path: '/', headers: { accept: 'text/html' }, signal })
    const root = greeting.resume().headers.location ?? ''
    if (!/^\/[\w/.-]+\/$/.test(root))
      throw new PluginError(
        404,
        'the agent serves no web UI to the plugin. Set ui_config.enabled=true in the configuration of the agents',
      )
    const session = new UiSession(send, root)
    if (token === '') return session
    const body = Readable.from([new URLSearchParams({ secret: token }).toString()])
    const headers = { 'sec-fetch-site': 'same-origin' }
    const response = await session.send({ method: 'POST', path: `${root}sign-in`, headers, body, signal })
    if (response.resume().statusCode === 303) return session
    // Status 401 means that ACLs are disabled.
    const self = await send({ method: 'GET', path: '/v1/acl/token/self?stale', signal })
    if (self.resume().statusCode === 401) return session
    throw new PluginError(403, `the web UI did not accept the token. ${tokenAdvice}`)
  }

  /** Follows the user's own sign-ins and sign-outs. */
  async send(request: EngineRequest): Promise<IncomingMessage> {
    const cookie = [this.#cookie, request.headers?.cookie].filter(Boolean).join('; ')
    const response = await this.#send({ ...request, headers: { ...request.headers, cookie } })
    this.#cookie = response.headers['set-cookie']?.[0]?.split(';')[0] ?? this.#cookie
    delete response.headers['set-cookie']
    return response
  }
}
