/**
 * The effect of losing some hosts on services, writes and locks. Made from what this agent knows, so it also answers
 * without a leader. Hosts that have failed or do not respond count as down already.
 */

import { newestBackupTime } from '../api/backup-reports.ts'
import { containerPhase } from '../api/container-meta.ts'
import { catalogSpelling } from '../api/container-reports.ts'
import { isOwnService } from '../api/entry-point.ts'
import { recoveryTimeText } from '../api/overview.ts'
import { mirrorLossText } from '../api/ownership.ts'
import type { WhatIfShape } from '../api/what-if-shape.ts'
import { ageText } from '../lib/age.ts'
import { count, listed, shortened } from '../lib/counts.ts'
import { isLive, type Member, type Millis } from '../model.ts'
import { majority } from '../raft/quorum.ts'
import { caseFolded } from '../store/table.ts'
import type { SessionReads } from '../store/view.ts'
import {
  byName,
  type ClusterApi,
  type ClusterState,
  clusterStateSteps,
  type HostState,
  hidesHosts,
  hidesRows,
  type InstanceState,
  membersByRpcAddress,
} from './cluster-state.ts'
import { voterNoun } from './labels.ts'
import { nearNames } from './near-names.ts'
import { plainText } from './plain-text.ts'
import { deployedProjects } from './problems/host-problems.ts'
import { backupCoverage, hasUploads } from './projects/backup-coverage.ts'
import { isReady } from './projects/container-conditions.ts'
import { type ExpectedTakeover, isTakenOver, takeoversWithout } from './projects/expected-takeovers.ts'
import { staysStopped, takeoverTimes } from './projects/failover-units.ts'
import { mayRestoreBackup, mirrorLoss } from './projects/mirror-loss.ts'
import { type ProjectService, projectServices, runsOn } from './projects/project-state.ts'
import { splitData } from './projects/service-faults.ts'
import { entryWithout, hostNames, sitesOf } from './sites.ts'

type WhatIfApi = ClusterApi & { readonly view: Pick<SessionReads, 'nodeSessions' | 'lockedKeys'> }
type Consequence = WhatIfShape['Consequences'][number]

/** One sentence names at most this many surviving services, or locks. */
const namedMax = 12

/**
 * Works in steps that leave time for other requests; all but the last step give undefined.
 * @param asked names of hosts, in any case
 * @param now wall clock
 * @param unresponsive members that did not answer a ping, although gossip counts them as alive
 */
export function* whatIfSteps(
  api: WhatIfApi,
  asked: readonly string[],
  now: Millis,
  unresponsive: readonly string[] = [],
): Generator<WhatIfShape | undefined> {
  const { view } = api
  const members = api
    .members('lan')
    .map((each): Member => (unresponsive.includes(each.name) ? { ...each, status: 'failed' } : each))
  const state = yield* clusterStateSteps(api, false, members)
  const wanted = new Set(asked.map(caseFolded))
  const gone = state.hosts.filter(({ node }) => wanted.has(caseFolded(node.name)))
  const Hosts = gone.map(({ node }) => node.name)
  const Servers = serversWithout(api, members, state, Hosts)
  const takeovers = Servers.Answering < Servers.Needed ? [] : takeoversWithout(state, gone)
  const Services = servicesWithout(state, gone, takeovers)
  const Locks = Hosts.flatMap((host) => view.nodeSessions(host).value.flatMap(({ id }) => view.lockedKeys(id))).sort()
  const losesLeader = gone.some(({ role }) => role === 'leader')
  const hasCopy = state.hosts.some(
    (host) => state.servers.nonVoting.includes(host.node.name) && !host.isSilent && !gone.includes(host),
  )
  const consequences = [
    ...unreachableText(state, gone),
    ...entryText(state, gone, takeovers),
    ...serviceText(
      Services.filter(({ Name }) => !takeovers.some(({ names }) => names.includes(Name))),
      takeovers.length > 0,
    ),
    ...takeoverText(takeovers, now),
    ...unansweredText(state, gone, Services),
    ...backupText(state, gone, takeovers, now),
    writeText(Servers, losesLeader, state.servers.nonVoting, hasCopy),
    ...lockText(Locks),
    ...gone
      .filter((host) => !(host.isSilent && isTakenOver(host, state)))
      .flatMap((host) => deploymentText(host, state)),
  ]
  yield {
    Hosts,
    Mistakes: errors(asked, state, hidesHosts(view)),
    Services,
    Servers,
    Locks,
    Consequences: consequences.map((each) => ({ ...each, Text: plainText(each.Text) })),
    ResultsFilteredByACLs: hidesRows(view),
  }
}

