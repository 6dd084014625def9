/** The rules of the fence, with the real nftables in a network namespace. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { needNamespaces, systemPath } from '../../../../test/scripts/namespaces.ts'
import { checkCommands, fenceCommands } from '../../src/recovery/failover/fence.ts'

const address = '10.9.0.2'
const hour = 3_600_000

/** Sends one datagram into a bridge, and counts it before and after the fence. */
const script = `set -e
  ip link add bridge0 up type bridge
  ip link add port0 up master bridge0 type veth peer name eth0
  ip link set eth0 up arp off
  ip address add ${address}/24 dev eth0
  until bridge link | grep -q forwarding; do :; done
  nft add table bridge probe
  for chain in before:-400 after:0; do
    nft "add chain bridge probe \${chain%:*} { type filter hook prerouting priority \${chain#*:}; udp dport 9 counter; }"
  done
  nft "$1"
  echo probe >/dev/udp/10.9.0.3/9
  until [[ $seen == *"packets 1"* ]]; do seen=$(nft list chain bridge probe before); done
  nft list chain bridge probe after`

describe('the fence', () => {
  const namespaces = needNamespaces(['--net'], 'nft add table bridge probe')

  function passes(duration: number, decidedAt = Date.now(), fenced = address): boolean {
    const commands = fenceCommands('shop.db', [fenced], duration, decidedAt).join('; ')
    const options = { encoding: 'utf8', env: { PATH: systemPath, TZ: 'JST-9' }, timeout: 60_000 } as const
    const command = ['bash', '--norc', '-c', script, 'bash', commands]
    return execFileSync('unshare', [...namespaces, ...command], options).includes('packets 1')
  }

  it('passes packets only while it is open', () => {
    assert.deepEqual([passes(hour), passes(Infinity), passes(0)], [true, true, false])
  })

  it('stays closed if nft was held up until after the end of the promise', () => {
    assert.equal(passes(hour, Date.now() - hour - 1000), false)
  })

  it('checks the kernel without leaving a table', () => {
    const command = ['sh', '-c', 'nft "$1" && nft list tables', 'sh', checkCommands.join('; ')]
    const options = { encoding: 'utf8', env: { PATH: systemPath } } as const
    assert.equal(execFileSync('unshare', [...namespaces, ...command], options), '')
  })

  it('passes the packets of other containers', () => {
    assert.equal(passes(hour, 0, '10.9.0.4'), true)
  })
})
