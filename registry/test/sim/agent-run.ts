/**
 * A run of whole agents with one seed. Servers and other agents find each other by gossip, and clients use them during
 * faults, watched by the checkers. Then everything heals. Within a minute all must agree about the leader, voters,
 * members and stores, and have a true catalog. Then the cluster must become quiet.
 */
import { createHash } from 'node:crypto'
import { silenceTimeout } from '../../src/agent/servers/join-attempts.ts'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { disagreement, dnsDisagreement, standing, writing } from './agent-agreement.ts'
import { Clients } from './agent-clients.ts'
import { AgentNemesis, healWithin } from './agent-faults.ts'
import { Ledger, Violation } from './agent-ledger.ts'
import { type AgentPlan, drawAgentPlan } from './agent-plan.ts'
import { drawUpgradePlan, Upgrades } from './agent-upgrades.ts'
import { Agents } from './agents.ts'
import { World } from './world.ts'

export interface AgentRunOptions {
  /** The duration of the faults. */
  duration?: Millis
  logging?: boolean
  /** This many servers and no other agents, instead of those drawn from the seed. */
  servers?: number
  /** Whether the agents get another build during the faults. Default: in a third of all seeds. */
  upgrades?: boolean
}

export interface AgentRunResult {
  seed: number
  failure: Error | undefined
  plan: AgentPlan
  lines: readonly string[]
  /** A hash of everything that happened; of all log lines when they are kept. */
  fingerprint: string
  acknowledged: number
  reads: number
  dnsAnswers: number
  transactions: number
  /** The number of restored snapshots. */
  restored: number
  /** The number of acquired locks. */
  acquired: number
  /** The number of sessions that the leader ended. */
  expired: number
  /** The number of answers to long polls. */
  woken: number
  /** All requests, over HTTP and DNS. */
  operations: number
  faults: number
  snapshots: number
  entries: number
  terms: number
  /** How often an agent got another build. */
  replaced: number
  /** The simulated time. */
  simulated: Millis
  /** The time from the end of the faults until all agreed. */
  convergence: Millis
}

/** The time after the last change in which checks without updates expire. */
const lapse: Millis = 15_000
/** The time within which an interrupted restore is dropped, even with the slowest clock. */
const abandonedWithin: Millis = 85_000
/** The quiet period: longer than the interval of every reconciler, even with the slowest clock. */
const quiet: Millis = 85_000

const gossipKey = Buffer.alloc(16, 'gossip').toString('base64')

