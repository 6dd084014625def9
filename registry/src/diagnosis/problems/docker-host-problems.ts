/**
 * Faults of a host that keep its containers from names or from other hosts. The starter, the registrator and the agent's DNS tell of them in
 * notices, once they have lasted.
 */
import type { Notice } from '../../api/notices.ts'
import { count, shortened } from '../../lib/counts.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { failedRegistratorCheck } from '../health.ts'
import { address, hostAddress } from '../links.ts'
import { code, type Phrase, phrase, time } from '../phrase.ts'
import { collapseAbove, type Problem } from './problem.ts'

interface ProblemText extends Pick<Problem, 'topic' | 'tone'> {
  /** @param where the name of a host, or a number of hosts */
  title(where: string): string
  detail(notice: Notice): Phrase
  command: string
}

const cutOff =
  'The agent and the containers on this host cannot reach other hosts. Other hosts may appear to be down from this host. Do not run "registry recover".'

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
    detail: ({ subject }) =>
      phrase`Containers get no response from ${subject}:53, so they cannot resolve DNS names. Health checks of published ports may also fail. Allow incoming traffic from Docker's networks. An iptables rule lasts only until the next reboot. If you use ufw, replace the iptables command with ${code('ufw allow in on $each')}.`,
    // The interfaces of Docker's networks, and of the private one. `scripts/host/docker-dns.sh` prints the same.
    command: 'for each in docker0 br-+ rollcall+; do iptables -I INPUT -i $each -j ACCEPT; done',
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
          : phrase`The agent is configured to forward other queries to ${servers}. To use the host's DNS servers instead, remove RECURSOR from compose/.env and run ${code('scripts/join.sh')}. Without Docker, replace the agent's recursors with ${code('-resolv-file=/etc/resolv.conf')}.`
      }`,
    command: 'cat /etc/resolv.conf',
  },
}

export function dockerHostProblems({ hosts }: ClusterState): Problem[] {
  return Object.entries(problems).flatMap(([kind, { topic, tone, title, detail, command }]) => {
    const found = hosts.flatMap((host) => {
      const notice = host.notices.find((each) => each.kind === kind)
      return notice === undefined || isReportedElsewhere(kind, host) ? [] : [{ name: host.node.name, notice }]
    })
    const each = ({ name, notice }: (typeof found)[number]): Problem => ({
      id: `${kind}/${hostAddress(name)}`,
      topic,
      tone,
      host: name,
      since: notice.since,
      title: phrase`${title(name)} (${time(notice.since, 'since')})`,
      detail: detail(notice),
      next: { address: hostAddress(name), label: 'View host', command, on: name },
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
