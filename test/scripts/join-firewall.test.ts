/** The firewall rules that scripts/join.sh advises. It runs as the root of namespaces with their own /etc and network. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { JoinStandIn, settings } from './join-stand-in.ts'
import { needNamespaces, systemPath } from './namespaces.ts'

describe('scripts/join.sh behind a firewall', () => {
  const unshare = needNamespaces(['--mount', '--net'], 'mount --bind /usr /etc && nft add table inet filter')
  const host = new JoinStandIn()
  beforeEach(() => {
    mkdirSync(host.path('etc/ufw'), { recursive: true })
    // On Debian, awk is a link through /etc.
    symlinkSync(realpathSync('/usr/bin/awk'), host.path('bin/awk'))
    rmSync(host.path('bin/nft'))
  })
  const withRules = 'PATH=$PATH:/usr/sbin:/sbin nft "$1" && mount --bind "$0" /etc && shift && exec "$@"'
  const launcher = (rules: string) => ['unshare', ...unshare, 'sh', '-c', withRules, host.path('etc'), rules]
  const table = (name: string, chain: string, rules: string) =>
    `table ${name} { chain ${chain} { type filter hook input priority 0; ${rules}; }; };`
  const iptables = table('ip filter', 'INPUT', 'policy drop')
  /** The sentence, and the commands below it. */
  const advice = (rules: string, file = settings) => {
    const answers = '*"--network bridge"*dns-answers*) echo false ;;'
    const { output } = host.run({ file, answers, launcher: launcher(rules) })
    const [sentence = '', ...commands] =
      /^.*\n( {2}for each .*\n)+/m.exec(output)?.[0].split('\n') ?? assert.fail(output)
    matchSnapshot([sentence, ...commands].join('\n'))
    return commands.join('\n')
  }

  it('advises iptables if other tables only block single addresses', () => {
    assertMentions(advice(iptables + table('inet bans', 'input', 'ip saddr 10.9.9.9 drop')), 'iptables -I INPUT')
  })

  it('advises ufw', () => {
    host.program('etc/ufw/ufw.conf', 'ENABLED=yes\n')
    assertMentions(advice(iptables), 'ufw allow')
  })

  it('advises ufw to open only the ports of DNS and the agent on a host with the private network', () => {
    host.program('etc/ufw/ufw.conf', 'ENABLED=yes\n')
    const commands = advice(iptables, `${settings}COMPOSE_FILE=compose.yml:network.yml\nNETWORK_DNS_PORT=9654\n`)
    assertMentions(commands, 'proto tcp to any port 53,8500,8501,8653,8655,8656,9654')
    assert.doesNotMatch(commands, /on \$each;/)
  })

  it('advises ufw to open all ports to containers when the private network is removed', () => {
    host.program('etc/ufw/ufw.conf', 'ENABLED=yes\n')
    const file = `${settings}COMPOSE_FILE=compose.yml:network.yml\n`
    const { output } = host.run({ file, words: '--insecure --no-network', launcher: launcher(iptables) })
    assertMentions(output, 'ufw allow in on $each; done')
  })

  it('advises firewalld without naming docker0, which Docker must be able to add to its own zone', () => {
    host.program('bin/systemctl', '#!/bin/sh\n[ "$*" = "is-active --quiet firewalld" ]')
    const commands = advice(
      table('inet firewalld', 'filter_INPUT', 'reject'),
      `${settings}COMPOSE_FILE=compose.yml:network.yml\n`,
    )
    assertMentions(commands, 'firewall-cmd --permanent', 53, 8654, 8656)
    assert.doesNotMatch(commands, /docker0/)
  })

  it('advises nft commands that put the rules first in each chain that denies by default', () => {
    const rules = table('inet filter', 'input', 'policy drop') + table('ip mine', 'incoming', 'counter reject')
    const [program = '', ...args] = [...launcher(rules), 'sh', '-ec', `${advice(rules)}\nnft list ruleset`]
    const ruleset = execFileSync(program, args, { encoding: 'utf8', env: { PATH: systemPath } })
    const accepted = /hook input.*\s+iifname "rollcall\*" accept\s+iifname "br-\*" accept\s+iifname "docker0" accept/g
    assert.equal(ruleset.match(accepted)?.length, 2, ruleset)
  })
})
