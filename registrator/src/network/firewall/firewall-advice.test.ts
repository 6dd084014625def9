/** The samples are from iptables 1.8.9 and nft 1.0.6. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { readNftChains, readNftOutline, readRules, readUnreadableTables } from '../kernel-state.ts'
import { blockedListenerText, unreadableTableTexts } from './firewall-advice.ts'
import { rulePlan } from './rule-plan.ts'

/** @param inputChains each a family, a table and a name */
function advice(filter: string[], ...inputChains: string[][]): string {
  const chains = inputChains.map(([family, table, name]) => ({
    chain: { family, table, name, handle: 1, type: 'filter', hook: 'input', prio: 0, policy: 'drop' },
  }))
  const withoutHook = { chain: { family: 'inet', table: 'filter', name: 'trusted', handle: 2 } }
  const nftChains = readNftChains(
    JSON.stringify({ nftables: [{ metainfo: { version: '1.0.6' } }, withoutHook, ...chains] }),
  )
  return blockedListenerText('172.17.0.1', 8656, { rules: { filter, nat: [], raw: [] }, nftChains })
}
const toolsIn = (text: string) => [...new Set(text.match(/\b(ufw|firewall-cmd|nft|iptables)\b/g))]
const ofIptables = ['ip', 'filter', 'INPUT']
const ofNft = ['inet', 'filter', 'input']

describe('the advice for a blocked DNS listener', () => {
  it('has the command of the firewall that the host uses', () => {
    const texts = [
      advice(['-N ufw-before-input', '-A ufw-before-input -i lo -j ACCEPT'], ofIptables),
      advice([], ['inet', 'firewalld', 'filter_INPUT']),
      advice([], ofNft, ofIptables, ['ip6', 'filter', 'input']),
      advice(['-A INPUT -j DROP'], ofIptables),
    ]
    assert.deepEqual(texts.map(toolsIn), [['ufw'], ['firewall-cmd'], ['nft'], ['iptables']])
    for (const text of texts) assertMentions(text.slice(text.search(/as root/i)), '172.17.0.1', 8656)
    matchSnapshot(texts)
  })

  it("recognizes firewalld's iptables backend, and ignores the empty chains of a disabled ufw", () => {
    assert.deepEqual(toolsIn(advice(['-N INPUT_ZONES'])), ['firewall-cmd'])
    assert.deepEqual(toolsIn(advice(['-N ufw-before-input', '-A INPUT -j ufw-before-input'])), ['iptables'])
  })

  it('covers every input chain, and quotes names for the shell', () => {
    const text = advice(['-A INPUT -j DROP'], ofNft, ['ip', 'my/rules', 'in'], ofIptables)
    assertMentions(text, 'rule inet filter input ip', "rule ip 'my/rules' in ip", 'iptables -I INPUT')
  })
})

describe('a table that iptables cannot read', () => {
  const saved = `# Table \`filter' is incompatible, use 'nft' tool.
*nat
:PREROUTING ACCEPT [0:0]
COMMIT
`
  const listed = `table ip filter {
\tchain DOCKER-USER {
\t\tcounter jump ROLLCALL
\t\tcounter return
\t}

\tchain ROLLCALL {
\t}

\tchain FORWARD {
\t\ttype filter hook forward priority filter; policy accept;
\t\tiifname "rollcall0" counter jump DOCKER-USER
\t\tct state vmap { established : accept }
\t}
}
`

  it('is named with the command that finds the rule', () => {
    assert.deepEqual(readRules(saved), { filter: [], raw: [], nat: ['-N PREROUTING'] })
    const texts = unreadableTableTexts({ unreadableTables: readUnreadableTables(saved) })
    assertMentions(texts, 'nft -a list table ip filter')
    matchSnapshot(texts)
  })

  it('is read with nft, so that our jump is not inserted again in every round', () => {
    const filter = readNftOutline(listed)
    assert.deepEqual(filter, [
      ...['-N DOCKER-USER', '-A DOCKER-USER -j ROLLCALL', '-A DOCKER-USER (unreadable)', '-N ROLLCALL'],
      ...['-N FORWARD', '-A FORWARD -i rollcall0 -j DOCKER-USER', '-A FORWARD (unreadable)'],
    ])
    const chain = { table: 'filter', name: 'ROLLCALL', rules: [], from: ['DOCKER-USER', 'FORWARD'] } as const
    assert.deepEqual(rulePlan([chain], { filter, nat: [], raw: [] }), [])
  })
})
