/** Engines that serve only containers and their logs, in Docker's format, and a clock that the test advances. */
import { randomBytes } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import http, { type ServerResponse } from 'node:http'
import { Engine } from 'rollcall-core/engine/engine'
import { Hosts } from 'rollcall-core/engine/hosts'
import { until } from '../../test/until.ts'
import { serveUi } from '../deploy/src/cli/ui/ui-proxy.ts'
import { UiSession } from '../deploy/src/cli/ui/ui-session.ts'
import type { Clock } from '../deploy/src/engine/clock.ts'
import { dial, portOf, streamOf } from './connections.ts'

export function logFrame(payload: string | Buffer, stream = 1): Buffer {
  const frame = Buffer.concat([Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]), Buffer.from(payload)])
  frame.writeUInt32BE(frame.length - 8, 4)
  return frame
}

let lastTime = Date.UTC(2026, 0, 31, 3)

class LoggingContainer {
  readonly id = randomBytes(32).toString('hex')
  readonly labels: Record<string, string>
  readonly followers = new Set<ServerResponse>()
  hasTty = false
  isReadable = true
  isRunning = true
  starts = 1
  readonly #log: { nanoseconds: bigint; bytes: Buffer }[] = []

  constructor(project: string, service: string) {
    const labels = Object.entries({ project, service, oneoff: 'False' })
    this.labels = Object.fromEntries(labels.map(([name, value]) => [`com.docker.compose.${name}`, value]))
  }

  print(lines: string | string[]): void {
    const written = [lines].flat().map((line) => {
      const text = `${new Date(++lastTime).toISOString().replace('Z', '000000Z')} ${line}`
      const bytes = this.hasTty ? Buffer.from(`${text}\r\n`) : logFrame(`${text}\n`)
      this.#log.push({ nanoseconds: BigInt(lastTime) * 1_000_000n, bytes })
      return bytes
    })
    for (const follower of this.followers) follower.write(Buffer.concat(written))
  }

  stop(): void {
    this.isRunning = false
    for (const follower of this.followers) follower.end()
    this.followers.clear()
  }

  serveLog(query: URLSearchParams, response: ServerResponse): void {
    if (!this.isReadable)
      return void response.writeHead(501).end('{"message":"configured logging driver does not support reading"}')
    const since = BigInt(query.get('since')?.replace('.', '') ?? 0)
    const past = this.#log.slice(-Number(query.get('tail'))).filter(({ nanoseconds }) => nanoseconds >= since)
    response.write(Buffer.concat(past.map(({ bytes }) => bytes)))
    if (this.isRunning) this.followers.add(response.on('close', () => this.followers.delete(response)))
    else response.end()
  }
}

class LogEngine {
  containers: LoggingContainer[] = []
  isSilent = false
  readonly server = http.createServer(({ url = '' }, response) => {
    if (this.isSilent) return
    const { pathname, searchParams } = new URL(url, 'http://docker')
    const [, , Id, action] = pathname.split('/')
    if (Id === 'json') return void response.end(JSON.stringify(this.#list(searchParams)))
    const container = this.containers.find(({ id }) => id === Id)
    if (container === undefined) return void response.writeHead(404).end('{"message":"No such container"}')
    if (action === 'logs') return container.serveLog(searchParams, response)
    response.end(JSON.stringify({ Id, Config: { Tty: container.hasTty }, State: { StartedAt: `${container.starts}` } }))
  })

  run(service: string, project = 'blog'): LoggingContainer {
    this.containers.push(new LoggingContainer(project, service))
    return this.containers.at(-1)!
  }

  #list(query: URLSearchParams): object[] {
    const [name, value] = JSON.parse(query.get('filters')!).label[0].split('=')
    return this.containers
      .filter(({ labels }) => labels[name] === value)
      .map(({ id, labels, isRunning, starts }, Created) => {
        const State = isRunning ? 'running' : 'exited'
        return { Id: id, Labels: labels, Created, State, Status: `${State} after start ${starts}` }
      })
  }
}

/** Can stand for the cluster. */
export class LogBench {
  readonly host1 = new LogEngine()
  readonly host2 = new LogEngine()
  readonly hosts = new Hosts(
    (['host1', 'host2'] as const).map((name) => {
      const engine = new Engine(name, async () => dial(await portOf(this[name].server)))
      return { name, address: '127.0.0.1', engine }
    }),
  )
  readonly clock: Clock = {
    now: () => this.#now,
    pause: async (duration, signal) => {
      for (const end = this.#now + duration; this.#now < end;) await once(this.#ticks, 'tick', { signal })
    },
  }
  isOutdated = async (): Promise<boolean> => false
  readonly #ticks = new EventEmitter().setMaxListeners(0)
  readonly #end = new AbortController()
  #now = 0

  /** Runs the server of `docker rollcall ui`. @param pages the URL of an agent's pages @returns the secret URL */
  async serve(pages = ''): Promise<string> {
    const agent = new Engine('the agent', () => dial(Number(new URL(pages).port)))
    const greeting = Object.assign(streamOf(''), { headers: { location: '/ui/' } }) as never
    const session = await UiSession.open({
      token: '',
      send: async (request) => (request.path === '/' ? greeting : agent.open(request)),
    })
    return serveUi(session, this, { port: 0, signal: this.#end.signal })
  }

  /** Advances the clock by two seconds for each attempt. */
  async advanceUntil(what: string, probe: () => boolean | Promise<boolean>): Promise<void> {
    await until(what, async () => {
      if (await probe()) return true
      this.#now += 2000
      this.#ticks.emit('tick')
      return false
    })
  }

  close(): void {
    this.#end.abort()
    this.hosts.close()
    for (const { server } of [this.host1, this.host2]) server.close().closeAllConnections()
  }
}
