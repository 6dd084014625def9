/** Three questions that find nearly every reason why a container does not get a name, with their commands. */
import type { DnsFacts } from '../../../agent/dns-facts.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'
import { digCommand, dnsHost } from './dig-command.ts'

/** @param name a name that DNS answers, or would if all were well */
export function unresolvedNames(name: string, facts: DnsFacts): Html {
  return html`<h2>If a container cannot resolve a name</h2>
<ol class="problems">
<li><span class="mark">1</span><div><strong>Does this agent respond?</strong>
<p>${facts.port < 0 ? html`No: DNS is disabled on this agent. Enable it with <code>-dns-port 53</code>.` : 'Run this on the host of the agent. If there is no response, the DNS port is not published or a firewall is blocking it.'}</p>${copyButton(digCommand(name, 'A', 'udp', facts))}</div></li>
<li><span class="mark">2</span><div><strong>Does the host's resolver use this agent?</strong>
<p>If this command prints nothing, the host does not use the agent for DNS. Run <code>scripts/host-dns.sh</code> to see what to change.</p>${copyButton(`getent hosts ${shellWord(name)}`)}</div></li>
<li><span class="mark">3</span><div><strong>Which DNS server does the container use?</strong>
<p>${nameserver(facts)}</p>${copyButton('docker exec CONTAINER cat /etc/resolv.conf')}</div></li>
</ol>`
}

function nameserver(facts: DnsFacts): Html {
  const host = dnsHost(facts)
  if (/^127\.|^::1$/.test(host)) {
    return html`Containers cannot reach this agent, because it serves DNS only on ${host}. Start the agent with <code>-dns-bind docker0</code>.`
  }
  const port =
    facts.port !== 53 &&
    html` The agent listens on port ${facts.port}, but must be reachable on port 53 at that address, because <code>resolv.conf</code> cannot specify a port.`
  return html`The output should contain <code>nameserver ${host}</code> or <code>127.0.0.11</code>. The second address is Docker's embedded DNS server, which forwards queries to <code>${host}</code> if you start the container with <code>docker run --dns ${host}</code>.${port}`
}
