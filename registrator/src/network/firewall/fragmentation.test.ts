import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { fragmentationPlan } from './fragmentation.ts'

const bridges = [{ bridge: 'br-blog', gateway: '172.20.0.1' }]
const chain = { family: 'netdev', table: 'rollcall', name: 'fragment_1420_br-blog_172.20.0.1', type: '', hook: '' }
const lines = (...args: Parameters<typeof fragmentationPlan>) =>
  fragmentationPlan(...args).flatMap(({ input = [] }) => input)

describe('the rule that lets large datagrams be fragmented', () => {
  it('is added once for each bridge, for both pools and the gateway', () => {
    const [, added, rule, ...rest] = lines(1420, [...bridges, ...bridges], [])
    assertMentions(added, chain.name, 'device "br-blog"')
    assertMentions(rule, '10.210.0.0/15, 10.212.0.0/14, 172.20.0.1', 'ip length > 1420')
    assert.deepEqual([rest, lines(1420, bridges, [chain])], [[], []])
  })

  it('is replaced when the MTU changes, and leaves the chains of other tables alone', () => {
    const changes = lines(1280, bridges, [chain, { ...chain, table: 'mine', name: 'ingress' }])
    assert.deepEqual(
      changes.filter((line) => line.startsWith('delete')),
      [`delete chain netdev rollcall ${chain.name}`],
    )
    assertMentions(changes.at(-1), 'ip length > 1280')
  })
})
