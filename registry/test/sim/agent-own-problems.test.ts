/** An agent's own problems, as `registry status` shows them on another host. Commands are typed at the simulated agents. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { ClusterProblemShape } from '../../src/api/shapes.ts'
import { hostAddress } from '../../src/diagnosis/links.ts'
import type { Millis } from '../../src/model.ts'
import { typed } from '../processes/typed.ts'
import { service } from '../store/samples.ts'
import { openScene } from './agent-scene.ts'
import { quickDisk } from './world.ts'

const management = '6a1f9a0e-4d1b-4c53-8f3c-0a5f6f7a1b2c'

/** Three servers and `c1`. All deny by default, and `c1` has a token for its node. */
async function cluster() {
  const server = { server: true, expect: 3 }
  const acl = { enabled: true, defaultPolicy: 'deny', initialManagement: management } as const
  const stations = { s1: server, s2: server, s3: server, c1: { server: false, expect: 0 } }
  const scene = openScene(stations, { access: () => ({ acl }) })
  const { agents, world, until } = scene
  const agent = (name: string) => agents.station(name).life!.agent
  for (const name of agents.stations.keys()) agents.start(name)
  await until('a cluster', () => scene.allFollow() && scene.voters('s1') === 3, 20_000)
  await until('the first token', () => agent('c1').view.acl.bootstrapped > 0, 15_000)
  const settled = async <T>(asked: Promise<T>): Promise<T> => {
    let isDone = false
    void Promise.allSettled([asked]).then(() => {
      isDone = true
    })
    await until('an answer', () => isDone, 15_000)
    return asked
  }
  /** Types one or several commands, and returns the output of the last. */
  const type = async (line: string, on = 's1', token = management, fails = false) => {
    const door = createServer(async (request, response) => {
      const { method = '', url = '' } = request
      const path = `${url}${url.includes('?') ? '&' : '?'}token=${token}`
      const answer = await settled(agents.request(on, method, path, await text(request)))
      response.writeHead(answer?.status ?? 504, { Connection: 'close' }).end(answer?.text)
    }).listen(0, '127.0.0.1')
    await once(door, 'listening')
    try {
      let last = ''
      for (const command of line.split('; ')) {
        const words = (command.match(/(?:[^ ']|'[^']*')+/g) ?? []).slice(1).map((word) => word.replaceAll("'", ''))
        const { code, output } = await typed(words, `127.0.0.1:${(door.address() as AddressInfo).port}`)
        assert.equal(code === 1, fails, output)
        last = output
      }
      return last
    } finally {
      door.close()
    }
  }
  const token = async (line: string) => {
    const output = await type(line)
    await world.runFor(500)
    const field = (name: string) => new RegExp(`^${name}: +(\\S+)$`, 'm').exec(output)?.[1] ?? assert.fail(output)
    return { secret: field('SecretID'), accessor: field('AccessorID') }
  }
  const problemsAfter = async (time: Millis, on = 's1'): Promise<ClusterProblemShape[]> => {
    await world.runFor(time)
    return JSON.parse(await type('registry status -format=json', on)).Problems
  }
  const onlyProblem = async (time: Millis, on = 's1') => {
    const problems = await problemsAfter(time, on)
    assert.equal(problems.length, 1, JSON.stringify(problems))
    return problems[0] as ClusterProblemShape
  }
  const own = await token('registry acl token create -node-identity=c1:dc1')
  await type(`registry acl set-agent-token agent ${own.secret}`, 'c1')
  return { ...scene, agent, settled, type, token, problemsAfter, onlyProblem, own }
}

const untilTold: Millis = 45_000
const untilOver: Millis = 10_000

describe('a registration that the catalog refuses', () => {
  for (const name of ['web', 'Web.Shop']) {
    it(`is a problem until the definition of ${name} in a file has a token`, async () => {
      const { agent, settled, token, problemsAfter, onlyProblem } = await cluster()
      const definitions = { services: [{ service: service(name), checks: [] }], checks: [] }
      await settled(agent('c1').applyDefinitions(definitions))
      assert.deepEqual(await problemsAfter(20_000), [])
      const { ID, Title, Detail, Service, Next } = await onlyProblem(untilTold)
      assert.deepEqual([ID, Service], [`unwritten/${hostAddress('c1')}/service ${name}`, name])
      assertMentions(Detail, 'registry reload', 'c1')
      matchSnapshot([Title, Detail])
      const tokens = { services: new Map([[name, (await token(Next.Command)).secret]]), checks: new Map() }
      await settled(agent('c1').applyDefinitions({ ...definitions, tokens }))
      assert.deepEqual(await problemsAfter(untilOver), [])
      assert.equal(agent('s1').view.instances(name).value.length, 1)
    })
  }

  it('is a problem while its token lacks the right, and when it has ended', async () => {
    const { agents, agent, settled, type, token, problemsAfter, onlyProblem } = await cluster()
    const register = (secret: string) => {
      const body = '{"Name":"web","Check":{"TTL":"1h","Status":"passing"}}'
      return settled(agents.request('c1', 'PUT', `/v1/agent/service/register?token=${secret}`, body))
    }
    const report = (status: 'warning' | 'passing') => settled(agent('c1').local.updateTtl('service:web', status, ''))
    const first = await token('registry acl token create -service-identity=web')
    await register(first.secret)
    await report('warning')
    await type(`registry acl token update -id=${first.accessor} -service-identity=db`)
    await report('passing')
    const denied = (await problemsAfter(untilTold)).find(({ Topic }) => Topic === 'access')
    assert.equal(denied?.ID, `unwritten/${hostAddress('c1')}/check service:web`)
    assertMentions(denied.Detail, 'service "web" { policy = "write" }')
    matchSnapshot([denied.Title, denied.Detail])
    await type(denied.Next.Command)
    assert.deepEqual(await problemsAfter(untilOver), [])

    await type(`registry acl token delete -id=${first.accessor}`)
    await report('warning')
    const ended = await onlyProblem(untilTold)
    matchSnapshot(ended.Detail)
    await register((await token(ended.Next.Command)).secret)
    await report('passing')
    assert.deepEqual(await problemsAfter(untilOver), [])
  })

  it('is one problem with many others, and not shown to readers who may not read the service', async () => {
    const { agent, settled, type, token, onlyProblem } = await cluster()
    const services = [...'abcdef'].map((name) => ({ service: service(`hidden-${name}`), checks: [] }))
    await settled(agent('c1').applyDefinitions({ services, checks: [] }))
    const { Title } = await onlyProblem(untilTold)
    assertMentions(Title, 6)
    matchSnapshot(Title)
    await type(`registry acl policy create -name=hosts -rules='node_prefix "" { policy = "read" }'`)
    const { secret } = await token('registry acl token create -policy-name=hosts')
    for (const on of ['s1', 'c1']) assert.doesNotMatch(await type('registry status', on, secret, true), /hidden-/)
  })
})

describe('a token of an agent that does not exist any more', () => {
  it('is a problem of the cluster when DNS had it', async () => {
    const { agents, type, token, problemsAfter, onlyProblem } = await cluster()
    const create = 'registry acl token create -service-identity=dns'
    const { secret, accessor } = await token(create)
    await type(`registry acl set-agent-token dns ${secret}`, 'c1')
    assert.deepEqual(await problemsAfter(untilTold), [])
    await type(`registry acl token delete -id=${accessor}`)
    const { ID, Title, Detail, Next } = await onlyProblem(untilTold)
    assert.equal(ID, `tokenless/${hostAddress('c1')}`)
    assertMentions(Detail, 'acl.tokens.dns')
    matchSnapshot([Title, Detail])
    await type(Next.Command.replace('SECRET', (await token(create)).secret), Next.Node)
    assert.deepEqual(await problemsAfter(untilOver), [])
    assert.equal(agents.ask('c1', 's1.node.consul.', 'A')?.answers.length, 1)
  })

  it('is a problem on its host when the agent had it, which can write nothing then', async () => {
    const { type, token, problemsAfter, onlyProblem, own } = await cluster()
    await type(`registry acl token delete -id=${own.accessor}`)
    const { Detail, Next } = await onlyProblem(untilTold, 'c1')
    assertMentions(Detail, 'acl.tokens.agent')
    const { secret } = await token('registry acl token create -node-identity=c1:dc1')
    await type(Next.Command.replace('SECRET', secret), Next.Node)
    assert.deepEqual(await problemsAfter(untilOver, 'c1'), [])
  })
})

describe('the disk of one server of three', () => {
  it('is a problem when it is slow for minutes, and not after a stall', async () => {
    const { agents, world, problemsAfter, onlyProblem } = await cluster()
    const { name } = [...agents.stations.values()].find((each) => each.server && each.name !== agents.leader()?.name)!
    const disk = world.nodes.get(name)!
    let writes = 0
    const write = async (time: Millis, delay: Millis) => {
      disk.diskFaults = { ...quickDisk, delayMin: delay, delayMax: delay }
      for (const end = world.now + time; world.now < end; await world.runFor(3000)) {
        void agents.request('c1', 'PUT', `/v1/kv/k?token=${management}`, `${writes++}`)
      }
    }
    for (const [time, delay] of [
      [45_000, 3000],
      [60_000, 1],
      [45_000, 3000],
      [60_000, 1],
    ] as const) {
      await write(time, delay)
      assert.deepEqual(await problemsAfter(0), [])
    }
    await write(200_000, 750)
    const { ID, Title, Detail } = await onlyProblem(0, 'c1')
    assert.equal(ID, `slowdisk/${hostAddress(name)}`)
    matchSnapshot([Title.replace(name, 'HOST').replace(/\b[01]\.\d\b/, 'TIME'), Detail])
    await write(75_000, 1)
    assert.deepEqual(await problemsAfter(0), [])
  })
})
