/** One service: whether it answers, why not on all instances, and under which names it is found. */

import { dnsFacts } from '../../../agent/dns-facts.ts'
import { catalogSpelling } from '../../../api/container-reports.ts'
import { withoutSecrets } from '../../../api/secrets.ts'
import { ChangeTimes, clusterStateSteps } from '../../../diagnosis/cluster-state.ts'
import { dnsNames, hasDnsName } from '../../../diagnosis/dns-names.ts'
import type { TokenLink } from '../../../diagnosis/event-sentence.ts'
import { serviceHeadline } from '../../../diagnosis/headline.ts'
import { startingCount, uncheckedCount } from '../../../diagnosis/health.ts'
import { heardInstances, lostSentence } from '../../../diagnosis/heard-instances.ts'
import { instanceName } from '../../../diagnosis/instance-names.ts'
import { LastChanges } from '../../../diagnosis/last-changes.ts'
import { address, projectAddress } from '../../../diagnosis/links.ts'
import { link, type Phrase, phrase, time } from '../../../diagnosis/phrase.ts'
import { projectServices } from '../../../diagnosis/projects/project-state.ts'
import { leaderLostAt, ServiceHistories } from '../../../diagnosis/service-history.ts'
import { isHealthy } from '../../../health/worst-status.ts'
import { count, spelled } from '../../../lib/counts.ts'
import { type ClusterEvent, consulServiceId, type Instance, type ServiceName } from '../../../model.ts'
import { hasProjects } from '../../../store/container-reports.ts'
import { caseFolded } from '../../../store/table.ts'
import type { EventReads } from '../../../store/view.ts'
import { type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { checkList } from '../../parts/check-list.ts'
import { copyButton } from '../../parts/copy.ts'
import { eventList } from '../../parts/event-list.ts'
import { timeScale } from '../../parts/history-bar.ts'
import { logSection } from '../../parts/log-section.ts'
import { tokenLinks } from '../../parts/token-names.ts'
import { unknownServices } from '../services/unknown-services.ts'
import { reasons, withShortCauses } from './failure-reasons.ts'
import { history, historyCellsMax } from './history.ts'
import { instanceTable } from './instance-table.ts'
import { missingService } from './missing-service.ts'
import { presentAnswer } from './present-answer.ts'
import { serviceData } from './service-data.ts'
import { serviceLogs } from './service-logs.ts'

export const servicePage: PageDefinition = { path: 'services/:name', section: 'Services', render: service }

const eventsMax = 10

async function service(context: PageContext): Promise<Page> {
  const { view, name, api, services, access, inSlices } = context
  if (view.index === 0) return unknownServices
  expectPermission(access, { resource: 'service', access: 'read', name })
  const { value: stored, leftOut: hasHidden } = view.instances(name)
  const instances = stored.map((instance) => ({ ...instance, service: withoutSecrets(instance.service) }))
  const events = withShortCauses([...eventsOf(view, name, eventsMax)])
  const crumb = html`<p class="crumb"><a href="services">Services</a> / ${name}</p>`
  const facts = dnsFacts(api.configuration())
  const histories = new ServiceHistories(
    view,
    facts.onlyPassing,
    leaderLostAt(api.readNow('stale'), services.clock.wall()),
  )
  const scale = timeScale(histories.since, services.clock.wall(), historyCellsMax)
  // The servers' own service makes no events.
  const hasPast = histories.since !== undefined && name !== consulServiceId && instances.length + events.length > 0
  const past = hasPast ? history(histories.of(name, instances), scale) : undefined
  const live = [{ kind: 'clusterEvents' }, { kind: 'notices' }] as const
  if (instances.length === 0) {
    const ofProjects = hasProjects(view) ? projectServices((await inSlices(clusterStateSteps(api))).projects) : []
    const found = ofProjects.find(({ qualifiedName }) => catalogSpelling(qualifiedName) === catalogSpelling(name))
    if (found !== undefined) {
      const { project } = found
      const content = html`<div>${crumb}<h1>${name} is not registered in the catalog</h1><p class="sub">It is a service of the multi-host project ${link(projectAddress(project), project)}, which shows its containers.</p></div>${logSection(project, found.name)}`
      return { title: name, content, topics: [{ kind: 'services' }, { kind: 'containerReports' }] }
    }
    const content = html`${crumb}${missingService(context, events, past)}`
    return { title: name, content, topics: [{ kind: 'services' }, ...live], outdatedAt: scale.to, status: 404 }
  }
  const leftOut = instances.filter((instance) => !isHealthy(instance, facts.onlyPassing))
  const resolved = instances.filter((instance) => isHealthy(instance, facts.onlyPassing))
  const heard = heardInstances([...leftOut, ...resolved], api)
  const lost = heard.slice(leftOut.length).filter((instance) => !isHealthy(instance, facts.onlyPassing))
  const changes = new LastChanges(view)
  const spelling = (instances[0] as Instance).service.name
  return {
    title: spelling,
    content: html`<div>${crumb}
<h1>${serviceHeadline(spelling, { instances: instances.length, answering: resolved.length - lost.length, unchecked: uncheckedCount(heard), starting: startingCount(heard) })}</h1>
<p class="sub">${leftOut.length > 0 && [leftOutSentence(leftOut, instances.length, changes), ' ']}${lost.length > 0 ? lostSentence(lost) : leftOut.length === 0 && everywhere(instances)}</p>
${reasons(spelling, heard, view.notices)}
${names(spelling, instances, facts.domain)}
${services.dashboard !== undefined && dashboardLink(services.dashboard, spelling, api.identity.datacenter)}
<h2>Instances</h2>
${instanceTable(heard, changes)}</div>${serviceLogs(view, spelling, instances)}
${past}
<div class="two"><div>${hasDnsName(spelling) && !hasHidden && (await presentAnswer(spelling, instances, services.dns, facts))}
<h2>Checks</h2>${checks([...leftOut, ...resolved], new ChangeTimes(view))}${serviceData(spelling, instances, api)}</div>
<div>${events.length > 0 && happened(spelling, events, tokenLinks(context))}</div></div>`,
    topics: [{ kind: 'service', service: name }, { kind: 'containerReports' }, ...live],
    outdatedAt: scale.to,
    polled: api.leader() === '',
  }
}

/** The service's events, the newest first. */
function* eventsOf(view: EventReads, name: ServiceName, max: number): Generator<ClusterEvent> {
  const wanted = caseFolded(name)
  let found = 0
  for (const event of view.clusterEvents().value) {
    if (event.service === '' || caseFolded(event.service) !== wanted) continue
    yield event
    if (++found === max) return
  }
}

function happened(name: string, events: readonly ClusterEvent[], tokenLink: TokenLink): Html {
  return html`<h2>Recent events</h2>${eventList(events, { limit: eventsMax, about: 'service', tokenLink })}
<p><a href="${address('events', { service: name })}">All events for ${name}</a></p>`
}

/** @param all how many instances there are */
function leftOutSentence(leftOut: readonly Instance[], all: number, changes: LastChanges): Phrase {
  const at = leftOut.length === 1 ? changes.of(leftOut[0] as Instance) : undefined
  const subject =
    leftOut.length < all
      ? `${spelled(leftOut.length)} ${leftOut.length === 1 ? 'instance' : 'instances'}`
      : all === 1
        ? 'The only instance'
        : 'All instances'
  if (at !== undefined) return phrase`${subject} has been excluded from DNS since ${time(at)}.`
  return `${subject} ${leftOut.length === 1 ? 'is' : 'are'} excluded from DNS.`
}

/** The sentence for instances that are all in DNS; some may have a warning. */
function everywhere(instances: readonly Instance[]): string {
  const hosts = new Set(instances.map(({ node }) => node.name)).size
  const locations = `${count(instances.length, 'instance')} on ${count(hosts, 'host')}.`
  const isWarned = instances.some(({ checks }) => checks.some(({ status }) => status !== 'passing'))
  return isWarned ? `${locations} Instances with a warning remain in DNS.` : locations
}

function checks(instances: readonly Instance[], times: ChangeTimes): Html {
  // A check of a host counts for each of its instances.
  const all = [...new Set(instances.flatMap((each) => each.checks))]
  if (all.length === 0)
    return html`<p class="soft">This service has no health checks, so its instances are always treated as healthy.</p>`
  return checkList(all, {
    isExplained: true,
    placeOf: ({ serviceId, node }) => (serviceId === '' ? `host ${node}` : `${instanceName(serviceId)} on ${node}`),
    sinceOf: (check) => {
      const at = times.checkTurned(check)
      return at === undefined ? undefined : time(at, 'since')
    },
  })
}

/** The link from a template of `ui_config.dashboard_url_templates`. */
function dashboardLink(template: string, name: string, datacenter: string): Html {
  const address = template
    .replaceAll('{{Service.Name}}', () => encodeURIComponent(name))
    .replaceAll('{{Datacenter}}', () => encodeURIComponent(datacenter))
  return html`<p><a href="${address}" rel="noreferrer">Open the dashboard for ${name}</a></p>`
}

function names(name: string, instances: readonly Instance[], domain: string): Html {
  if (hasDnsName(name)) {
    const buttons = dnsNames(name, instances, domain).map((each) => html`<li>${copyButton(each)}</li>`)
    return html`<ul class="names" aria-label="DNS names, click to copy">${buttons}</ul>`
  }
  return html`<p>This service name is not valid in DNS, so the service can be found only through the HTTP API. To use DNS, register the service with a name of at most 63 letters, digits and hyphens. For a container, set <code>SERVICE_NAME</code>.</p>`
}
