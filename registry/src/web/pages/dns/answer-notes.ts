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
    return html`<li><b class="mono">${where}</b> is ${instance ? `excluded: ${leftOutReason(instance)}` : why}</li>`
  })
  if (unfit.length > reasonsMax)
    notes.push(html`<li>${count(unfit.length - reasonsMax, 'more instance')} excluded</li>`)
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
    notes.push(html`<li>The full response is too large for UDP. Resolvers retry over TCP.</li>`)
  if (response?.rcode === 'NXDOMAIN' && /[A-Z]/.test(typed)) {
    notes.push(html`<li>DNS names are case-insensitive, so the capital letters are not the cause.</li>`)
  }
  if (about.kind === 'service' && !typed.includes('.')) {
    notes.push(
      html`<li>To resolve the short name <b>${typed}</b>, a container needs <code>--dns-search service.${domain}</code>, and on Alpine also <code>--dns-opt ndots:1</code>.</li>`,
    )
  }
  return notes
}

function failureNote({ askedAt, about }: DnsAnswer, { view }: Circumstances): Html {
  if (askedAt !== undefined) return html`<li>None of the servers that were queried responded.</li>`
  const instances = about.kind === 'service' ? view.instances(about.service).value : []
  const waiting = instances.find(({ checks }) => checks.some(isUnconfirmed))
  if (waiting !== undefined) {
    return html`<li>Docker or the host ${waiting.node.name} was stopped, and the registrator has not confirmed the container since. The response tells clients to retry.</li>`
  }
  return view.index === 0
    ? html`<li>This agent has not contacted a leader yet, so it cannot resolve any names.</li>`
    : html`<li>This agent cannot reach a leader, and its data is older than <code>dns_config.max_stale</code> allows or dates from before a reboot.</li>`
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
      html`<li>There is no service named <b>${service}</b>.${meant(near)}</li>`,
      ...underscoreNotes(service, domain),
      html`<li>If the container is running, run this on its host to see why it is not registered: ${copyButton(explainCommand)}</li>`,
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
        html`<li>No instance of <b>${service}</b> has a port named <b>${portNameIn(tag)}</b>.${meant(others)}</li>`,
      ]
    }
    const near = tags.slice(0, 5).map((each) => `${each}.${service}.service.${domain}`)
    return [
      html`<li>No instance of <b>${service}</b> has the tag <b>${tag}</b>.${meant([`${service}.service.${domain}`, ...near])}</li>`,
    ]
  }
  const srv = onlySrv && answer.type !== 'SRV' ? [html`<li>Names of this form have only SRV records.</li>`] : []
  return [...leftOutNotes(answer, instances), ...srv]
}

function datacenterNote(datacenter: string, { response, needsOthers }: DnsAnswer): Html {
  return response?.rcode === 'NXDOMAIN' && !needsOthers
    ? html`<li>There is no datacenter named <b>${datacenter}</b>.</li>`
    : html`<li>The name refers to the datacenter <b>${datacenter}</b>.</li>`
}

function underscoreNotes(service: string, domain: string): Html[] {
  if (!service.startsWith('_')) return []
  const bare = service.replace(/^_+/, '')
  return [
    html`<li>An SRV name needs two labels that start with an underscore: ${link(`_${bare}._tcp.service.${domain}`, 'SRV')}</li>`,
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
      if (!isMissing) return [html`<li>This is the address of the host <b>${about.node}</b>.</li>`]
      const near = nearNames(
        about.node,
        view.nodes().value.map((node) => node.name),
      )
      return [
        html`<li>There is no host named <b>${about.node}</b>.${meant(near.map((each) => `${each}.node.${domain}`))}</li>`,
      ]
    }
    case 'query':
      return [
        html`<li>${isMissing ? 'The prepared query does not exist, or returns no instances.' : 'This is the result of a prepared query.'}</li>`,
      ]
    case 'address':
      return [html`<li>The address is encoded in the name.</li>`]
    case 'reverse':
      return [
        html`<li>A reverse lookup tries hosts with this address first, then services${(recursors.length > 0 || followsHost) && ', then the upstream DNS servers'}.</li>`,
      ]
    case 'outside':
      return outsideNotes(name, circumstances)
    case 'emptyNonTerminal':
    case 'unknown':
      return [
        html`<li>Valid names under <b>${domain}</b> are <code>NAME.service</code>, <code>TAG.NAME.service</code>, <code>PORT.port.NAME.service</code>, <code>_NAME._tcp.service</code> for ports, <code>HOST.node</code> and <code>NAME.query</code>.</li>`,
      ]
    default:
      return about satisfies never
  }
}

function outsideNotes(name: string, { view, facts: { domain, recursors, followsHost } }: Circumstances): Html[] {
  const isOne = recursors.length === 1
  const others = followsHost
    ? 'the query is forwarded to the DNS servers of this host'
    : recursors.length === 0
      ? 'this agent has no recursors (-recursor) and refuses the query, so containers need an additional --dns server for such names'
      : `the query is forwarded to the ${isOne ? 'recursor' : 'recursors'} ${listed(recursors)}`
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
  return names.length > 0 && html` Did you mean ${names.map((name, at) => [at > 0 && ' or ', link(name)])}?`
}

const link = (name: string, type = ''): Html => html`<a href="${address('dns', { name, type })}">${name}</a>`
