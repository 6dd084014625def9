/** Projects as the API, `registry projects` and the web UI show them. */

import { newestBackupTime } from '../../api/backup-reports.ts'
import { catalogSpelling } from '../../api/container-reports.ts'
import { backlogShape } from '../../api/overview.ts'
import { currentBacklog } from '../../api/ownership.ts'
import { backupTestShape } from '../../api/plugin/backup-tests.ts'
import { cloneText } from '../../api/plugin/clones.ts'
import type {
  ProjectBackupShape,
  ProjectContainerShape,
  ProjectServiceShape,
  ProjectShape,
  ProjectStatus,
} from '../../api/project-shapes.ts'
import { rfc3339Time } from '../../formats/go-time.ts'
import { capitalized, count, listed, shortened } from '../../lib/counts.ts'
import { plainText, plainTitle } from '../plain-text.ts'
import type { Problem } from '../problems/problem.ts'
import { backupCoverage } from './backup-coverage.ts'
import { backupNotices } from './backup-reach.ts'
import {
  type ContainerState,
  conditionText,
  hasFailed,
  isData,
  isReady,
  isRecovering,
  isServing,
} from './container-conditions.ts'
import { mirrorAge } from './mirror-loss.ts'
import { type ProjectService, type ProjectState, runsOn } from './project-state.ts'
import type { HostBackup } from './service-backups.ts'
import { splitData } from './service-faults.ts'

/** @param problems the project's problems, the worst first. Failed lookups and health checks of the catalog do not show in its containers */
export function projectShape(project: ProjectState, problems: readonly Problem[] = []): ProjectShape {
  const { name, hosts, services, notes } = project
  const Services = services.map((each) => serviceShape(each, services))
  const basic = hosts.filter(({ report }) => report === 'basic').map((host) => host.name)
  const unreportedNote = `Health, exit codes, images and mounts on ${shortened(basic)} are not known, because the containers have not been reported yet. If this lasts, check the registrator there.`
  const status = worst(Services)
  const [other] = status === 'passing' || status === '' ? problems.flatMap(presentFaults(project)) : []
  const shape: ProjectShape = {
    Name: name,
    Status: other === undefined ? status : other.tone === 'bad' ? 'critical' : 'warning',
    Summary: other === undefined ? summary(project) : plainTitle(other.title),
    Hosts: hosts.map(({ name, report }) => ({ Name: name, Report: report })),
    Services,
    URLs: [...new Set(services.flatMap(({ containers }) => containers.flatMap(({ urls }) => urls)))].sort(),
    Notes: [...(basic.length > 0 ? [unreportedNote] : []), ...notes],
    ...recordedShape(project),
  }
  if (shape.Clone === undefined) return shape
  return {
    ...shape,
    Status: '',
    Summary: capitalized(cloneText(shape.Clone)),
    Services: Services.map(({ Backup, ...service }) => ({ ...service, Problem: false })),
    URLs: [],
  }
}

export function recordedShape({ clone, backupTests }: ProjectState): Pick<ProjectShape, 'Clone' | 'BackupTests'> {
  if (clone) return { Clone: { Source: clone.source, At: clone.at > 0 ? rfc3339Time(clone.at) : '' } }
  return backupTests?.results.length ? { BackupTests: backupTests.results.map(backupTestShape) } : {}
}

/** A project that runs has no fault because of a takeover that is over, or because of a lost host whose problem lists the project. */
const presentFaults =
  (project: ProjectState) =>
  (problem: Problem): Problem[] => {
    const { isPast, consequences } = problem
    if (consequences === undefined) return isPast ? [] : [problem]
    return problemsOf(project, consequences).filter(({ tone }) => tone === 'bad')
  }

/** The problems of a project, of its registered services, and of the hosts on which its containers are unknown. */
export function problemsOf({ name, services, clone }: ProjectState, all: readonly Problem[]): Problem[] {
  if (clone) return []
  const registered = new Set(services.map(({ qualifiedName }) => catalogSpelling(qualifiedName)))
  const unknown = services.flatMap(({ containers }) => containers.filter(({ condition }) => condition === 'unknown'))
  const concerns = ({ project, affectedProjects, service, host, projects, consequences = [] }: Problem): boolean => {
    if (consequences.some(concerns) || projects?.some(({ Name }) => Name === name)) return true
    if (affectedProjects !== undefined) return affectedProjects.includes(name)
    if (project !== undefined) return project === name
    return service === undefined ? unknown.some((each) => each.host === host) : registered.has(service)
  }
  return all.flatMap((each) => each.parts?.() ?? each).filter(concerns)
}

const severities: readonly ProjectStatus[] = ['critical', 'warning', 'unknown', 'passing']
const worst = (parts: readonly { Status: ProjectStatus | '' }[]): ProjectStatus | '' =>
  severities.find((each) => parts.some(({ Status }) => Status === each)) ?? ''

