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
  'Its agent and its containers reach no other host. If the others seem to be away from there, they are not: recover nothing.'

/** The words for each kind of notice. */
const problems: Readonly<Record<string, ProblemText>> = {
  'forwarding-off': {
    topic: 'docker',
    tone: 'bad',
    title: (where) => `Forwarding of packets is off on ${where}`,
    detail: () =>
      phrase`${code('net.ipv4.ip_forward')} is 0. ${cutOff} Switch it on, and remove a line that says 0 from /etc/sysctl.conf and /etc/sysctl.d.`,
    command: 'sysctl -w net.ipv4.ip_forward=1',
  },
  'docker-rules-gone': {
    topic: 'docker',
    tone: 'bad',
    title: (where) => `Docker's firewall rules are gone on ${where}`,
    detail: () =>
      `A reload of the firewall removes them. ${cutOff} Docker makes them again when it is restarted, which restarts its containers, too.`,
    command: 'systemctl restart docker',
  },
  'dns-blocked': {
    topic: 'docker',
    tone: 'bad',
    title: (where) => `A firewall keeps containers from the registry on ${where}`,
    detail: ({ subject }) =>
      phrase`They get no answer from ${subject}:53 and find no names there, and checks of published ports may fail. Let in what comes from Docker's networks. A rule of iptables lasts until the next boot; with ufw, type ${code('ufw allow in on $each')} in its place.`,
    // The interfaces of Docker's networks, and of the private one. `scripts/host/docker-dns.sh` prints the same.
    command: 'for each in docker0 br-+ rollcall+; do iptables -I INPUT -i $each -j ACCEPT; done',
  },
  'engine-unusable': {
    topic: 'docker',
    tone: 'bad',
    title: (where) => `The registrator cannot use Docker on ${where}`,
    detail: ({ subject, reason }) =>
      phrase`Containers that start or end go unnoticed. ${subject === '' ? 'The reason' : subject}: ${reason}.${
        reason.includes('EACCES') &&
        phrase` With userns-remap it needs ${code('--userns=host')}, too. The command shows that, and the group of the socket.`
      }`,
    command: 'docker info | grep userns; ls -ln /var/run/docker.sock',
  },
  'recursors-silent': {
    topic: 'host',
    tone: 'warn',
    title: (where) => `No name server answers the agent on ${where}`,
    detail: ({ facts: { servers, origin } }) =>
      phrase`Programs that ask it find the names of the cluster, and no others. ${
        origin === 'host'
          ? `It asks those of its host (${servers || 'none'}): mend the host's network, or its /etc/resolv.conf.`
          : phrase`It was told to ask ${servers}. To follow the servers of its host, remove RECURSOR from compose/.env and run ${code('scripts/join.sh')}; without Docker, start it with ${code('-resolv-file=/etc/resolv.conf')} in place of its recursors.`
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
      title: phrase`${title(name)} ${time(notice.since, 'since')}`,
      detail: detail(notice),
      next: { address: hostAddress(name), label: 'See the host', command, on: name },
    })
    return collapseAbove(found, each, () => {
      const first = each(found[0] as (typeof found)[number])
      return {
        id: kind,
        topic,
        tone,
        title: title(count(found.length, 'host')),
        detail: phrase`${shortened(found.map(({ name }) => name))}. On the first: ${first.detail}`,
        next: { ...first.next, address: address('hosts'), label: 'See the hosts' },
      }
    })
  })
}

/** A registrator whose instances have left DNS is a problem of `instance-problems.ts`. */
const isReportedElsewhere = (kind: string, { instances }: HostState) =>
  kind === 'engine-unusable' && failedRegistratorCheck(instances) !== undefined
