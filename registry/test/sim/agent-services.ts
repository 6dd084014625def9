/**
 * Clients that manage services: each registers services at one agent, with TTL checks that it updates or not, and HTTP
 * checks that pass or not. Others register external nodes in the catalog, and others query DNS.
 */
import { textOf } from '../../src/dns/name.ts'
import type { Instance, Millis, ServiceId } from '../../src/model.ts'
import type { StoreView } from '../../src/store/view.ts'
import { brief, type ClientsOptions, expectKnownOutcome, isNotProposed, randomAgent } from './agent-client-options.ts'
import { Violation } from './agent-ledger.ts'
import type { Station } from './agents.ts'

export const serviceNames = ['web', 'db'] as const
const ttl: Millis = 6_000

/** A service that a client manages at one agent, with everything that the agent may have registered under its id. */
export interface ManagedService {
  id: ServiceId
  name: string
  agent: string
  /** The possible ports; each is used once. Undefined: not registered. A single one is certain. */
  possible: Set<number | undefined>
  /** Ports from requests that timed out while the agent went on: they may take effect at any later time. */
  late: { life: unknown; ports: Set<number | undefined> }
  /** The client updates its TTL check, or its HTTP check passes. */
  keptUp: boolean
  check: 'ttl' | 'http'
}

/** A node outside the cluster, registered through the catalog. */
export interface ExternalNode {
  name: string
  /** The agent of the last acknowledged registration; undefined: it is deregistered. */
  acknowledged: string | undefined
  /** The possible results of registrations with an unknown outcome. */
  possible: Set<string | undefined>
}

export class ServiceUsers {
  readonly #options: ClientsOptions
  readonly cared: ManagedService[] = []
  readonly outsiders: ExternalNode[] = ['printer', 'router'].map((name) => ({
    name,
    acknowledged: undefined,
    possible: new Set(),
  }))
  #nextPort = 10_000
  dnsAnswers = 0

  constructor(options: ClientsOptions) {
    this.#options = options
    const { agents, world } = options
    world.probe = (node, request) => {
      const id = request.kind === 'http' ? request.url.split('/').at(-1) : ''
      const up = this.cared.some((service) => service.agent === node && service.id === id && service.keptUp)
      return { status: up ? 'passing' : 'critical', output: up ? 'HTTP GET: 200' : 'HTTP GET: 503' }
    }
    for (const { name: agent } of agents.stations.values()) {
      for (const [place, name] of serviceNames.entries()) {
        this.cared.push({
          id: `s${place}`,
          name,
          agent,
          possible: new Set([undefined]),
          late: { life: undefined, ports: new Set() },
          keptUp: true,
          check: place === 0 ? 'ttl' : 'http',
        })
      }
    }
  }

  /** The agent has lost its disk. */
  wiped(agent: string): void {
    for (const service of this.cared) if (service.agent === agent) service.possible = new Set([undefined])
  }

  /** Checks that a running or restarted agent has the registrations that it acknowledged. */
  checkLocal({ name, life }: Station): void {
    if (life === undefined) return
    const held = new Map(life.agent.local.services().map(({ definition }) => [definition.id, definition.port]))
    for (const { id, agent, possible } of this.cared) {
      if (agent !== name || possible.has(held.get(id))) continue
      const expected = [...possible].map(String).join(' or ')
      throw new Violation(`${name} holds service ${id} on port ${held.get(id)}, expected ${expected}`)
    }
  }

  /** At the very end, checks that the external nodes are in the catalog. */
  checkOutsiders(): void {
    const { ledger } = this.#options
    for (const { name, acknowledged, possible } of this.outsiders) {
      const address = ledger.model.node(name).value?.node.address
      if (address === acknowledged || possible.has(address)) continue
      const expected = [acknowledged, ...possible].map(String).join(' or ')
      throw new Violation(`the catalog has ${name} at ${address}, expected ${expected}`)
    }
  }

