/** Whole agents on a simulated network, for tests that follow one request. */
import assert from 'node:assert/strict'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { Ledger } from '../sim/agent-ledger.ts'
import { Agents, type AgentsOptions } from '../sim/agents.ts'
import { World } from '../sim/world.ts'

/**
 * Servers s1, s2 … and an agent c1 that is not a server; resolves when all know each other.
 * @param replica internal settings, such as the interval of snapshots
 */
export async function simulatedCluster(seed: number, servers: number, replica: AgentsOptions['replica'] = {}) {
  const world = new World(seed)
  world.logging = true
  const failures: Error[] = []
  const fail = (error: Error) => void failures.push(error)
  const agents = new Agents({ world, ledger: new Ledger(), random: new Random(seed), replica, fail })
  world.onHalt = (_name, reason) => fail(reason)
  for (let number = 1; number <= servers; number++) agents.add(`s${number}`, { server: true, expect: servers })
  agents.add('c1', { server: false, expect: 0 })
  for (const name of agents.stations.keys()) agents.start(name)

  const until = async (what: string, condition: () => boolean, within: Millis = 20_000): Promise<void> => {
    const came = await world.runWhile(() => failures.length === 0 && !condition(), within, 1)
    assert.ok(came && failures.length === 0, `${what}: ${failures[0]?.message ?? `not within ${within} ms`}`)
  }
  /** Advances time until the promise has settled. */
  const given = async <T>(what: string, promise: Promise<T>): Promise<T> => {
    let isSettled = false
    const settle = () => {
      isSettled = true
    }
    promise.then(settle, settle)
    await until(what, () => isSettled)
    return promise
  }
  /** @throws unless the status is 200 */
  const put = async (at: string, path: string, body = '') => {
    const answer = await given(path, agents.request(at, 'PUT', path, body, 15_000))
    assert.equal(answer?.status, 200, `${path}: ${answer?.text}`)
    return answer.text === '' ? undefined : JSON.parse(answer.text)
  }
  const stores = () => agents.running().map(({ life }) => life.store)
  const isWhole = () => stores().length > servers && stores().every((store) => store.node('c1').value !== undefined)
  await until('a cluster', isWhole)
  return { world, agents, until, given, put, stores }
}
