import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { databaseHost, host, inspected } from '../../../test/network-host.ts'

const web = inspected('blog', 'web', { blog_default: '172.20.0.2' })
const databases = [databaseHost(2, ['blog', '10.212.4.1'])]
const reverse = (address: string) => `${address.split('.').reverse().join('.')}.in-addr.arpa`

/** The fakes do no I/O, so a promise that is pending in the next turn waits for the test. */
const isPending = (promise: Promise<unknown>) => Promise.race([promise.then(() => false), nextTurn(true)])

describe('the names of containers on other hosts', () => {
  it("are all of Docker's names, each also with the network, and a reverse name", async () => {
    const app = inspected('blog', 'app', { blog_admin: '172.20.0.2', blog_front: '172.21.0.2' })
    const far = host([app], {}, 2)
    await far.apply()
    const { apply, answer } = host([
      inspected('blog', 'both', { blog_admin: '172.24.0.2', blog_front: '172.25.0.2' }),
      inspected('blog', 'front', { blog_front: '172.25.0.3' }),
      inspected('forum', 'web', { forum_default: '172.26.0.2' }),
    ])
    await apply([far.entry()])
    const answers = (name: string) =>
      Promise.all(['172.24.0.2', '172.25.0.3', '172.26.0.2'].map((each) => answer(each, name)))
    const [first, further] = ['10.212.4.1', '10.212.4.2']
    for (const name of ['app', 'blog-app-1', app.Id.slice(0, 12)]) {
      assert.deepEqual(await answers(name), [[first], [first], undefined])
      assert.deepEqual(await answers(`${name}.blog_admin`), [[first], undefined, undefined])
      assert.deepEqual(await answers(`${name}.blog_front`), [[further], [first], undefined])
    }
    assert.deepEqual(await answers(reverse(first)), ['blog-app-1.blog_admin', 'blog-app-1.blog_front', undefined])
    assert.deepEqual(await answers(reverse(further)), ['blog-app-1.blog_front', undefined, undefined])
  })

  it('include the members of "rollcall", but only for members, from any of their networks', async () => {
    const far = host([inspected('app', 'cache', { rollcall: '10.210.2.2' })], {}, 2)
    await far.apply()
    const { apply, names } = host([web, inspected('app', 'web', { app_default: '172.22.0.2', rollcall: '10.210.1.2' })])
    await apply([far.entry()])
    const upstreams = [{ address: '172.17.0.1', port: 8654 }]
    const answer = { addresses: ['10.210.2.2'] }
    const expected = {
      'app-cache-1': { upstreams, answer },
      'app-cache-1.rollcall': { upstreams: [], answer },
      [reverse('10.210.2.2')]: { upstreams: [], answer: { target: 'app-cache-1.rollcall' } },
      cache: { upstreams },
      'cache.service.consul': { upstreams },
    }
    for (const [name, resolution] of Object.entries(expected)) {
      for (const client of ['10.210.1.2', '172.22.0.2']) assert.deepEqual(await names.resolve(client, name), resolution)
      assert.deepEqual(await names.resolve('172.20.0.2', name), { upstreams: [{ address: '172.17.0.1', port: 53 }] })
    }
  })
})

describe('a name with containers on a suspected host', () => {
  const [second, third] = ['10.212.4.1', '10.212.6.7']
  const replicas = (address = third) => [...databases, databaseHost(3, ['blog', address])]

  it('leaves out these containers until the suspicion ends, and changes no rule', async () => {
    const { apply, answer, world } = host([web])
    await apply(replicas())
    const before = await apply(replicas())
    world.suspected.add('host2')
    assert.deepEqual(await answer('172.20.0.2', 'db'), [third])
    assert.deepEqual((await apply(replicas())).commands, before.commands)
    assert.deepEqual(await answer('172.20.0.2', 'blog-db-2'), [second])
    assert.equal(await answer('172.20.0.2', reverse(second)), 'blog-db-2.blog_default')
    world.suspected.clear()
    assert.deepEqual(await answer('172.20.0.2', 'db'), [second, third])
  })

  for (const [title, address, dead, suspected, expected] of [
    ['is suspected', third, [], ['host2', 'host3'], [second, third]],
    ['has failed', third, ['host3'], ['host2'], [second]],
    ['has a stopped container', '', [], ['host2'], [second]],
  ] as const)
    it(`keeps these containers if the other host ${title}`, async () => {
      const { apply, answer, world } = host([web])
      Object.assign(world, { dead: new Set(dead), suspected: new Set(suspected) })
      await apply(replicas(address))
      assert.deepEqual(await answer('172.20.0.2', 'db'), expected)
    })

  it('makes a new client wait for that host only if no other host has the name', async () => {
    const { apply, answer, world } = host([web])
    const reply = Promise.withResolvers<boolean>()
    const isPeerInSync = async (address: string) => address !== '10.210.2.1' || reply.promise
    Object.assign(world, { now: 0, suspected: new Set(['host2']), isPeerInSync })
    await apply(replicas())
    const queries = ['db', 'blog-db-2', 'cache'].map((name) => answer('172.20.0.2', name))
    assert.deepEqual(await Promise.all(queries.map(isPending)), [false, true, true])
    reply.resolve(true)
    assert.deepEqual(await Promise.all(queries), [[third], [second], undefined])
  })
})

