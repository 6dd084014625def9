/** Double of the Docker daemon: the part of its API that the registrator uses, on a real socket, with one container. */
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer, type RequestListener, type Server, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { InspectResponse } from '../src/docker/container.ts'

/** Folder with a certificate for 127.0.0.1, its key and its CA, named as in DOCKER_CERT_PATH. Valid until 2126. */
export const certificates = fileURLToPath(new URL('./data/tls/', import.meta.url))

/** Listens on a socket in its own folder. The test writes the event stream. */
export class DaemonDouble {
  readonly asked: string[] = []
  readonly folder = mkdtempSync(join(tmpdir(), 'docker-'))
  host = `unix://${join(this.folder, 'docker.sock')}`
  /** How much of each response is sent before the daemon hangs; does not affect the event stream. */
  answers: 'whole' | 'half' | 'none' = 'whole'
  /** Recorded inspect response of a real engine: redis.0, which publishes 6379 at 10000. */
  readonly container = recordedInspectResponse()
  events: ServerResponse | undefined
  /** Returns the engine's id; replace it to change the id. */
  id = () => 'ENGINE'
  #server: Server | undefined
  readonly #open = new Set<ServerResponse>()

  /** @param secure listens on TCP with TLS, and requires client certificates */
  async start({ secure = false } = {}): Promise<void> {
    const answer: RequestListener = (request, response) => {
      const url = new URL(request.url ?? '/', 'http://docker')
      this.asked.push(`${request.method} ${url.pathname}`)
      this.#open.add(response)
      response.on('close', () => this.#open.delete(response))
      const json = (status: number, body: object) => {
        if (this.answers === 'none') return
        response.writeHead(status, { 'Content-Type': 'application/json' })
        const text = JSON.stringify(body)
        if (this.answers === 'half') response.write(text.slice(0, text.length / 2))
        else response.end(text)
      }
      if (url.pathname === '/info') json(200, { ID: this.id(), Name: 'host3' })
      else if (url.pathname === '/containers/json') json(200, [this.#listed()])
      else if (url.pathname === '/networks/spanning') json(200, { Labels: { 'rollcall.network.id': 'abc' } })
      else if (url.pathname === `/containers/${this.container.Id}/json`) json(200, this.container)
      else if (url.pathname.includes('/broken')) {
        response.writeHead(500)
        response.end('{"message":"no space left on device"}')
      } else if (url.pathname === '/services/worker') {
        json(503, { message: "This node is not a swarm manager. Worker nodes can't be used to view cluster state." })
      } else if (url.pathname === '/services/preparing') {
        json(503, { message: 'This node is not a swarm manager. Manager is being prepared or has trouble connecting.' })
      } else if (url.pathname === '/events') {
        assert.deepEqual(JSON.parse(url.searchParams.get('filters') ?? '').type, ['container', 'network', 'service'])
        response.writeHead(200, { 'Content-Type': 'application/json' })
        response.flushHeaders()
        this.events = response
      } else json(404, { message: 'No such container' })
    }
    if (!secure) {
      this.#server = createServer(answer)
      await new Promise<void>((resolve) => this.#server?.listen(this.host.slice('unix://'.length), resolve))
      return
    }
    const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => readFileSync(join(certificates, name)))
    this.#server = createSecureServer({ ca, cert, key, requestCert: true, rejectUnauthorized: true } as object, answer)
    await new Promise<void>((resolve) => this.#server?.listen(0, '127.0.0.1', resolve))
    this.host = `tcp://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  #listed() {
    const { Id, Name, State, Config, NetworkSettings } = this.container
    const Status = `Up 3 minutes${State.Health ? ` (${State.Health.Status})` : ''}`
    const { Networks = {}, Ports } = NetworkSettings
    return {
      Id,
      Names: [Name],
      State: State.Running ? 'running' : 'exited',
      Status,
      Labels: Config.Labels,
      Ports: Object.entries(Ports ?? {}).flatMap(([port, bindings]) =>
        (bindings ?? []).map(({ HostIp, HostPort }) => ({
          ...{ IP: HostIp, PublicPort: Number(HostPort) },
          ...{ PrivatePort: Number.parseInt(port, 10), Type: port.split('/')[1] },
        })),
      ),
      NetworkSettings: { Networks },
    }
  }

  /** Number of requests in flight. */
  get connections(): number {
    return this.#open.size
  }

  async stop(): Promise<void> {
    this.#server?.closeAllConnections()
    await new Promise((resolve) => this.#server?.close(resolve))
    rmSync(this.folder, { recursive: true })
  }
}

export function recordedInspectResponse(): InspectResponse {
  const file = new URL('./data/containers.json', import.meta.url)
  return (JSON.parse(readFileSync(file, 'utf8')) as { inspect: InspectResponse }[])[0]!.inspect
}
