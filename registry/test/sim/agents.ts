/** Whole agents in a simulated world. Each runs as in its process, but its HTTP and DNS layers are called directly. */
import { Agent, type AgentOptions } from '../../src/agent/agent.ts'
import { dnsDefaults, dnsSettings } from '../../src/dns/dns-options.ts'
import { RemoteDatacenters } from '../../src/dns/remote-datacenters.ts'
import { dnsResponder, type Responder } from '../../src/dns/responder.ts'
import { type FormatVersion, newestFormat } from '../../src/format-versions.ts'
import { decode } from '../../src/formats/dns/codec.ts'
import { type Message, types } from '../../src/formats/dns/message.ts'
import { Dispatcher } from '../../src/http/dispatcher.ts'
import type { Io } from '../../src/io/io.ts'
import { Random } from '../../src/io/random.ts'
import type { Address, Millis, NodeId } from '../../src/model.ts'
import type { StateMachine } from '../../src/replica/state-machine.ts'
import { encodeCommand } from '../../src/store/command.ts'
import type { Store } from '../../src/store/store.ts'
import { dnsQuestion } from '../api/dns-question.ts'
import { type Ledger, Violation } from './agent-ledger.ts'
import { type AgentAnswer, answerOf, recordErrors } from './agent-requests.ts'
import { tickInterval } from './cluster.ts'
import { nextFormat } from './next-format.ts'
import type { NodePlace, World } from './world.ts'

/** One run of an agent, from its start to its stop or crash. */
export interface Life {
  agent: Agent
  /** The agent's own store. */
  store: Store
  dispatcher: Dispatcher
  dns: Responder
}

export interface Station {
  readonly name: string
  readonly server: boolean
  readonly expect: number
  /** It runs with `-read-replica`, from its next start on. */
  readReplica: boolean
  witness: boolean
  /** The servers whose addresses it is given. Undefined: all others. */
  joins: readonly string[] | undefined
  /** The address where it listens; changes when it moves. */
  host: string
  /** The highest level that its build knows, from its next start on. Undefined: `Agents.defaultFormatMax`. */
  formatMax: FormatVersion | undefined
  /** The node id of its last run; '' before the first. */
  id: NodeId
  /** When it last received a frame or a datagram. */
  heardAt: Millis
  /** Undefined while it is down or starting. */
  life: Life | undefined
  /** Undefined unless it is being stopped. */
  stopping: Promise<void> | undefined
  /** It does not return before the end. */
  gone: 'dead' | 'left' | undefined
}

export type NewStation = Pick<Station, 'server' | 'expect'> &
  Partial<Pick<Station, 'joins' | 'formatMax' | 'readReplica' | 'witness'>>

/** The timeout of an HTTP client. */
const patienceDefault: Millis = 12_000
/** The process ends this long after it began to stop or to leave, even if that is not complete. */
const stopWithin: Millis = 2_000
const leaveWithin: Millis = 1_500
const retryInterval: Millis = 30_000
/** The error codes of a failing disk. */
export const diskFailures: ReadonlySet<unknown> = new Set(['EIO', 'ENOSPC'])

export interface AgentsOptions {
  world: World
  ledger: Ledger
  random: Random
  /** Internal settings that users cannot change, such as the interval of snapshots. */
  replica: Record<string, unknown>
  /** The gossip keys at each start. Default: none. */
  encrypt?: (name: string) => AgentOptions['encrypt']
  /** Access control, the tokens of the agents, how they protect themselves, and their gossip settings. Default: none. */
  access?: (name: string) => Pick<AgentOptions, 'acl' | 'tokens' | 'protection' | 'gossip' | 'avoidSuspectedHosts'>
  /** Default: agents do not look whether their hosts have rebooted. */
  bootId?: (name: string) => string
  gossip?: AgentOptions['gossip']
  fail: (error: Error) => void
  /** Default: a single datacenter. */
  place?: Place
}

/** One of several datacenters in a world. */
export interface Place {
  datacenter: string
  /** The first two numbers of its addresses. */
  network: string
  /** Servers of other datacenters, which its servers join with retries. */
  wan: readonly string[]
}

export class Agents {
  readonly stations = new Map<string, Station>()
  /** Called when an agent has read its disk. */
  onStart: (station: Station) => void = () => {}
  defaultFormatMax: FormatVersion = newestFormat
  /** Called when a server is about to save the command that raises the level to `nextFormat`. */
  onLevelSaved: (name: string) => void = () => {}
  /** Whether an agent may refuse to start for this reason. It is started again. Default: only because of a failing disk. */
  mayRefuseStart: (station: Station, error: Error) => boolean = () => false
  readonly #options: AgentsOptions
  readonly #world: World
  readonly #place: Place
  readonly #errors = new Map<string, Error>()
  #moves = 0
  /** The number of HTTP requests. */
  requests = 0
  snapshots = 0