describe('the first query of a container', () => {
  it('waits for Docker only if the answer depends on who asks', async () => {
    const { apply, answer, run } = host([])
    await apply(databases)
    const names = ['db', 'db.blog_default', reverse('10.212.4.1'), 'db.service.consul', 'example.org']
    const queries = names.map((name) => answer('172.20.0.2', name))
    assert.deepEqual(await Promise.all(queries.map(isPending)), [true, true, true, true, false])
    run(web)
    await apply(databases)
    assert.deepEqual(await Promise.all(queries), [
      ['10.212.4.1'],
      ['10.212.4.1'],
      'blog-db-2.blog_default',
      undefined,
      undefined,
    ])
  })

  it('waits for any name while the process is starting, and then for the other hosts', async () => {
    const { apply, answer, world } = host([web])
    const asked: string[] = []
    Object.assign(world, { now: 0, isPeerInSync: async (address: string) => void asked.push(address) })
    const query = answer('172.20.0.2', 'db.blog_default')
    assert.equal(await isPending(query), true)
    await apply(databases)
    assert.deepEqual([await query, asked], [['10.212.4.1'], ['10.210.2.1']])
  })

  it('waits only once for a client that Docker does not report, until the next event', async () => {
    const { apply, answer, run, world } = host([])
    const pauses: number[] = []
    world.pause = async (time) => void pauses.push(time)
    await apply(databases)
    assert.deepEqual(
      [await answer('172.29.0.9', 'db'), await answer('172.29.0.9', 'db'), pauses],
      [undefined, undefined, [3_000]],
    )
    run(web)
    await apply(databases)
    await answer('172.29.0.9', 'db')
    assert.deepEqual(pauses, [3_000, 3_000])
  })

  it('of a build step waits only for events that Docker has reported', async () => {
    const { apply, answer, run, world } = host([])
    await apply(databases)
    const delays: (() => void)[] = []
    world.pause = (time) => new Promise((resolve) => time < 3_000 && delays.push(resolve))
    const endDelays = () => delays.splice(0).map((end) => end())
    run(web)
    const query = answer('172.17.0.9', 'db')
    endDelays()
    assert.equal(await isPending(query), true)
    await apply(databases)
    await nextTurn()
    endDelays()
    assert.equal(await isPending(query), false)
  })

  it('waits until the other host of its project has rules for it', async () => {
    const [near, far] = [host([]), host([inspected('blog', 'db', { blog_default: '172.20.0.2' })], {}, 2)]
    await near.apply()
    await far.apply([near.entry()])
    const retry = Promise.withResolvers<void>()
    Object.assign(near.world, {
      now: 1_000,
      isPeerInSync: async (_address: string, digest: string) => far.names.isInSync(digest),
      pause: (time: number) => (time === 3_000 ? new Promise(() => {}) : retry.promise),
    })
    near.run(web)
    await near.apply([far.entry()])
    const query = near.answer('172.20.0.2', 'db')
    assert.equal(await isPending(query), true)
    const { digests } = (await far.apply([near.entry()])).projects
    retry.resolve()
    assert.deepEqual(await query, ['10.212.4.1'])
    // A host that has not read Docker since its last event may lack a container.
    far.run()
    assert.equal(far.names.isInSync(digests[0]?.digest ?? assert.fail()), false)
  })

  it('asks only living hosts of its project, once, and does not wait for a host that does not reply', async () => {
    const { apply, answer, world } = host([web])
    const asked: string[] = []
    Object.assign(world, {
      now: 9_999,
      dead: new Set(['host3']),
      isPeerInSync: async (address: string) => void asked.push(address),
    })
    await apply([...databases, databaseHost(3, ['blog', '10.212.6.1']), databaseHost(4, ['forum', '10.212.8.1'])])
    for (const _ of [1, 2]) assert.deepEqual(await answer('172.20.0.2', 'db'), ['10.212.4.1'])
    assert.deepEqual(asked, ['10.210.2.1'])
  })

  it('is answered after 3 s if the other host never agrees', async () => {
    const { apply, answer, world } = host([web])
    const expiry = Promise.withResolvers<void>()
    const pause = (time: number) => (time === 3_000 ? expiry.promise : new Promise(() => {}))
    Object.assign(world, { now: 0, isPeerInSync: async () => false, pause })
    await apply(databases)
    const query = answer('172.20.0.2', 'db')
    assert.equal(await isPending(query), true)
    expiry.resolve()
    assert.deepEqual(await query, ['10.212.4.1'])
  })
})
