/** The current DNS answer for a service, and the healthy instances that it leaves out. */
import type { DnsFacts } from '../../../agent/dns-facts.ts'
import { address } from '../../../diagnosis/links.ts'
import { count, listed } from '../../../lib/counts.ts'
import type { Instance } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import type { DnsAnswer, WebDns } from '../../web-dns.ts'
import { leftOutNotes } from '../dns/answer-notes.ts'

export async function presentAnswer(
  name: string,
  instances: readonly Instance[],
  dns: WebDns,
  facts: DnsFacts,
): Promise<Html> {
  const asked = `${name}.service.${facts.domain}`
  const answer = await answerOf(asked, dns)
  if (answer === undefined) return html``
  const { response, type } = answer
  const { records = [], lines = [] } = response ?? {}
  // Instances that checks keep out are explained at the top of the page.
  const unexplained = answer.instances.filter(({ leftOutBy }) => leftOutBy !== 'check')
  const shown = records.length > 0 ? records : lines.slice(0, 1)
  return html`<h2>DNS response</h2>
<pre><i>$ dig ${asked}${type !== 'A' && ` ${type}`}</i>${shown.map((line) => `\n${line}`)}</pre>
<ul class="why prose">${leftOutNotes({ instances: unexplained }, instances)}
<li>${portsOf(instances)} <a href="${address('dns', { name: asked, type: 'SRV' })}">Query SRV records</a></li>
${facts.port < 0 && html`<li>DNS is disabled on this agent, so containers cannot query it.</li>`}</ul>`
}

/** Programs ask for both kinds of addresses; IPv6 is shown where there is no other. */
async function answerOf(name: string, dns: WebDns): Promise<DnsAnswer | undefined> {
  const four = await dns.answer({ name, type: 'A', transport: 'udp' })
  if (typeof four === 'string') return undefined
  if (four.response?.rcode !== 'NOERROR' || four.response.records.length > 0) return four
  const six = await dns.answer({ name, type: 'AAAA', transport: 'udp' })
  return typeof six === 'object' && six.response?.records.length !== 0 ? six : four
}

function portsOf(instances: readonly Instance[]): string {
  const ports = [...new Set(instances.map(({ service }) => service.port))].sort((one, other) => one - other)
  if (ports.length === 1)
    return `Ports are in SRV records: ${ports[0]}${instances.length > 1 ? ' on every instance' : ''}.`
  const some = ports.length > 5 ? `${count(ports.length, 'port')}` : listed(ports.map(String))
  return `Ports are in SRV records: ${some}.`
}
