/**
 * Faults of a host that keep its containers from names or from other hosts. The starter, the registrator and the agent's DNS tell of them in
 * notices, once they have lasted.
 */
import type { Notice } from '../../api/notices.ts'
import { count, shortened } from '../../lib/counts.ts'
import { privateNetworkService } from '../../model.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { failedRegistratorCheck } from '../health.ts'
import { address, hostAddress } from '../links.ts'
import { code, type Phrase, phrase, time } from '../phrase.ts'
import { collapseAbove, type Problem } from './problem.ts'

interface ProblemText extends Pick<Problem, 'topic' | 'tone'> {
  /** @param where the name of a host, or a number of hosts */
  title(where: string): string
  detail(notice: Notice, host: HostState): Phrase
  command: string | ((host: HostState) => string)
}

const cutOff =
  'The agent and the containers on this host cannot reach other hosts. Other hosts may appear to be down from this host. Do not run "registry recover".'

const hasPrivateNetwork = ({ instances }: HostState): boolean =>
  instances.some(({ service }) => service.name === privateNetworkService)

/** The default ports of `scripts/installer/lib/container-ports.ts`. The network process opens the ports that containers publish. */
const containerPorts = Object.entries({ tcp: '53,8500,8501,8653,8654,8655,8656', udp: '53,8653,8654,8655,8656,33434' })

/** The words for each kind of notice. */
const problems: Readonly<Record<string, ProblemText>> = {
  'forwarding-off': {
    topic: 'docker',
    tone: 'bad',
    title: (where) => `IP forwarding is disabled on ${where}`,
    detail: () =>
      phrase`${code('net.ipv4.ip_forward')} is 0. ${cutOff} Enable IP forwarding, and remove any line that sets it to 0 from /etc/sysctl.conf and /etc/sysctl.d.`,
    command: 'sysctl -w net.ipv4.ip_forward=1',
  },
  'docker-rules-gone': {
    topic: 'docker',
    tone: 'bad',
    title: (where) => `Docker's firewall rules are missing on ${where}`,
    detail: () =>
      `Reloading the firewall removes these rules. ${cutOff} Restart Docker to restore the rules. This also restarts the containers on the host.`,
    command: 'systemctl restart docker',
  },
  'dns-blocked': {
    topic: 'docker',
    tone: 'bad',
    title: (where) => `A firewall blocks containers from reaching the agent on ${where}`,
    detail: ({ subject }, host) => {
      const hasNetwork = hasPrivateNetwork(host)
      const ufw = hasNetwork
        ? containerPorts.map(([protocol, ports]) => `ufw allow in on $each proto ${protocol} to any port ${ports}`)
        : ['ufw allow in on $each']
      const firewalld = `for each in docker $(firewall-cmd --get-default-zone); do for port in ${hasNetwork ? '53 8654 8656' : 53}; do firewall-cmd --permanent --zone=$each --add-rich-rule="rule family=ipv4 destination address=${subject} port port=$port protocol="{tcp,udp}' accept'; done; done; firewall-cmd --reload`
      const nftables = `for each in docker0 'br-*' 'rollcall*'; do nft insert rule inet filter input iifname "$each" accept; done`
      return phrase`Containers get no response from ${subject}:53, so they cannot resolve DNS names. Health checks of published ports may also fail. Allow incoming traffic from Docker's networks.${
        hasNetwork && ' The private network also needs its DNS ports, by default 8654 and 8656 (TCP and UDP).'
      } If you use ufw, replace the iptables command with ${code(ufw.join('; '))}. If you use firewalld, run ${code(firewalld)} instead. If you use nftables, run ${code(nftables)} with the name of your input chain. A rule that you add with iptables or nft lasts only until the next reboot.`
    },
    // The interfaces of Docker's networks, and of the private one. `scripts/installer/join/firewall-advice.ts` prints the same.
    command: (host) => {
      const matches = hasPrivateNetwork(host)
        ? containerPorts.map(([protocol, ports]) => ` -p ${protocol} -m multiport --dports ${ports}`)
        : ['']
      const rules = matches.map((match) => `iptables -I INPUT -i $each${match} -j ACCEPT`)
      return `for each in docker0 br-+ rollcall+; do ${rules.join('; ')}; done`
    },
  },
  'engine-unusable': {
    topic: 'docker',
    tone: 'bad',
    title: (where) => `The registrator cannot reach the Docker daemon on ${where}`,
    detail: ({ subject, reason }) =>
      phrase`The registrator does not notice when containers start or stop. ${subject === '' ? 'Reason' : subject}: ${reason}.${
        reason.includes('EACCES') &&
        phrase` If Docker uses userns-remap, the registrator also needs ${code('--userns=host')}. Check whether userns-remap is enabled, and which group owns the socket.`
      }`,
    command: 'docker info | grep userns; ls -ln /var/run/docker.sock',
  },
  'recursors-silent': {
    topic: 'host',
    tone: 'warn',
    title: (where) => `Upstream DNS servers are not responding on ${where}`,
    detail: ({ facts: { servers, origin } }) =>
      phrase`Applications that use the agent for DNS can resolve only the cluster's names. ${
        origin === 'host'
          ? `The agent forwards other queries to the host's DNS servers (${servers || 'none'}). Fix the host's network or its /etc/resolv.conf.`
          : phrase`The agent is configured to forward other queries to ${servers}. To use the host's DNS servers instead, remove RECURSOR from compose/.env and run ${code('scripts/join.sh')} in Rollcall's directory on that host. Without Docker, replace the agent's recursors with ${code('-resolv-file=/etc/resolv.conf')}.`
      }`,
    command: 'cat /etc/resolv.conf',
  },
}

export function dockerHostProblems({ hosts }: ClusterState): Problem[] {
  return Object.entries(problems).flatMap(([kind, { topic, tone, title, detail, command }]) => {
    const found = hosts.flatMap((host) => {
      const notice = host.notices.find((each) => each.kind === kind)
      return notice === undefined || isReportedElsewhere(kind, host) ? [] : [{ name: host.node.name, host, notice }]
    })
    const each = ({ name, host, notice }: (typeof found)[number]): Problem => ({
      id: `${kind}/${hostAddress(name)}`,
      topic,
      tone,
      host: name,
      since: notice.since,
      title: phrase`${title(name)} (${time(notice.since, 'since')})`,
      detail: detail(notice, host),
      next: {
        address: hostAddress(name),
        label: 'View host',
        command: typeof command === 'string' ? command : command(host),
        on: name,
      },
    })
    return collapseAbove(found, each, () => {
      const first = each(found[0] as (typeof found)[number])
      return {
        id: kind,
        topic,
        tone,
        title: title(count(found.length, 'host')),
        detail: phrase`${shortened(found.map(({ name }) => name))}. On ${first.host}: ${first.detail}`,
        next: { ...first.next, address: address('hosts'), label: 'View hosts' },
      }
    })
  })
}

/** A registrator whose instances have left DNS is a problem of `instance-problems.ts`. */
const isReportedElsewhere = (kind: string, { instances }: HostState) =>
  kind === 'engine-unusable' && failedRegistratorCheck(instances) !== undefined
