/** scripts/host/firewall.sh with the real iptables in a network namespace, on the saved rules of Oracle's Ubuntu images. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { containerPorts } from 'rollcall-installer/lib/container-ports'
import { root } from '../architecture/source.ts'
import { needNamespaces, systemPath } from './namespaces.ts'

const savedRules = `*filter
:INPUT ACCEPT [0:0]
-A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT
-A INPUT -p tcp -m state --state NEW -m tcp --dport 22 -j ACCEPT
-A INPUT -j REJECT --reject-with icmp-host-prohibited
COMMIT`

/** /etc gets a layer in memory. `passes` tells whether a connection gets past the rules, to a port on which nothing listens. */
const setUp = `mount -t tmpfs none /mnt; mkdir /mnt/etc /mnt/work; mount -t overlay none -o lowerdir=/etc,upperdir=/mnt/etc,workdir=/mnt/work /etc
  mkdir -p /etc/iptables; cat >/etc/iptables/rules.v4; iptables-restore </etc/iptables/rules.v4
  ip link set lo up; for each in 12 13; do ip address add 10.0.0.$each/32 dev lo; done
  firewall() { bash scripts/host/firewall.sh iptables "$@"; }
  boot() { iptables-restore </etc/iptables/rules.v4; }
  passes() { if [[ $( { : >/dev/tcp/$1/$2; } 2>&1) == *refused* ]]; then echo yes; else echo no; fi; }`

describe("scripts/host/firewall.sh with Oracle's rules", () => {
  const namespaces = needNamespaces(
    ['--net', '--mount'],
    'mount -t tmpfs none /mnt && mkdir /mnt/a /mnt/b && mount -t overlay none -o lowerdir=/etc,upperdir=/mnt/a,workdir=/mnt/b /etc && iptables -A INPUT -j REJECT',
  )
  const run = (commands: string): string[] =>
    execFileSync('unshare', [...namespaces, 'bash', '--norc', '-ec', `${setUp}\n${commands}`], {
      cwd: root,
      input: `${savedRules}\n`,
      encoding: 'utf8',
      env: { PATH: systemPath, LC_ALL: 'C' },
    })
      .trim()
      .split('\n')

  it("admits only a peer to only the cluster's ports, also after a reboot", () => {
    const [before, peer, stranger, otherPort, afterBoot] =
      run(`passes 10.0.0.12 8301; firewall allow 51820 10.0.0.12 2001:db8::2
      passes 10.0.0.12 8301; passes 10.0.0.13 8301; passes 10.0.0.12 5432; boot; passes 10.0.0.12 8301`)
    assert.deepEqual(
      { before, peer, stranger, otherPort, afterBoot },
      { before: 'no', peer: 'yes', stranger: 'no', otherPort: 'no', afterBoot: 'yes' },
    )
  })

  /** The loopback interface gets the name of a bridge, so each connection comes from a container. */
  const asBridge = (name: string): string => `ip link set lo down; ip link set lo name ${name}; ip link set ${name} up`

  it('admits visitors, and gives containers no other port', () => {
    const [visitor, otherPort] = run(
      `${asBridge('docker0')}; firewall open 80,443/tcp; boot; passes 10.0.0.13 443; passes 10.0.0.13 5432`,
    )
    assert.deepEqual({ visitor, otherPort }, { visitor: 'yes', otherPort: 'no' })
  })

  for (const bridge of ['docker0', 'br-0123456789ab', 'rollcall0'])
    it(`admits the containers of ${bridge} only to DNS and the agent, also after a reboot`, () => {
      const { tcp, udp } = containerPorts({ NETWORK_DNS_PORT: '9654' })
      const [stranger, dns, networkDns, agent, database] =
        run(`firewall containers ${tcp}/tcp ${udp}/udp; boot; passes 10.0.0.12 53; ${asBridge(bridge)}
        for port in 53 9654 8500 5432; do passes 10.0.0.12 $port; done`)
      assert.deepEqual(
        { stranger, dns, networkDns, agent, database },
        { stranger: 'no', dns: 'yes', networkDns: 'yes', agent: 'yes', database: 'no' },
      )
    })

  it('admits containers to all ports if asked, and keeps that rule later', () => {
    const lines = run(
      `${asBridge('docker0')}; firewall containers all; firewall containers 53/tcp; boot; passes 10.0.0.12 5432`,
    )
    assert.deepEqual(lines, ['yes'])
  })

  it('adds each rule once, and leaves the file and the rules as they were after a deletion', () => {
    const lines =
      run(`before=$(iptables -S); for _ in 1 2; do firewall allow 51820 10.0.0.12; firewall vrrp 10.0.0.12; done
      firewall delete 51820 10.0.0.12; [[ $(iptables -S) == "$before" ]]; cat /etc/iptables/rules.v4`)
    assert.equal(lines.join('\n'), savedRules)
  })
})
