/** A VPS and a host behind NAT without `--tunnel`: the join fails, and works over a VPN with the settings of docs/guides/vpn.md. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { until } from '../../until.ts'
import { skipAfterFailure } from '../hosts.ts'
import { Internet, publicAddresses } from '../nat/internet.ts'
import { pastedCommand, withoutTunnelTests } from '../nat/without-tunnel.ts'

const vpnAddresses = { vps: '100.101.7.1', nas: '100.88.0.23' } as const
const machines = ['vps', 'nas'] as const

describe('a VPS and a host behind NAT, without --tunnel', () => {
  const internet = new Internet('nat-vpn')
  skipAfterFailure()
  before(() => internet.up())
  after(() => internet.down())

  withoutTunnelTests(internet)

  describe('over a VPN', () => {
    let [created, managementToken] = ['', '']
    /** wireguard-go names its control socket after the interface, and the hosts may share that directory. */
    const device = (machine: string) => `${machine}${process.pid}`
    const addAddress = (machine: 'vps' | 'nas') => `ip address add ${vpnAddresses[machine]}/10 dev ${device(machine)}`
    const writes = async (machine: 'vps' | 'nas') =>
      (await internet.try(machine, `CONSUL_HTTP_TOKEN=${managementToken} /usr/local/bin/registry kv put by ${machine}`))
        .code === 0
    const opensApi = async (from: 'outsider' | 'nas', address: string) =>
      (await internet.try(from, `curl -fsS --noproxy '*' -m 3 http://${address}:8500/v1/status/leader`)).code === 0

    before(async () => {
      const publicKeys: Record<string, string> = {}
      for (const machine of machines) {
        const key = `${internet.folder}/${machine}/vpn.key`
        await internet.type(
          machine,
          `set -e; umask 077; wg genkey >${key}; wireguard-go ${device(machine)} >/dev/null 2>&1
           wg set ${device(machine)} listen-port 41641 private-key ${key}; ${addAddress(machine)}
           ip link set ${device(machine)} mtu 1280 up`,
        )
        publicKeys[machine] = await internet.type(machine, `wg pubkey <${key}`)
      }
      await internet.type('vps', `wg set ${device('vps')} peer ${publicKeys.nas} allowed-ips ${vpnAddresses.nas}`)
      await internet.type(
        'nas',
        `wg set ${device('nas')} peer ${publicKeys.vps} allowed-ips ${vpnAddresses.vps} endpoint ${publicAddresses.vps}:41641 persistent-keepalive 25`,
      )
    })
    after(() => Promise.all(machines.map((machine) => internet.try(machine, `ip link delete ${device(machine)}`))))

    it('the first host fits the MTU to the VPN, and keeps the HTTP API inside the VPN', async () => {
      const words = `join.sh --secure --network --public-ip ${vpnAddresses.vps}`
      created = await internet.type('vps', `JOIN_FILES_PORT=8510 ${internet.script('vps', words)}`)
      managementToken = /Management token.*: (\S+)/.exec(created)?.[1] ?? assert.fail(created)
      assertMentions(created, 'NETWORK_MTU=1200')
      assert.deepEqual(
        [await opensApi('outsider', publicAddresses.vps), await opensApi('nas', vpnAddresses.vps)],
        [false, true],
      )
    })

    it('the pasted command joins the host behind NAT, and full packets cross the private network', async () => {
      const output = await internet.type('nas', `${pastedCommand(internet, created)} --no-vote`)
      assertMentions(output, `PUBLIC_IP=${vpnAddresses.nas}`, 'NETWORK_MTU=1200')
      assert.ok(await writes('nas'))
      const gateway = await internet.type(
        'vps',
        `ip -4 -o address show dev rollcall | grep -oE '10\\.210\\.[0-9]+\\.1'`,
      )
      await until('a full packet', () => internet.type('nas', `ping -c1 -W2 -M do -s ${1200 - 28} ${gateway}`))
    })

    it('the VPS writes while the home has no VPN address, and the agent there starts when the address appears', async () => {
      await internet.type('nas', `ip address flush dev ${device('nas')}`)
      assert.notEqual((await internet.try('nas', 'docker restart rollcall-registry-1')).code, 0)
      assert.ok(await writes('vps'))
      await internet.type('nas', addAddress('nas'))
      await until('the home writes', () => writes('nas'))
    })

    it('ip_nonlocal_bind lets a container publish a port before the VPN address exists', async () => {
      const run = `docker run --rm -p ${vpnAddresses.nas}:8080:80 --entrypoint true rollcall/registry`
      await internet.type('nas', `ip address flush dev ${device('nas')}`)
      assert.notEqual((await internet.try('nas', run)).code, 0)
      await internet.type('nas', `echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind && ${run}`)
    })
  })
})
