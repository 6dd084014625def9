/** Three questions that find nearly every reason why a container does not get a name, with their commands. */
import type { DnsFacts } from '../../../agent/dns-facts.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'
import { digCommand, dnsHost } from './dig-command.ts'

/** @param name a name that DNS answers, or would if all were well */
export function unresolvedNames(name: string, facts: DnsFacts): Html {
  return html`<h2>When a container does not find a name</h2>
<ol class="problems">
<li><span class="mark">1</span><div><strong>Does this agent answer?</strong>
<p>${facts.port < 0 ? html`Not now: its DNS port is off, and <code>-dns-port 53</code> turns it on.` : 'Ask it on its host. If nothing comes back, its port is not published there, or a firewall is in between.'}</p>${copyButton(digCommand(name, 'A', 'udp', facts))}</div></li>
<li><span class="mark">2</span><div><strong>Does the host's own resolver ask this agent?</strong>
<p>If this prints nothing, it does not: <code>scripts/host-dns.sh</code> shows what it needs.</p>${copyButton(`getent hosts ${shellWord(name)}`)}</div></li>
<li><span class="mark">3</span><div><strong>Which server does the container ask?</strong>
<p>${nameserver(facts)}</p>${copyButton('docker exec CONTAINER cat /etc/resolv.conf')}</div></li>
</ol>`
}

function nameserver(facts: DnsFacts): Html {
  const host = dnsHost(facts)
  if (/^127\.|^::1$/.test(host)) {
    return html`Containers cannot reach this agent: it answers DNS at ${host} only. <code>-dns-bind docker0</code> lets them.`
  }
  const port =
    facts.port !== 53 &&
    html` It has to find this agent at port 53 there, as <code>resolv.conf</code> has no ports; the agent itself listens at ${facts.port}.`
  return html`It should say <code>nameserver ${host}</code>, or <code>127.0.0.11</code>, which is Docker's own and passes questions on to <code>${host}</code> after <code>docker run --dns ${host}</code>.${port}`
}