function errors(asked: readonly string[], { hosts }: ClusterState, hasHiddenHosts: boolean): string[] {
  const names = hosts.map(({ node }) => node.name)
  const known = new Set(names.map(caseFolded))
  return asked
    .filter((name) => !known.has(caseFolded(name)))
    .map((name, at) => {
      if (hasHiddenHosts) return plainText(`There is no host named "${name}" that you have permission to see.`)
      // A suggestion compares the name with every host.
      if (at >= namedMax) return plainText(`There is no host named "${name}".`)
      const meant = hosts.find(({ node }) => node.address === name)?.node.name ?? nearNames(name, names)[0]
      const advice = meant === undefined ? `Known hosts: ${shortened(names) || 'none'}.` : `Did you mean ${meant}?`
      return plainText(`There is no host named "${name}". ${advice}`)
    })
}

function servicesWithout(
  { hosts, projects }: ClusterState,
  gone: readonly HostState[],
  takeovers: readonly ExpectedTakeover[],
): WhatIfShape['Services'] {
  const names = gone.flatMap(({ instances }) => instances.map(({ service }) => service.name))
  const elsewhere = new Map(names.map((name) => [name, new Set<string>()]))
  for (const name of names.filter(isOwnService)) elsewhere.delete(name)
  for (const host of hosts) {
    if (host.isSilent || gone.includes(host)) continue
    for (const instance of host.instances) {
      if (canServe(instance)) elsewhere.get(instance.service.name)?.add(host.node.name)
    }
  }
  const remaining = hosts.filter((host) => !host.isSilent && !gone.includes(host)).map(({ node }) => node.name)
  const goneNames = gone.map(({ node }) => node.name)
  for (const service of projectServices(projects).filter((each) => runsOn(each, goneNames))) {
    const ready = readyHosts(service)
    const catalogName = catalogSpelling(service.qualifiedName)
    const registered = elsewhere.get(catalogName)
    const others = remaining.filter((host) => ready.has(host) && registered?.has(host) !== false)
    elsewhere.set(registered === undefined ? service.qualifiedName : catalogName, new Set(others))
  }
  for (const { names, standby } of takeovers) for (const name of names) elsewhere.get(name)?.add(standby)
  return [...elsewhere]
    .map(([Name, others]) => ({ Name, Elsewhere: [...others] }))
    .sort((one, other) => byName(one.Name, other.Name))
}

/** The hosts with a container that can stand in for another. A container with other data is no substitute. */
export const readyHosts = (service: ProjectService): Set<string> =>
  new Set(splitData(service).length > 0 ? [] : service.containers.filter(isReady).map(({ host }) => host))

export const canServe = (instance: InstanceState): boolean => !instance.isLeftOut && !awaitsAnswer(instance)

/** Such an instance is in DNS, but nothing shows that the instance can serve. */
const awaitsAnswer = ({ checks }: InstanceState): boolean =>
  checks.some((check) => containerPhase(check) === 'unanswered')

export function serversWithout(
  api: ClusterApi,
  lan: readonly Member[],
  { servers }: ClusterState,
  gone: readonly string[],
) {
  const members = membersByRpcAddress(lan)
  const lost = api.peers().filter((address) => {
    const member = members.get(address)
    return member !== undefined && isLive(member) && gone.some((name) => caseFolded(name) === caseFolded(member.name))
  })
  return { Voters: servers.voters, Answering: servers.answering - lost.length, Needed: majority(servers.voters) }
}

function unreachableText({ hosts }: ClusterState, gone: readonly HostState[]): Consequence[] {
  const names = hosts.filter((host) => host.isSilent && !gone.includes(host)).map(({ node }) => node.name)
  if (names.length === 0) return []
  const Text = `${count(names.length, 'other host is', 'other hosts are')} already unreachable: ${shortened(names, namedMax)}.`
  return [{ Topic: 'hosts', Status: 'warning', Text }]
}

