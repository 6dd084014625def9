import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { unsupportedKeys } from './unsupported.ts'

describe('unsupportedKeys', () => {
  const secrets = { token: { external: true } }

  it('names each key and its alternative', () => {
    const app = {
      deploy: { mode: 'global', placement: { constraints: ['node.id == 1', 'node.hostname = a'] } },
      volumes: [{ type: 'cluster', source: 'disk', target: '/mnt' }],
      secrets: [{ source: 'token' }],
      models: { chat: null },
    }
    matchSnapshot(unsupportedKeys({ name: 'shop', services: { app }, secrets }))
  })

  it('rejects a mistyped or misplaced label, which would leave the data on the wrong host', () => {
    const labels = {
      'rollcall.hosts': 'a',
      'Rollcall.Host': 'a',
      'rollcal.host': 'a',
      rollcall_host: 'a',
      'rollcall.data': 'perhost',
    }
    const app = { labels, deploy: { labels: { 'rollcall.host': 'a' } } }
    const other = {
      labels: { 'rollcall.host': 'a', 'rollcall.data': 'per-host', 'rollcall.job': 'true', 'my.rollcall.host': 'a' },
    }
    matchSnapshot(unsupportedKeys({ name: 'shop', services: { app, other } }))
  })

  it('rejects a count for a global service, and an unclear rollcall.interchangeable', () => {
    const app = { deploy: { mode: 'global', replicas: 2 }, labels: { 'rollcall.interchangeable': 'never' } }
    const counted = { deploy: { mode: 'global', replicas: 3 }, scale: 3, labels: { 'rollcall.interchangeable': 'No' } }
    matchSnapshot(unsupportedKeys({ name: 'shop', services: { app, counted } }))
  })

  it('accepts what Compose ignores on a single host', () => {
    const deploy = { update_config: {}, placement: { constraints: ['node.role == manager'], preferences: [{}] } }
    assert.deepEqual(unsupportedKeys({ name: 'shop', services: { app: { deploy } }, secrets }), [])
  })
})
