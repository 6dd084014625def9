/** Why DNS answers as it does, as rows of a list: what was left out and by which check, or what may have been meant. */

import type { DnsFacts } from '../../../agent/dns-facts.ts'
import { isUnconfirmed } from '../../../api/container-meta.ts'
import { isAskedFor, portNameIn } from '../../../api/port-names.ts'
import { shownTag } from '../../../api/secrets.ts'
import { explainCommand, namesInsteadOfPort } from '../../../diagnosis/dns-names.ts'
import { leftOutReason } from '../../../diagnosis/left-out-reason.ts'
import { address } from '../../../diagnosis/links.ts'
import { nearNames } from '../../../diagnosis/near-names.ts'
import { count, listed } from '../../../lib/counts.ts'
import type { Instance } from '../../../model.ts'
import type { CatalogReads, StoreView } from '../../../store/view.ts'
import { type Content, type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'
import type { DnsAnswer, DnsSubject } from '../../web-dns.ts'

/** At most this many instances are explained one by one. */
const reasonsMax = 10

interface Circumstances {
  view: StoreView
  facts: DnsFacts
}

/** Instances of the service that are not in the answer, each with its reason. */
export function leftOutNotes({ instances }: Pick<DnsAnswer, 'instances'>, all: readonly Instance[]): Html[] {
  const unfit = instances.filter(({ leftOutBy }) => leftOutBy !== undefined && leftOutBy !== 'room')
  const [crowded, ...others] = instances.filter(({ leftOutBy }) => leftOutBy === 'room')
  const notes = unfit.slice(0, reasonsMax).map(({ where, node, id, leftOutBy, why }) => {
    const instance = leftOutBy === 'check' && all.find((each) => each.service.id === id && each.node.name === node)
    return html`<li><b class="mono">${where}</b> is ${instance ? `left out: ${leftOutReason(instance)}` : why}</li>`
  })
  if (unfit.length > reasonsMax)
    notes.push(html`<li>${count(unfit.length - reasonsMax, 'more instance')} left out</li>`)
  if (crowded !== undefined) {
    const more = others.length + 1
    notes.push(html`<li><b>${count(more, 'more instance')}</b> ${more === 1 ? 'is' : 'are'} ${crowded.why}</li>`)
  }
  return notes
}

/** Notes that explain the answer. @param typed the name as the user typed it */
export function answerNotes(typed: string, answer: DnsAnswer, circumstances: Circumstances): Html[] {
  const { about, response } = answer
  const { domain } = circumstances.facts
  if (response?.rcode === 'SERVFAIL') return [failureNote(answer, circumstances)]
  const notes =
    about.kind === 'service' ? serviceNotes(about, answer, circumstances) : otherNotes(about, answer, circumstances)
  if (response?.isTruncated)
    notes.push(html`<li>The whole answer is too long for UDP. Resolvers ask again over TCP.</li>`)
  if (response?.rcode === 'NXDOMAIN' && /[A-Z]/.test(typed)) {
    notes.push(html`<li>Capital letters are not the reason: in DNS they are the same as small ones.</li>`)
  }
  if (about.kind === 'service' && !typed.includes('.')) {
    notes.push(
      html`<li>A container that asks for <b>${typed}</b> alone needs <code>--dns-search service.${domain}</code>, and on Alpine also <code>--dns-opt ndots:1</code>.</li>`,
    )
  }
  return notes
}

function failureNote({ askedAt, about }: DnsAnswer, { view }: Circumstances): Html {
  if (askedAt !== undefined) return html`<li>None of the servers that were asked gave an answer.</li>`
  const instances = about.kind === 'service' ? view.instances(about.service).value : []
  const waiting = instances.find(({ checks }) => checks.some(isUnconfirmed))
  if (waiting !== undefined) {
    return html`<li>Docker or the host ${waiting.node.name} has stopped, and its registrator has not seen the container since. Programs are told to try again.</li>`
  }
  return view.index === 0
    ? html`<li>This agent has not heard from a leader yet, so it knows no names.</li>`
    : html`<li>What this agent knows is older than <code>dns_config.max_stale</code> allows, or from before a reboot, and it reaches no leader.</li>`
}

function serviceNotes(
  { service, tag, datacenter, onlySrv }: DnsSubject & { kind: 'service' },
  answer: DnsAnswer,
  { view, facts: { domain } }: Circumstances,
): Html[] {
  if (datacenter !== undefined) return [datacenterNote(datacenter, answer)]
  if (answer.instances.length === 0) {
    const near = nearNames(service, [...view.services().value.keys()]).map((each) => `${each}.service.${domain}`)
    return [
      html`<li>No service is called <b>${service}</b>.${meant(near)}</li>`,
      ...underscoreNotes(service, domain),
      html`<li>If its container runs, this says on that host why it is no service: ${copyButton(explainCommand)}</li>`,
    ]
  }
  const instances = view.instances(service).value
  const tags = [...new Set(instances.flatMap((each) => each.service.tags.map(shownTag)))]
  if (tag !== undefined && !instances.some((each) => isAskedFor(each.service, tag))) {
    if (portNameIn(tag) !== undefined) {
      const others = namesInsteadOfPort(
        { service, tag, domain },
        instances,
        (name) => view.instances(name).value.length > 0,
      )
      return [
        html`<li>No instance of <b>${service}</b> has a port called <b>${portNameIn(tag)}</b>.${meant(others)}</li>`,
      ]
    }
    const near = tags.slice(0, 5).map((each) => `${each}.${service}.service.${domain}`)
    return [
      html`<li>No instance of <b>${service}</b> has the tag <b>${tag}</b>.${meant([`${service}.service.${domain}`, ...near])}</li>`,
    ]
  }
  const srv = onlySrv && answer.type !== 'SRV' ? [html`<li>Such a name has SRV records only.</li>`] : []
  return [...leftOutNotes(answer, instances), ...srv]
}

function datacenterNote(datacenter: string, { response, needsOthers }: DnsAnswer): Html {
  return response?.rcode === 'NXDOMAIN' && !needsOthers
    ? html`<li>No datacenter is called <b>${datacenter}</b>.</li>`
    : html`<li>The name is about the datacenter <b>${datacenter}</b>.</li>`
}

function underscoreNotes(service: string, domain: string): Html[] {
  if (!service.startsWith('_')) return []
  const bare = service.replace(/^_+/, '')
  return [
    html`<li>Names for ports have two parts with an underscore: ${link(`_${bare}._tcp.service.${domain}`, 'SRV')}</li>`,
  ]
}

function otherNotes(
  about: Exclude<DnsSubject, { kind: 'service' }>,
  { response, name }: DnsAnswer,
  circumstances: Circumstances,
): Html[] {
  const {
    view,
    facts: { domain, recursors, followsHost },
  } = circumstances
  const isMissing = response?.rcode === 'NXDOMAIN'
  switch (about.kind) {
    case 'node': {
      if (!isMissing) return [html`<li>It is the address of the host <b>${about.node}</b>.</li>`]
      const near = nearNames(
        about.node,
        view.nodes().value.map((node) => node.name),
      )
      return [
        html`<li>No host is called <b>${about.node}</b>.${meant(near.map((each) => `${each}.node.${domain}`))}</li>`,
      ]
    }
    case 'query':
      return [
        html`<li>${isMissing ? 'There is no such prepared query, or it finds nothing.' : 'A prepared query found this.'}</li>`,
      ]
    case 'address':
      return [html`<li>The name itself says the address.</li>`]
    case 'reverse':
      return [
        html`<li>Hosts with this address come first, then services${(recursors.length > 0 || followsHost) && ', then what recursors say'}.</li>`,
      ]
    case 'outside':
      return outsideNotes(name, circumstances)
    case 'emptyNonTerminal':
    case 'unknown':
      return [
        html`<li>Below <b>${domain}</b> there are <code>NAME.service</code>, <code>TAG.NAME.service</code>, <code>PORT.port.NAME.service</code>, <code>_NAME._tcp.service</code> for ports, <code>HOST.node</code> and <code>NAME.query</code>.</li>`,
      ]
    default:
      return about satisfies never
  }
}

function outsideNotes(name: string, { view, facts: { domain, recursors, followsHost } }: Circumstances): Html[] {
  const isOne = recursors.length === 1
  const others = followsHost
    ? 'the name servers of this host answer it'
    : recursors.length === 0
      ? 'this agent has no recursors (-recursor) and refuses to answer, so containers need another --dns for such names'
      : `the ${isOne ? 'recursor' : 'recursors'} ${listed(recursors)} ${isOne ? 'answers' : 'answer'} it`
  const completed = withDomain(name.replace(/\.$/, '').toLowerCase(), view, domain)
  return [
    html`<li>The name does not end in <b>${domain}</b>: ${others}.${meant(completed === undefined ? [] : [completed])}</li>`,
  ]
}

/** The full name, if the user left off the domain. */
function withDomain(name: string, view: CatalogReads, domain: string): string | undefined {
  if (/\.(service|node|query)$/.test(name)) return `${name}.${domain}`
  const service = name.slice(name.lastIndexOf('.') + 1)
  return view.instances(service).value.length > 0 ? `${name}.service.${domain}` : undefined
}

/** Suggests names to ask for instead. */
function meant(names: readonly string[]): Content {
  return (
    names.length > 0 &&
    html` There ${names.length === 1 ? 'is' : 'are'} ${names.map((name, at) => [at > 0 && ', ', link(name)])}.`
  )
}

const link = (name: string, type = ''): Html => html`<a href="${address('dns', { name, type })}">${name}</a>`
