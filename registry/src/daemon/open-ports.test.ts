import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { config } from '../../test/fake-host.ts'
import { openPorts } from './open-ports.ts'

const ports = { http: 8500, https: -1, dns: 8600, rpc: -1 }
const open = { policy: undefined, hasDefaultToken: false, encrypted: false }

describe('what the start says of open ports', () => {
  it('for programs on this host alone there is no warning', () => {
    const { lines, warning } = openPorts(config('-data-dir=/d'), ports, open)
    assert.equal(warning, undefined)
    assertMentions(lines, '127.0.0.1:8500', '127.0.0.1:8600', '10.0.77.22:8301')
    matchSnapshot(lines)
  })

  it('an agent that checks sources lists them, and does not warn', () => {
    const checking = config('-data-dir=/d -server -client=0.0.0.0 -allow-from=203.0.113.0/24')
    const { lines, warning } = openPorts(checking, ports, open)
    assert.equal(warning, undefined)
    matchSnapshot(lines)
  })

  it('HTTP that is open to all gets one, unless tokens are needed', () => {
    const all = config('-data-dir=/d -server -client=0.0.0.0')
    matchSnapshot(openPorts(all, ports, open).warning)
    const guarded = openPorts(all, ports, { policy: 'deny', hasDefaultToken: true, encrypted: true })
    assert.equal(guarded.warning, undefined)
    assertMentions(guarded.lines, '0.0.0.0:8500', 'acl.tokens.default', '0.0.0.0:8600', '10.0.77.22:8300', 8301, 8302)
    matchSnapshot(guarded.lines)
    assert.equal(openPorts(all, { ...ports, http: -1 }, open).warning, undefined)
  })
})