function entryText(
  state: ClusterState,
  gone: readonly HostState[],
  takeovers: readonly ExpectedTakeover[],
): Consequence[] {
  const Topic = 'services'
  const sites = sitesOf(state).filter(({ backends }) => backends.length > 0)
  const { outcome, lost = [], remaining = [] } = entryWithout(state, gone) ?? {}
  const named = (some: typeof sites) =>
    shortened(
      some.map(({ name }) => name),
      namedMax,
    ) || 'all sites'
  if (outcome === 'none')
    return [{ Topic, Status: 'critical', Text: `No host would run Traefik, so ${named(sites)} would be down.` }]
  const unserved = sites.filter(({ backends }) =>
    backends.every(
      ({ host, instance }) =>
        (host.isSilent || gone.includes(host)) && !takeovers.some(({ names }) => names.includes(instance.service.name)),
    ),
  )
  const consequences: Consequence[] = []
  if (unserved.length > 0)
    consequences.push({ Topic, Status: 'critical', Text: `No container would serve ${named(unserved)}.` })
  if (outcome === 'moves')
    consequences.push({ Topic, Status: 'passing', Text: `Visitors would reach Traefik on ${hostNames(remaining)}.` })
  if (outcome === 'stays') {
    const Text = `Traefik would keep running on ${hostNames(remaining)}, but Rollcall would not move the visitors of ${hostNames(lost)} there. Use a load balancer, --floating-ip or --entry-hook.`
    consequences.push({ Topic, Status: 'warning', Text })
  }
  return consequences
}

function serviceText(services: WhatIfShape['Services'], hasTakeovers: boolean): Consequence[] {
  const Topic = 'services'
  if (services.length === 0 && !hasTakeovers)
    return [{ Topic, Status: 'passing', Text: 'No service would lose an instance.' }]
  const lost = services.filter(({ Elsewhere }) => Elsewhere.length === 0).map(({ Name }) => Name)
  const others = services
    .filter(({ Elsewhere }) => Elsewhere.length > 0)
    .map(({ Name, Elsewhere }) => `${Name} (${shortened(Elsewhere)})`)
  const words: Consequence[] = []
  if (lost.length > 0) {
    const Text = `${count(lost.length, 'service')} would have no instances left: ${listed(lost)}.`
    words.push({ Topic, Status: 'critical', Text })
  }
  if (others.length > 0) {
    const Text = `${count(others.length, 'service')} would keep running on other hosts: ${shortened(others, namedMax)}.`
    words.push({ Topic, Status: 'passing', Text })
  }
  return words
}

/** Explains why a service counts as lost although DNS has another instance. */
function unansweredText(
  { hosts }: ClusterState,
  gone: readonly HostState[],
  services: WhatIfShape['Services'],
): Consequence[] {
  const lost = new Set(services.filter(({ Elsewhere }) => Elsewhere.length === 0).map(({ Name }) => Name))
  const names = hosts
    .filter((host) => !host.isSilent && !gone.includes(host))
    .flatMap(({ node, instances }) =>
      instances
        .filter((instance) => lost.has(instance.service.name) && !instance.isLeftOut && awaitsAnswer(instance))
        .map(({ service }) => `${service.name} on ${node.name}`),
    )
  if (names.length === 0) return []
  const Text = `Instances do not count until their port has accepted a connection from the agent: ${shortened([...new Set(names)], namedMax)}.`
  return [{ Topic: 'services', Status: 'warning', Text }]
}

function takeoverText(takeovers: readonly ExpectedTakeover[], now: Millis): Consequence[] {
  return [...Map.groupBy(takeovers, ({ service }) => service.ownership).values()].map((unit) => {
    const { service, owner, standby } = unit[0] as ExpectedTakeover
    const members = unit.map((each) => each.service)
    const names = members.flatMap((each) => (staysStopped(each) ? [] : each.qualifiedName))
    const times = members
      .filter(hasUploads)
      .map(({ backups }) => newestBackupTime(backups.filter(({ target }) => target === standby)))
    const at = times.length > 0 ? Math.min(...times) : 0
    const { wait, start } = takeoverTimes(service)
    const loss = mirrorLoss(service.ownership, owner, at, now)
    const mayRestore = mayRestoreBackup(service.ownership, at, now)
    const source =
      loss !== undefined
        ? `the mirror${mayRestore ? ' or a newer backup' : ''}, and could lose ${mirrorLossText(loss, 'sentence')}`
        : at > 0 && `a backup that is now ${ageText(now - at)} old`
    const data = source ? ` after ${recoveryTimeText(wait + start, mayRestore)}, from ${source}` : ''
    return {
      Topic: 'services',
      Status: source ? 'warning' : 'passing',
      Text: `${shortened(names, namedMax) || service.project} would fail over to ${standby}${data}.`,
    }
  })
}

