import assert from 'node:assert/strict'
import { check, EventLog, node, service } from '../../test/store/samples.ts'
import { startingOutput } from '../api/container-meta.ts'
import { newestFormat } from '../format-versions.ts'
import { type Check, serfHealthId } from '../model.ts'
import { ChangeTimes } from './cluster-state.ts'

describe('the time of a change', () => {
  let log: EventLog
  /** Changes are far enough apart not to be merged. */
  const register = (more: object, after = 3_600_000) =>
    log.report({ type: 'catalog.register', node: node('a'), checks: [], ...more }, undefined, after)
  const gossip = (status: string) => register({ checks: [check(serfHealthId, { status })] })
  const web = (status: string, output = status) =>
    register({ service: service('web'), checks: [check('up', { serviceId: 'web', status, output })] })
  const lost = () => new ChangeTimes(log.store).hostLost(log.store.node('a').value!.node)
  const turned = () =>
    new ChangeTimes(log.store).checkTurned(log.store.nodeChecks('a').value.find(({ id }) => id === 'up') as Check)
  beforeEach(() => {
    log = new EventLog(newestFormat)
    gossip('passing')
    web('passing')
  })

  it('is not that of a failure from which the host has returned', () => {
    gossip('critical')
    assert.equal(lost(), log.now)
    gossip('passing')
    assert.equal(lost(), undefined)
  })

  it('is not that of a failure before the host left and joined again', () => {
    gossip('critical')
    log.report({ type: 'catalog.deregister', node: 'a' })
    gossip('passing')
    assert.equal(lost(), undefined)
  })

  it('is not that of a change to another status', () => {
    web('critical')
    web('passing')
    assert.equal(turned(), log.now)
    web('critical', startingOutput)
    assert.equal(turned(), undefined)
  })

  it('is not that of an earlier check with the same id', () => {
    web('critical')
    log.report({ type: 'catalog.deregister', node: 'a', serviceId: 'web' })
    web('critical', '')
    assert.equal(turned(), undefined)
  })

  it('is unknown if the check changed while events were skipped', () => {
    web('critical')
    log.now += 1000
    const burst = (more: object) => register(more, 0)
    for (let at = 0; at < 101; at++) burst({ service: service(`app${at}`) })
    assert.equal(turned(), log.now - 1000)
    for (const status of ['passing', 'critical']) burst({ checks: [check('up', { serviceId: 'web', status })] })
    assert.equal(turned(), undefined)
  })
})
