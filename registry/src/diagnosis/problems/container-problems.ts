/** Containers that should be instances and are none, from the notices of registrators: they have crashed, or the agent refuses them. */
import { containerNotices, markOf } from '../../api/container-meta.ts'
import type { Notice } from '../../api/notices.ts'
import { count, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { caseFolded } from '../../store/table.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { address, hostAddress, serviceAddress } from '../links.ts'
import { outputEnd } from '../output-line.ts'
import { code, phrase, time } from '../phrase.ts'
import { projectServices } from '../projects/project-state.ts'
import { collapseAbove, type Problem } from './problem.ts'

interface HostNotice extends Notice {
  host: HostState
}

export function containerProblems({ hosts, services, projects }: ClusterState): Problem[] {
  const all = hosts.flatMap((host) => host.notices.map((notice) => ({ ...notice, host })))
  if (all.length === 0) return []
  const ofKind = (kind: keyof typeof containerNotices) => all.filter((notice) => notice.kind === containerNotices[kind])
  const present = new Set([...services.keys()].map(caseFolded))
  // Crashes in multi-host projects are problems of their projects.
  const reported = projectServices(projects).flatMap(({ containers }) => containers.filter(({ isBasic }) => !isBasic))
  const isUnreported = ({ host, subject }: HostNotice) =>
    !reported.some((each) => each.host === host.node.name && each.name === subject)
  const loops = ofKind('crashLoop').filter(isUnreported)
  const crashes = ofKind('crash').filter((each) => isUnreported(each) && !present.has(caseFolded(each.service)))
  // The last container of each service counts.
  const last = new Map(
    crashes.sort((one, other) => one.since - other.since).map((each) => [caseFolded(each.service), each]),
  )
  for (const { service } of loops) last.delete(caseFolded(service))
  return [
    ...ofKind('token').map(refusedToken),
    ...collapseAbove([...last.values()], crash, many('crashed', 'service', 'have no instances left')),
    ...collapseAbove(loops, (each) => crashLoop(each, hosts), many('crashing', 'container', 'keep crashing')),
    ...collapseAbove(ofKind('refusal'), refusal, many('unregistered', 'container', 'could not be registered')),
  ]
}

function about({ host, service, since }: HostNotice, command: string) {
  const { name } = host.node
  const next = { address: hostAddress(name), label: 'View host', command, on: name }
  return { topic: 'services', tone: 'bad', host: name, service, since, next } as const
}

const logsOf = ({ subject }: Notice) => `docker logs --tail 20 ${shellWord(subject)}`
const containerAddress = ({ host, subject }: HostNotice) => `${hostAddress(host.node.name)}:${subject}`

export function endOf({ facts }: Notice): string {
  if (facts.outOfMemory !== undefined) return 'ran out of memory'
  return facts.exitCode === '137'
    ? 'was killed'
    : `exited with ${facts.exitCode === undefined ? 'an error' : `status ${facts.exitCode}`}`
}

function crash(notice: HostNotice): Problem {
  const { service, subject, host, since } = notice
  const container = shellWord(subject)
  return {
    ...about(notice, logsOf(notice)),
    id: `crashed/${serviceAddress(service)}`,
    title: `${service} has no instances left`,
    detail: phrase`Its container on ${host.node.name} ${endOf(notice)} (${time(since, 'ago')}). Run ${code(`docker start ${container}`)} there to restart the container. If you no longer need it, run ${code(`docker rm ${container}`)} there to clear this problem.`,
  }
}

function crashLoop(notice: HostNotice, hosts: ClusterState['hosts']): Problem {
  const { service, subject, host, facts } = notice
  const others = hosts
    .flatMap(({ isSilent, instances }) => (isSilent ? [] : instances))
    .filter((each) => !each.isLeftOut && caseFolded(each.service.name) === caseFolded(service))
    .filter((each) => markOf(each.service, 'container') !== facts.id)
  return {
    ...about(notice, logsOf(notice)),
    id: `crashing/${containerAddress(notice)}`,
    tone: others.length === 0 ? 'bad' : 'warn',
    title: `${service} on ${host.node.name} keeps crashing`,
    detail: `The container ${subject} ${endOf(notice)} and is restarting repeatedly. This problem clears when the container has run for a minute, or when you stop it.`,
  }
}

function refusal(notice: HostNotice): Problem {
  const { service, subject, host, reason } = notice
  return {
    ...about(notice, `registrator explain ${shellWord(subject)}`),
    id: `unregistered/${containerAddress(notice)}`,
    title: `${service} on ${host.node.name} is not registered`,
    detail: `The agent refused to register the container ${subject}${outputEnd(reason)} The registrator keeps retrying.`,
  }
}

function refusedToken({ host: { node }, reason, since }: HostNotice): Problem {
  const command = 'docker logs --tail 20 "$(docker ps -aqf name=registrator | head -1)"'
  return {
    id: `registrator-token/${hostAddress(node.name)}`,
    topic: 'services',
    tone: 'bad',
    host: node.name,
    since,
    title: `The agent on ${node.name} rejects a registrator's ACL token`,
    detail: phrase`Reason: ${reason}. New containers are not registered. Run ${code('scripts/join.sh')} in Rollcall's directory on that host to give its registrator a token. If you started the registrator yourself, set ${code('CONSUL_HTTP_TOKEN')} to a token with write access to all services.`,
    next: { address: hostAddress(node.name), label: 'View host', command, on: node.name },
  }
}

const many =
  (id: string, noun: string, text: string) =>
  (notices: readonly HostNotice[]): Problem => {
    const [first] = notices as [HostNotice]
    return {
      id,
      topic: 'services',
      tone: 'bad',
      title: `${count(notices.length, noun)} ${text}`,
      detail: `${shortened(notices.map(({ service, host }) => `${service} on ${host.node.name}`))}${outputEnd(first.reason)}`,
      next: { address: address('events'), label: 'View events', command: 'docker ps -a', on: first.host.node.name },
    }
  }