function serviceShape(service: ProjectService, all: readonly ProjectService[]): ProjectServiceShape {
  const backups = service.isJob ? undefined : backupCoverage(service, all)?.parts[0]
  const { name, qualifiedName, containers, oneOffs, dependencies, fault, ownership } = service
  const shapes = containers.map((each) => containerShape(each, service))
  const faultStatus = splitData(service).length > 0 || fault?.tone === 'bad' ? 'critical' : fault && 'warning'
  const unknownHosts = containers.filter(({ condition }) => condition === 'unknown').map(({ host }) => host)
  const age = ownership && mirrorAge(ownership)
  const backlog = currentBacklog(ownership)
  const isIdleJob = service.isJob && containers.every(({ state }) => state === 'exited')
  return {
    Name: name,
    QualifiedName: qualifiedName,
    Status: faultStatus ?? (isIdleJob ? '' : worst(shapes)),
    Job: service.isJob,
    Problem: faultStatus !== undefined || runsOn(service, unknownHosts),
    Ready: containers.filter(isReady).length,
    DependsOn: dependencies,
    Containers: [...shapes, ...oneOffs.map((each) => containerShape(each, service))],
    ...(backups && { Backup: backupShape(backups, backupNotices(service)) }),
    ...(ownership && {
      Failover: {
        Exclusive: ownership.isExclusive,
        Standby: plainText(ownership.standby),
        Armed: ownership.isArmed,
        Reason: plainText(ownership.reason),
        ...(age !== undefined && { MirrorAgeSeconds: Math.ceil(age / 1000) }),
        ...(backlog && { Backlog: backlogShape(backlog) }),
      },
    }),
  }
}

function backupShape(reports: readonly HostBackup[], Notices: string[]): ProjectBackupShape {
  const timeText = (at = 0): string => (at > 0 ? rfc3339Time(at) : '')
  const { upload = [], verification = [] } = Object.groupBy(reports, ({ kind }) => kind)
  const Targets = upload.map(({ target, dataHost, at, failure }) => {
    const check = verification.find((each) => each.target === target && each.dataHost === dataHost)
    return {
      Name: plainText(target),
      DataHost: dataHost,
      At: timeText(at),
      VerifiedAt: timeText(check?.at),
      ...(check?.oldestAt && { OldestAt: timeText(check.oldestAt) }),
      Failure: plainText(failure || (check?.failure ?? '')),
    }
  })
  return { At: timeText(newestBackupTime(reports)), Targets, ...(Notices.length > 0 && { Notices }) }
}

function statusOf(container: ContainerState, { fault }: ProjectService): ProjectStatus | '' {
  if (container.condition === 'unknown') return 'unknown'
  if (isReady(container)) return 'passing'
  if (container.isOneOff) return ''
  if (isServing(container) || isRecovering(container)) return 'warning'
  if (hasFailed(container)) return 'critical'
  if (!fault?.containers.includes(container)) return ''
  return fault.tone === 'bad' ? 'critical' : 'warning'
}

function containerShape(container: ContainerState, service: ProjectService): ProjectContainerShape {
  const { id, name, host, state, health, end, exitCode, restarts, since, image, isOneOff, mounts, ports } = container
  const isKnown = container.condition !== 'unknown'
  return {
    ID: id,
    Name: name,
    Host: host,
    Status: statusOf(container, service),
    Text: conditionText(container),
    State: isKnown ? state : 'unknown',
    Health: isKnown ? health : '',
    ExitCode: isKnown && end !== '' ? exitCode : null,
    Restarts: restarts,
    Since: isKnown && since > 0 ? rfc3339Time(since) : '',
    Image: image,
    OneOff: isOneOff,
    Mounts: mounts.map((each) => ({
      Type: each.type,
      Source: each.source,
      Target: each.target,
      Writable: each.isWritable,
      Data: isData(each),
    })),
    Ports: [...ports],
    Dependencies: container.dependencies.map((each) => ({ Service: each.service, Kind: each.kind })),
  }
}

const isDown = ({ fault, cause }: ProjectService): boolean => fault?.kind === 'down' && cause === undefined

function summary({ services, hosts }: ProjectState): string {
  const sentence = (matches: (service: ProjectService) => boolean, one: string, many = one.replace(/^is/, 'are')) => {
    const names = services.filter(matches).map(({ name }) => name)
    return names.length === 0 ? undefined : `${shortened(names)} ${names.length === 1 ? one : many}`
  }
  const away = hosts.filter(({ report }) => report === 'unreachable' || report === 'outdated').map(({ name }) => name)
  const unknown = services.filter((each) => runsOn(each, away)).map(({ name }) => name)
  const lasting = services.filter(({ isJob }) => !isJob)
  const running = lasting.filter(({ containers }) => containers.some(isServing))
  const isHealthy = running.every(({ containers }) => containers.every(({ condition }) => condition === 'healthy'))
  const word = isHealthy ? 'healthy' : 'running'
  return (
    sentence((each) => isDown(each) && each.isJob, 'has failed', 'have failed') ??
    sentence((each) => isDown(each) && !each.containers.some(isRecovering), 'is down') ??
    sentence(isDown, 'is not ready yet') ??
    sentence((each) => splitData(each).length > 0, 'has data on several hosts', 'have data on several hosts') ??
    (unknown.length > 0 ? `The state of ${shortened(unknown)} on ${listed(away)} is unknown` : undefined) ??
    sentence(({ fault }) => fault !== undefined, 'needs attention', 'need attention') ??
    sentence(
      ({ containers }) => containers.some((each) => each.condition === 'starting' || isRecovering(each)),
      'is starting',
    ) ??
    (services.length === 0
      ? 'No containers'
      : running.length === 0
        ? 'No service is running'
        : running.length < lasting.length
          ? `${running.length} of ${count(lasting.length, 'service')} ${running.length === 1 ? 'is' : 'are'} running`
          : running.length === 1
            ? `${running[0]?.name} is ${word}`
            : `${running.length === 2 ? 'Both' : `All ${running.length}`} services are ${word}`)
  )
}