  /** Registers the service again, or deregisters it. */
  async careFor(service: ManagedService): Promise<void> {
    const { agents, random, world } = this.#options
    const { id, name, agent } = service
    if (!agents.running().some((running) => running.name === agent)) return
    if (random.chance(0.3)) service.keptUp = !service.keptUp
    const goes = random.chance(0.3)
    const port = goes ? undefined : this.#nextPort++
    service.possible.add(port)
    const { possible } = service
    const { life } = agents.station(agent)
    if (service.late.life !== life) service.late = { life, ports: new Set() }
    const how = service.check === 'ttl' ? { TTL: `${ttl}ms` } : { HTTP: `http://service/${id}`, Interval: '2s' }
    const check = { ...how, Status: random.chance(0.5) ? 'passing' : undefined }
    const tags = random.chance(0.3) ? ['blue'] : []
    const answer = goes
      ? await agents.request(agent, 'PUT', `/v1/agent/service/deregister/${id}`)
      : await agents.request(
          agent,
          'PUT',
          '/v1/agent/service/register',
          JSON.stringify({ ID: id, Name: name, Port: port, Tags: tags, Check: check }),
        )
    world.note(`${goes ? 'deregister' : 'register'} ${id}:${port} at ${agent}: ${brief(answer)}`)
    // The disk may have been wiped meanwhile.
    if (possible !== service.possible) return
    const { late } = service
    if (answer?.status === 200 || (goes && answer?.status === 404)) {
      possible.clear()
      possible.add(port)
      if (late.life === agents.station(agent).life) for (const each of late.ports) possible.add(each)
    } else {
      expectKnownOutcome(answer, `registering at ${agent}`)
      if (answer === undefined) late.ports.add(port)
    }
  }

  /** Updates the TTL check from now on, while the service is supposed to pass. */
  keepUp(service: ManagedService): void {
    const { world, random, agents } = this.#options
    const step = () => {
      world.after(ttl / 3, step)
      if (service.check !== 'ttl' || !service.keptUp || !agents.running().some(({ name }) => name === service.agent))
        return
      void agents.request(service.agent, 'PUT', `/v1/agent/check/pass/service:${service.id}`)
    }
    world.after((random.fraction() * ttl) / 3, step)
  }

  async useOutsider(outsider: ExternalNode): Promise<void> {
    const { agents, random, world } = this.#options
    const at = randomAgent(this.#options)
    if (at === undefined) return
    const { name, possible } = outsider
    const goes = random.chance(0.2)
    const address = goes ? undefined : `10.9.${random.between(0, 255)}.${random.between(1, 255)}`
    const body = { Node: name, ...(goes ? {} : { Address: address, Service: { Service: 'legacy', Port: 80 } }) }
    const verb = goes ? 'deregister' : 'register'
    const answer = await agents.request(at, 'PUT', `/v1/catalog/${verb}`, JSON.stringify(body))
    world.note(`${verb} ${name} ${address} at ${at}: ${brief(answer)}`)
    if (answer?.status === 200) outsider.acknowledged = address
    else if (!isNotProposed(answer)) {
      expectKnownOutcome(answer, `catalog at ${at}`)
      // It may take effect at any time, even after one that is acknowledged later.
      possible.add(address)
    }
  }

  /** DNS must answer at once, with the contents of its agent's store. It avoids suspected hosts if another instance remains. */
  askDns(): void {
    const { agents, random } = this.#options
    const at = randomAgent(this.#options)
    const life = at === undefined ? undefined : agents.station(at).life
    if (at === undefined || life === undefined) return
    const name = random.pick(serviceNames)!
    const reply = agents.ask(at, `${name}.service.consul.`, 'SRV')
    if (reply === undefined) throw new Violation(`${at} does not answer DNS`)
    this.dnsAnswers++
    const named = reply.answers.flatMap(({ data }) =>
      data.type === 'SRV' ? [{ port: data.port, target: textOf(data.target) }] : [],
    )
    const expected = instancesIn(life.store, name, life.agent.suspects.hosts)
    const texts = named.map(({ port, target }) => `${target.split('.')[0]}:${port}`).sort()
    if (texts.join() !== expected.join()) {
      throw new Violation(`DNS of ${at} names ${texts.join(' ')} for ${name}, its store holds ${expected.join(' ')}`)
    }
    for (const { port } of named) {
      const known = this.cared.some((service) => service.name === name) && port < this.#nextPort
      if (!known) throw new Violation(`DNS of ${at} names port ${port}, which nobody ever registered`)
    }
  }
}

/** `node:port` of every instance that DNS may return. */
export function instancesIn(view: StoreView, name: string, suspected: ReadonlySet<string> = new Set()): string[] {
  const has = ({ checks }: Instance, status: string) => checks.some((check) => check.status === status)
  const healthy = view.instances(name).value.filter((instance) => !has(instance, 'critical'))
  const passing = healthy.filter((instance) => !has(instance, 'warning'))
  const isTrusted = ({ node }: Instance) => !suspected.has(node.name)
  const isReplaced = (passing.length > 0 ? passing : healthy).some(isTrusted)
  const answered = isReplaced ? healthy.filter(isTrusted) : healthy
  return answered.map(({ node, service }) => `${node.name}:${service.port}`).sort()
}
