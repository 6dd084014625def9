/** One host: whether it answers, what to do if not, and what runs on it. */

import {
  byService,
  ChangeTimes,
  type ClusterState,
  clusterStateSteps,
  type HostState,
  type InstanceState,
} from '../../../diagnosis/cluster-state.ts'
import { healthLabel, voterNoun } from '../../../diagnosis/labels.ts'
import { address, hostAddress, hostLink, serviceLink } from '../../../diagnosis/links.ts'
import { nearNames } from '../../../diagnosis/near-names.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { consequences } from '../../../diagnosis/problems/host-problems.ts'
import type { Problem } from '../../../diagnosis/problems/problem.ts'
import { resourceProblems } from '../../../diagnosis/problems/resource-problems.ts'
import { count, shortened } from '../../../lib/counts.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import type { ClusterEvent } from '../../../model.ts'
import { caseFolded } from '../../../store/table.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { checkList } from '../../parts/check-list.ts'
import { agentUrl, curl } from '../../parts/commands.ts'
import { copyButton } from '../../parts/copy.ts'
import { eventList } from '../../parts/event-list.ts'
import { healthMark } from '../../parts/marks.ts'
import { problemList } from '../../parts/problem-list.ts'
import { hostUsageCards } from '../../parts/resources/host-usage.ts'
import { readResources } from '../../parts/resources/read-resources.ts'
import { containerUsageTable, volumeTable } from '../../parts/resources/usage-tables.ts'
import { tokenLinks } from '../../parts/token-names.ts'
import { type ContainerRow, containerRows } from '../projects/container-rows.ts'
import { instanceTitle } from '../service/container-commands.ts'
import { endpointOf } from '../service/instance-table.ts'
import { advice } from './advice.ts'
import { distances, facts, sessions } from './facts.ts'
import { projectContainers } from './project-containers.ts'

export const hostPage: PageDefinition = { path: 'hosts/:name', section: 'Hosts', render: host }

const crumb = (name: string) => html`<p class="crumb"><a href="hosts">Hosts</a> / ${name}</p>`
const rowsMax = 200
const eventsMax = 12

async function host({ view, api, name, access, inSlices }: PageContext): Promise<Page> {
  expectPermission(access, { resource: 'node', access: 'read', name })
  const state = await inSlices(clusterStateSteps(api))
  const host = state.hosts.find(({ node }) => caseFolded(node.name) === caseFolded(name))
  if (host === undefined) return missingHost(name, state.hosts, view.clusterEvents().value)
  const times = new ChangeTimes(view)
  const { node } = host
  const checks = [...host.checks, ...host.instances.flatMap((instance) => instance.checks)]
  const containers = state.allProjects
    .flatMap((each) => containerRows(each))
    .filter(({ shape }) => shape.Host === node.name)
  const path = `/v1/health/node/${encodeURIComponent(node.name)}?pretty`
  const shortages = resourceProblems({ hosts: [host] }, []).flatMap((each) => each.parts?.() ?? each)
  const resources = await readResources(api, host.isSilent && !host.isOwn ? [] : [node.name])
  const usage = resources.byHost.get(node.name)
  return {
    title: node.name,
    content: html`${crumb(node.name)}<h1>${headline(host, containers, shortages, times)}</h1>
<p class="sub">${host.isSilent ? consequences([host], state) : summary(host, containers, state)}</p>
<ul class="names" aria-label="Address and DNS name, click to copy">${names(host, api.identity.domain).map((each) => html`<li>${copyButton(each)}</li>`)}</ul>
${advice(host, state, api)}
${problemList(shortages, hostAddress(node.name))}
${usage && html`<h2>Resources</h2>${hostUsageCards(usage)}${containerUsageTable(resources)}`}
${projectContainers(containers)}
${volumeTable(resources)}
<h2>Instances</h2>${instanceTable(host)}
<div class="two"><section><h2>Checks</h2>${checkList(checks, {
      placeOf: ({ serviceName }) => (serviceName === '' ? 'host check' : serviceName),
      sinceOf: (check) => {
        const at = times.checkTurned(check)
        return at === undefined ? undefined : time(at, 'since')
      },
    })}
<h2>Recent events</h2>${eventList(eventsOf(view.clusterEvents().value, node.name), { limit: eventsMax, about: 'host', tokenLink: tokenLinks({ access, view }) })}
<p><a href="${address('events', { host: node.name })}">All events for ${node.name}</a></p></section>
<section><h2>Details</h2>${facts(host, times)}${distances(view, host)}${sessions(view, host)}${resources.gaps}
<p>${copyButton(`${curl(api)} ${shellWord(`${agentUrl(api)}${path}`)}`)}</p>${!api.acl.enabled && html`<p><a href="${path}">View as JSON</a></p>`}</section></div>`,
    topics: [
      { kind: 'node', node: node.name },
      { kind: 'containerReports' },
      { kind: 'sessions' },
      { kind: 'coordinates' },
      { kind: 'clusterEvents' },
    ],
    polled: true,
    isIncomplete: resources.isIncomplete,
  }
}