/** A backup counts only if its target would remain. */
function backupText(
  { hosts, projects }: ClusterState,
  gone: readonly HostState[],
  takeovers: readonly ExpectedTakeover[],
  now: Millis,
): Consequence[] {
  const goneNames = gone.map(({ node }) => node.name)
  const away = [...goneNames, ...hosts.flatMap(({ isSilent, node }) => (isSilent ? node.name : []))]
  const lost = projects.flatMap(({ services }) =>
    services.flatMap((service) => {
      if (takeovers.some((each) => each.service === service)) return []
      const containers = service.containers.filter(({ host }) => goneNames.includes(host))
      const coverage = service.isJob || containers.length === 0 ? undefined : backupCoverage(service, services)
      const times = coverage?.parts
        // The part may have the data of a host that remains.
        .filter((reports) => reports.length === 0 || reports.some(({ host }) => goneNames.includes(host)))
        .map((reports) => reports.filter(({ host }) => goneNames.includes(host)))
        .map((reports) =>
          newestBackupTime(reports.map((each) => (away.includes(each.target) ? { ...each, at: 0 } : each))),
        )
      return times ? { name: service.qualifiedName, at: times.length > 0 ? Math.min(...times) : 0 } : []
    }),
  )
  const unsaved = lost.flatMap(({ name, at }) => (at === 0 ? name : []))
  const saved = lost.flatMap(({ name, at }) => (at === 0 ? [] : `${name} (${ageText(now - at)} old)`))
  return [
    unsaved.length > 0 && `There would be no backup of the data of ${shortened(unsaved, namedMax)}.`,
    saved.length > 0 && `"docker rollcall restore" could use the backup of ${shortened(saved, namedMax)}.`,
  ].flatMap((Text) => (Text ? { Topic: 'services', Status: 'warning', Text } : []))
}

/** @param hasCopy a non-voting server would remain */
function writeText(
  { Voters, Answering, Needed }: WhatIfShape['Servers'],
  losesLeader: boolean,
  nonVoting: readonly string[],
  hasCopy: boolean,
): Consequence {
  const Topic = 'writes'
  if (Voters === 0) return { Topic, Status: 'critical', Text: 'Writes would fail: there is no cluster yet.' }
  const left = `${Answering} of ${count(Voters, voterNoun(nonVoting))} would remain`
  const numbers = `${left}, and a quorum requires ${Needed}`
  if (Answering < Needed) {
    // Only a leader takes the instances of a silent host out of the catalog.
    const names = Answering > 0 || hasCopy ? ' DNS would keep returning the unreachable instances.' : ''
    return { Topic, Status: 'critical', Text: `Writes would fail: ${numbers}.${names}` }
  }
  return {
    Topic,
    Status: 'passing',
    Text: `Writes would continue${losesLeader ? ' after a leader election' : ''}: ${numbers}.`,
  }
}

function deploymentText(host: HostState, state: ClusterState): Consequence[] {
  const { name } = host.node
  const projects = deployedProjects(host, state)
  if (projects.length === 0) return []
  const advice = host.isSilent
    ? `If ${name} has failed permanently, run "docker rollcall abandon ${name}".`
    : `To move them first, run "docker rollcall drain ${name}".`
  const Text = `${name} has deployed containers of ${shortened(projects, namedMax)}. ${advice}`
  return [{ Topic: 'deployments', Status: 'warning', Text }]
}

function lockText(keys: readonly string[]): Consequence[] {
  if (keys.length === 0) return []
  const Text = `${count(keys.length, 'lock')} could be released: ${shortened(keys, namedMax)}.`
  return [{ Topic: 'locks', Status: 'warning', Text }]
}
