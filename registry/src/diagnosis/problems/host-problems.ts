/** Hosts that are silent, cannot write, are in maintenance or fail a check of their own, each with what that does to its instances. */

import { cutOffCheckId, type SyncProblem } from '../../agent/members/sync-problems.ts'
import { isOwnService } from '../../api/entry-point.ts'
import { readNetworks } from '../../api/spanning-networks.ts'
import { count, shortened } from '../../lib/counts.ts'
import { isPublicAddress } from '../../lib/ip.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { type Check, type NodeName, privateNetworkService } from '../../model.ts'
import type { ChangeTimes, ClusterState, HostState } from '../cluster-state.ts'
import { failedRegistratorCheck, maintenanceReason, quotedCheck } from '../health.ts'
import { remainingToleranceText, voterNoun } from '../labels.ts'
import { address, hostAddress } from '../links.ts'
import { outputEnd } from '../output-line.ts'
import { code, type Phrase, phrase, time } from '../phrase.ts'
import { isTakenOver } from '../projects/expected-takeovers.ts'
import { isProjectInstance } from '../projects/other-instances.ts'
import { isPresent, projectServices, runsOn } from '../projects/project-state.ts'
import { entryWithout, hostNames, instanceOn } from '../sites.ts'
import { isBeyondUplink, silentSites, tunnelAdvice } from './path-problems.ts'
import { collapseAbove, type NextStep, type Problem, rowsMax } from './problem.ts'
import { lossText, restoreAdvice, sideEffects, silentId } from './project-problems.ts'

/** Other agents reach this leader, which reaches none of them. Writes succeed, because no other server votes. */
export const isCutOffSoleVoter = ({ isolation, servers, hosts }: ClusterState): boolean =>
  isolation?.isHeard === true && servers.voters === 1 && hosts.some(({ isOwn, role }) => isOwn && role === 'leader')

/** A sentence about NAT if the addresses suggest it, or else ''. */
function natHint({ node, tunnel }: HostState, { ownAddress }: ClusterState): string {
  if (tunnel !== undefined || isPublicAddress(node.address) || !isPublicAddress(ownAddress)) return ''
  return `${node.name} is probably behind NAT, because ${node.address} is a private address and ${ownAddress} is a public address. Run "scripts/join.sh --tunnel" in Rollcall's directory on each host (docs/guides/nat.md), or connect the hosts through a VPN (docs/guides/vpn.md).`
}

/** The hosts of a sole voter that reaches none of them. Each has the id of a silent host, because gossip may alternate between both states. */
function unreachedHosts(state: ClusterState): Problem[] {
  const leader = state.hosts.find(({ isOwn }) => isOwn)?.node.name
  const unreached = state.hosts.filter(({ isOwn, role }) => !isOwn && role !== 'external')
  const each = (host: HostState): Problem => {
    const { name, address } = host.node
    const cause =
      tunnelAdvice(host)?.text ||
      natHint(host, state) ||
      `Check that ${name} advertises the right address, and that firewalls allow ports 8300 (TCP) and 8301 (TCP and UDP) from ${leader} to ${name}. If ${leader} cannot reach other machines either, check Docker's firewall rules and net.ipv4.ip_forward there.`
    return {
      id: silentId(name),
      topic: 'members',
      host: name,
      tone: 'bad',
      title: `${name} cannot be reached at ${address}`,
      detail: `${cause} Writes on ${leader} still succeed.`,
      next: hostStep({ ...host, isSilent: true }, 'View host'),
    }
  }
  return collapseAbove(unreached, each, () => ({
    id: 'silent',
    topic: 'members',
    tone: 'bad',
    title: `${count(unreached.length, 'host')} cannot be reached at their addresses`,
    detail: phrase`${hostNames(unreached)}. ${each(unreached[0] as HostState).detail}`,
    next: { address: address('hosts'), label: 'View hosts' },
  }))
}

