/** Firewalls on host2 that break the network. Each raises a problem, whose command removes it. */
import assert from 'node:assert/strict'
import { until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import { hosts, lookUp, networkStatus, projects, registry } from './cluster.ts'

const untilReported = (fact: string) =>
  until(`registry network reports ${fact}`, () => linesMentioning(networkStatus('host1').output, fact)[0])
const untilHealthy = () => until('all is well again', () => networkStatus('host1').code === 0)

const blockers = {
  nftables: {
    begin: `nft 'add table inet wall; add chain inet wall input { type filter hook input priority 0; }; add rule inet wall input udp dport 8656 drop'`,
    end: 'nft delete table inet wall',
  },
  iptables: { begin: 'iptables -A INPUT -p udp --dport 8656 -j DROP', end: 'iptables -F INPUT' },
}

export function firewallTests(): void {
  it('a rule that iptables cannot read is reported, and our rules stay as they are', async () => {
    const jumps = () => hosts.type('host2', "nft list table ip nat | grep -c 'jump ROLLCALL-[NS]'")
    const before = jumps()
    const rule = 'ip nat POSTROUTING ip saddr 10.8.0.0/24 oifname ens160 masquerade'
    const [, handle] = /handle (\d+)/.exec(hosts.type('host2', `nft --echo --handle add rule ${rule}`)) ?? []
    await untilReported('nft -a list table ip nat')
    assert.equal(jumps(), before)
    hosts.type('host2', `nft delete rule ip nat POSTROUTING handle ${handle}`)
    await untilHealthy()
  })

  it("the image's nft works beside a set of Debian 13's nft, such as that of fail2ban", () => {
    const debian13 = `${hosts.must(['scripts/tools/peer-nft.sh']).trim()}/trixie/sbin/nft`
    hosts.type('host2', `${debian13} 'add table inet bans; add set inet bans banned { type ipv4_addr; }'`)
    const commands = 'add chain inet bans probe; add rule inet bans probe ip saddr @banned drop; delete table inet bans'
    hosts.type('host2', `docker exec rollcall-network-1 nft '${commands}'`)
    assert.doesNotMatch(hosts.type('host2', 'nft list tables'), /bans/)
  })

  // The listener is probed twice a minute.
  for (const [firewall, { begin, end }] of Object.entries(blockers)) {
    it(`${firewall} that blocks the DNS listener is reported, with a command that opens the port`, async () => {
      hosts.type('host2', begin)
      const line = await untilReported('172.17.0.1:8656')
      assert.throws(() => registry('host1', 'status'), /exit 2/)
      hosts.type('host2', /for each in .*/.exec(line)?.[0] ?? assert.fail(line))
      await untilHealthy()
      assert.equal(lookUp('host2', `${projects.projects[1]}-web-1`, 'db').length, 1)
      hosts.type('host2', end)
    })
  }
}
