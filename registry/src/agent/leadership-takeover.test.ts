import assert from 'node:assert/strict'
import type { Member } from '../model.ts'
import type { Replica } from '../replica/replica.ts'
import { LeadershipTakeover } from './leadership-takeover.ts'

/** Server `self` among three that vote. `builds`: what each tells about its build. */
function trial(self: string, builds: Record<string, string | undefined>) {
  const status = {
    role: 'follower',
    leader: 'a',
    configuration: { servers: ['a', 'b', 'c'].map((id) => ({ id, voter: true })) },
  }
  const taken: number[] = []
  let now = 0
  const replica = {
    status,
    takeOverLeadership: () => {
      taken.push(now)
      return true
    },
  } as unknown as Replica
  const members = Object.entries(builds).map(([id, build]) => {
    return { name: id, status: 'alive', tags: { id, ...(build !== undefined && { rollcall: build }) } }
  }) as unknown as Member[]
  const takeover = new LeadershipTakeover({ self, replica, members: () => members })
  const pass = (millis: number) => {
    for (const end = now + millis; now < end;) {
      now += 100
      takeover.tick(now)
    }
  }
  return { status, members, taken, pass }
}

describe('the leadership of a server that does not hand it over', () => {
  it('is taken over by a server that has followed it for a moment, once a minute at most', () => {
    const { status, taken, pass } = trial('b', { a: undefined, b: '0.2.0', c: undefined })
    pass(400)
    assert.deepEqual(taken, [])
    pass(1000)
    assert.deepEqual(taken, [600])
    status.leader = 'b'
    pass(1000)
    status.leader = 'a'
    pass(58_000)
    assert.equal(taken.length, 1)
    pass(2000)
    assert.equal(taken.length, 2)
  })

  it('is taken over by one server only, which votes and is alive', () => {
    const builds = { a: undefined, b: '0.2.0', c: '0.2.0' }
    const second = trial('c', builds)
    second.pass(1000)
    assert.deepEqual(second.taken, [])
    second.members[1]!.status = 'failed'
    second.pass(1000)
    assert.equal(second.taken.length, 1)
    const learner = trial('b', builds)
    learner.status.configuration.servers[1]!.voter = false
    learner.pass(1000)
    assert.deepEqual(learner.taken, [])
  })

  it('is left to a server that hands it over, and to one that is not known to be alive', () => {
    const present = trial('b', { a: '0.2.0', b: '0.2.0', c: undefined })
    const unknown = trial('b', { b: '0.2.0', c: undefined })
    for (const { pass, taken } of [present, unknown]) {
      pass(5000)
      assert.deepEqual(taken, [])
    }
  })
})