export function silentHosts(state: ClusterState, times: ChangeTimes): Problem[] {
  if (isCutOffSoleVoter(state)) return unreachedHosts(state)
  // The other hosts run, and the problem about the leader says so.
  if (state.isolation?.isHeard) return []
  const lost = state.hosts.filter((host) => host.isSilent && !host.isOwn && !isBeyondUplink(host, state))
  const sites = silentSites(lost, state)
  const silent = lost.filter((host) => !sites.some(([, hosts]) => hosts.includes(host)))
  const each = (host: HostState): Problem => {
    const at = times.hostLost(host.node)
    return {
      id: silentId(host.node.name),
      topic: 'members',
      host: host.node.name,
      since: at,
      tone: 'bad',
      title: phrase`${host.node.name} is unreachable${at !== undefined && phrase` (${time(at, 'since')})`}`,
      detail: [
        `${consequences([host], state, sideEffects)} ${tunnelAdvice(host)?.text ?? natHint(host, state)}`.trim(),
        recoveryAdvice(host, state),
      ],
      next: hostStep(host, 'What to do'),
    }
  }
  const site = ([router, hosts]: (typeof sites)[number]): Problem => {
    const cause = `${hostNames(hosts)} last connected from ${router}, so the internet connection or the power at that site is probably down.`
    const [first] = hosts.map(each) as [Problem]
    return {
      id: `silent-site/${router}`,
      topic: 'members',
      since: first.since,
      tone: 'bad',
      title: phrase`${hostNames(hosts)} are unreachable${first.since !== undefined && phrase` (${time(first.since, 'since')})`}`,
      detail:
        `${cause} The hosts reconnect automatically, also from a new address. ${consequences(hosts, state)}`.trim(),
      next: { ...first.next, address: 'hosts#network', label: 'View paths' },
      parts: () => hosts.map((host) => ({ ...each(host), detail: `${cause} ${consequences([host], state)}` })),
    }
  }
  // The parts of a collapsed problem get no table of projects.
  const withServices = (host: HostState): Problem => ({ ...each(host), detail: consequences([host], state) })
  const others = collapseAbove(silent, silent.length > rowsMax ? withServices : each, () => ({
    id: 'silent',
    topic: 'members',
    tone: 'bad',
    title: `${count(silent.length, 'host')} are unreachable`,
    detail: phrase`${hostNames(silent)}. ${consequences(silent, state)}`,
    next: { address: address('hosts', { health: 'silent' }), label: 'View hosts' },
  }))
  // Without a leader, the catalog is outdated.
  const own = state.hosts.filter(({ isSilent, isOwn }) => isSilent && isOwn && state.hasLeader)
  const unheard = (host: HostState): Problem => ({
    ...each(host),
    title: `Other agents cannot reach ${host.node.name}`,
    detail: `The agent is running. Make sure that firewalls allow TCP and UDP traffic to its gossip port (8301). ${effectOn(host.instances)}`,
  })
  return [...own.map(unheard), ...sites.map(site), ...others]
}

function recoveryAdvice(host: HostState, state: ClusterState): Phrase {
  const { name } = host.node
  if (hasLostDeployedService(host, state)) return [' ', restoreAdvice(name)]
  const hasFailover = projectServices(state.projects).some(({ ownership }) => ownership !== undefined)
  if (isTakenOver(host, state) || (!hasFailover && deployedProjects(host, state).length === 0)) return undefined
  return phrase` If ${name} will not return, run ${code(`docker rollcall host replace ${shellWord(name)} USER@NEW`)}.`
}

/** Without the isolated clones. */
export function deployedProjects(host: HostState, { allProjects }: ClusterState): string[] {
  const { projects = [] } = readNetworks(instanceOn(host, privateNetworkService)?.service.meta) ?? {}
  return projects.filter((project) => !allProjects.some(({ name, clone }) => clone && name === project))
}

