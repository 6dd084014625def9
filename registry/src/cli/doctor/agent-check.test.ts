import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { judgeAgent } from './agent-check.ts'
import { agentArgs } from './local-agents.ts'

describe('the check of the agent', () => {
  const facts: Parameters<typeof judgeAgent>[0] = {
    answer: { kind: 'silent', reason: 'connection refused' },
    ...{ address: '127.0.0.1:8500', source: undefined, isHere: true },
    ...{ local: [], retryJoin: [], contained: 0, hasUnit: false, version: '0.4.0' },
  }
  const [found] = judgeAgent(facts)

  it('says how to start one that does not run, as this host starts it', () => {
    assertMentions(found?.text, '127.0.0.1:8500', 'connection refused')
    matchSnapshot(found?.text)
    assert.equal(judgeAgent({ ...facts, hasUnit: true })[0]?.command, 'systemctl start rollcall')
    assert.match(judgeAgent({ ...facts, contained: 1 })[0]?.advice ?? '', /docker exec/)
  })

  it('names the agent of this host where the environment leads elsewhere', () => {
    const astray = { ...facts, address: '10.0.0.9:8500', source: 'CONSUL_HTTP_ADDR' as const, isHere: false }
    assert.equal(judgeAgent({ ...astray, local: ['127.0.0.1:8500'] })[0]?.command, 'unset CONSUL_HTTP_ADDR')
    assert.equal(judgeAgent({ ...astray, local: ['[::1]:99'] })[0]?.command, 'export CONSUL_HTTP_ADDR=[::1]:99')
    matchSnapshot(judgeAgent(astray)[0]?.advice)
    matchSnapshot(judgeAgent({ ...facts, local: ['127.0.0.1:8500'] })[0]?.advice)
  })

  it('does not call the agent of this host another program, whatever it answers', () => {
    const refusing = { ...facts, answer: { kind: 'stranger', reason: 'it says 429' } as const }
    const [stranger] = judgeAgent(refusing)
    const [own] = judgeAgent({ ...refusing, local: ['127.0.0.1:8500'] })
    assert.deepEqual([stranger?.command, own?.command], [undefined, 'registry info'])
    matchSnapshot([stranger?.text, own?.text])
  })

  it('tells agents by their command line from programs that speak of them', () => {
    assert.deepEqual(agentArgs(['/usr/bin/registry', 'agent', '-server']), ['-server'])
    assert.deepEqual(agentArgs(['node', '--x', '/src/registry/src/cli/main.ts', 'agent']), [])
    assert.deepEqual(agentArgs(['node', '/usr/local/lib/rollcall/registry.mjs', 'agent', '-dev']), ['-dev'])
    assert.equal(agentArgs(['sh', '-c', 'registry agent']), undefined)
    assert.equal(agentArgs(['grep', 'agent', 'registry']), undefined)
    assert.equal(agentArgs(['/usr/bin/registry', 'members']), undefined)
  })
})
