import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { type ClientLink, SimulatedClients } from '../../test/api/simulated-clients.ts'
import { Random } from '../io/random.ts'
import { acquire } from './lock.ts'

describe('a lock', () => {
  const clients = new SimulatedClients()
  const link: ClientLink = { is: 'there' }
  const client = clients.client(link)
  const take = (prefix: string, { limit = 1, signal = new AbortController().signal } = {}) =>
    acquire(client, { prefix, limit, name: 'test', retries: 3, signal, timing: clients.timing })
  const keys = async (prefix: string) => (await client.kv.keys(prefix)).value

  for (const limit of [1, 2])
    it(`of ${limit} is handed on, with a higher index each time, and leaves nothing behind`, async () => {
      const prefix = `handed/${limit}`
      const held = []
      for (let count = 0; count < limit; count++) held.push(await clients.advanceUntil(take(prefix, { limit })))
      let next: Awaited<ReturnType<typeof acquire>> | undefined
      const waiting = take(prefix, { limit }).then((lock) => (next = lock))
      for (let passed = 0; passed < 60; passed++) await clients.advance(1_000)
      assert.equal(next, undefined)
      assert.equal(await clients.advanceUntil(held[0]!.release()), false, 'another client waits, or holds it too')
      const last = await clients.advanceUntil(waiting)
      assert.ok(last.fencingToken > Math.max(...held.map(({ fencingToken }) => fencingToken)))
      for (const lock of held.slice(1)) await clients.advanceUntil(lock.release())
      await clients.advanceUntil(last.release())
      assert.deepEqual(await keys(prefix), [])
    })

  it('leaves a key alone that is something else', async () => {
    await client.kv.put('mine/.lock', 'precious')
    await assert.rejects(clients.advanceUntil(take('mine')), { message: 'Existing key does not match lock use' })
    await assert.rejects(clients.advanceUntil(take('mine', { limit: 2 })), {
      message: 'Existing key does not match semaphore use',
    })
    assert.equal((await client.kv.get('mine/.lock')).value?.Value, btoa('precious'))
    assert.deepEqual(await keys('mine'), ['mine/.lock'])
  })

  it('of another size is refused', async () => {
    const held = await clients.advanceUntil(take('size', { limit: 2 }))
    await assert.rejects(clients.advanceUntil(take('size', { limit: 3 })), {
      message: 'semaphore limit conflict (lock: 2, local: 3)',
    })
    await clients.advanceUntil(held.release())
  })

  it('given up is not held', async () => {
    const held = await clients.advanceUntil(take('given-up'))
    const giving = new AbortController()
    const waiting = take('given-up', { signal: giving.signal })
    await clients.advance(1_000)
    giving.abort(new Error('enough'))
    await assert.rejects(clients.advanceUntil(waiting), /enough/)
    await clients.advanceUntil(held.release())
    assert.deepEqual(await keys('given-up'), [])
  })

  it('is kept while its session is renewed, and lost when that ends', async () => {
    const held = await clients.advanceUntil(take('kept'))
    let lost = ''
    void held.lost.then((reason) => (lost = reason))
    for (let passed = 0; passed < 300; passed++) await clients.advance(1_000)
    assert.equal(lost, '')
    const [session] = (await client.session.list()).value
    await client.session.destroy(session!.ID)
    matchSnapshot(await clients.advanceUntil(held.lost))
    await clients.advanceUntil(held.release())
  })

  it('counts as lost when the agent is gone for longer than it was told to bear', async () => {
    const held = await clients.advanceUntil(take('gone'))
    link.is = 'gone'
    const since = clients.node.now
    await clients.advanceUntil(held.lost)
    assert.ok(clients.node.now - since < 30_000)
    link.is = 'there'
    await clients.advanceUntil(held.release())
  })

  it('counts as lost when the agent says nothing for as long as a session lives', async () => {
    const held = await clients.advanceUntil(take('silent'))
    const since = clients.node.now
    link.is = 'silent'
    const reason = await clients.advanceUntil(held.lost)
    assertMentions(reason, 15)
    matchSnapshot(reason)
    assert.ok(clients.node.now - since <= 15_500, String(clients.node.now - since))
  })
})

