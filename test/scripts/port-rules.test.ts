/**
 * The rules of the ports that follow a service, with the real iptables in a network namespace. The network process compares its rules
 * with the output of iptables-save, so it would write a rule with another spelling again in every round.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { rejection } from '../../registrator/src/network/firewall/chain.ts'
import type { Destination, PortPlan } from '../../registrator/src/network/ports/port-plan.ts'
import { portRules } from '../../registrator/src/network/ports/port-rules.ts'
import { routesOf, subnet } from '../../registrator/test/network-host.ts'
import { needNamespaces, systemPath } from './namespaces.ts'

const local: Destination = { address: '10.216.0.2', port: 22, isLocal: true, stage: undefined }
const silent: Destination = { address: '10.210.2.1', port: 53, isLocal: false, stage: 'silent' }
const failed: Destination = { address: '10.210.3.1', port: 53, isLocal: false, stage: 'failed' }

const plan: PortPlan = {
  ports: [
    { protocol: 'tcp', port: 222, target: local, destinations: [local], takenAddresses: [] },
    { protocol: 'udp', port: 53, target: silent, destinations: [silent, failed], takenAddresses: ['10.0.77.1'] },
  ],
  internalRanges: [subnet('127.0.0.0/8')],
  addresses: [],
  warnings: [],
}

describe('the rules of the ports that follow a service', () => {
  const namespaces = needNamespaces(['--net'], 'iptables -A OUTPUT -m recent --set -m conntrack --ctstate DNAT')

  it('are spelled as iptables-save prints them', () => {
    const rules = portRules(plan, subnet('10.210.1.0/24'), routesOf('10.216.0.0/21 br-gitdefault00'))
    const chains = [
      rejection,
      ...rules.chains,
      { table: 'filter', name: 'TEST-FORWARD', rules: rules.forward },
      { table: 'nat', name: 'TEST-SOURCE', rules: rules.source },
      { table: 'nat', name: 'TEST-DESTINATION', rules: rules.destination },
    ]
    const linesOf = (chain: (typeof chains)[number]) => chain.rules.map((rule) => `-A ${chain.name} ${rule}`)
    const input = chains.flatMap((chain) => [`*${chain.table}`, `:${chain.name} - [0:0]`, ...linesOf(chain), 'COMMIT'])
    const saved = execFileSync('unshare', [...namespaces, 'sh', '-c', 'iptables-restore --noflush && iptables-save'], {
      input: `${input.join('\n')}\n`,
      encoding: 'utf8',
      env: { PATH: systemPath },
    })
    const savedRules = saved.split('\n').filter((line) => line.startsWith('-A '))
    assert.deepEqual(savedRules.sort(), chains.flatMap(linesOf).sort())
  })
})
