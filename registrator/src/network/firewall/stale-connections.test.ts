import assert from 'node:assert/strict'
import { host, inspected } from '../../../test/network-host.ts'
import { readRules } from '../kernel-state.ts'
import type { Command } from '../network-plan.ts'

const inputOf = ({ commands }: { commands: Command[] }, wanted: Command['program']): string[] =>
  commands.flatMap(({ program, input = [] }) => (program === wanted ? input : []))

const service = (name: string, address: string) => inspected('blog', name, { blog_default: address })
const [stats, other] = [service('stats', '172.20.0.2'), service('other', '172.20.0.3')]
const entriesOf = (address: string, tunnelAddress: string) => [
  `-D --orig-src ${address} --reply-dst ${tunnelAddress}`,
  `-D --orig-dst ${tunnelAddress} --reply-src ${address}`,
]

describe('conntrack entries', () => {
  it('are deleted after the new rules exist, when two containers swap addresses', async () => {
    const { apply, run } = host([stats, other])
    await apply()
    run(service('stats', '172.20.0.3'), service('other', '172.20.0.2'))
    const next = await apply()
    const expected = [...entriesOf('172.20.0.2', '10.212.2.2'), ...entriesOf('172.20.0.3', '10.212.2.1')]
    assert.deepEqual(inputOf(next, 'conntrack').sort(), expected.sort())
    assert.match(next.commands.map(({ program }) => program).join(' '), /iptables-restore conntrack/)
  })

  it('are kept when another container starts, and when a firewall reload has removed the rules', async () => {
    const { apply, run } = host([stats])
    await apply()
    run(stats, other)
    assert.deepEqual(inputOf(await apply(), 'conntrack'), [])
  })

  it('are deleted for a container that stopped while this program did not run', async () => {
    const files = {}
    const rules = readRules(inputOf(await host([stats, other], files).apply(), 'iptables-restore').join('\n'))
    rules.nat.push('-A DOCKER -d 10.0.77.1/32 -j DNAT --to-destination 172.17.0.2')
    const next = await host([other], files).apply([], { rules })
    assert.deepEqual(inputOf(next, 'conntrack'), entriesOf('172.20.0.2', '10.212.2.2'))
  })

  it('of UDP are deleted for a sender that the previous rules led into another network', async () => {
    const clients = host([inspected('blog', 'web', { blog_front: '172.24.0.2' })], {}, 2)
    await clients.apply()
    const server = host([inspected('blog', 'app', { blog_back: '172.20.0.2', blog_front: '172.21.0.2' })])
    const nat = ['-A ROLLCALL-P-TARGET -d 10.212.2.1/32 -j DNAT --to-destination 172.20.0.2']
    const deleted = inputOf(await server.apply([clients.entry()], { rules: { nat, filter: [], raw: [] } }), 'conntrack')
    assert.deepEqual(
      deleted.filter((line) => line.includes('10.212.')),
      ['-D -p udp --orig-src 10.212.4.1 --orig-dst 10.212.2.1'],
    )
  })

  it('of a member are deleted if they cannot complete after it joins a network, or are translated after it leaves', async () => {
    const member = (more = {}) => inspected('app', 'web', { rollcall: '10.210.1.2', ...more })
    const { apply, run } = host([member()])
    await apply()
    run(member({ app_default: '172.22.0.2' }))
    assert.deepEqual(inputOf(await apply(), 'conntrack'), [
      '-D -p udp --reply-src 10.210.1.2',
      '-D -p tcp --state SYN_SENT --reply-src 10.210.1.2',
      '-D -p tcp --state SYN_RECV --reply-src 10.210.1.2',
    ])
    assert.deepEqual(inputOf(await apply(), 'conntrack'), [])
    run(member())
    assert.deepEqual(inputOf(await apply(), 'conntrack'), ['-D --orig-src 172.22.0.2 --reply-dst 10.210.1.2'])
  })
})
