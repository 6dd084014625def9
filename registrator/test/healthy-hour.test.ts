/** Whole simulated agents, each with a registrator and a program that asks DNS: a healthy cluster has nothing to say. */
import assert from 'node:assert/strict'
import { Client } from 'registry/client'
import type { ClusterStatusShape } from '../../registry/src/api/shapes.ts'
import { clusterStatusSteps } from '../../registry/src/diagnosis/cluster-status.ts'
import { dnsDefaults, dnsSettings } from '../../registry/src/dns/dns-options.ts'
import { MissingNames, missingNamesRound } from '../../registry/src/dns/explain/missing-names.ts'
import { encode } from '../../registry/src/formats/dns/codec.ts'
import type { Millis } from '../../registry/src/model.ts'
import { openScene, type Scene } from '../../registry/test/sim/agent-scene.ts'
import { Bench } from './bench.ts'

const minute: Millis = 60_000
/** The time from the start of a container until its program listens. */
const startUp: Millis = 20_000
/** An agent that has restarted has found the others and their leader by then. */
const settling: Millis = 15_000

/** The agent of this name, with Docker, a registrator and a client of `db` beside it. */
class Host {
  readonly name: string
  readonly #scene: Scene
  readonly #bench: Bench
  readonly #listensFrom = new Map<number, Millis>()
  /** The present container of each service. */
  readonly #containers = new Map<string, string>()

  constructor(scene: Scene, name: string) {
    this.name = name
    this.#scene = scene
    const { world, agents } = scene
    const fetch = async (url: string, { method = 'GET', body }: RequestInit) => {
      const { pathname, search } = new URL(url)
      const isUp = agents.station(name).life !== undefined
      const answer = isUp && (await agents.request(name, method, pathname + search, String(body ?? '')))
      if (!answer) throw new TypeError('fetch failed')
      return new Response(answer.text, { status: answer.status, headers: answer.headers as Headers })
    }
    const client = new Client({ base: 'http://agent:8500', fetch })
    this.#bench = new Bench({ client, reconcileInterval: 15_000, clock: () => world.now, wallClock: () => world.now })
    const tick = () => {
      this.#bench.registrator.tick(world.now)
      world.after(500, tick)
    }
    tick()
  }

  /** Call after each start of the agent. */
  askForDb(): void {
    const { world, agents } = this.#scene
    const { agent } = agents.station(this.name).life!
    const clock = { now: () => world.now, wall: () => world.now }
    const names = new MissingNames(agent, dnsSettings(dnsDefaults), clock, (all) => agent.notices.report('dns', all))
    world.every(this.name, missingNamesRound, () => {
      for (const name of ['db.service.consul', 'example.com.service.consul']) {
        const reply = agents.ask(this.name, name, 'A')
        if (reply !== undefined) names.record(encode(reply), '172.17.0.9')
      }
      names.tick()
    })
  }

  listens(port: number): boolean {
    return this.#scene.world.now >= (this.#listensFrom.get(port) ?? Number.POSITIVE_INFINITY)
  }

  /** As `docker compose up` replaces a container. Some programs exit with 1 when they are stopped, or have to be killed. */
  async deploy(service: string, port: number, exitCode: number): Promise<void> {
    const { engine } = this.#bench
    const { world } = this.#scene
    const former = this.#containers.get(service)
    if (former !== undefined) {
      this.#listensFrom.delete(port)
      engine.stop(former, exitCode)
      await world.runFor(1_000)
      engine.remove(former)
    }
    const id = `${service}-${Math.round(world.now)}`
    this.#containers.set(service, id)
    this.#listensFrom.set(port, world.now + startUp)
    engine.run(id, port, { env: [`SERVICE_NAME=${service}`], startedAt: id, hasRestartPolicy: true })
  }
}

describe('a healthy cluster', () => {
  it('has no problem in an hour of deployments, restarts of agents, elections, and a host that leaves and joins', async () => {
    const server = { server: true, expect: 3 }
    const scene = openScene({ s1: server, s2: server, s3: server, c1: { server: false, expect: 0 } })
    const { world, agents, until } = scene
    const names = [...agents.stations.keys()]
    const hosts = new Map(names.map((name) => [name, new Host(scene, name)]))
    agents.onStart = ({ name }) => hosts.get(name)!.askForDb()
    world.probe = (name, request) => {
      const port = Number('target' in request && request.target.split(':').at(-1))
      return { status: hosts.get(name)!.listens(port) ? 'passing' : 'critical', output: '' }
    }
    const statusAt = (name: string) => {
      const clock = { now: () => world.now, wall: () => world.now }
      return [...clusterStatusSteps(agents.station(name).life!.agent, { clock })].at(-1) as ClusterStatusShape
    }
    const expectSilence = async (time: Millis) => {
      const end = world.now + time
      while (world.now < end) {
        const next = world.now + 2_000
        await until('two seconds', () => world.now >= next, 3_000)
        for (const { name } of agents.running()) {
          const said = statusAt(name).Problems.map(({ Title, Detail }) => `${Title}: ${Detail}`)
          assert.deepEqual(said, [], `on ${name} after ${Math.round(world.now / 1000)} s`)
        }
      }
    }
    const restart = async (name: string, how: 'stop' | 'leave') => {
      void agents[how](name)
      await until(`the end of ${name}`, () => !agents.isUp(name), 10_000)
      await world.runFor(2_000)
      agents.start(name)
      await world.runFor(settling)
    }

    for (const name of names) agents.start(name)
    await until('a cluster', () => scene.allFollow() && scene.voters('s1') === 3, 20_000)
    await world.runFor(settling)
    for (let round = 0; world.now < 60 * minute; round++) {
      const exitCode = [0, 143, 1, 137][round % 4]!
      await hosts.get('s2')!.deploy('db', 5000, exitCode)
      for (const host of hosts.values()) {
        await host.deploy('web', 8000, exitCode)
        await expectSilence(minute / 2)
      }
      await restart(round % 2 === 0 ? agents.leader()!.name : names[((round - 1) / 2) % 4]!, 'stop')
      await expectSilence(minute)
      if (round % 4 === 3) await restart('c1', 'leave')
      await expectSilence(minute)
      const { Problems, Services } = statusAt('s1')
      const counts = Services.map(({ Name, Instances, Answering, Unchecked }) => [
        Name,
        Instances,
        Answering,
        Unchecked,
      ])
      assert.deepEqual(Problems, [])
      assert.deepEqual(counts, [
        ['db', 1, 1, 0],
        ['web', 4, 4, 0],
      ])
    }
  })
})
