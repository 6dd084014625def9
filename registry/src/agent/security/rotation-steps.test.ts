import assert from 'node:assert/strict'
import type { RotationPhase } from '../../api/plugin/rotation.ts'
import type { Member, MemberStatus } from '../../model.ts'
import type { Rotation } from '../../store/secret-rotation.ts'
import { replacesTokens, rotationRefusal, rotationStatus, rotationStep } from './rotation-steps.ts'

const step = (number: number, phase: RotationPhase) => rotationStep({ number, phase })
const tagsOf = (id: string, reached: number) => ({ id, ...(reached > 0 && { rotation: String(reached) }) })
const member = (name: string, status: MemberStatus, reached: number) =>
  ({ name, status, tags: tagsOf(name, reached) }) as unknown as Member
const secondRotation = (phase: RotationPhase, ...names: string[]): Rotation => ({
  number: 2,
  phase,
  members: names.map((name) => ({ id: name, name })),
  tokensSince: 0,
})

describe('the steps of a rotation', () => {
  it("replace a host's tokens once, also if the host has skipped steps", () => {
    assert.equal(replacesTokens(0, step(1, 'trusting')), false)
    assert.equal(replacesTokens(step(1, 'trusting'), step(1, 'switching')), true)
    assert.equal(replacesTokens(step(1, 'switching'), step(2, 'trusting')), false)
    assert.equal(replacesTokens(step(1, 'idle'), step(2, 'switched')), true)
  })

  it("admit the members of the rotation's beginning and hosts that have joined since, but no former host", () => {
    const isAdmitted = (id: string, reached: number) =>
      rotationRefusal('host1', tagsOf(id, reached), secondRotation('trusting', 'member')) === undefined
    assert.equal(isAdmitted('member', step(1, 'idle')), true)
    assert.equal(isAdmitted('new', step(2, 'trusting')), true)
    assert.equal(isAdmitted('former', step(1, 'idle')), false)
    assert.equal(isAdmitted('former', 0), false)
  })

  it('wait for members that are behind or unknown to gossip, but not for one that failed after it had followed', () => {
    const rotation = secondRotation('switching', 'followed', 'behind', 'unheard')
    const members = [
      member('followed', 'failed', step(2, 'switching')),
      member('behind', 'alive', step(2, 'trusting')),
      member('new', 'failed', step(2, 'trusting')),
      member('former', 'left', 0),
    ]
    const { Waiting } = rotationStatus({ stage: 5, target: 5, authority: { certificate: '' }, rotation }, members)
    assert.deepEqual(
      Waiting.map(({ Node }) => Node),
      ['behind', 'new', 'unheard'],
    )
  })
})