export async function runAgents(seed: number, options: AgentRunOptions = {}): Promise<AgentRunResult> {
  const { duration = 40_000, logging = false, upgrades: isUpgraded = seed % 3 === 1 } = options
  const world = new World(seed, { logging })
  const random = new Random(world.random.word())
  const drawn = drawAgentPlan(random)
  // The operator has its own random numbers, so that the rest of a run is the same without it.
  const operatorRandom = new Random(seed)
  const plan: AgentPlan = {
    ...drawn,
    // Without a random number, so that the other seeds are the same.
    ...(options.servers === undefined && seed % 5 === 3 && { readReplicas: 1 + (seed % 2) }),
    ...(options.servers === undefined ? {} : { servers: options.servers, later: 0, observers: 0 }),
    ...(isUpgraded ? { upgrades: drawUpgradePlan(operatorRandom) } : {}),
  }
  const ledger = new Ledger()
  let failure: Error | undefined
  const fail = (error: Error) => {
    failure ??= error
  }
  const agents = new Agents({
    world,
    ledger,
    random: new Random(random.word()),
    replica: {
      // Small, because these runs would never use up the reserve of a real log.
      ...(plan.fullDisks ? { wal: { segmentBytes: 64 * 1024, zeroBytes: 4096 } } : {}),
      snapshotEntries: random.pick([30, 200, 8192])!,
      snapshotInterval: random.pick([0, 0, 10_000])!,
      trailingEntries: random.pick([0, 10, 1000])!,
    },
    // In a third of all runs. No random number is drawn for it, so the run is otherwise the same.
    ...(seed % 3 === 0 ? { encrypt: () => ({ key: gossipKey }) } : {}),
    fail,
  })
  const servers = numbered('s', plan.servers + plan.later)
  const later = servers.slice(plan.servers)
  for (const [place, name] of servers.entries()) {
    const expects = place === 0 || (plan.allExpect && !later.includes(name))
    agents.add(name, { server: true, expect: expects ? plan.servers : 0 })
  }
  for (const name of numbered('r', plan.readReplicas ?? 0))
    agents.add(name, { server: true, expect: 0, readReplica: true })
  for (const name of numbered('c', plan.observers)) agents.add(name, { server: false, expect: 0 })
  const clients = new Clients({ world, agents, ledger, random: new Random(random.word()), fail })
  const nemesis = new AgentNemesis({
    world,
    agents,
    random: new Random(random.word()),
    plan,
    later,
    duration,
    onWipe: (name) => clients.wiped(name),
    missing: () => disagreement(agents, ledger),
  })
  agents.onStart = (station) => clients.checkLocal(station)
  world.onHalt = (name, reason) => {
    agents.station(name).life = undefined
    // A full disk does not count as a halt.
    if ('code' in reason && reason.code === 'EIO') return
    fail(new Violation(`${name} halted: ${reason.stack}`))
  }
  const during = (condition: () => boolean, limit: Millis, step: Millis) =>
    world.runWhile(() => failure === undefined && condition(), limit, step)
  const upgrades =
    plan.upgrades &&
    new Upgrades({
      world,
      agents,
      ledger,
      random: operatorRandom,
      plan: plan.upgrades,
      fail,
      missing: () => disagreement(agents, ledger),
      introduce: () => nemesis.introduce(),
      during: async (condition, limit, step) => {
        const isOver = await during(condition, limit, step)
        if (failure !== undefined) throw failure
        return isOver
      },
    })
  let convergence = 0
  try {
    nemesis.prepare()
    for (const { name } of agents.stations.values()) {
      if (!later.includes(name)) world.after(random.fraction() * 3000, () => agents.start(name))
    }
    // Without a random number, as above.
    clients.begin({ restores: seed % 4 === 2 })
    // A first server with the addresses of servers that do not exist yet waits for them, possibly with the slowest
    // clock.
    const foundedWithin = healWithin + (plan.servers === 1 && plan.later > 0 ? 1.4 * silenceTimeout : 0)
    if (!plan.early && !(await during(() => agents.leader() === undefined, foundedWithin, 100))) {
      throw new Violation(`there is no cluster after ${foundedWithin} ms`)
    }
    nemesis.begin()
    upgrades?.begin()
    const end = world.now + duration
    await during(() => world.now < end, duration, 100)
    world.note('all is well again')
    const wasFounded = ledger.terms > 0
    nemesis.heal()
    // A first server waits for silent addresses before it creates a cluster.
    if (!wasFounded) await during(() => ledger.terms === 0, 2 * silenceTimeout, 250)
    await upgrades?.finish()
    const healed = world.now
    await nemesis.end()
    const missing = () => disagreement(agents, ledger)
    await during(() => missing() !== undefined, healWithin, 250)
    convergence = world.now - healed
    expectNone(failure, missing(), `${Math.round(convergence)} ms after all healed`)

    // If early faults prevented the first election, the clients have not had a cluster to use yet.
    if (!wasFounded) await during(() => true, duration, 100)
    clients.end()
    await during(() => !clients.idle, 20_000, 250)
    await during(() => missing() !== undefined, healWithin, 250)
    await during(() => true, lapse, lapse)
    const abandoned = () => ledger.model.replacement() !== undefined
    if (abandoned()) await during(abandoned, abandonedWithin, 250)
    if (abandoned()) throw new Violation('a restore that nobody goes on with is not dropped')
    expectNone(failure, missing() ?? dnsDisagreement(agents), 'when no client changes anything any more')
    const before = ledger.last
    await during(() => writing(agents), healWithin, 10)
    const stateBefore = standing(agents, ledger)
    await during(() => true, quiet, quiet)
    await during(() => writing(agents), healWithin, 10)
    expectNone(failure, missing() ?? dnsDisagreement(agents), `after ${quiet} quiet ms`)
    if (standing(agents, ledger) !== stateBefore) {
      throw new Violation(
        `nobody changes anything, yet within ${quiet} ms leader, term, entries went from ${stateBefore} to ` +
          `${standing(agents, ledger)}, the last command from ${before} to ${ledger.last}`,
      )
    }
    let behind: string | undefined
    let looked = false
    clients.checkEnd().then((found) => {
      behind = found
      looked = true
    }, fail)
    await during(() => !looked, 20_000, 10)
    expectNone(failure, looked ? behind : 'a read at rest was not answered', 'at the end')
    for (const station of agents.running()) {
      clients.checkLocal(station)
      ledger.final(station.name, station.life.store, station.server)
    }
  } catch (error) {
    failure ??= error as Error
  }
  const facts = [world.now, world.random.word(), world.network.delivered, world.network.lost, ledger.last, ledger.shown]
  return {
    seed,
    failure,
    plan,
    lines: world.lines,
    fingerprint: createHash('md5')
      .update([...facts, ...world.lines].join('\n'))
      .digest('hex'),
    acknowledged: ledger.acknowledged,
    reads: ledger.reads,
    dnsAnswers: clients.dnsAnswers,
    transactions: clients.transactions,
    restored: clients.restored,
    acquired: clients.locks.acquired,
    expired: clients.locks.expired,
    woken: clients.woken,
    operations: agents.requests + clients.dnsAnswers,
    faults: nemesis.faults,
    snapshots: agents.snapshots,
    entries: ledger.entries,
    terms: ledger.terms,
    replaced: upgrades?.replaced ?? 0,
    simulated: world.now,
    convergence,
  }
}

function numbered(letter: string, count: number): string[] {
  return Array.from({ length: count }, (_, place) => `${letter}${place + 1}`)
}

function expectNone(failure: Error | undefined, missing: string | undefined, when: string): void {
  if (failure !== undefined) throw failure
  if (missing !== undefined) throw new Violation(`${when}: ${missing}`)
}
