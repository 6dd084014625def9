/** Disks that run out of space and containers that run out of memory, from the notices of starters. */
import type { Notice } from '../../api/notices.ts'
import { type DiskShortage, fillingHours, freeSpaceMin, resourceNotices } from '../../api/resources.ts'
import { count, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { memoryText, sizeText } from '../../lib/size-text.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { address, hostAddress } from '../links.ts'
import { code, phrase, time } from '../phrase.ts'
import { collapseAbove, type Problem } from './problem.ts'

interface HostNotice extends Notice {
  host: HostState
}

/** @param others the cluster's other problems, which may already report a killed container */
export function resourceProblems({ hosts }: Pick<ClusterState, 'hosts'>, others: readonly Problem[]): Problem[] {
  const ofKind = (kind: string): HostNotice[] =>
    hosts.flatMap((host) => host.notices.filter((each) => each.kind === kind).map((each) => ({ ...each, host })))
  const disks = ofKind(resourceNotices.disk).filter(({ facts }) => Object.hasOwn(shortages, facts.shortage ?? ''))
  const kills = ofKind(resourceNotices.memory).filter((each) => !isReported(each, others))
  return [
    ...collapseAbove(disks, shortDisk, many('disk-space', 'disk', 'are running out of space')),
    ...collapseAbove(kills, memoryKill, many('memory', 'container', 'ran out of memory')),
  ]
}

const lessThan = (shortage: 'full' | 'nearly-full') => (size: number) =>
  `Less than ${sizeText(freeSpaceMin(shortage, size))} of ${sizeText(size)} is free`

const shortages: Readonly<Record<DiskShortage, [title: string, detail: (size: number) => string]>> = {
  full: ['is full', lessThan('full')],
  'nearly-full': ['is nearly full', lessThan('nearly-full')],
  inodes: ['is running out of inodes', () => 'The file system can hold only a few more files'],
  filling: ['is filling up', () => `At the rate of the last hour, the disk will be full within ${fillingHours} hours`],
}

function shortDisk({ host: { node, notices }, subject, since, facts }: HostNotice): Problem {
  const [title, detail] = shortages[facts.shortage as DiskShortage]
  const data = notices.filter((each) => each.kind === resourceNotices.data && each.facts.disk === subject)
  const services = data.length > 0 && ` The disk holds the data of ${shortened(data.map(({ service }) => service))}.`
  const command = `df ${facts.shortage === 'inodes' ? '-i' : '-h'} ${shellWord(subject)}; docker system df`
  return {
    id: `disk-space/${hostAddress(node.name)}:${subject}`,
    topic: 'host',
    tone: facts.shortage === 'full' ? 'bad' : 'warn',
    host: node.name,
    affectedProjects: data.map((each) => each.facts.project ?? ''),
    since,
    title: `The disk ${subject} on ${node.name} ${title}`,
    detail: phrase`${detail(Number(facts.size))}.${services} Writes to a full disk fail. Delete files, enlarge the disk, or move a service to another host.`,
    next: { address: hostAddress(node.name), label: 'View host', command, on: node.name },
  }
}

function memoryKill({ host: { node }, subject, since, facts }: HostNotice): Problem {
  const advice =
    facts.limit === undefined
      ? 'Add memory to the host, or move a service to another host.'
      : phrase`If the container needs more than its limit of ${memoryText(Number(facts.limit))}, raise ${code('mem_limit')}.`
  const killedAt = /^\d{1,14}$/.test(facts.at ?? '') ? Number(facts.at) : since
  return {
    id: `memory/${hostAddress(node.name)}:${subject}`,
    topic: 'services',
    tone: 'warn',
    host: node.name,
    affectedProjects: [facts.project ?? ''],
    since,
    title: `${subject} on ${node.name} ran out of memory`,
    detail: phrase`The kernel killed a process of the container (${time(killedAt, 'ago')}). ${advice} This problem clears after an hour, or when the container is recreated or removed.`,
    next: { address: hostAddress(node.name), label: 'View host', command: logCommand(subject), on: node.name },
  }
}

const logCommand = (container: string): string => `docker logs --tail 20 ${shellWord(container)}`

/** A container that stays down or keeps crashing is a problem of its service. The registrator's notice has the service's name in the catalog. */
function isReported({ host, subject }: HostNotice, others: readonly Problem[]): boolean {
  const services = host.notices.filter((each) => each.subject === subject).map(({ service }) => service)
  return others
    .flatMap((each) => each.parts?.() ?? each)
    .some(({ id, service = '' }) => /^(project|crashed|crashing)\//.test(id) && services.includes(service))
}

const many =
  (id: string, noun: string, text: string) =>
  (notices: readonly HostNotice[]): Problem => ({
    id,
    topic: 'host',
    tone: notices.some(({ facts }) => facts.shortage === 'full') ? 'bad' : 'warn',
    title: `${count(notices.length, noun)} ${text}`,
    detail: `${shortened(notices.map(({ subject, host }) => `${subject} on ${host.node.name}`))}.`,
    next: { address: address('hosts'), label: 'View hosts' },
  })