export function hasLostDeployedService(host: HostState, state: ClusterState): boolean {
  const deployed = deployedProjects(host, state)
  return (
    !isTakenOver(host, state) &&
    projectServices(state.projects).some(
      (each) => deployed.includes(each.project) && runsOn(each, [host.node.name]) && !isPresent(each),
    )
  )
}

/** The consequences of losing these hosts. @param projectText the sentences about the services of projects */
export function consequences(hosts: readonly HostState[], state: ClusterState, projectText = lossText): string {
  const whose = hosts.length === 1 ? 'Its' : 'Their'
  const isDeployed = isProjectInstance(state)
  const instances = hosts.flatMap((host) => host.instances).filter(({ service }) => !isOwnService(service.name))
  const loss = projectText(
    hosts.map(({ node }) => node.name),
    projectServices(state.projects),
  )
  const sentences = [entryText(hosts, state), loss].filter((each) => each !== '')
  // The sentences about the projects cover their instances.
  if (instances.some((each) => !each.isLeftOut || !isDeployed(each))) {
    const [subject, verb] =
      instances.length === 1
        ? [`${whose} only instance`, 'is']
        : [`${whose} ${count(instances.length, 'instance')}`, 'are']
    const outcome = instances.every(({ isLeftOut }) => isLeftOut)
      ? `${verb} excluded from DNS`
      : `${verb === 'is' ? 'remains' : 'remain'} in DNS until a leader records the failure`
    sentences.push(`${subject} ${outcome}.`)
    const names = instances.flatMap((each) => (isDeployed(each) ? [] : each.service.name))
    const alone = [...new Set(names)].filter((name) => state.services.get(name)?.answering === 0)
    if (alone.length > 0) sentences.push(`There are no other healthy instances of ${shortened(alone)}.`)
  }
  const servers = hosts.filter(({ role }) => role === 'server' || role === 'leader')
  if (servers.some(({ node }) => !state.servers.nonVoting.includes(node.name))) sentences.push(...agreement(state))
  else if (servers.length > 0) sentences.push('Writes do not depend on non-voting servers.')
  return sentences.join(' ')
}

function entryText(hosts: readonly HostState[], state: ClusterState): string {
  const { outcome, lost = [], remaining = [] } = entryWithout(state, hosts) ?? {}
  if (outcome === undefined) return ''
  if (outcome === 'none') return 'No other host runs Traefik, so no site is reachable.'
  const rest = `Traefik still runs on ${hostNames(remaining)}.`
  return outcome === 'moves' ? rest : `Sites are down for the visitors whom DNS sends to ${hostNames(lost)}. ${rest}`
}

function agreement({ servers: { voters, answering, spare, nonVoting }, hasLeader }: ClusterState): string[] {
  if (!hasLeader || answering === voters || spare < 0) return []
  return [
    `The cluster still has a quorum (${answering} of ${voters} ${voterNoun(nonVoting)}s) and ${remainingToleranceText(spare)}.`,
  ]
}

export const syncRemedies: Record<SyncProblem, (host: NodeName) => Pick<NextStep, 'command' | 'on'>> = {
  certificate: () => ({ command: 'registry secure join-token -client' }),
  servers: (on) => ({ command: 'registry doctor', on }),
  token: (on) => ({ command: 'registry acl set-agent-token agent SECRET', on }),
}