  constructor(options: AgentsOptions) {
    this.#options = options
    this.#world = options.world
    this.#place = options.place ?? { datacenter: 'dc1', network: '10.0', wan: [] }
  }

  /** `expect`: the number of servers to wait for before bootstrapping; 0: never bootstrap. */
  add(name: string, { server, expect, joins, formatMax, readReplica = false, witness = false }: NewStation): void {
    const host = `${this.#place.network}.0.${this.stations.size + 1}`
    this.#world.place(name, addressesOf(host, server))
    this.stations.set(name, {
      name,
      server,
      expect,
      readReplica,
      witness,
      joins,
      host,
      formatMax,
      id: '',
      heardAt: 0,
      life: undefined,
      stopping: undefined,
      gone: undefined,
    })
  }

  /** Gives it another address, with the same disk. Only while it is down. */
  move(name: string, host = `${this.#place.network}.1.${++this.#moves}`): void {
    const station = this.station(name)
    station.host = host
    this.#world.nodes.get(name)!.addresses = addressesOf(station.host, station.server)
  }

  station(name: string): Station {
    const station = this.stations.get(name)
    if (station === undefined) throw new Error(`no agent is called ${name}`)
    return station
  }

  isUp(name: string): boolean {
    return this.#world.nodes.get(name)?.alive === true
  }

  running(): (Station & { life: Life })[] {
    return [...this.stations.values()].filter(
      (station): station is Station & { life: Life } => station.life !== undefined && this.isUp(station.name),
    )
  }

  servers(): Station[] {
    return [...this.stations.values()].filter(({ server }) => server)
  }

  /** The leader; if several believe to lead, the one with the highest term. */
  leader(): (Station & { life: Life }) | undefined {
    return this.running()
      .filter((station) => this.leads(station))
      .sort((one, other) => termOf(other.life) - termOf(one.life))[0]
  }

  /** Whether the agent believes to lead. */
  leads({ host, life }: Station): boolean {
    return life?.agent.leader() === `${host}:8300`
  }

