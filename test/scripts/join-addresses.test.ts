/** How scripts/join.sh chooses among IPv4 and IPv6 addresses, with the real `ip` in a network namespace. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { root } from '../docker/hosts.ts'
import { assertMentions } from '../mentions.ts'
import { installerCall } from './installer-process.ts'
import { needNamespaces, systemPath } from './namespaces.ts'

const program = installerCall(
  'join/addresses host/installation lib/command',
  `const host = new Installation(args[0])
  const { joinIp } = chooseAddresses(host, { joinIp: args[1], publicIp: args[2] })
  if (host.publicIp.includes(':')) {
    new Command('ip route add default via fd77::1 dev lan0 proto ra'.split(' ')).must()
    host.composeFile = 'compose.yml:network.yml:secure.yml'
    useIpv6(host, ['app'])
    assert.equal(host.composeFile, 'host-network.yml:on-host-network.yml:secure.yml:ipv6.yml')
  }
  console.error(host.publicIp, 'joins', joinIp || 'none')`,
)

/** Runs `chooseAddresses` on a host of its own: with these addresses, names and settings, and no Docker. */
const choose = `
set -euo pipefail
folder=$(mktemp -d) devices=$1 join_ip=$2 public_ip=$3 settings=$4
trap 'rm -r "$folder"' EXIT
printf '10.0.77.16 both\\nfd77::16 both\\nfd77::17 new\\n' >"$folder/hosts"
mount --bind "$folder/hosts" "$(readlink -m /etc/hosts)"
ip link set lo up
for each in docker0=172.17.0.1/16 $devices; do
  device=\${each%%=*} address=\${each#*=}
  ip link add "$device" type bridge 2>/dev/null || true
  ip link set "$device" up
  flags=()
  if [[ $address == *:* ]]; then flags=(nodad); fi
  if [[ $address == old-* ]]; then flags+=(preferred_lft 0 valid_lft 1000); fi
  ip address add "\${address#old-}" dev "$device" "\${flags[@]}"
done
[[ $devices != *lan1=* ]] || ip route add default dev lan1
mkdir "$folder/compose" && echo "$settings" >"$folder/compose/.env"
printf '#!/bin/sh\\necho false' >"$folder/docker" && chmod +x "$folder/docker"
PATH=$folder:$PATH ${program} "$folder" "$join_ip" "$public_ip" >"$folder/said"
[[ ! -s $folder/said ]] || grep -q 'sysctl -w net.ipv6.conf.lan0.accept_ra=2.*{"ipv6": true, ' "$folder/said" || cat "$folder/said"`

describe('scripts/join.sh chooses the address of this host', () => {
  const unshare = needNamespaces(['--net', '--mount'], 'ip link add lan0 type bridge')
  const narrow = 'lan0=10.0.77.22/24'
  const wide = 'lan0=fd77::22/64 lan0=old-fd77::99/64'
  const chosen = (devices: string, join = '', publicIp = '', settings = '') => {
    const words = [...unshare, 'bash', '--norc', '-c', choose, '_', devices, join, publicIp, settings]
    const { stdout, stderr } = spawnSync('unshare', words, { cwd: root, encoding: 'utf8', env: { PATH: systemPath } })
    return `${stdout}${stderr}`.trim()
  }
  const table: [title: string, given: Parameters<typeof chosen>, expected: string][] = [
    ['the default route', [`${narrow} lan1=10.0.78.5/24`], '10.0.78.5 joins none'],
    ['IPv6 alone: one that lasts', [wide], 'fd77::22 joins none'],
    ['IPv6 alone: a name', [wide, 'both'], 'fd77::22 joins fd77::16'],
    ['any spelling', [wide, '[FD77:0::0016]:8301'], 'fd77::22 joins [FD77:0::0016]:8301'],
    ['its own, given', [wide, '', '[FD77::99]'], 'fd77::99 joins none'],
    ['both kinds: IPv4', [`${narrow} ${wide}`, 'both'], '10.0.77.22 joins 10.0.77.16'],
    ['both kinds: a member by IPv6', [`${narrow} ${wide}`, 'fd77::16'], 'fd77::22 joins fd77::16'],
    ['both kinds: a name with IPv6 alone', [`${narrow} ${wide}`, 'new'], 'fd77::22 joins fd77::17'],
  ]
  for (const [title, given, expected] of table) it(title, () => assert.equal(chosen(...given), expected))

  // join-refusals.test.ts pins the messages.
  const refusals: [title: string, given: Parameters<typeof chosen>, facts: [string, ...string[]]][] = [
    ['no address', [wide, 'fd77::12345'], ['fd77::12345']],
    ['link-local', [wide, 'fe80::1%lan0'], ['fe80::1%lan0', 'ip -6 address show']],
    ['link-local, its own', [wide, '', 'FE80::1'], ['FE80::1', '--public-ip', 'ip -6 address show']],
    ['itself', [wide, 'fd77:0::22'], ['fd77:0::22']],
    ['one of each kind', [`${narrow} ${wide}`, 'fd77::16', '', 'PUBLIC_IP=10.0.77.22'], ['fd77::16', '10.0.77.22']],
  ]
  for (const [title, given, facts] of refusals)
    it(title, () => assertMentions(chosen(...given), /^refused: /, ...facts))
})
