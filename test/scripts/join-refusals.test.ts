/** What scripts/join.sh refuses before it changes anything. */
import assert from 'node:assert/strict'
import { existsSync, rmSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { type JoinOptions, JoinStandIn, settings } from './join-stand-in.ts'

describe('scripts/join.sh says plainly what is wrong', () => {
  const host = new JoinStandIn()
  const assertRefuses = (options: JoinOptions, fact: string) => {
    const { code, output, errors, file } = host.run(options)
    assert.deepEqual([code, file, existsSync(host.path('bin/docker.started'))], [1, options.file, false], output)
    assertMentions(errors, fact)
    matchSnapshot(errors)
  }
  const composeOne = (engine: string) =>
    `"version --format"*) echo ${engine} ;; "compose version --short") echo 1.29.2 ;;`

  const table: [title: string, options: JoinOptions, fact: string][] = [
    ['a name instead of an address', { words: 'host2' }, 'host2'],
    ['its own address', { words: '10.0.77.22' }, '10.0.77.22'],
    ['an unknown program', { words: '--with database' }, 'database'],
    ['a floating address without Traefik', { words: '--floating-ip 10.0.77.50' }, '--with traefik'],
    ['a floating address that is none', { words: '--with traefik --floating-ip 10.0.77.50/24' }, '10.0.77.50/24'],
    [
      'a floating address and a hook',
      { words: '--with traefik --floating-ip 10.0.77.50 --entry-hook hook' },
      '--entry-hook',
    ],
    ['a placeholder as the email address', { words: '--with traefik --https you@example.com' }, 'your own email'],
    ['a missing hook', { words: '--with traefik --entry-hook no-such-hook' }, 'no-such-hook'],
    ['a hook that is no script', { words: '--with traefik --entry-hook /etc/passwd' }, '#!/bin/sh'],
    ['an unknown option', { words: '--join 10.0.77.22' }, '--join'],
    ['an option in place of a value', { words: '--https --yes' }, 'your email address'],
    ['a value for an option that takes none', { words: '--secure=no' }, '--secure'],
    ['contradicting options', { words: '--network --no-network' }, '--no-network'],
    ['a name as an allowed source', { words: '--allow-from 192.0.2.1,office' }, '"office"'],
    ['an allowed range with too long a prefix', { words: '--allow-from 192.0.2.0/33' }, '192.0.2.0/33'],
    ['no allowed source and an allowed source', { words: '--allow-from none --allow-from 192.0.2.1' }, '"none"'],
    ['an invalid saved source', { file: `${settings}ALLOW_FROM=192.0.2.1 192.0.2\n` }, '"192.0.2"'],
    ['a join token for an unsecured cluster', { words: '--insecure 10.0.78.9 -' }, '--insecure'],
    ['an address of another host', { words: '--public-ip 10.0.77.16' }, '10.0.77.16'],
    ['a name that cannot be a node', { words: '--name host_1' }, 'host_1'],
    ['no engine', { answers: "version) echo 'Cannot connect to the Docker daemon' >&2; exit 1 ;;" }, 'FOLDER/sock'],
    ['Docker from the snap', { answers: '*DockerRootDir*) echo /var/snap/docker/common ;;' }, 'snap'],
    ['no such Compose', { environment: { COMPOSE: 'no-such-compose' } }, 'no-such-compose'],
    ['docker-compose 1 beside Docker 26', { file: settings, answers: composeOne('26.1.5+dfsg1') }, '26'],
    ['no route', { file: 'NODE_NAME=host2\n', words: '10.99.0.1' }, '10.99.0.1'],
    ['a name without an address', { file: `${settings}JOIN_IP=host2.invalid\n` }, 'host2.invalid'],
    ['a comment taken for a value', { file: `${settings}JOIN_IP= # none\n` }, '#'],
    ["an address that was this host's", { file: 'NODE_NAME=host1\nPUBLIC_IP=10.0.77.9\n' }, '--public-ip 10.0.77.22'],
    ['a number that is none', { file: `${settings}SERVERS=three\n` }, 'SERVERS'],
    ['a link-local address to join', { words: 'fe80::1%lan0' }, 'fe80::1%lan0'],
    ['a link-local address of its own', { words: '--public-ip FE80::1' }, 'FE80::1'],
    ['an IPv6 address to join from an IPv4 address', { file: settings, words: 'fd77::16' }, 'fd77::16'],
    ['the private network in an open cluster', { words: '--network 10.0.78.9' }, '--insecure'],
    ['projects in an open cluster', { words: '--network --insecure --projects blog' }, '--secure'],
    ['projects without the private network', { words: '--secure --projects blog' }, '--network'],
    ['a project name that Compose does not give', { words: '--secure --network --projects my.shop' }, '"my.shop"'],
    [
      'a listener port that is no port',
      { file: `${settings}NETWORK_LISTENER_PORT=65536\n`, words: '--network --insecure' },
      'NETWORK_LISTENER_PORT',
    ],
    [
      "projects on Docker's nftables backend",
      { words: '--secure --network --projects blog', answers: '*FirewallBackend*) echo nftables+firewalld ;;' },
      '"firewall-backend": "iptables"',
    ],
  ]
  for (const [title, options, fact] of table) it(title, () => assertRefuses(options, fact))

  it('a missing image of the private network', () => {
    rmSync(host.path('scripts/images.sh'))
    const answers = '"image inspect rollcall/network") exit 1 ;;'
    assertRefuses({ file: settings, words: '--network --insecure', answers }, 'rollcall/network')
  })

  it('but accepts docker-compose 1 beside Docker 20', () => {
    const { code, output } = host.run({ file: settings, answers: composeOne('20.10.24') })
    assert.equal(code, 0, output)
  })
})
