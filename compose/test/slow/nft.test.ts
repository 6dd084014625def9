/** All our rules, with the nft of our images, beside the rules and the nft of Debian 12 and 13. Each nft reads the sets of the other. */
import assert from 'node:assert/strict'
import { checkCommands, fenceCommands } from 'rollcall-recovery/failover/fence'
import { drainCommands } from '../../../registrator/src/entry/floating/host-address.ts'
import { diversionPlan } from '../../../registrator/src/network/firewall/forward-rules.ts'
import { fragmentationPlan } from '../../../registrator/src/network/firewall/fragmentation.ts'
import { readNftOutline } from '../../../registrator/src/network/kernel-state.ts'
import { trialFilterPlan } from '../../../registrator/src/network/paths/trial-filter.ts'
import { parseSubnet } from '../../../registrator/src/subnet.ts'
import { explainSkip } from '../../../test/packages/debian-packages.ts'
import { isRoot, NftHost } from './nft-host.ts'

const mac = '02:00:00:00:00:02'
const network = {
  ...{ bridge: 'bridge0', subnet: parseSubnet('10.9.0.0/21'), slice: parseSubnet('10.9.0.0/24') },
  forwards: [{ address: '10.9.0.2', target: '10.9.0.3' }],
}
const fence = (duration: number) => fenceCommands('shop.db', ['10.9.0.2', '10.9.8.2'], duration, Date.now(), [mac])
const plans = [
  diversionPlan([network as never], { nftChains: [], bridges: [{ name: 'bridge0', mac, portsWithoutHairpin: [] }] }),
  fragmentationPlan(1400, [{ bridge: 'bridge0', gateway: '10.9.0.1' }], []),
  ...[true, false, true].map((isDropped) => trialFilterPlan('192.0.2.1:51820', 51820, isDropped)),
]
const ourRules = [
  ...[checkCommands, fence(0), fence(Infinity), fence(3_600_000), drainCommands('192.0.2.50')],
  ...plans.map(([command]) => command!.input!),
]

/** The first set is that of fail2ban. */
const hostRules = `table inet wall {
  set addr-set-sshd { type ipv4_addr; elements = { 192.0.2.7 }; }
  set pairs { type ipv4_addr . inet_service; }
  map zones { type ifname : verdict; }
  chain input {
    type filter hook input priority 0
    tcp dport { 22, 2222 } ip saddr @addr-set-sshd reject
    ct state vmap { established : accept, invalid : drop }
    ip saddr . tcp dport { 192.0.2.8 . 80, 192.0.2.9 . 443 } accept
    meta mark set ip saddr map { 192.0.2.8 : 1, 192.0.2.9 : 2 }
  }
}`

describe('our nftables rules', () => {
  before(function () {
    if (isRoot) return
    explainSkip('recent kernels let only root add rules that change packets')
    this.skip()
  })
  const host = new NftHost()

  it("can be read with the image's nft if iptables has added them", () => {
    for (const rule of [
      '-N OURS',
      '-A OURS -m recent --set -j RETURN',
      '-A OURS -p tcp -j DNAT --to-destination 10.9.0.2',
      '-A PREROUTING -i bridge0 -j OURS',
    ])
      host.run(['iptables-nft', '-t', 'nat', ...rule.split(' ')])
    const listed = host.run([host.pathOf('image'), '--stateless', 'list table ip nat'])
    assert.deepEqual(readNftOutline(listed).sort(), [
      '-A OURS (unreadable)',
      '-A OURS (unreadable)',
      '-A PREROUTING -i bridge0 -j OURS',
      '-N OURS',
      '-N PREROUTING',
    ])
  })

  for (const release of ['bookworm', 'trixie'] as const) {
    it(`can be added and removed beside the rules of ${release}`, () => {
      host.nft(release, hostRules)
      const before = host.nft(release, 'list ruleset')
      for (const commands of ourRules) host.nft('image', ...commands)
      assert.match(host.nft('image', 'list table inet wall'), /192\.0\.2\.7/)
      const tables = host.nft('image', 'list tables').match(/.*rollcall.*/g) ?? []
      assert.equal(tables.length, 5)
      for (const table of tables) host.nft('image', `delete ${table}`)
      assert.equal(host.nft(release, 'list ruleset'), before)
    })

    it(`can be listed, saved and loaded by the nft of ${release}, which can add its own rules`, () => {
      for (const commands of ourRules) {
        host.nft('image', ...commands)
        host.nft(release, 'list ruleset')
      }
      host.nft(release, hostRules)
      host.nft(release, 'add rule inet wall input tcp dport 23 drop')
      const saved = host.nft(release, 'list ruleset')
      assert.match(saved, /dport 23 drop/)
      host.nft(release, 'flush ruleset', saved)
    })

    it(`share the filter of path trials with release 0.7.0 and the nft of ${release}`, () => {
      const current = trialFilterPlan('192.0.2.1:51820', 51820, true)[0]!.input!
      const released = current.map((line) => line.replace(/typeof [^;]+/, 'type ipv4_addr . inet_service'))
      for (const commands of [[], released]) {
        host.nft(release, 'flush ruleset', ...commands)
        host.nft('image', ...current)
        host.nft(release, ...released)
      }
    })
  }
})
