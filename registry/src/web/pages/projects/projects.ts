/** All multi-host Compose projects. */
import { ChangeTimes, clusterStateSteps } from '../../../diagnosis/cluster-state.ts'
import { clusterProblems } from '../../../diagnosis/problems/problems.ts'
import { allOf, capitalized, count, shortened } from '../../../lib/counts.ts'
import { html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { copyButton } from '../../parts/copy.ts'
import { recentDeployments } from './deployment-list.ts'
import { projectTable } from './project-table.ts'
import { type ProjectView, projectTopics, projectViewSteps } from './project-view.ts'

export const projectsPage: PageDefinition = { path: 'projects', section: 'Projects', render: projects }

async function projects({ api, view, access, services, inSlices }: PageContext): Promise<Page> {
  const state = await inSlices(clusterStateSteps(api))
  const page = { title: 'Projects', topics: projectTopics, polled: true }
  const history = recentDeployments(view.deployments())
  if (state.allProjects.length === 0)
    return { ...page, content: html`${access.extent === 'everything' ? firstProject : noneVisible}${history}` }
  const all = await inSlices(
    projectViewSteps(state.allProjects, clusterProblems(state, new ChangeTimes(view), services.clock.wall())),
  )
  const containers = all.flatMap((each) => each.containers)
  const hosts = new Set(all.flatMap(({ shape }) => shape.Hosts.map(({ Name }) => Name)))
  return {
    ...page,
    content: html`<h1>${headline(all.filter(({ shape }) => shape.Clone === undefined))}</h1><p class="sub">${count(all.length, 'multi-host Compose project')} with ${count(containers.length, 'container')} on ${count(hosts.size, 'host')}.</p>
${projectTable(all)}${history}`,
  }
}

function headline(all: readonly ProjectView[]): string {
  const having = (...statuses: ProjectView['shape']['Status'][]) =>
    all.filter(({ shape }) => statuses.includes(shape.Status)).map(({ shape }) => shape.Name)
  const [unwell, unknown, running] = [having('critical', 'warning'), having('unknown'), having('passing')]
  if (unwell.length > 0) return `${shortened(unwell)} ${unwell.length === 1 ? 'needs' : 'need'} attention`
  if (unknown.length > 0) return `The state of ${shortened(unknown)} is unknown`
  if (running.length === 0) return 'No project is running'
  if (running.length < all.length)
    return `${running.length} of ${all.length} projects ${running.length === 1 ? 'is' : 'are'} running`
  return all.length === 1 ? `${running[0]} is running` : capitalized(allOf(all.length, 'project', ['', 'are running']))
}

const firstProject = html`<h1>There are no multi-host projects yet</h1>
<p class="sub text">A multi-host project is a Compose project whose containers run on several hosts and find each other by their service names. Other containers that publish a port are listed under <a href="services">Services</a>.</p>
<h2>Add a project</h2><ol class="steps">
<li><b>Connect to the cluster.</b> Replace <code>HOST</code> with any of its hosts. The cluster must be secured and have the private network. ${copyButton('docker rollcall connect root@HOST')}</li>
<li><b>Deploy the project.</b> Run the command in the directory of the Compose file. The containers appear here with their health, images and volumes. ${copyButton('docker rollcall compose up -d')}</li></ol>`

const noneVisible = html`<h1>There are no projects that you can see</h1>
<p class="sub">To see a container of a project, you need an ACL token that can read its host and the service <code>PROJECT-SERVICE</code>, such as <code>blog-db</code>.</p>`