describe('a client that waits for a lock', () => {
  async function waiter(limit: number, signal = new AbortController().signal) {
    const clients = new SimulatedClients()
    const link: ClientLink = { is: 'there' }
    const options = { prefix: 'job', limit, retries: 3, timing: clients.timing }
    const holder = () =>
      acquire(clients.client({ is: 'there' }), { ...options, name: 'holder', signal: new AbortController().signal })
    const held = await clients.advanceUntil(holder())
    if (limit > 1) await clients.advanceUntil(holder())
    const reasons: string[] = []
    const onFailure = ({ name }: Error) => void reasons.push(name)
    const client = clients.client(link)
    const { create } = client.session
    // The agent goes away as soon as it has made the first session.
    client.session.create = async (...words) => {
      const id = await create(...words)
      client.session.create = create
      link.is = 'gone'
      return id
    }
    const wait = () => acquire(client, { ...options, name: 'waiter', signal, onFailure })
    const pass = async (seconds: number) => {
      for (let passed = 0; passed < seconds; passed++) await clients.advance(1_000)
    }
    const sessions = () => clients.node.store.sessions().value.filter(({ name }) => name === 'waiter')
    return { clients, link, held, reasons, wait, pass, sessions }
  }

  for (const limit of [1, 2])
    for (const away of [6, 60])
      it(`of ${limit} gets it after its agent was away for ${away} s, and after its session was ended`, async () => {
        const { clients, link, held, reasons, wait, pass, sessions } = await waiter(limit)
        const waiting = wait()
        await pass(away)
        link.is = 'there'
        await pass(20)
        assert.equal(reasons[0], 'Unreachable')
        for (const { id } of sessions()) clients.node.apply({ type: 'session.destroy', id })
        await clients.advanceUntil(held.release())
        const lock = await clients.advanceUntil(waiting)
        assert.ok(lock.fencingToken > held.fencingToken)
        assert.equal(sessions().length, 1)
      })

  it('gives up at its timeout while the agent is away', async () => {
    const timeout = new AbortController()
    const { clients, wait, pass } = await waiter(1, timeout.signal)
    const waiting = wait()
    await pass(60)
    timeout.abort(new Error('enough'))
    await assert.rejects(clients.advanceUntil(waiting), /enough/)
  })

  it('gives up at once when it has never reached an agent', async () => {
    const { link, wait } = await waiter(1)
    link.is = 'gone'
    await assert.rejects(wait(), { name: 'Unreachable' })
  })
})

describe('a lock whose agents come and go', () => {
  for (const limit of [1, 2])
    it(`never has more than ${limit} who believe in it, with sessions that end as early as they may`, async () => {
      for (const seed of byEffort([1], [1, 2, 3, 4])) {
        const clients = new SimulatedClients()
        const random = new Random(seed)
        const { renewed } = clients
        let believing = 0
        let most = 0
        let acquired = 0
        const over = new AbortController()

        const contender = async (link: ClientLink) => {
          const client = clients.client(link)
          const options = { prefix: 'run', limit, name: 'run', retries: 3, signal: over.signal, timing: clients.timing }
          while (!over.signal.aborted) {
            try {
              const held = await acquire(client, options)
              acquired++
              most = Math.max(most, ++believing)
              await Promise.race([
                held.lost,
                clients.timing.pause(random.between(0, 40_000), over.signal).catch(() => {}),
              ])
              believing--
              await held.release()
            } catch {
              await clients.timing.pause(1_000, over.signal).catch(() => {})
            }
          }
        }

        const links = Array.from({ length: 4 }, () => ({ is: 'there' }) as ClientLink)
        const contenders = links.map(contender)
        for (let step = 0; step < 1_500; step++) {
          if (random.chance(0.02)) random.pick(links)!.is = random.pick(['there', 'there', 'gone', 'silent', 'deaf'])!
          await clients.advance(250)
          for (const { id } of clients.node.store.sessions().value) {
            if (!renewed.has(id)) renewed.set(id, clients.node.now)
            if (clients.node.now - renewed.get(id)! >= 15_000) clients.node.apply({ type: 'session.destroy', id })
          }
          // Without lock-delays: the lock must be safe by itself.
          const marks = clients.node.store.lockDelays().map(({ key, index }) => ({ key, index }))
          if (marks.length > 0) clients.node.apply({ type: 'locks.undelay', marks })
        }
        for (const link of links) link.is = 'there'
        over.abort()
        await clients.advanceUntil(Promise.all(contenders))
        assert.ok(acquired > 4, `seed ${seed}: only ${acquired} times`)
        assert.equal(most, limit, `seed ${seed}: ${most} holders at once`)
      }
    })
})