function headline(
  host: HostState,
  containers: readonly ContainerRow[],
  shortages: readonly Problem[],
  times: ChangeTimes,
): Content {
  const { node, isSilent, health, instances } = host
  if (isSilent && host.isOwn) return `Other agents cannot reach ${node.name}`
  if (isSilent) {
    const at = times.hostLost(node)
    return at === undefined
      ? `${node.name} is unreachable`
      : html`${node.name} has been unreachable ${time(at, 'since')}`
  }
  if (health.word === 'in maintenance') return `${node.name} is in maintenance mode`
  if (health.word === 'joining') return `${node.name} is joining`
  if (health.tone !== 'good')
    return `${node.name} ${health.cause?.status === 'critical' ? 'is failing' : 'has a warning from'} check "${health.cause?.name || health.cause?.id}"`
  const failing = containers.filter(({ shape }) => shape.Status === 'critical').map(({ shape }) => shape.Name)
  if (failing.length > 0)
    return `${node.name} is reachable, but ${shortened(failing)} ${failing.length === 1 ? 'needs' : 'need'} attention`
  if (containers.some(({ shape }) => shape.Status === 'unknown'))
    return `The state of the project containers on ${node.name} is unknown`
  if (shortages.length > 0) return `${node.name} is reachable, but needs attention`
  const out = instances.filter(({ isLeftOut }) => isLeftOut).length
  if (out === 0) return `${node.name} is healthy`
  if (instances.length === 1) return `${node.name} is reachable, but its only instance is excluded from DNS`
  return `${node.name} is reachable, but ${out} of its ${count(instances.length, 'instance')} ${out === 1 ? 'is' : 'are'} excluded from DNS`
}

function summary(
  { node, role, instances }: HostState,
  containers: readonly ContainerRow[],
  { servers }: ClusterState,
): string {
  const part = {
    leader: `This host is the leader${servers.voters > 1 ? ` of ${servers.voters} ${voterNoun(servers.nonVoting)}s` : ''}.`,
    server: servers.nonVoting.includes(node.name)
      ? 'This host is a non-voting server.'
      : `This host is one of ${servers.voters} ${voterNoun(servers.nonVoting)}s.`,
    agent: 'This host runs a client agent.',
    external: 'This host was registered through the API and has no agent.',
  }
  const inProjects = containers.length === 0 ? '' : `${count(containers.length, 'project container')} and `
  return `${part[role]} It has ${inProjects}${instances.length === 0 ? 'no instances' : count(instances.length, 'instance')}.`
}

/** A valid DNS label. */
const label = /^[a-z0-9_-]{1,63}$/i

function names({ node }: HostState, domain: string): string[] {
  return node.name.split('.').every((part) => label.test(part))
    ? [node.address, `${node.name}.node.${domain}`]
    : [node.address]
}

function instanceTable({ node, instances: unsorted }: HostState): Html {
  const instances = unsorted.toSorted(byService)
  if (instances.length === 0)
    return html`<p class="soft">No instances. No container with a published port is running on this host, and no service was registered manually.</p>`
  const row = ({ service, health }: InstanceState) => {
    // The host's own failure is shown above.
    const cause = health.cause?.serviceId === '' ? undefined : health.cause
    const isAtHost = service.address === '' || service.address === node.address
    return html`<tr id="instance-${service.id}"><td class="health">${healthMark(health)} ${healthLabel(health.word)}${cause && html`<small>${cause.name || cause.id}</small>`}</td>
<td>${serviceLink(service.name)}</td><td class="${isAtHost ? 'short' : 'address'}"><code>${isAtHost ? service.port || 'none' : endpointOf({ node, service })}</code></td>
<td class="wide instance">${instanceTitle(service.id, service, node.name)}${service.tags.length > 0 && html`<small>${service.tags.join(', ')}</small>`}</td></tr>`
  }
  const unwellFirst = ['bad', 'warn', 'good'].flatMap((tone) => instances.filter(({ health }) => health.tone === tone))
  return html`<table><thead><tr><th scope="col">Health</th><th scope="col">Service</th><th scope="col">Port</th><th scope="col" class="wide">Instance</th></tr></thead>
<tbody>${unwellFirst.slice(0, rowsMax).map(row)}</tbody></table>
${instances.length > rowsMax && html`<p class="soft">Showing ${rowsMax} of ${count(instances.length, 'instance')}, unhealthy instances first.</p>`}`
}

function* eventsOf(events: Iterable<ClusterEvent>, host: string): Generator<ClusterEvent> {
  for (const event of events) if (caseFolded(event.node) === caseFolded(host)) yield event
}

function missingHost(name: string, hosts: readonly HostState[], events: Iterable<ClusterEvent>): Page {
  const near = nearNames(
    name,
    hosts.map(({ node }) => node.name),
  )
  const [last] = eventsOf(events, name)
  const headline = last === undefined ? `There is no host named ${name}` : html`${last.node} has left the cluster`
  const hint =
    last === undefined
      ? near.length > 0 && html`Did you mean ${near.map((each, at) => [at > 0 && ' or ', hostLink(each)])}?`
      : html`Its last event was ${time(last.at, 'ago')}. <a href="${address('events', { host: name })}">View its events</a>.`
  return {
    title: name,
    content: html`${crumb(name)}<h1>${headline}</h1><p class="sub">${hint} <a href="hosts">Show all hosts</a></p>`,
    topics: [{ kind: 'nodes' }, { kind: 'clusterEvents' }],
    status: 404,
  }
}
