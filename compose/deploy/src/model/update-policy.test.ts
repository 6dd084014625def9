import assert from 'node:assert/strict'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { assertMentions, mentioning } from '../../../../test/mentions.ts'
import { mayRollBack, updatePolicies } from './update-policy.ts'

const policiesOf = (services: Record<string, ComposeService>, isRolling = true, anonymousVolumes: string[] = []) =>
  updatePolicies({ project: { name: 'shop', services }, directory: '/srv/shop', isRolling, anonymousVolumes })
const volume = { type: 'volume', source: 'data', target: '/data' }
const afterMigration = { migrate: { condition: 'service_completed_successfully' } }

describe('the update policy', () => {
  it('covers only the services that ask for it, unless ROLLCALL_ROLLING is set', () => {
    const services = {
      web: { deploy: { update_config: { order: 'start-first' } }, depends_on: afterMigration },
      worker: {},
      migrate: {},
      backup: { labels: { 'rollcall.job': 'true' } },
      report: { labels: { 'rollcall.job': ' True' } },
    }
    assert.deepEqual(Object.keys(policiesOf(services, false)), ['web'])
    assert.deepEqual(Object.keys(policiesOf(services)), ['web', 'worker'])
  })

  it('lets no containers share their data because x-rollcall has only the key rolling', () => {
    const services = { db: { volumes: [volume], deploy: { update_config: { order: 'start-first' } } } }
    const orderWith = (settings: object) => {
      const project = { name: 'shop', services, 'x-rollcall': settings }
      return updatePolicies({ project, directory: '/srv/shop', isRolling: true, anonymousVolumes: [] }).db?.order
    }
    assert.equal(orderWith({ rolling: true }), 'stop-first')
    assert.equal(orderWith({ rolling: true, failover: true }), 'start-first')
    assert.equal(orderWith({}), 'start-first')
  })

  it('reads the pace', () => {
    const { web } = policiesOf({
      web: { deploy: { update_config: { parallelism: 0, delay: '1m30s', monitor: '0s' } } },
    })
    assert.deepEqual([web?.parallelism, web?.delay, web?.monitor], [Infinity, 90_000, 0])
  })

  it('lets a service run twice with a container name, a random port and read-only mounts', () => {
    const volumes = [
      { ...volume, read_only: true },
      { type: 'bind', source: '/var/run/docker.sock', target: '/s' },
    ]
    const ports = [{ target: 80 }, { target: 81, published: '0' }, { target: 82, published: '' }]
    assert.equal(policiesOf({ web: { container_name: 'web', volumes, ports } }).web?.order, 'start-first')
  })

  const exclusive: [fact: string, service: ComposeService][] = [
    ['shop_data', { volumes: [volume] }],
    ['./uploads', { volumes: [{ type: 'bind', source: '/srv/shop/uploads', target: '/u' }] }],
    ['443', { ports: [{ target: 443, published: '443' }] }],
    ['8000-8002', { ports: [{ target: 80, published: '8000-8002' }] }],
    ["host's network", { network_mode: 'host' }],
    ['devices', { devices: ['/dev/ttyUSB0'] }],
    ['fixed address', { networks: { lan: { ipv4_address: '192.168.1.5' } } }],
    ['asks', { deploy: { update_config: { order: 'stop-first' } } }],
  ]
  for (const [fact, service] of exclusive)
    it(`stops first because of: ${fact}`, () => {
      const { web } = policiesOf({ web: service })
      assert.equal(web?.order, 'stop-first')
      assertMentions(web.reason, fact)
    })

  it('stops a service before its pre_start hook only if the service has data', () => {
    const { db, web } = policiesOf({ db: { volumes: [volume], pre_start: [{}] }, web: { pre_start: [{}] } })
    assert.deepEqual([db?.order, web?.order], ['recreate', 'start-first'])
    assertMentions(db?.reason, 'shop_data', 'pre_start')
  })

  it('counts an anonymous volume as data', () => {
    const { db } = policiesOf({ db: {} }, true, ['db'])
    assert.deepEqual([db?.order, db?.hasData], ['stop-first', true])
  })

  it('leaves a sidecar, its partner, and a service whose data a job rewrites to Compose', () => {
    const policies = policiesOf({
      vpn: {},
      torrent: { network_mode: 'service:vpn' },
      db: { volumes: [volume], depends_on: afterMigration },
      migrate: { volumes: [volume] },
      hooked: { pre_stop: [{}] },
    })
    assert.deepEqual(
      Object.values(policies).map(({ order }) => order),
      Array(4).fill('recreate'),
    )
  })

  it('rejects an unknown failure action', () => {
    const services = { web: { deploy: { update_config: { failure_action: 'revert' } } } }
    assert.throws(() => policiesOf(services), mentioning('services.web', 'revert', 'rollback'))
  })

  it('interrupts a running container with data only on request', () => {
    const verdicts = (service: ComposeService) =>
      [false, true].map((isRunning) => mayRollBack(policiesOf({ service }).service!, isRunning))
    const withData = (failure_action: string) => ({ volumes: [volume], deploy: { update_config: { failure_action } } })
    assert.deepEqual(verdicts({}), [true, true])
    assert.deepEqual(verdicts({ volumes: [volume] }), [true, false])
    assert.deepEqual(verdicts(withData('rollback')), [true, true])
    assert.deepEqual(verdicts(withData('pause')), [false, false])
  })
})
