/** An isolated agent: `status` says why as far as the agent can know it, and its advice ends the problem. */
import assert from 'node:assert/strict'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { clusterStatusSteps } from '../../src/diagnosis/cluster-status.ts'
import { openScene } from './agent-scene.ts'

const servers = ['s1', 's2', 's3']
const names = [...servers, 'c1']

async function cluster() {
  const scene = openScene(
    Object.fromEntries(names.map((name) => [name, { server: name !== 'c1', expect: name === 'c1' ? 0 : 3 }])),
  )
  const { agents, world, until } = scene
  const agent = (name: string) => agents.station(name).life!.agent
  const clock = { now: () => world.now, wall: () => world.now } as never
  const status = (at: string) => [...clusterStatusSteps(agent(at), { clock })].at(-1) as ClusterStatusShape
  const told = (at: string) =>
    status(at).Problems.map(({ Title, Detail, Next }) => `${Title}. ${Detail} > ${Next.Node}: ${Next.Command}`)
  const untilWell = () =>
    until('no problem', () => names.every((name) => agents.station(name).life && told(name).length === 0), 90_000)
  for (const name of names) agents.start(name)
  await until('a cluster', () => scene.allFollow() && scene.voters('s1') === 3, 20_000)
  await world.runFor(6000)
  const powerCut = () => {
    for (const name of names) agents.down(name, false)
  }
  return { ...scene, agent, status, told, untilWell, powerCut }
}

describe('the status of an agent that is alone', () => {
  it('says that all hosts have new addresses, and one join ends it', async () => {
    const { agents, world, agent, status, told, untilWell, powerCut } = await cluster()
    powerCut()
    for (const name of names) {
      agents.move(name)
      agents.station(name).joins = []
      agents.start(name)
    }
    await world.runFor(10_000)
    assert.deepEqual(status('s1').Servers.Away, ['s2', 's3'])
    assert.match(
      told('s1')[0] ?? '',
      /^The cluster has no leader\. 1 of 3 .* This host was 10\.0\.0\.1 and is 10\.0\.1\.1 now; the others are not at their former addresses either\. .* > : registry join ADDRESS$/,
    )
    assert.doesNotMatch(told('s1').join(), /s1 has not been heard|ping 10\.0\.[01]\.1\b/)
    assert.match(told('c1')[0] ?? '', /It goes on trying 10\.0\.0\.1:8301, .* > : registry join ADDRESS$/)
    void agent('s1').join(
      names.slice(1).map((name) => agents.station(name).host),
      'lan',
    )
    await untilWell()
  })

  it('names the hosts that stay off after a power cut, without a leader and with one', async () => {
    const { agents, world, until, status, untilWell, powerCut } = await cluster()
    const unheard = () =>
      status('s1').Problems.flatMap(({ Title }) => /^(\w+) has not been heard/.exec(Title)?.[1] ?? [])
    powerCut()
    agents.start('s1')
    await world.runFor(10_000)
    assert.deepEqual(status('s1').Servers.Away, ['s2', 's3'])
    assert.deepEqual(unheard(), ['c1', 's2', 's3'])
    assert.deepEqual(
      status('s1').Hosts.map(({ Role }) => Role),
      ['agent', 'server', 'server', 'server'],
    )
    agents.start('s2')
    await until('a leader', () => status('s1').Leader !== null, 15_000)
    assert.deepEqual(status('s1').Servers.Away, ['s3'])
    await world.runFor(7000)
    assert.deepEqual([status('s1').Servers.Away, unheard()], [['s3'], ['c1', 's3']])
    for (const name of ['s3', 'c1']) agents.start(name)
    await untilWell()
  })

  it('blames its own host when the others reach it, though it knows a leader', async () => {
    const { agents, world, until, told, untilWell } = await cluster()
    const cut = servers.find((name) => name !== agents.leader()?.name) as string
    for (const name of names) world.network.cut(cut, name)
    const blames = () => told(cut)[0]?.startsWith(`${cut} reaches no other agent, while they reach it`) === true
    await until('the problem', blames, 30_000)
    assert.doesNotMatch(told(cut).join(), /ping|recover/)
    world.network.heal()
    await untilWell()
  })

  it('suspects its own host when no other one answers, and never misses itself', async () => {
    const { world, told, untilWell } = await cluster()
    world.network.partition([['s1'], ['s2', 's3', 'c1']])
    await world.runFor(90_000)
    assert.match(
      told('s1')[0] ?? '',
      /s1 reaches no other host at all\..* probably on this one\..*systemctl restart docker.*ip_forward.* > s2: registry status$/,
    )
    assert.doesNotMatch(told('s2').join(), /probably/)
    world.network.heal()
    await untilWell()
  })

  it('does not blame its own host while others fail, are cut off and come back', async () => {
    const { agents, world, told } = await cluster()
    const watch = async () => {
      for (let second = 0; second < 40; second++) {
        await world.runFor(1000)
        for (const { name } of agents.running()) assert.doesNotMatch(told(name).join(), /while they reach it/)
      }
    }
    for (const name of names.slice(1)) agents.down(name, false)
    await watch()
    for (const name of names.slice(1)) agents.start(name)
    await watch()
    world.network.partition([['s1'], ['s2', 's3', 'c1']])
    await watch()
    world.network.heal()
    await watch()
  })
})
