/** Three simulated servers that have formed a cluster, with helpers for tests. */
import assert from 'node:assert/strict'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { rcodes } from '../../src/formats/dns/message.ts'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { Ledger } from './agent-ledger.ts'
import { Agents } from './agents.ts'
import { World } from './world.ts'

export const servers = ['s1', 's2', 's3']

export async function cluster(seed = 1) {
  const world = new World(seed)
  let failure: Error | undefined
  const fail = (error: Error) => {
    failure ??= error
  }
  const boots = new Map<string, number>()
  const bootId = (name: string) => `boot ${boots.get(name) ?? 0}`
  const agents = new Agents({ world, ledger: new Ledger(), random: new Random(seed), replica: {}, fail, bootId })
  world.onHalt = (_name, reason) => fail(reason)
  for (const name of servers) agents.add(name, { server: true, expect: 3 })
  for (const name of servers) agents.start(name)
  const during = async (condition: () => boolean, time: Millis) => {
    const ended = await world.runWhile(() => failure === undefined && condition(), time, 10)
    if (failure !== undefined) throw failure
    return ended
  }
  const until = async (what: string, condition: () => boolean) =>
    assert.ok(await during(() => !condition(), 60_000), what)
  const settled = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false
    void work.finally(() => (isDone = true))
    await until('an answer', () => isDone)
    return work
  }
  const ask = async (name: string, method: string, path: string, body?: object) =>
    (await settled(agents.request(name, method, path, body && JSON.stringify(body)))) ??
    assert.fail(`no answer to ${path}`)
  const get = async <T>(name: string, path: string) => JSON.parse((await ask(name, 'GET', path)).text) as T
  const agent = (name: string) => agents.station(name).life!.agent
  /** Registers a service as a registrator does. */
  const register = (host: string, Name: string, Port: number, marks: Record<string, string> = {}) =>
    ask(host, 'PUT', '/v1/agent/service/register?replace-existing-checks=true', {
      Name,
      Port,
      Meta: { 'registrator-container': Name, ...marks },
    })
  /** The ports that DNS on this host names, or its rcode. */
  const lookUp = (host: string, service: string) => {
    const reply = agents.ask(host, `${service}.service.consul`, 'SRV')
    const ports = reply?.answers.map(({ data }) => (data.type === 'SRV' ? data.port : 0)).join()
    return ports || Object.entries(rcodes).find(([, code]) => code === reply?.rcode)?.[0]
  }
  /** All DNS answers about the service on any host within that time. */
  const answersDuring = async (service: string, time: Millis, hosts = servers) => {
    const seen = new Set<string | undefined>()
    await during(
      () => agents.running().every(({ name }) => !hosts.includes(name) || seen.add(lookUp(name, service))),
      time,
    )
    return [...seen].sort()
  }
  const problems = async () => (await get<ClusterStatusShape>('s1', '/v1/rollcall/status')).Problems.map(({ ID }) => ID)
  const reboot = (name: string) => {
    boots.set(name, (boots.get(name) ?? 0) + 1)
    agents.start(name)
  }
  await until(
    'three hosts',
    () =>
      agents.running().length === 3 &&
      servers.every((name) => agent(name).view.nodes().value.length === 3 && agent(name).names.scheme !== undefined),
  )
  return { agents, agent, until, during, settled, ask, get, register, lookUp, answersDuring, problems, reboot }
}
