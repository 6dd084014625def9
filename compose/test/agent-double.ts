/** The agent of host1 inside this process: the real store and endpoints, without Raft, gossip and sockets. No timer of the agent fires. */
import assert from 'node:assert/strict'
import { Client } from 'registry/client'
import { bufferedRequest } from '../../registry/src/http/request.ts'
import { SingleNode } from '../../registry/test/api/single-node.ts'
import type { Interceptor } from './engine-double.ts'

const base = 'http://agent.invalid'

export class AgentDouble {
  isDown = false
  /** Stands for the network. */
  delay: (() => Promise<void>) | undefined
  intercept: Interceptor = () => undefined
  readonly node = new SingleNode()
  readonly client = this.clientWith(() => undefined)

  constructor() {
    const members = this.node.api.members('lan').map((member) => ({ ...member, name: 'host1' }))
    this.node.api.members = () => members
  }

  /** A client whose requests have faults of their own. */
  clientWith(interceptor: Interceptor): Client {
    return new Client({
      base,
      fetch: async (url, { method, body = '' }) => {
        if (this.delay) await this.delay()
        const target = url.slice(base.length)
        const request = `${method} ${target}`
        const fault = this.isDown ? 'unreachable' : (interceptor(request) ?? this.intercept(request))
        if (fault === 'unreachable') throw new Error('connection refused')
        if (fault === 'refused')
          return { status: 500, headers: { get: () => null }, text: async () => 'No cluster leader' }
        const response = await this.#dispatch(method, target, body as string)
        if (fault === 'lost') throw new Error('connection reset')
        return response
      },
    })
  }

  /** The test's own request, which no fault affects. */
  async json<T>(path: string, method = 'GET', body = ''): Promise<T> {
    const { status, text } = await this.#dispatch(method, path, body)
    assert.equal(status, 200, await text())
    return JSON.parse(await text())
  }

  put(key: string, value: string): Promise<boolean> {
    return this.json(`/v1/kv/${key}`, 'PUT', value)
  }

  /** Ends all sessions. */
  async expireSessions(): Promise<void> {
    for (const { ID } of await this.json<{ ID: string }[]>('/v1/session/list'))
      await this.json(`/v1/session/destroy/${ID}`, 'PUT')
  }

  async #dispatch(method: string, target: string, text: string) {
    const body = Buffer.from(text)
    const { signal } = new AbortController()
    const request = bufferedRequest({ method, target, body, signal, headers: { 'content-length': `${body.length}` } })
    const response = await this.node.dispatcher.dispatch(request)
    // As a leader does.
    const marks = this.node.store.briefLockDelays().map(({ key, index }) => ({ key, index }))
    if (marks.length > 0) this.node.apply({ type: 'locks.undelay', marks })
    const get = (name: string) =>
      Object.entries(response.headers).find(([key]) => key.toLowerCase() === name.toLowerCase())?.[1] ?? null
    return { status: response.status, headers: { get }, text: async () => Buffer.from(response.body).toString() }
  }
}
