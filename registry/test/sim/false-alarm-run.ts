/** A run of servers and an observer under faults that counts elections, lost sessions and empty DNS responses. */
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { openScene } from './agent-scene.ts'
import { termOf } from './agents.ts'
import { type Fault, retransmitFrames } from './false-alarm-faults.ts'
import { type Alarms, renewalInterval, Workload } from './false-alarm-workload.ts'
import { calm } from './network.ts'

export interface AlarmCounts extends Alarms {
  responses: number
  incompleteResponses: number
}

const faultDuration: Millis = 120_000
/** The time after the faults in which their late effects still count. */
const aftermath: Millis = 10_000
/** Each agent resolves every service at this interval. */
const queryInterval: Millis = 250

/** Even seeds have five servers, and odd seeds have three. */
export async function countAlarms(seed: number, faults: readonly Fault[]): Promise<AlarmCounts> {
  const servers = Array.from({ length: seed % 2 === 0 ? 5 : 3 }, (_, at) => `s${at + 1}`)
  const hosts = [...servers, 'observer']
  const stations = hosts.map((name) => [
    name,
    { server: name !== 'observer', expect: name === 's1' ? servers.length : 0 },
  ])
  const { world, agents, until, allFollow, voters } = openScene(Object.fromEntries(stations), { seed })
  const runFor = (duration: Millis) => {
    const end = world.now + duration
    return until(`${duration} ms`, () => world.now >= end, 2 * duration)
  }
  const finished = async <T>(what: string, action: Promise<T>): Promise<T> => {
    let isDone = false
    const done = () => {
      isDone = true
    }
    action.then(done, done)
    await until(what, () => isDone, 30_000)
    return action
  }
  const term = () => Math.max(...agents.running().map(({ life }) => termOf(life)))
  const workload = new Workload(hosts, async (...request) => {
    const answer = await agents.request(...request)
    return answer?.status === 200 ? answer.text : undefined
  })
  const instances = (host: string, service: string) =>
    agents.ask(host, `${service}.service.consul.`, 'A')?.answers.length ?? 0

  const random = new Random(seed)
  retransmitFrames(world, new Random(random.word()))
  for (const host of hosts) agents.start(host)
  await until('a cluster', () => allFollow() && servers.every((name) => voters(name) === servers.length), 60_000)
  await runFor(1000)
  await finished('services and locks', workload.begin())
  for (const host of hosts) world.every(host, renewalInterval, () => void workload.renew(host))
  const isComplete = (host: string) =>
    [...workload.services].every(([name, { length }]) => instances(host, name) === length)
  await until('all instances in DNS', () => hosts.every(isComplete), 10_000)
  for (const host of hosts) {
    world.every(host, queryInterval, () => {
      for (const service of workload.services.keys()) workload.countResponse(service, instances(host, service))
    })
  }

  const firstTerm = term()
  const start = world.now
  const repeat = (interval: Millis, act: () => void) => {
    for (let delay = 0; delay + interval <= faultDuration; delay += interval) world.at(start + delay, act)
  }
  for (const fault of faults) fault({ world, agents, random: new Random(random.word()), repeat })
  await runFor(faultDuration)
  world.network.faults = calm
  await runFor(aftermath)
  const lostSessions = await finished('the locks', workload.lostSessions('observer'))
  const { responses, emptyResponses, incompleteResponses } = workload
  return { elections: term() - firstTerm, lostSessions, emptyResponses, responses, incompleteResponses }
}
