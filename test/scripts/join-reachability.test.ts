/** What scripts/join.sh does on a host that the cluster cannot reach, and on a VPN. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { isPublicAddress } from '../../registry/src/lib/ip.ts'
import { isInternetAddress } from '../../scripts/installer/lib/addresses.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentSays, JoinStandIn, linesWith, probeFinds } from './join-stand-in.ts'

describe('a public address', () => {
  it('is the same for the agent and the installer', () => {
    const expected =
      `203.0.113.10 9.255.255.255 11.0.0.1 100.63.255.255 100.128.0.0 172.15.0.1 172.32.0.1 192.169.0.1 169.253.0.1
      101.64.0.1 2001:db8::1 fc::1 fec0::1 ::ffff:8.8.8.8`.split(/\s+/)
    const others =
      `10.210.1.1 100.64.0.0 100.99.1.1 100.127.255.255 172.16.0.1 172.31.255.1 192.168.1.10 169.254.3.3 127.0.0.53 0.0.0.0
      :: ::1 fd77::16 FC00::1 fe80::1 febf::1 ::ffff:10.0.0.1 localhost -`.split(/\s+/)
    const all = [...expected, ...others]
    assert.deepEqual(all.filter(isPublicAddress), expected)
    assert.deepEqual(all.filter(isInternetAddress), expected)
  })
})

describe('scripts/join.sh and the addresses of the host', () => {
  const host = new JoinStandIn()
  const member = '198.51.100.7'
  const unreached = `${agentSays('await-member', { state: 'unreached', servers: 2, expectedServers: 3 })} *" down "*) touch $0.down ;;`
  const changeIp = (from: string, to: string) =>
    host.program('bin/ip', readFileSync(host.path('bin/ip'), 'utf8').replaceAll(from, to))
  const addIpCase = (text: string) => changeIp('case "$*" in', `case "$*" in\n  ${text}`)
  beforeEach(() => addIpCase(`"-o route get ${member}") echo "$4 via 10.0.78.1 dev lan1 src 10.0.78.5" ;;`))

  it('refuses a host that the member sees at a public address, before it uses the token or writes a file', () => {
    const answers = probeFinds('translated-address', { seen: '203.0.113.21' })
    const { code, errors, file } = host.run({ words: `--secure ${member} TOKEN`, answers })
    assert.deepEqual([code, file], [1, undefined], errors)
    assertMentions(errors, 'NAT', '203.0.113.21', '--tunnel', 'docs/guides/vpn.md')
    matchSnapshot(errors)
  })

  for (const [reason, words, answer] of [
    ['the user has chosen the address', '--public-ip 10.0.78.5', { seen: '203.0.113.21' }],
    ['the leader has a private address', '', { seen: '203.0.113.21', leader: '10.0.78.9' }],
    ["the member sees only Docker's proxy", '', { seen: '172.18.0.1' }],
  ] as const)
    it(`tries to join if ${reason}`, () => {
      const { code, output } = host.run({
        words: `${member} ${words}`,
        answers: probeFinds('translated-address', answer),
      })
      assert.equal(code, 0, output)
    })

  it('names NAT as the cause if an unsecured member refuses the source', () => {
    const { code, errors, file } = host.run({ words: member, answers: probeFinds('admission', 'refuses-source') })
    assert.deepEqual([code, file], [1, undefined], errors)
    assertMentions(errors, 'NAT', '10.0.78.5', '--tunnel', '--allow-from')
  })

  it('undoes a new installation that the cluster does not reach through NAT, and keeps the former settings', () => {
    const former = '# mine\nRECURSOR=10.0.78.1\n\n'
    const { code, errors, file } = host.run({ file: former, words: member, answers: unreached })
    assert.deepEqual([code, file], [1, former], errors)
    assertMentions(errors, 'NAT', '--tunnel', 'docs/guides/vpn.md')
    matchSnapshot(errors.replace(/\d+ s\b/, 'N s'))
  })

  it('keeps the data that a host behind NAT had before', () => {
    const answers = `${unreached} "volume ls"*registry-data*) echo rollcall ;; *Config.Image*) echo rollcall/registry ;;`
    const { code, errors, values } = host.run({ words: member, answers })
    assert.deepEqual([code, values.JOIN_IP], [1, member], errors)
    assert.throws(() => readFileSync(host.path('bin/docker.down')), /ENOENT/)
  })

  it('fails behind a firewall, and keeps the agent waiting', () => {
    const { code, errors, values } = host.run({ words: '10.0.78.9', answers: unreached })
    assert.deepEqual([code, values.JOIN_IP], [1, '10.0.78.9'], errors)
    assertMentions(errors, '10.0.78.5', 8300, '--public-ip')
    matchSnapshot(errors.replace(/\d+ s\b/, 'N s'))
  })

  it('succeeds while the first host waits for five servers', () => {
    const { code, output } = host.run({
      words: member,
      answers: agentSays('await-member', { state: 'connected', servers: 3, expectedServers: 5 }),
    })
    assert.equal(code, 0, output)
    assertMentions(linesWith(output, 'SERVERS'), 3)
    assertMentions(linesWith(output, 'behind NAT'), 'warning', '10.0.78.5', '--tunnel')
  })

  it("fits the MTU to a provider's private network", () => {
    addIpCase(`"-o link show dev lan1") echo '4: lan1: <BROADCAST,MULTICAST,UP> mtu 1450 qdisc fq_codel' ;;`)
    addIpCase('"link show up dev rollcall") echo rollcall ;;')
    assert.equal(host.run({ words: '--insecure --network' }).values.NETWORK_MTU, '1370')
  })

  it('fits the MTU of a new private network to a VPN, unless the MTU is set', () => {
    addIpCase(`"-o link show dev lan1") echo '4: lan1: <POINTOPOINT,NOARP,UP> mtu 1380 qdisc noqueue' ;;`)
    addIpCase('"link show up dev rollcall") echo rollcall ;;')
    const mtu = (file: string, words = '') =>
      host.run({ file, words: `--insecure --network ${words}` }).values.NETWORK_MTU
    assert.deepEqual(
      [mtu(''), mtu('NETWORK_MTU=1111\n'), mtu('', '--public-ip 10.0.77.22')],
      ['1300', '1111', undefined],
    )
  })
})
