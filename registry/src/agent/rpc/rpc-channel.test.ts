import assert from 'node:assert/strict'
import { mentions } from '../../../../test/mentions.ts'
import { BadRequest, NotLeader, Refused, Stopped, Unanswered, Unreachable } from '../../errors.ts'
import type { Io, Reply } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import type { Address } from '../../model.ts'
import { Deadlines } from '../deadlines.ts'
import { RpcChannel } from './rpc-channel.ts'

interface Sent {
  bytes: Uint8Array
  onFailed: (reason: Error) => void
}

function agent(seed: number) {
  const sent: Sent[] = []
  const deadlines = new Deadlines()
  const clock = { now: () => 0, wall: () => 0 }
  let lose = (_to: Address, _reason: Error) => {}
  const network = {
    frame: (_channel: string, _to: Address, bytes: Uint8Array, onFailed: (reason: Error) => void) =>
      sent.push({ bytes, onFailed }),
    onLost: (_channel: string, receive: (to: Address, reason: Error) => void) => {
      lose = receive
    },
  }
  const io = { clock, network, random: new Random(seed), log: () => {} } as unknown as Io
  const rpc = new RpcChannel(io, deadlines)
  return { rpc, sent, deadlines, lose: (to: Address) => lose(to, new Error('the connection was closed')) }
}
const there: Address = { host: '10.0.0.2', port: 8300 }

/** Carries the first request of `asking` to `answering` and the reply back. */
async function deliver(asking: ReturnType<typeof agent>, answering: ReturnType<typeof agent>): Promise<void> {
  const { bytes } = asking.sent.shift() as Sent
  await new Promise<void>((resolve) => {
    const reply: Reply = (answer) => {
      asking.rpc.receive(answer, () => {})
      resolve()
    }
    answering.rpc.receive(bytes, reply)
  })
}

