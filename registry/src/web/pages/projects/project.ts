/** One multi-host Compose project: its problems, sites, logs, containers, resources, dependencies and events. */

import { ChangeTimes, clusterStateSteps } from '../../../diagnosis/cluster-state.ts'
import { projectAddress } from '../../../diagnosis/links.ts'
import { nearNames } from '../../../diagnosis/near-names.ts'
import { link } from '../../../diagnosis/phrase.ts'
import { clusterProblems } from '../../../diagnosis/problems/problems.ts'
import { count } from '../../../lib/counts.ts'
import type { ClusterEvent } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { eventList } from '../../parts/event-list.ts'
import { logSection } from '../../parts/log-section.ts'
import { problemList } from '../../parts/problem-list.ts'
import { readResources } from '../../parts/resources/read-resources.ts'
import { containerUsageTable, volumeTable } from '../../parts/resources/usage-tables.ts'
import { backupList } from './backup-list.ts'
import { backupTestList } from './backup-test-list.ts'
import { dependencyDiagram } from './dependency-diagram.ts'
import { projectHistorySteps } from './deployment-list.ts'
import { failoverList } from './failover-list.ts'
import { projectCommands } from './project-commands.ts'
import { siteLink } from './project-table.ts'
import { type ProjectView, projectTopics, projectViewSteps } from './project-view.ts'
import { serviceStates } from './service-states.ts'
import { servicesByHost } from './services-by-host.ts'

export const projectPage: PageDefinition = { path: 'projects/:name', section: 'Projects', render: project }

const problemsMax = 5
const eventsMax = 10

const crumb = (name: string) => html`<p class="crumb"><a href="projects">Projects</a> / ${name}</p>`

async function project({ api, view, name, query, services, inSlices }: PageContext): Promise<Page> {
  const state = await inSlices(clusterStateSteps(api))
  const projects = state.allProjects.filter((each) => each.name === name.toLowerCase())
  const allProblems = clusterProblems(state, new ChangeTimes(view), services.clock.wall())
  const [found] = await inSlices(projectViewSteps(projects, allProblems))
  const names = state.allProjects.map((each) => each.name)
  const deployments = view.deployments().filter(({ deployment }) => deployment.Project === name.toLowerCase())
  const history = await inSlices(projectHistorySteps(deployments))
  if (found === undefined) return history ? formerProject(name.toLowerCase(), history) : missingProject(name, names)
  const { shape, containers, problems } = found
  const { Name, Summary, Services, Hosts, URLs, Notes } = shape
  const diagram = dependencyDiagram(Services)
  const others = problems.slice(problemsMax)
  const events = eventsOf(found, view.clusterEvents().value)
  const resources = await readResources(api, [...new Set(containers.map((each) => each.shape.Host))].sort())
  const usage = containerUsageTable(resources, Name)
  const service = query.get('service') ?? ''
  return {
    title: Name,
    content: html`<div>${crumb(Name)}<h1>${Name}: ${Summary}</h1>
<p class="sub">${size(found)} in ${count(containers.length, 'container')} on ${count(Hosts.length, 'host')}.</p>
${URLs.length > 0 && html`<ul class="sites" aria-label="Sites">${URLs.map((url) => html`<li>${siteLink(url)}</li>`)}</ul>`}
${problemList(problems.slice(0, problemsMax), projectAddress(Name))}
${others.length > 0 && html`<details class="more"><summary>${count(others.length, 'more problem')}</summary>${problemList(others, projectAddress(Name))}</details>`}
${serviceStates(shape, service)}</div>${logSection(Name, service)}
<div class="project"><section><h2>Services by host</h2>${servicesByHost(found, query.get('q') ?? '', service)}</section>
${diagram && html`<section><h2>Dependencies</h2>${diagram}</section>`}</div>
${usage && html`<h2>Resources</h2>${usage}${resources.gaps}${volumeTable(resources, Name)}`}
${failoverList(shape)}${backupList(shape)}${backupTestList(shape)}
${Notes.length > 0 && html`<h2>Notes</h2><ul class="why text">${Notes.map((note) => html`<li>${note}</li>`)}</ul>`}
${(history || shape.Clone) && projectCommands(shape)}${history}
<h2>Recent events</h2>${events.length === 0 ? html`<p class="soft">No recent events.</p>` : eventList(events, { limit: eventsMax })}
<p><a href="events?what=containers">All events of containers</a></p>`,
    topics: [...projectTopics, { kind: 'clusterEvents' }],
    polled: true,
    isIncomplete: resources.isIncomplete,
  }
}

/** `4 services and 1 job`: the headline does not count jobs as services. */
function size({ shape: { Services } }: ProjectView): string {
  const jobs = Services.filter(({ Job }) => Job).length
  return `${count(Services.length - jobs, 'service')}${jobs > 0 ? ` and ${count(jobs, 'job')}` : ''}`
}

/** The events of the project's containers, and the failures of its hosts. */
function eventsOf({ shape: { Name, Hosts } }: ProjectView, events: Iterable<ClusterEvent>): ClusterEvent[] {
  const isOfHost = ({ kind, node }: ClusterEvent) =>
    (kind === 'member-failed' || kind === 'member-returned') && Hosts.some((host) => host.Name === node)
  return [...events].filter((event) => event.project === Name || isOfHost(event))
}

/** A project after `down`, or after its first deployment has failed. */
const formerProject = (name: string, history: Html): Page => ({
  title: name,
  content: html`${crumb(name)}<h1>${name} has no containers</h1>${history}`,
  topics: projectTopics,
})

function missingProject(name: string, names: readonly string[]): Page {
  const near = nearNames(name, names).map((each, at) => [at > 0 && ' or ', link(projectAddress(each), each)])
  const hint: Html | false = near.length > 0 && html`Did you mean ${near}? `
  return {
    title: name,
    content: html`${crumb(name)}<h1>There is no multi-host project named ${name}</h1><p class="sub">${hint}<a href="projects">Show all projects</a></p>`,
    topics: projectTopics,
    status: 404,
  }
}
