import assert from 'node:assert/strict'
import { mentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import {
  AclNotFound,
  BadRequest,
  Busy,
  LeadershipLost,
  NoLeader,
  NotLeader,
  PermissionDenied,
  Refused,
  Stopped,
  TooLarge,
  Unanswered,
  Unreachable,
} from '../../errors.ts'
import { firstFormat, minimumFormat } from '../../format-versions.ts'
import type { Io } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import type { Address, Index } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import { type Command, decodeCommand, encodeCommand } from '../../store/command.ts'
import type { WriteId } from '../../store/write-deduplication.ts'
import { Deadlines } from '../deadlines.ts'
import { Forward } from './forward.ts'
import type { Replication } from './replication.ts'
import type { RpcChannel } from './rpc-channel.ts'

const there: Address = { host: '10.0.0.2', port: 8300 }
const put: Command = { type: 'kv.set', key: 'color', value: Buffer.alloc(0), flags: '0' }

/** An agent that forwards to `there` or, leading, writes to its own log. */
function trial(
  answers: {
    ask?: () => Promise<unknown>
    propose?: (data: Uint8Array) => Promise<unknown>
    authorize?: (token: string) => void
    readIndex?: () => Index
  } = {},
) {
  const deadlines = new Deadlines()
  const asked: string[] = []
  /** The write ids of the writes that were sent. */
  const sent: (WriteId | undefined)[] = []
  const abandoned: Address[] = []
  let now = 0
  const subscribers = new Set<() => void>()
  const replication = {
    applied: 0 as Index,
    isLeader: answers.propose !== undefined,
    leaderAddress: there as Address | undefined,
    cluster: 'c',
    waitApplied: () => new Promise<void>(() => {}),
    subscribe: (subscriber: () => void) => {
      subscribers.add(subscriber)
      return () => subscribers.delete(subscriber)
    },
  }
  const rpc = {
    requestLeader: (_to: Address, method: string, request: { data?: Uint8Array; tokenKey?: string }) => {
      asked.push([method, ...(request.tokenKey === undefined ? [] : [request.tokenKey])].join(' '))
      if (request.data !== undefined) sent.push(decodeCommand(request.data).from)
      return (answers.ask ?? (() => Promise.reject(new Unreachable('refused'))))()
    },
    abandonLeader: (to: Address) => abandoned.push(to),
  }
  const store = { level: minimumFormat }
  const forward = new Forward({
    io: { clock: { now: () => now, wall: () => 0 }, random: new Random(1) } as unknown as Io,
    deadlines,
    rpc: rpc as unknown as RpcChannel,
    store,
    authorize: (_command, token) => answers.authorize?.(token),
    replication: replication as unknown as Replication,
    replica: {
      status: { role: 'leader' },
      propose: answers.propose,
      leaseIndex: () => undefined,
      readIndex: async () => answers.readIndex?.() ?? 0,
    } as unknown as Replica,
    holdTimeout: 7000,
  })
  /** Lets promises settle, then passes time in steps of a tick. */
  const pass = async (millis: number) => {
    for (let end = now + millis; now < end;) {
      for (let turn = 0; turn < 20; turn++) await Promise.resolve()
      now += 100
      deadlines.tick(now)
    }
    for (let turn = 0; turn < 20; turn++) await Promise.resolve()
  }
  return {
    forward,
    store,
    replication,
    deadlines,
    asked,
    sent,
    abandoned,
    pass,
    changed: () => {
      for (const notify of [...subscribers]) notify()
    },
  }
}

describe('forwarding', () => {
  it("lets a new leader apply its predecessor's entries before it refuses a token", async () => {
    let hasToken = false
    const { forward, replication } = trial({
      propose: async () => ({ index: 0, result: { value: true } }),
      authorize: () => {
        if (!hasToken) throw new AclNotFound()
      },
      readIndex: () => 5,
    })
    replication.waitApplied = async () => {
      hasToken = true
    }
    assert.equal((await forward.write(put, 'key')).value, true)
  })

  it('rejects invalid commands before they get into the log', async () => {
    const proposed: Uint8Array[] = []
    const { forward } = trial({
      propose: async (data) => {
        proposed.push(data)
        return { index: 1, result: { value: true } }
      },
    })
    const unknown = encodeCommand({ type: 'kv.burn' } as never)
    await assert.rejects(forward.proposeAsLeader(new Uint8Array([1, 2, 3])), BadRequest)
    await assert.rejects(forward.proposeAsLeader(unknown), BadRequest)
    const huge = encodeCommand({ type: 'kv.set', key: 'k', value: Buffer.alloc(4_200_000), flags: '0' })
    await assert.rejects(forward.proposeAsLeader(huge), TooLarge)
    assert.deepEqual(proposed, [])
    assert.deepEqual(await forward.proposeAsLeader(encodeCommand(put)), { index: 1, result: { value: true } })
  })

  it('as the leader, holds back every other command until the level has risen to the minimum', async () => {
    const proposed: string[] = []
    const raised = Promise.withResolvers<void>()
    const { forward, replication, store } = trial({
      propose: async (data) => ({ index: proposed.push(decodeCommand(data).type), result: { value: true } }),
    })
    store.level = firstFormat
    replication.waitApplied = () => raised.promise
    const waiting = forward.proposeOwn(put)
    await forward.proposeOwn({ type: 'level.set', level: minimumFormat })
    assert.deepEqual(proposed, ['level.set'])
    store.level = minimumFormat
    raised.resolve()
    await waiting
    assert.deepEqual(proposed, ['level.set', 'kv.set'])
  })

  it('as the leader, gives a command up if the level stays below the minimum', async () => {
    const { forward, store, pass } = trial({ propose: () => assert.fail('proposed') })
    store.level = minimumFormat - 1
    await Promise.all([assert.rejects(forward.proposeOwn(put), NotLeader), pass(8000)])
  })

  it('sends no write to the leader of a cluster below the minimum level', async () => {
    const { forward, store, asked, pass } = trial({ ask: async () => ({ index: 0 }) })
    store.level = minimumFormat - 1
    const isRefusal = (error: unknown) => error instanceof Refused && mentions(error, 8, 9) && matchSnapshot(error)
    await Promise.all([assert.rejects(forward.write(put), isRefusal), pass(8000)])
    assert.deepEqual(asked, ['read'])
  })

  it('takes the longest value that can be configured', async () => {
    const { forward, replication } = trial({ propose: async () => ({ index: 1, result: { value: true } }) })
    replication.applied = 1
    const longest: Command = { ...put, value: Buffer.alloc(3 * 1024 * 1024) }
    assert.deepEqual(await forward.write(longest), { index: 1, value: true })
  })

  it('returns the whole result of a transaction', async () => {
    const pair = { key: 'a', value: Buffer.from('a'), flags: '0', lockIndex: 0, createIndex: 1, modifyIndex: 1 }
    const read = { value: true, results: [{ type: 'kv', pair }] }
    const readAtLevel1 = { value: true, results: [{ type: 'kv', pair: { ...pair, value: 'YQ==' } }] }
    const failed = { value: false, errors: [{ operation: 0, what: 'no' }] }
    for (const [sent, result] of [
      [readAtLevel1, read],
      [read, read],
      [failed, failed],
    ]) {
      const { forward, replication } = trial({ ask: async () => ({ index: 1, result: sent }) })
      replication.applied = 1
      assert.deepEqual(await forward.write({ type: 'txn', operations: [] }), { index: 1, ...result })
    }
  })

  it('the leader asks what the token of a client may do, and none for its own duties', async () => {
    const authorize = (token: string) => {
      if (token !== 'good') throw new PermissionDenied()
    }
    const leading = trial({ propose: async () => ({ index: 0, result: { value: true } }), authorize })
    const data = encodeCommand(put)
    await assert.rejects(leading.forward.write(put), PermissionDenied)
    await assert.rejects(leading.forward.proposeForwarded({ data }), PermissionDenied)
    await leading.forward.write(put, 'good')
    await leading.forward.proposeForwarded({ data, tokenKey: 'good' })
    await leading.forward.proposeOwn(put)
    const following = trial({ ask: async () => ({ index: 0, result: { value: true } }) })
    await following.forward.write(put, 'good')
    await following.forward.write(put)
    assert.deepEqual(following.asked, ['write good', 'write'])
  })

  it('a write that was certainly not received is retried until the hold timeout', async () => {
    const { forward, asked, pass } = trial()
    const rejected = assert.rejects(forward.write(put), NoLeader)
    await pass(7200)
    await rejected
    assert.ok(asked.length > 50, `${asked.length}`)
  })

  it('a write is sent again as soon as another leader is known', async () => {
    let turn = 0
    const { forward, replication, changed, asked, pass } = trial({
      ask: () =>
        ++turn < 2 ? Promise.reject(new NotLeader()) : Promise.resolve({ index: 0, result: { value: true } }),
    })
    const written = forward.write(put)
    await pass(0)
    changed()
    await pass(0)
    assert.equal(asked.length, 1, 'the same leader is not asked again at once')
    replication.leaderAddress = { host: '10.0.0.3', port: 8300 }
    changed()
    assert.deepEqual(await written, { index: 0, value: true })
  })

  it('without a leader, ends soon when the agent is about to stop', async () => {
    const { forward, pass } = trial({ ask: () => Promise.reject(new NotLeader()) })
    const ended = [forward.write(put), forward.waitUntilFresh(false)].map((each) => assert.rejects(each, Stopped))
    await pass(1000)
    forward.endRetries()
    await pass(700)
    await Promise.all(ended)
  })

  it('a write without a reply is sent again with the same sequence number, until one copy is answered', async () => {
    let turn = 0
    const { forward, sent, pass } = trial({
      ask: () =>
        ++turn < 3 ? Promise.reject(new Unanswered('silence')) : Promise.resolve({ index: 0, result: { value: true } }),
    })
    const written = forward.write(put)
    await pass(300)
    assert.deepEqual(await written, { index: 0, value: true })
    const [origin] = sent[0] ?? []
    assert.deepEqual(sent, [
      [origin, 1, 0],
      [origin, 1, 0],
      [origin, 1, 0],
    ])
    // An answered write need not be remembered any more.
    await forward.write(put)
    assert.deepEqual(sent[3], [origin, 2, 1])
  })

  it('a write with an unknown outcome is not reported as refused when the next leader refuses it', async () => {
    for (const refusal of [new Refused('the disk is full'), new Busy('too much is waiting')]) {
      let turn = 0
      const { forward, pass } = trial({
        ask: () => Promise.reject(++turn === 1 ? new Unanswered('silence') : refusal),
      })
      const rejected = assert.rejects(forward.write(put), (error) => {
        return error instanceof LeadershipLost && error.message.includes(refusal.message)
      })
      await pass(500)
      await rejected
      await assert.rejects(forward.write(put), refusal)
    }
  })

  it('a write with an unknown outcome is reported as such after the timeout, and is never applied later', async () => {
    let answer: () => Promise<unknown> = () => Promise.reject(new Unanswered('silence'))
    const { forward, sent, pass } = trial({ ask: () => answer() })
    const rejected = assert.rejects(forward.write(put), LeadershipLost)
    await pass(1000)
    answer = () => Promise.reject(new Unreachable('refused'))
    await pass(6200)
    await rejected
    answer = () => Promise.resolve({ index: 0, result: { value: true } })
    await forward.write(put)
    assert.deepEqual(sent.at(-1)?.slice(1), [2, 1])
  })

  it('a pending write keeps the results of later numbers in the store, not of earlier ones', async () => {
    const settle: (() => void)[] = []
    const { forward, sent } = trial({
      ask: () => new Promise((resolve) => settle.push(() => resolve({ index: 0, result: { value: true } }))),
    })
    const writes = [forward.write(put), forward.write(put)]
    settle[1]?.()
    await writes[1]
    writes.push(forward.write(put))
    assert.deepEqual(
      sent.map((from) => from?.slice(1)),
      [
        [1, 0],
        [2, 0],
        [3, 0],
      ],
    )
    for (const each of settle) each()
    await Promise.all(writes)
    writes.push(forward.write(put))
    assert.deepEqual(sent.at(-1)?.slice(1), [4, 3])
    settle.at(-1)?.()
    await Promise.all(writes)
  })

  it('a read is retried whatever happened to the request', async () => {
    let turn = 0
    const { forward, replication, pass } = trial({
      ask: () => (++turn < 3 ? Promise.reject(new Unanswered('silence')) : Promise.resolve({ index: 5 })),
    })
    replication.applied = 5
    const read = forward.waitUntilFresh(true)
    await pass(300)
    await read
    assert.equal(turn, 3)
  })

  it('reads share a request to the leader that begins after they arrived', async () => {
    const settle: (() => void)[] = []
    const { forward, asked, pass } = trial({
      ask: () => new Promise((resolve) => settle.push(() => resolve({ index: 0 }))),
    })
    const first = forward.waitUntilFresh(true)
    await pass(100)
    const later = [forward.waitUntilFresh(true), forward.waitUntilFresh(true)]
    await pass(100)
    assert.equal(asked.length, 1, 'the later ones wait for a round of their own')
    settle[0]?.()
    await first
    await pass(100)
    assert.equal(asked.length, 2)
    settle[1]?.()
    await Promise.all(later)
  })

  it('a read that arrives during a failing request has the same timeout as the others', async () => {
    const { forward, pass } = trial()
    const first = assert.rejects(forward.waitUntilFresh(true), NoLeader)
    await pass(5000)
    let failed = false
    const second = forward.waitUntilFresh(true).catch(() => {
      failed = true
    })
    await pass(7300)
    assert.ok(failed)
    await Promise.all([first, second])
  })

  it('ends at once when the agent stops, whatever it waits for', async () => {
    const { forward, deadlines, replication, pass } = trial({ ask: () => Promise.reject(new NotLeader()) })
    const waiting = [forward.write(put), forward.waitUntilFresh(false), forward.waitUntilFresh(true)]
    const ended = waiting.map((each) => assert.rejects(each, Stopped))
    replication.leaderAddress = undefined
    await pass(200)
    deadlines.stop()
    await Promise.all(ended)
  })

  it('a write under way when the agent stops has an unknown outcome, and a stopping leader is no final answer', async () => {
    const { forward, deadlines, pass } = trial({ ask: () => Promise.reject(new Stopped('this server is stopping')) })
    const rejected = assert.rejects(forward.write(put), LeadershipLost)
    await pass(500)
    deadlines.stop()
    await rejected
  })

  it('its error messages say what to do', async () => {
    const said = async (promise: Promise<unknown>): Promise<string> => {
      const error = await promise.then(() => undefined).catch((caught: Error) => caught)
      return error?.message ?? 'nothing'
    }
    const silent = trial({ ask: () => Promise.reject(new Unanswered('no answer')) })
    const unknown = said(silent.forward.write(put))
    await silent.pass(7500)
    matchSnapshot(await unknown)
    const behind = trial({ ask: async () => ({ index: 12 }) })
    const late = said(behind.forward.waitUntilFresh(true))
    await behind.pass(7500)
    matchSnapshot(await late)
    const stopping = trial()
    const stopped = said(stopping.forward.write(put))
    stopping.deadlines.stop()
    await stopping.pass(200)
    matchSnapshot(await stopped)
  })

  it('says that the leader is to be upgraded when its build does not know a request', async () => {
    const ask = () => Promise.reject(new BadRequest('unknown request "transferLeadership" [unknown-request]'))
    const { forward } = trial({ ask })
    await assert.rejects(
      forward.requestLeader('transferLeadership', {}, async () => {}),
      (error) => error instanceof Refused && matchSnapshot(error),
    )
  })

  it('requests to a former leader are abandoned when the leader changes', async () => {
    const { replication, abandoned, changed } = trial()
    changed()
    assert.deepEqual(abandoned, [])
    replication.leaderAddress = { host: '10.0.0.3', port: 8300 }
    changed()
    assert.deepEqual(abandoned, [there])
  })
})
