import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { notAnsweredYetOutput } from './container-meta.ts'
import { describeCause } from './event-causes.ts'

describe('a stored cause', () => {
  it('is translated for display', () => {
    const stored = [
      ['service-registered', 'container web-1 (nginx) runs'],
      ['service-registered', "its agent's configuration defines it"],
      ['service-changed', 'it was www'],
      [
        'service-changed',
        'PUT /v1/catalog/register from 10.0.0.1; it was www; no tags any more; other named ports; new settings',
      ],
      ['service-deregistered', 'container web-1 does not offer it any more'],
      ['service-deregistered', 'its agent does not have it'],
      ['draining', 'container web-1 was told to stop, and has 10 s to finish'],
      ['draining', 'container web-1 was told to stop, and has all the time it wants to finish'],
      ['check-changed', notAnsweredYetOutput],
      ['member-joined', 'its agent answers at 10.0.0.2'],
      ['member-failed', 'no answer to host1; its 2 instances left DNS'],
      ['member-left', 'it had failed, and was forced to leave; 2 instances deregistered with it'],
      ['leader-elected', 'the former leader was no longer heard as the leader; elected in term 3'],
      ['leader-elected', 'host1 handed over; elected in term 3'],
      ['server-added', 'it votes once it has caught up'],
      ['lock-lost', 'session job ended: it was not renewed in time'],
      ['lock-lost', '3 more keys; session job ended: its check serfHealth failed'],
      ['token-created', 'without any policy'],
      ['policy-changed', 'it was ops, new rules, other datacenters'],
      ['policy-deleted', '2 tokens and 1 role had it'],
    ] as const
    const shown = stored.map(([kind, cause]) => describeCause(kind, cause))
    for (const [at, [, cause]] of stored.entries()) assert.notEqual(shown[at], cause)
    matchSnapshot(shown)
  })

  it('is unchanged if a user or a check wrote it', () => {
    const written = [
      ['maintenance', 'it was slow'],
      ['maintenance', 'its agent does not have it'],
      ['check-changed', 'no answer to ping'],
      ['service-deregistered', 'it was obsolete'],
      ['service-changed', 'it was slow; new port 81'],
      ['service-changed', 'no tags any more; new port 81'],
      ['lock-lost', 'session it was not renewed in time ended: host host1 left'],
      ['constructor', 'without any policy'],
    ] as const
    for (const [kind, cause] of written) assert.equal(describeCause(kind, cause), cause)
  })

  it("keeps a user's reason in front of the translated words", () => {
    assert.equal(describeCause('service-changed', 'it was wrong; it was www'), 'it was wrong; renamed from www')
    assert.equal(
      describeCause('member-left', 'it was sold; 1 instance deregistered with it'),
      'it was sold; 1 instance deregistered',
    )
  })
})