  start(name: string): void {
    const world = this.#world
    const station = this.station(name)
    const io = this.#io(station)
    const current = this.#current(name)
    station.gone = undefined
    Agent.open(io, { ...this.#agentOptions(station), bootId: this.#options.bootId?.(name) }).then(
      (agent) => {
        if (!current()) return
        recordErrors(agent, this.#errors)
        const dispatcher = new Dispatcher(agent, io, { sessionTtlMin: 1000 })
        const life: Life = {
          agent,
          store: this.#watched(station, agent),
          dispatcher,
          dns: dnsResponder({
            view: () => agent.view,
            unconfirmed: () => agent.containers.unconfirmed,
            names: agent.names,
            suspects: agent.suspects,
            random: new Random(this.#options.random.word()),
            settings: dnsSettings({ ...dnsDefaults, datacenter: this.#place.datacenter }),
            remoteDatacenters: new RemoteDatacenters(agent.datacenters, io.log),
          }),
        }
        agent.datacenters.setForwardHandler((request, signal) => dispatcher.dispatchForwarded(request, signal))
        station.id = agent.identity.id
        station.life = life
        this.#try(() => this.onStart(station))
        world.every(name, tickInterval, () => {
          if (io.clock.now() >= agent.schedule.dueAt) agent.tick()
          // Before there is a leader, the configuration may not be on any disk.
          if (agent.leader() !== '') this.#try(() => this.#options.ledger.belongs(name, agent.identity.cluster))
        })
        void agent.rejoin()
        void this.#join(name, agent)
        if (station.server) void this.#joinWan(name, agent)
        agent.departed.then(() => {
          if (current()) void this.stop(name)
        })
        agent.restartDue.then(async () => {
          if (!current()) return
          await this.stop(name)
          if (!this.isUp(name) && station.gone === undefined) this.start(name)
        })
      },
      (error) => {
        if (!current()) return
        world.note(`${name} does not start: ${error.message}`)
        if (!diskFailures.has(error.code) && !this.mayRefuseStart(station, error)) this.#options.fail(error)
        this.down(name, true)
        this.#world.after(500, () => !this.isUp(name) && station.gone === undefined && this.start(name))
      },
    )
  }

  /** The process crashes. */
  down(name: string, keepCache: boolean): void {
    this.#world.crash(name, keepCache)
    this.station(name).life = undefined
  }

  /** Stops as on a signal: closes everything within a time limit. If it is stopping already, waits for that. */
  stop(name: string): Promise<void> {
    const station = this.station(name)
    station.stopping ??= this.#stop(name).finally(() => {
      station.stopping = undefined
    })
    return station.stopping
  }

  async #stop(name: string): Promise<void> {
    const { life } = this.station(name)
    const current = this.#current(name)
    if (life === undefined || !current()) return
    this.#world.note(`${name} stops`)
    await Promise.race([life.agent.prepareStop(), this.#world.sleep(stopWithin)])
    if (!current()) return
    this.station(name).life = undefined
    await Promise.race([life.agent.stop(), this.#world.sleep(stopWithin)])
    if (current()) this.down(name, true)
  }

  /** Leaves the cluster first, as on an interrupt. */
  async leave(name: string): Promise<void> {
    const { life } = this.station(name)
    const current = this.#current(name)
    if (life === undefined || !current()) return
    this.#world.note(`${name} leaves`)
    await Promise.race([life.agent.leave(), this.#world.sleep(leaveWithin)])
    if (current()) await this.stop(name)
  }

  /**
   * Sends an HTTP request to an agent, which gets it a moment later. Undefined: it timed out, or the agent crashed; the
   * request may have taken effect all the same.
   */
  request(
    name: string,
    method: string,
    path: string,
    body = '',
    patience: Millis = patienceDefault,
  ): Promise<AgentAnswer | undefined> {
    const world = this.#world
    this.requests++
    return new Promise((resolve) => {
      const abandoned = new AbortController()
      let answered = false
      world.after(patience, () => {
        if (answered) return
        resolve(undefined)
        abandoned.abort()
      })
      world.nodeAt(name, world.now + this.#options.random.fraction(), () => {
        const { life } = this.station(name)
        if (life === undefined) return
        const bytes = new TextEncoder().encode(body)
        const answer = async () => {
          const answer = await answerOf(life, method, path, bytes, abandoned.signal)
          answered = true
          resolve({ ...answer, error: this.#errors.get(answer.text) })
        }
        answer().catch(this.#options.fail)
      })
    })
  }

  /** Sends a DNS query over TCP, so that the answer is not truncated. It is answered at once. */
  ask(name: string, question: string, type: keyof typeof types): Message | undefined {
    const reply = this.station(name).life?.dns.respond(this.#query(question, type), 'tcp')
    return reply instanceof Uint8Array ? decode(reply) : undefined
  }

  /** The same for a name that another datacenter may have to resolve. */
  async askAcross(name: string, question: string, type: keyof typeof types): Promise<Message | undefined> {
    const reply = await this.station(name).life?.dns.respond(this.#query(question, type), 'tcp')
    return reply === undefined ? undefined : decode(reply)
  }

  #query(name: string, type: keyof typeof types): Uint8Array {
    return dnsQuestion(name, this.#options.random.between(0, 65535), types[type])
  }

  #io(station: Station): Io {
    const world = this.#world
    const io = world.boot(station.name)
    const current = this.#current(station.name)
    const { network } = io
    const { name, formatMax } = station
    return {
      ...io,
      network: {
        ...network,
        onDatagram: (channel, receive) =>
          network.onDatagram(channel, (bytes) => {
            station.heardAt = world.now
            receive(bytes)
          }),
        onFrame: (channel, receive) =>
          network.onFrame(channel, (bytes, reply) => {
            station.heardAt = world.now
            if (formatMax === newestFormat) this.#try(() => expectKnownLevel(name, bytes))
            receive(bytes, reply)
          }),
      },
      log: (level, area, message, fields) => {
        io.log(level, area, message, fields)
        if (area === 'raft' && /^Snapshot to \d+ complete/.test(message)) this.snapshots++
        if (current() && area === 'raft' && message.endsWith('entering Leader state')) this.#led(station)
      },
    }
  }

  #led({ name, life }: Station): void {
    if (life === undefined) return
    const { state } = life.agent.statistics().raft ?? {}
    if (state === 'Leader') this.#try(() => this.#options.ledger.led(name, termOf(life)))
  }

  /** Shows the ledger every entry and every snapshot that this agent's store gets. */
  #watched({ name, server }: Station, agent: Agent): Store {
    const { ledger } = this.#options
    const store = agent.view as Store
    const apply = store.apply.bind(store)
    const restore = store.restore.bind(store)
    const formatOf = store.formatOf.bind(store)
    store.apply = (index, data) => {
      this.#try(() => ledger.applies(name, index, data, server))
      const result = apply(index, data)
      this.#try(() => ledger.expectFormat(name, store))
      return result
    }
    store.formatOf = (data) => {
      const level = formatOf(data)
      if (level === nextFormat) this.onLevelSaved(name)
      return level
    }
    store.restore = (chunks) => {
      restore(chunks)
      this.#try(() => ledger.restored(name, store, server))
    }
    const machine: StateMachine = store
    const restoring = machine.beginRestore?.bind(machine)
    if (restoring !== undefined) {
      machine.beginRestore = () => {
        const state = restoring()
        const finish = () => {
          state.finish()
          this.#try(() => ledger.restored(name, store, server))
        }
        return { add: (chunk) => state.add(chunk), finish }
      }
    }
    this.#try(() => ledger.restored(name, store, server))
    return store
  }

  /** Joins as -retry-join does: the first attempts follow each other quickly. */
  async #join(name: string, agent: Agent): Promise<void> {
    const world = this.#world
    const { joins } = this.station(name)
    const others = this.servers().flatMap((server) =>
      server.name !== name && joins?.includes(server.name) !== false ? [`${server.host}:8301`] : [],
    )
    if (others.length === 0) {
      agent.allowBootstrap()
      return
    }
    for (let attempt = 0; ; attempt++) {
      const joined = await agent.join(others, 'lan').catch(() => 0)
      agent.allowBootstrap()
      if (joined > 0) return
      const wait = Math.min(retryInterval, 1000 * 2 ** Math.min(attempt, 10))
      await new Promise<void>((resolve) => world.nodeAt(name, world.now + wait, resolve))
    }
  }

  /** Joins as -retry-join-wan does. */
  async #joinWan(name: string, agent: Agent): Promise<void> {
    const { wan } = this.#place
    const current = this.#current(name)
    for (let attempt = 0; wan.length > 0 && current(); attempt++) {
      if ((await agent.join(wan, 'wan').catch(() => 0)) > 0) return
      const wait = Math.min(retryInterval, 1000 * 2 ** Math.min(attempt, 10))
      await new Promise<void>((resolve) => this.#world.nodeAt(name, this.#world.now + wait, resolve))
    }
  }

  #agentOptions({ name, server, expect, readReplica, witness, host, formatMax }: Station): AgentOptions {
    const at = (port: number): Address => ({ host, port })
    return {
      name,
      datacenter: this.#place.datacenter,
      domain: 'consul',
      server,
      bootstrap: false,
      bootstrapExpect: expect,
      readReplica,
      witness,
      advertise: { rpc: at(8300), lan: at(8301), wan: at(8302) },
      nodeMeta: {},
      nodeId: undefined,
      canRestart: true,
      raft: {
        electionTimeoutMin: 1000,
        electionTimeoutMax: 2000,
        heartbeatInterval: 100,
        ...this.#options.replica,
      },
      encrypt: this.#options.encrypt?.(name) ?? {},
      ...this.#options.access?.(name),
      ...(this.#options.gossip && { gossip: this.#options.gossip }),
      rpcHold: 7000,
      checkUpdateInterval: 300_000,
      version: '1.8.0',
      build: '0.2.0',
      formatMax: formatMax ?? this.defaultFormatMax,
      configuration: {},
    }
  }

  /** Returns a function that tells whether this run of the agent still goes on. */
  #current(name: string): () => boolean {
    const place = this.#world.nodes.get(name)!
    const { life } = place
    return () => place.alive && place.life === life
  }

  #try(check: () => void): void {
    try {
      check()
    } catch (error) {
      this.#options.fail(error as Error)
    }
  }
}

/** The bytes that are in a frame with the command that raises the level to `nextFormat`, or with a snapshot of that level. */
const nextLevelMarks = {
  command: Buffer.from(encodeCommand({ type: 'level.set', level: nextFormat })),
  snapshot: Buffer.from(`SNAPv${String.fromCharCode(0x30 + nextFormat)}`),
}

/** @throws Violation when an agent that does not know `nextFormat` gets something of that level */
function expectKnownLevel(name: string, bytes: Uint8Array): void {
  const frame = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  for (const [kind, mark] of Object.entries(nextLevelMarks)) {
    if (frame.includes(mark))
      throw new Violation(`${name} knows only level ${newestFormat} and receives a newer ${kind}`)
  }
}

function addressesOf(host: string, server: boolean): NodePlace['addresses'] {
  const at = (port: number): Address => ({ host, port })
  return server ? { rpc: at(8300), lan: at(8301), wan: at(8302) } : { lan: at(8301) }
}

export function termOf({ agent }: Life): number {
  return Number(agent.statistics().raft?.term ?? 0)
}

/** The ids of the voters, as this server knows them. */
export function votersOf({ agent }: Life): NodeId[] {
  const text = agent.statistics().raft?.latest_configuration ?? ''
  return [...text.matchAll(/Suffrage:Voter ID:(\S+)/g)].map(([, id]) => id!)
}