describe('requests between agents', () => {
  it('a request is answered on its own connection', async () => {
    const [a, b] = [agent(1), agent(2)]
    b.rpc.register('double', (body) => (body as number) * 2)
    const answer = a.rpc.request(there, 'double', 21, 1000)
    await deliver(a, b)
    assert.equal(await answer, 42)
  })

  it('requests fail when their connection is lost', async () => {
    const a = agent(1)
    const asked = a.rpc.request(there, 'double', 21, 1000)
    const elsewhere = a.rpc.request({ ...there, port: 8301 }, 'double', 21, 1000)
    a.lose(there)
    await assert.rejects(asked, (error) => error instanceof Unanswered)
    assert.equal(await Promise.race([elsewhere.catch(() => 'lost'), Promise.resolve('waits')]), 'waits')
    a.rpc.stop()
  })

  it('a packed reply is sent as it is', async () => {
    const [a, b] = [agent(1), agent(2)]
    const packed = b.rpc.pack({ entries: [1, 2, 3] })
    b.rpc.register('follow', () => packed)
    const answer = a.rpc.request(there, 'follow', null, 1000)
    await deliver(a, b)
    assert.deepEqual(await answer, { entries: [1, 2, 3] })
  })

  it('errors of the other agent arrive with their class', async () => {
    const [a, b] = [agent(1), agent(2)]
    b.rpc.register('refuse', () => {
      throw new Refused('the state said no')
    })
    b.rpc.register('lead', () => {
      throw new NotLeader('10.0.0.3')
    })
    const refused = a.rpc.request(there, 'refuse', null, 1000)
    await Promise.all([deliver(a, b), assert.rejects(refused, (error) => error instanceof Refused)])
    const elsewhere = a.rpc.request(there, 'lead', null, 1000)
    await Promise.all([deliver(a, b), assert.rejects(elsewhere, (error) => error instanceof NotLeader)])
    const unknown = a.rpc.request(there, 'what', null, 1000)
    await Promise.all([deliver(a, b), assert.rejects(unknown, (error) => error instanceof BadRequest)])
  })

  it('the names of errors are those of released versions, which run in the same cluster', async () => {
    const names = [
      ...[
        'BadRequest',
        'NotFound',
        'TooLarge',
        'Refused',
        'MajorityUnheard',
        'NoLeader',
        'NotLeader',
        'LeadershipLost',
      ],
      ...['Busy', 'Stopped', 'NoPath', 'DatacenterLost', 'Unreachable'],
    ]
    for (const name of names) {
      const [a, b] = [agent(1), agent(2)]
      b.rpc.register('fail', () => {
        throw Object.assign(new Error('no'), { name })
      })
      const answer = a.rpc.request(there, 'fail', null, 1000)
      await Promise.all([deliver(a, b), assert.rejects(answer, { name })])
    }
  })

  it('a timeout is Unanswered: the other agent may have acted', async () => {
    const a = agent(1)
    const answer = a.rpc.request(there, 'x', null, 1000)
    a.deadlines.tick(1000)
    await assert.rejects(answer, (error) => error instanceof Unanswered && mentions(error, 1000))
  })

  it('a refused connection is Unreachable: the other agent certainly did not act', async () => {
    const a = agent(1)
    const refused = a.rpc.request(there, 'x', null, 1000)
    a.sent[0]?.onFailed(Object.assign(new Error('connect refused'), { code: 'ECONNREFUSED' }))
    await assert.rejects(refused, (error) => error instanceof Unreachable)
    const broken = a.rpc.request(there, 'x', null, 1000)
    a.sent[1]?.onFailed(Object.assign(new Error('reset'), { code: 'ECONNRESET' }))
    await assert.rejects(broken, (error) => error instanceof Unanswered)
  })

  it('a reply to the process before a restart is ignored', async () => {
    const [former, b] = [agent(1), agent(3)]
    b.rpc.register('name', (body) => body)
    void former.rpc.request(there, 'name', 'former', 1000).catch(() => {})
    const replies: Uint8Array[] = []
    await new Promise<void>((resolve) => {
      b.rpc.receive((former.sent[0] as Sent).bytes, (bytes) => {
        replies.push(bytes)
        resolve()
      })
    })
    const now = agent(2)
    const answer = now.rpc.request(there, 'name', 'now', 1000)
    now.rpc.receive(replies[0] as Uint8Array, () => {})
    await deliver(now, b)
    assert.equal(await answer, 'now')
  })

  it('malformed frames are dropped', () => {
    const a = agent(1)
    for (const bytes of [[], [2], [2, 0, 0, 0, 1], [2, 0, 0, 0, 1, 0xc1], [3, 0, 0, 0, 1, 0x05]]) {
      a.rpc.receive(new Uint8Array(bytes), () => assert.fail('answered nonsense'))
    }
  })

  it('pending requests fail when the agent stops', async () => {
    const a = agent(1)
    const answer = a.rpc.request(there, 'x', null, 1000)
    a.rpc.stop()
    await assert.rejects(answer, (error) => error instanceof Stopped)
    await assert.rejects(a.rpc.request(there, 'x', null, 1000), (error) => error instanceof Stopped)
  })

  it('neither a reply that is too long for a frame nor a frame of an unknown kind does harm', async () => {
    const [a, b] = [agent(1), agent(2)]
    b.rpc.register('all', () => new Uint8Array(100))
    const asked = assert.rejects(a.rpc.request(there, 'all', null, 1000), /too long/)
    const { bytes } = a.sent.shift() as Sent
    await new Promise<void>((resolve) => {
      b.rpc.receive(bytes, (answer) => {
        if (answer.length > 100) throw new RangeError('too long')
        a.rpc.receive(answer, () => {})
        resolve()
      })
    })
    await asked
    const strange = bytes.slice()
    strange[0] = 9
    b.rpc.receive(strange, () => assert.fail('answered'))
  })

  it('an abandoned request may still be answered, or refused, for a moment', async () => {
    const [a, b] = [agent(1), agent(2)]
    b.rpc.register('double', (body) => (body as number) * 2)
    const answered = a.rpc.requestLeader(there, 'double', 21, 1000)
    a.rpc.abandonLeader(there, 'the leader changed')
    await deliver(a, b)
    assert.equal(await answered, 42)

    const refused = assert.rejects(a.rpc.requestLeader(there, 'double', 21, 1000), Unreachable)
    a.rpc.abandonLeader(there, 'the leader changed')
    a.sent.shift()?.onFailed(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }))
    await refused

    const silent = assert.rejects(a.rpc.requestLeader(there, 'double', 21, 1000), /the leader changed/)
    a.rpc.abandonLeader(there, 'the leader changed')
    const later = a.rpc.requestLeader(there, 'double', 1, 1000)
    a.deadlines.tick(200)
    await silent
    a.sent.shift()
    await deliver(a, b)
    assert.equal(await later, 2, 'what was asked afterwards is not meant')

    const another = a.rpc.request(there, 'double', 4, 1000)
    a.rpc.abandonLeader(there, 'the leader changed')
    a.deadlines.tick(200)
    await deliver(a, b)
    assert.equal(await another, 8, 'nor what it was not asked as the leader')
  })
})

describe('an agent whose certificate has ended', () => {
  it('may ask for its successor and for nothing else', async () => {
    const [client, server] = [agent(1), agent(2)]
    const ask = (method: string) => {
      server.rpc.register(method, () => 'served')
      const answer = client.rpc.request(there, method, null, 1000)
      const reply: Reply = (bytes) => client.rpc.receive(bytes, () => {})
      server.rpc.receive(client.sent.at(-1)!.bytes, reply, { role: 'client', node: 'c1', hasEnded: true })
      return answer
    }
    assert.equal(await ask('successor'), 'served')
    for (const method of ['follow', 'write', 'identity']) await assert.rejects(ask(method), Refused)
  })
})
