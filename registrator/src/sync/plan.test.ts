import assert from 'node:assert/strict'
import type { AgentServiceShape, CheckShape } from 'registry/client'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { DesiredService } from '../services/desired-services.ts'
import type { DockerCheckResult } from '../services/docker-check.ts'
import { ownerMeta } from '../services/owner.ts'
import { plan } from './plan.ts'

const owner = { id: 'host1', engine: 'ENGINE' }
const options = { owner, adopt: undefined }

function desired(id: string, more: Partial<DesiredService> = {}): DesiredService {
  return {
    ID: id,
    Name: 'web',
    Address: '10.0.77.22',
    Port: 8000,
    Tags: ['a', 'b'],
    Meta: ownerMeta(owner, 'c1'),
    EnableTagOverride: false,
    Checks: [],
    ...more,
  }
}

/** The agent's response for a service after its registration. */
function actual({ ID, Name, Address, Port, Tags, Meta, EnableTagOverride }: DesiredService): AgentServiceShape {
  return {
    ID,
    Service: Name,
    Tags,
    Meta,
    Port: Port ?? 0,
    Address: Address ?? '',
    Weights: { Passing: 1, Warning: 1 },
    EnableTagOverride: EnableTagOverride ?? false,
  }
}

function check(id: string, serviceId: string): CheckShape {
  return {
    Node: 'host1',
    CheckID: id,
    Name: '',
    Status: 'passing',
    Notes: '',
    Output: '',
    ServiceID: serviceId,
    ServiceName: 'web',
    Type: 'tcp',
  }
}

const wanted = (services: DesiredService[], retained: string[] = []) => ({
  services,
  retained: new Set(retained),
  dockerChecks: new Map<string, DockerCheckResult>(),
})

describe('plan', () => {
  it('is empty when the agent has what is desired, in whatever order the tags are', () => {
    const service = desired('s')
    const { steps } = plan(wanted([service]), { s: { ...actual(service), Tags: ['b', 'a'] } }, {}, options)
    assert.deepEqual(steps, [])
  })

  it('does not register a service of an earlier release again for the address tag, which would end its maintenance', () => {
    const service = desired('s', { Tags: ['traefik.enable=true', 'rollcall.address=10.0.77.22:8000'] })
    const { steps } = plan(wanted([service]), { s: { ...actual(service), Tags: ['traefik.enable=true'] } }, {}, options)
    assert.deepEqual(steps, [])
  })

  it('registers again what differs in anything a registration says', () => {
    const service = desired('s', { Checks: [{ CheckID: 'service:s', TCP: '10.0.77.22:8000', Interval: '10s' }] })
    const checks = { 'service:s': check('service:s', 's') }
    assert.deepEqual(plan(wanted([service]), { s: actual(service) }, checks, options).steps, [])
    const differing: Partial<AgentServiceShape>[] = [
      { Service: 'other' },
      { Port: 1 },
      { Address: '' },
      { Tags: ['a'] },
      { Tags: null },
      { EnableTagOverride: true },
      { Meta: { ...service.Meta, region: 'eu' } },
      { Meta: ownerMeta(owner, 'c2') },
    ]
    for (const difference of differing) {
      const { steps } = plan(wanted([service]), { s: { ...actual(service), ...difference } }, checks, options)
      const { reason } = (steps[0] ?? {}) as { reason?: string }
      assert.deepEqual(steps, [{ kind: 'register', service, reason }])
      matchSnapshot(reason)
    }
    assert.equal(plan(wanted([service]), { s: actual(service) }, {}, options).steps.length, 1, 'its check is gone')
  })

  it('checks that others attached are none of its business', () => {
    const service = desired('s')
    const checks = { extra: check('extra', 's'), _service_maintenance: check('_service_maintenance:s', 's') }
    assert.deepEqual(plan(wanted([service]), { s: actual(service) }, checks, options).steps, [])
  })

  it('tags that may be overridden are not compared', () => {
    const service = desired('s', { EnableTagOverride: true })
    assert.deepEqual(plan(wanted([service]), { s: { ...actual(service), Tags: ['edited'] } }, {}, options).steps, [])
  })

  it('removes its own that nobody wants, but not those of a kept container', () => {
    const gone = desired('gone')
    const kept = desired('kept', { Meta: ownerMeta(owner, 'c9') })
    const services = { gone: actual(gone), retained: actual(kept) }
    const { steps } = plan(wanted([], ['c9']), services, {}, options)
    const { reason } = (steps[0] ?? {}) as { reason?: string }
    assert.deepEqual(steps, [{ kind: 'deregister', id: 'gone', name: 'web', reason }])
    matchSnapshot(reason)
  })

  it('registers before it removes', () => {
    const { steps } = plan(wanted([desired('new')]), { old: actual(desired('old')) }, {}, options)
    assert.deepEqual(
      steps.map((step) => step.kind),
      ['register', 'deregister'],
    )
  })

  it("an id of somebody else's is named and left", () => {
    const foreign = { ...actual(desired('s')), Meta: { 'registrator-id': 'host2' } }
    assert.deepEqual(plan(wanted([desired('s')]), { s: foreign }, {}, options), {
      steps: [],
      conflicts: [desired('s')],
    })
  })

  it('is not fooled by an id that is a word of the language', () => {
    const service = desired('constructor')
    assert.equal(plan(wanted([service]), {}, {}, options).steps.length, 1)
    assert.deepEqual(plan(wanted([service]), { constructor: actual(service) }, {}, options).steps, [])
  })
})
