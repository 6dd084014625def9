/** A Docker host for scripts/upgrade.sh: stand-ins for docker and iptables, and an agent with real sessions and keys. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import * as fs from 'node:fs'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { SingleNode } from '../../../registry/test/api/single-node.ts'
import { agentEnvironment } from '../agent/exec-server.ts'
import { fastClock } from '../installer-process.ts'

const lockPath = '/v1/kv/rollcall/upgrade'

export interface Upgrade {
  code: number | null
  stdout: string
  stderr: string
  /** In order: `wait` for each pause of the script, `lock HOST`, `unlock`, and `start IMAGE` for each replaced container. */
  events: string[]
}

/** host1 runs the images `registry-old` and `registrator-old`, and has built `registry-new` and `registrator-new`. */
export class Host {
  voters: string[] = ['host1', 'host2', 'host3']
  readReplicas: string[] = []
  hasLeader = true
  /** The release of each agent other than 0.9.0, by name. */
  versions: Record<string, string> = {}
  /** Undefined for agents that lack the endpoint for levels. */
  level: number | undefined = 9
  /** The address of each member, by name, for the tests that need addresses. */
  memberAddresses: Record<string, string> | undefined
  isHealthy: (server: string) => boolean = () => true
  /** Whether the agent of host1 answers. */
  answers: () => boolean = () => true
  /** Called before the agent handles a request. */
  onRequest: (request: IncomingMessage) => unknown = () => {}

  readonly #folder = fs.mkdtempSync(join(tmpdir(), 'rollcall-upgrade-'))
  readonly #node = new SingleNode()
  readonly #server: Server = createServer((request, response) => void this.#answer(request, response))

  constructor() {
    fs.symlinkSync(join(import.meta.dirname, '../../../scripts'), join(this.#folder, 'scripts'))
    this.write('compose/.env', 'NODE_NAME=host1\nDNS_BIND=127.0.0.1')
    for (const service of ['registry', 'registrator']) {
      this.write(`containers/${service}`, `${service}-old`)
      this.write(`tags/${service}`, `${service}-new`)
    }
  }

  /** Writes a file of the host; the stand-in for docker describes those of its state. */
  write(path: string, line: string): void {
    fs.mkdirSync(dirname(join(this.#folder, path)), { recursive: true })
    fs.writeFileSync(join(this.#folder, path), `${line}\n`)
  }

  read(path: string): string | undefined {
    const file = join(this.#folder, path)
    return fs.existsSync(file) ? fs.readFileSync(file, 'utf8').trim() : undefined
  }

  get events(): string[] {
    return this.read('events')?.split('\n') ?? []
  }

  /** How often the script has paused in this run. */
  get waits(): number {
    return this.events.filter((event) => event === 'wait').length
  }

  /** Takes the lock as an upgrade of this host does. @returns a function that releases the lock */
  async lock(host: string): Promise<() => Promise<unknown>> {
    const session = await this.#node.request('PUT', '/v1/session/create', '{"Behavior":"delete","LockDelay":"0s"}')
    const { ID } = session.json()
    await this.#node.request('PUT', `${lockPath}?acquire=${ID}`, host)
    return () => this.#node.request('PUT', `/v1/session/destroy/${ID}`)
  }

  async lockHolder(): Promise<string | undefined> {
    const response = await this.#node.request('GET', lockPath)
    const [entry] = response.status === 200 ? response.json() : []
    return entry?.Session ? Buffer.from(entry.Value, 'base64').toString() : undefined
  }

  async sessionCount(): Promise<number> {
    return (await this.#node.request('GET', '/v1/session/list')).json().length
  }

  async upgrade(...args: string[]): Promise<Upgrade> {
    if (!this.#server.listening) await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    fs.rmSync(join(this.#folder, 'events'), { force: true })
    const env = {
      PATH: [import.meta.dirname, dirname(process.execPath), process.env.PATH].join(':'),
      TMPDIR: this.#folder,
      ...fastClock(300),
      STAND_IN_PAUSE_LOG: join(this.#folder, 'events'),
      STAND_IN_STATE: this.#folder,
      ...(await agentEnvironment(`127.0.0.1:${(this.#server.address() as AddressInfo).port}`)),
    }
    const script = spawn(join(this.#folder, 'scripts/upgrade.sh'), args, { env, stdio: ['ignore', 'pipe', 'pipe'] })
    this.signal = (signal) => script.kill(signal)
    const [stdout, stderr, [code]] = await Promise.all([
      text(script.stdout),
      text(script.stderr),
      once(script, 'close'),
    ])
    return { code, stdout, stderr, events: this.events }
  }

  /** Sends a signal to the running script. */
  signal: (signal: NodeJS.Signals) => unknown = () => {}

  close(): void {
    this.signal('SIGKILL')
    this.#server.close()
    fs.rmSync(this.#folder, { recursive: true, force: true })
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url = '' } = request
    await this.onRequest(request)
    if (!this.answers()) return void response.destroy()
    const before = await this.lockHolder()
    const answer = this.#clusterAnswer(url) ?? (await this.#node.request(method, url, await text(request)))
    const after = await this.lockHolder()
    if (after !== before) fs.appendFileSync(join(this.#folder, 'events'), after ? `lock ${after}\n` : 'unlock\n')
    response.writeHead(answer.status).end(answer.text)
  }

  /** The answers that depend on other servers. */
  #clusterAnswer(url: string): { status: number; text: string } | undefined {
    const json = (value: unknown, status = 200) => ({ status, text: JSON.stringify(value) })
    if (url === '/v1/status/peers') return json(this.voters.map((name) => `${name}:8300`))
    if (url === '/v1/status/leader') return json(this.hasLeader ? 'host2:8300' : '')
    if (this.readReplicas.length > 0 && /^\/v1\/agent\/(members|self)$/.test(url)) {
      const member = (Name: string) => ({
        Name,
        Addr: Name,
        Tags: { port: '8300', ...(this.readReplicas.includes(Name) && { read_replica: '1' }) },
      })
      return json(
        url.endsWith('self') ? { Member: member('host1') } : [...this.voters, ...this.readReplicas].map(member),
      )
    }
    if (url === '/v1/agent/members' && this.memberAddresses) {
      const members = Object.entries(this.memberAddresses)
      return json(members.map(([Name, Addr]) => ({ Name, Addr, Status: 1, Tags: { port: '8300' } })))
    }
    if (!this.hasLeader && !url.startsWith('/v1/agent/')) return { status: 500, text: 'No cluster leader' }
    if (url === '/v1/rollcall/levels') {
      const Agents = this.voters.map((Name) => ({ Name, Status: 'alive', Build: this.versions[Name] ?? '0.9.0' }))
      return this.level === undefined ? { status: 404, text: '' } : json({ Level: this.level, Agents })
    }
    if (url === '/v1/rollcall/network/peers') return json({ Hosts: [{ Name: 'host1', Endpoint: '' }] })
    if (url !== '/v1/operator/autopilot/health') return undefined
    const names = [...new Set(['host1', ...this.voters, ...this.readReplicas])]
    const Servers = names.map((Name) => ({ Name, Voter: this.voters.includes(Name), Healthy: this.isHealthy(Name) }))
    const majority = Math.floor(this.voters.length / 2) + 1
    const FailureTolerance = Math.max(0, this.voters.filter((name) => this.isHealthy(name)).length - majority)
    const Healthy = Servers.every((server) => server.Healthy)
    return json({ Healthy, FailureTolerance, Servers }, Healthy ? 200 : 429)
  }
}
