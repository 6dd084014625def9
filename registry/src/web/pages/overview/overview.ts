/** The first page: whether all is well, what to do if not, the projects, where everything runs, and what happened. */

import { ChangeTimes, clusterStateSteps } from '../../../diagnosis/cluster-state.ts'
import { headline, summary } from '../../../diagnosis/headline.ts'
import { overviewOf } from '../../../diagnosis/overview/overview.ts'
import { exposureWarnings } from '../../../diagnosis/problems/exposure-warnings.ts'
import { isKeptOut, withPoolProblems } from '../../../diagnosis/problems/pool-problems.ts'
import { allProblems } from '../../../diagnosis/problems/problems.ts'
import { withOtherInstances } from '../../../diagnosis/projects/other-instances.ts'
import { recentEvents } from '../../../diagnosis/recent-events.ts'
import { html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { nothingToSee } from '../../parts/no-visible-rows.ts'
import { problemList } from '../../parts/problem-list.ts'
import { tokenLinks } from '../../parts/token-names.ts'
import { TimeZone } from '../../time-zone.ts'
import { unfoundedCluster } from '../../unfounded-cluster.ts'
import { eventDays } from '../events/event-days.ts'
import { projectTopics, projectViewSteps } from '../projects/project-view.ts'
import { answers } from './answers.ts'
import { firstSteps } from './first-steps.ts'
import { hostMap } from './host-map.ts'
import { projectGrid } from './project-grid.ts'
import { projectLines } from './project-lines.ts'

export const overviewPage: PageDefinition = { path: '', section: 'Overview', render: overview }

const eventsMax = 8

async function overview({ view, api, access, services, timeZone, inSlices }: PageContext): Promise<Page> {
  const state = await inSlices(clusterStateSteps(api))
  if (!state.hasLeader && state.servers.voters === 0 && !isKeptOut(api)) return unfoundedCluster('Overview', state, api)
  const times = new ChangeTimes(view)
  const problems = withPoolProblems(api, allProblems(api.identity.name, state, times, services))
  const facts = overviewOf(api, state, problems, services.clock.wall())
  const others = facts ? withOtherInstances(state).filter(({ instances }) => instances.length > 0) : []
  const isEmpty = state.services.size + state.allProjects.length === 0
  if (isEmpty && problems.length === 0 && access.extent !== 'everything') return nothingToSee('Overview')
  const projects = facts ? await inSlices(projectViewSteps(state.projects, problems)) : []
  const latest = recentEvents(view, eventsMax)
  return {
    title: 'Overview',
    content: html`<h1>${headline(state, problems)}</h1><p class="sub">${summary(state)}</p>
${facts && answers(facts)}
${problemList([...problems, ...exposureWarnings(api, state)])}
${isEmpty && access.extent === 'everything' && firstSteps(state, api)}
${facts?.Projects && projectLines(facts.Projects)}
${facts ? projectGrid(state, projects, facts, times) : html`<h2>Instances by host</h2>${hostMap(state, times)}`}
${others.length > 0 && html`<h2>Other services by host</h2>${hostMap({ ...state, hosts: others }, times)}`}
<h2>Recent events</h2><div class="log">${eventDays(latest, { zone: new TimeZone(timeZone), tokenLink: tokenLinks({ access, view }), heading: 'h3' })}</div>
<p><a href="events">All events</a></p>`,
    topics: [...projectTopics, { kind: 'clusterEvents' }, { kind: 'networkPeers' }],
    polled: true,
  }
}
