/** Lists what an installation could leave behind on the virtual machine, as lines such as `file: /etc/hosts`. */
import { run } from './cluster.ts'

const listCommands: Record<string, string> = {
  file: `find / /tmp -xdev \\( -regex '/var/\\(log\\|cache\\|local\\|lib/\\(docker\\|containerd\\|fail2ban\\|systemd\\)\\)' -o -name 'systemd-private-*' \\
    -o -regex '/usr/\\(share\\|lib\\)' \\) -prune -o \\( ! -type d -o -name '*rollcall*' \\) -print`,
  setting: 'find /etc/docker /etc/ufw /etc/systemd /etc/hosts -type f -exec md5sum {} +',
  unit: `systemctl list-units --all --plain --no-legend '*rollcall*'`,
  // An idle worker thread of the kernel keeps the name of its last job, such as wg-crypt-rollcall.
  process: `ps -eo comm= | sed -nE '/^kworker/d; /node|MainThread|rollcall|regist|monitor|^ssh$/p'`,
  // containerd chooses another port at each boot.
  port: `ss -Hlntup | awk '!/"containerd"/ { print $1, $5 }'`,
  interface: 'ls /sys/class/net',
  route: `ip -4 route show table all | sed 's/ linkdown//' && ip rule`,
  rule: `iptables-save | sed '/^[#*]/d; /^:.* ACCEPT /d; /^COMMIT/d; s/ \\[.*//'`,
  table: `nft list tables | sed -E '/^table (ip6? (raw|nat|filter)|inet f2b-table)$/d'`,
  container: `docker ps -a --format '{{.Names}}'`,
  volume: 'docker volume ls -q',
  network: `docker network ls --format '{{.Name}}'`,
  context: `docker context ls --format '{{.Name}} {{.Current}}'`,
}

export function inventory(): string[] {
  return Object.entries(listCommands).flatMap(([kind, command]) =>
    (run('host3', `set -o pipefail; ${command}`).match(/.+/g) ?? []).map((line) => `${kind}: ${line.trim()}`),
  )
}