/** Hosts that run and cannot write to the catalog. Without a leader none can. An agent that has started again has only the leader's check. */
export function unsyncedHosts(state: ClusterState): Problem[] {
  const { hosts, hasLeader } = state
  if (isCutOffSoleVoter(state)) return []
  const unsynced = hosts.filter((host) => !host.isSilent && (isCutOff(host) || (hasLeader && host.syncProblem)))
  const each = (host: HostState): Problem => {
    const { node, syncProblem, checks, instances } = host
    const text = syncProblem?.words ?? checks.find(({ id }) => id === cutOffCheckId)?.output
    return {
      id: `unsynced/${hostAddress(node.name)}`,
      topic: 'members',
      host: node.name,
      tone: 'bad',
      title: `${node.name} is running, but cannot write to the catalog`,
      detail: [text, effectOn(instances), syncProblem?.kind === 'servers' && natHint(host, state)]
        .filter(Boolean)
        .join(' '),
      next: {
        address: hostAddress(node.name),
        label: 'View host',
        ...syncRemedies[syncProblem?.kind ?? 'servers'](node.name),
      },
    }
  }
  return collapseAbove(unsynced, each, () => ({
    id: 'unsynced',
    topic: 'members',
    tone: 'bad',
    title: `${count(unsynced.length, 'host')} are running, but cannot write to the catalog`,
    detail: phrase`${hostNames(unsynced)}. On ${unsynced[0]?.node.name}: ${each(unsynced[0] as HostState).detail}`,
    next: { address: address('hosts'), label: 'View hosts' },
  }))
}

const isCutOff = ({ health }: HostState) => health.cause?.id === cutOffCheckId

/** Live hosts with a check of their own that does not pass. */
export function unwellHosts({ hosts }: ClusterState): Problem[] {
  const unwell = hosts.filter((host) => !host.isSilent && host.health.tone !== 'good' && !isCutOff(host))
  return collapseAbove(unwell, unwellHost, () => ({
    id: 'unwell',
    topic: 'members',
    tone: unwell.some(({ health }) => health.tone === 'bad') ? 'bad' : 'warn',
    title: `${count(unwell.length, 'host')} have host checks that are not passing`,
    detail: `${hostNames(unwell)}.`,
    next: { address: address('hosts', { health: 'unwell' }), label: 'View hosts' },
  }))
}

function unwellHost(host: HostState): Problem {
  const { node, health, instances } = host
  const { cause, word, tone } = health
  const isMaintained = word === 'in maintenance'
  const text = cause === undefined ? '' : isMaintained ? maintenanceReason(cause) : cause.output
  return {
    id: `unwell/${hostAddress(node.name)}`,
    topic: 'members',
    host: node.name,
    tone: tone === 'bad' ? 'bad' : 'warn',
    title: isMaintained
      ? `${node.name} is in maintenance mode`
      : `${node.name} ${cause?.status === 'critical' ? 'is failing' : 'has a warning from'} check ${quotedCheck(cause as Check)}`,
    detail: [text.trim() !== '' && `${isMaintained ? 'Reason' : 'Output'}${outputEnd(text)} `, effectOn(instances)],
    next: hostStep(host, isMaintained ? 'How to end maintenance' : 'View check'),
  }
}

function effectOn(instances: HostState['instances']): string {
  const leftOut = instances.filter(({ isLeftOut }) => isLeftOut).length
  if (instances.length === 0) return ''
  if (leftOut === 0) return 'Its instances remain in DNS.'
  return leftOut === instances.length
    ? `Its ${leftOut === 1 ? 'only instance is' : `${count(leftOut, 'instance')} are`} excluded from DNS.`
    : ''
}

/** The page of the host, and the first command of those that it advises. */
export function hostStep(host: HostState, label: string): NextStep {
  const { node, isOwn, isSilent, health, instances } = host
  const page = { address: hostAddress(node.name), label }
  if (isSilent && !isOwn)
    return { ...page, ...(tunnelAdvice(host)?.step ?? { command: `ping ${shellWord(node.address)}` }) }
  if (health.word === 'in maintenance') return { ...page, command: 'registry maint -disable', on: node.name }
  if (failedRegistratorCheck(instances) !== undefined)
    return { ...page, command: 'docker logs --tail 20 "$(docker ps -aqf name=registrator | head -1)"', on: node.name }
  return { ...page, command: `registry events -node=${shellWord(node.name)}` }
}
