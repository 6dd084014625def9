/** Any DNS question, asked as a container would ask it, with the answer and the reasons for it. */
import { type DnsFacts, dnsFacts } from '../../../agent/dns-facts.ts'
import { clusterStateSteps } from '../../../diagnosis/cluster-state.ts'
import { hasDnsName } from '../../../diagnosis/dns-names.ts'
import { address } from '../../../diagnosis/links.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { count, listed } from '../../../lib/counts.ts'
import { consulServiceId } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition, Redirect } from '../../page.ts'
import type { DnsAnswer, DnsInquiry, DnsSubject } from '../../web-dns.ts'
import { answerNotes } from './answer-notes.ts'
import { digCommand } from './dig-command.ts'
import { expectReader } from './dns-readers.ts'
import { askedInVain } from './missing-names.ts'
import { unresolvedNames } from './unresolved-names.ts'

export const dnsPage: PageDefinition = { path: 'dns', section: 'DNS', render: dns }

/** The record types on offer. For an address, the first one means PTR. */
const recordTypes = ['A', 'AAAA', 'SRV', 'TXT', 'ANY', 'PTR']

async function dns(context: PageContext): Promise<Page | Redirect> {
  const { query, services, api, view, inSlices } = context
  const inquiry: DnsInquiry = {
    name: (query.get('name') ?? '').trim(),
    type: query.get('type') === 'A' ? '' : (query.get('type') ?? ''),
    transport: query.get('over') === 'tcp' ? 'tcp' : 'udp',
  }
  // Only Enter sends `go`: neither typing nor a live update asks other servers.
  if (query.get('go') !== null) {
    const known = await services.dns.answer(inquiry)
    if (typeof known === 'object') expectReader(known.about, context)
    await services.dns.ask(inquiry)
    const { name, type, transport } = inquiry
    return { location: address('dns', { name, type, over: transport === 'tcp' ? 'tcp' : '' }) }
  }
  const facts = dnsFacts(api.configuration())
  const answer = inquiry.name === '' ? undefined : await services.dns.answer(inquiry)
  if (typeof answer === 'object') expectReader(answer.about, context)
  const service = [...view.services().value.keys()].find((name) => name !== consulServiceId && hasDnsName(name))
  const example = `${service ?? consulServiceId}.service.${facts.domain}`
  return {
    title: 'DNS',
    content: html`<h1>${typeof answer === 'object' ? headline(answer) : 'Test a DNS query'}</h1>
<p class="sub">${introduction(answer, facts)}</p>
${form(inquiry, example)}
${typeof answer === 'object' && answerSections(inquiry, answer, context, facts)}
${answer === undefined && askedInVain(await inSlices(clusterStateSteps(api)))}
${unresolvedNames(typeof answer === 'object' ? nameToTry(answer, example, facts) : example, facts)}`,
    topics: [
      { kind: 'nodes' },
      { kind: 'services' },
      { kind: 'checks' },
      { kind: 'queries' },
      { kind: 'notices' },
      { kind: 'containerReports' },
    ],
  }
}

/** The service in question, or another one if there is none. */
function nameToTry({ about, instances }: DnsAnswer, example: string, { domain }: DnsFacts): string {
  return about.kind === 'service' && instances.length > 0 ? `${about.service}.service.${domain}` : example
}

function headline({ name, type, about, response, instances }: DnsAnswer): string {
  const shown = name.replace(/\.$/, '')
  if (response === undefined) return `${shown} is resolved by other servers`
  const { rcode, records } = response
  // The name does not exist for a resolver, but that would mislead a person who knows the service.
  if (rcode === 'NXDOMAIN' && instances.some(({ leftOutBy }) => leftOutBy === 'check'))
    return `${shown} has no healthy instances`
  if (rcode === 'NXDOMAIN') return `${shown} does not exist`
  if (rcode === 'REFUSED') return `This agent refuses queries for ${shown}`
  if (rcode !== 'NOERROR') return `${shown} cannot be resolved right now`
  if (records.length === 0) return `${shown} has no ${type} record`
  if (about.kind !== 'service' || instances.length === 0) return `${shown} has ${count(records.length, 'record')}`
  const answered = instances.filter((each) => each.answered).length
  return `${shown} resolves to ${answered === instances.length ? '' : `${answered} of `}${count(instances.length, 'instance')}`
}

function introduction(answer: DnsAnswer | string | undefined, facts: DnsFacts): Html | string {
  const { port } = facts
  if (typeof answer === 'string') return `${answer}.`
  if (port < 0) {
    return html`DNS is disabled on this agent, so containers cannot query it. Enable DNS with <code>-dns-port 53</code>. This page shows how the agent would respond.`
  }
  if (answer === undefined)
    return 'Enter a DNS name, a service name or an IP address to see the response that a container would get, and why.'
  if (answer.askedAt !== undefined) return html`Other servers were queried ${time(answer.askedAt, 'ago')}.`
  if (answer.needsOthers) return `Press Enter to query ${othersOf(answer.about, facts)}.`
  return 'This response is based on the current state and DNS settings of this agent.'
}

/** The other servers that can answer the question. */
function othersOf(about: DnsSubject, { recursors, followsHost }: DnsFacts): string {
  if ('datacenter' in about && about.datacenter !== undefined) return `the datacenter ${about.datacenter}`
  if (about.kind !== 'query' && followsHost) return 'the DNS servers of this host'
  return about.kind === 'query' || recursors.length === 0 ? 'other datacenters' : listed(recursors)
}

function form({ name, type, transport }: DnsInquiry, example: string): Html {
  const option = (value: string, label: string, chosen: boolean) =>
    html`<option value="${value}" ${chosen && html`selected`}>${label}</option>`
  return html`<form class="filters" data-live method="get" action="dns">
<input type="text" name="name" value="${name}" placeholder="${example}" aria-label="Name or address" autocomplete="off" autocapitalize="off" spellcheck="false">
<select name="type" aria-label="Record type">${recordTypes.map((each) => option(each === 'A' ? '' : each, each, each === type.toUpperCase()))}</select>
<select name="over" aria-label="Transport">${option('', 'over UDP', transport === 'udp')}${option('tcp', 'over TCP', transport === 'tcp')}</select>
<button name="go" value="1">Query</button></form>`
}

function answerSections(inquiry: DnsInquiry, answer: DnsAnswer, { view }: PageContext, facts: DnsFacts): Html {
  const notes = answerNotes(inquiry.name, answer, { view, facts })
  const { response, name, type } = answer
  const command = digCommand(name.replace(/\.$/, ''), type, inquiry.transport, facts)
  return html`<div class="two"><section><h2>Response</h2>
<pre><i>$ ${command}</i>${response === undefined ? '' : `\n${response.lines.join('\n')}`}</pre></section>
<section><h2>Explanation</h2><ul class="why prose">${notes.length === 0 ? html`<li>All instances are healthy and included in the response.</li>` : notes}</ul></section></div>`
}
