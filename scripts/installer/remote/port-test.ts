/** Tests the cluster's ports between hosts, with containers of the image rollcall/registry. */
import { familyOf } from '../lib/addresses.ts'
import { command, docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { shielded } from '../lib/interruption.ts'
import { probeCommand } from '../lib/programs.ts'
import { hostTexts } from '../lib/scripts.ts'
import { linesOf } from '../lib/text.ts'
import { inParallel } from '../lib/waiting.ts'
import type { ExaminedHost } from './facts.ts'

export interface TestedHost
  extends Pick<ExaminedHost, 'machine' | 'name' | 'settings' | 'isAgentRunning' | 'hasTunnel'> {
  address: string
  getsNetwork: boolean
  /** New hosts present their join tokens to this host. */
  admits: boolean
}

/** Rollcall's programs do not answer the test's UDP packets, so the `used` ports are only those of TCP. */
function portsOf({
  address,
  settings,
  isAgentRunning,
  hasTunnel,
  getsNetwork,
  admits,
}: TestedHost): Record<'used' | 'published' | 'host', string[]> {
  const tcp = ['8300/tcp', '8301/tcp', ...(admits ? ['8501/tcp'] : [])]
  const [used, free] = isAgentRunning ? [tcp, []] : [[], [...tcp, '8301/udp']]
  const host = getsNetwork && !hasTunnel ? [`${settings.NETWORK_PORT || 51820}/udp`] : []
  return familyOf(address) === 6 ? { used, published: [], host: [...host, ...free] } : { used, published: free, host }
}

const freePorts = (host: TestedHost): string[] => [...portsOf(host).published, ...portsOf(host).host]

/** An interrupted test leaves its containers for ten minutes. */
export const endPortTest = docker`rm -fv rollcall-ports-published rollcall-ports-host`

/** Fails with all ports that are closed. @returns whether there was anything to test */
export async function testPorts(hosts: readonly TestedHost[]): Promise<boolean> {
  const listeners = hosts.filter((host) => freePorts(host).length > 0)
  const closed = await inParallel(listeners, listen)
    .then(() =>
      inParallel(hosts, (host) =>
        closedPorts(
          host,
          hosts.filter((other) => other !== host),
        ),
      ),
    )
    .finally(() => shielded(() => inParallel(listeners, ({ machine }) => machine.run(endPortTest))))
  if (closed.flat().length > 0)
    fail(`nothing was started, because these ports are blocked between the hosts:
  ${closed.flat().join('\n  ')}
Allow these ports in your provider's firewall and in the firewall of each host (ufw allow from ADDRESS to any port PORT), then try again.
A host behind NAT needs --tunnel (docs/guides/nat.md) or a VPN (docs/guides/vpn.md)`)
  return listeners.length > 0
}

async function listen(host: TestedHost): Promise<void> {
  const { machine, address } = host
  await machine.run(endPortTest)
  await inParallel(['published', 'host'] as const, async (kind) => {
    const ports = portsOf(host)[kind]
    const container = `rollcall-ports-${kind}`
    if (ports.length === 0) return
    const network =
      kind === 'host'
        ? command`--network host --userns=host`
        : ports.map((port) => ['-p', `${address}:${Number.parseInt(port, 10)}:${port}`])
    // A detached container has no standard input, so the program is an argument.
    const start = docker`run -d --name ${container} ${network} --read-only --cap-drop ALL --no-healthcheck --log-driver json-file --entrypoint node
      rollcall/registry --no-warnings --input-type=module-typescript -e ${hostTexts.probes} -- - listen ${kind === 'host' ? address : '0.0.0.0'} ${ports}`
    const outcome = await machine.run(
      command`bash --norc -c '"$@" >/dev/null && read -r line < <(exec docker logs -f "$0" 2>&1 </dev/null); echo "$line"' ${container} ${start}`,
    )
    if (machine.check('test the ports', outcome) !== 'listens')
      fail(
        `nothing was started, because ${host.name} cannot listen on ${freePorts(host).join(' ')}. Run "ss -lntup" as root on that host to see which processes use these ports. ${outcome.all}`,
      )
  })
}

async function closedPorts(from: TestedHost, others: TestedHost[]): Promise<string[]> {
  const portsAt = (to: TestedHost): string[] => [...freePorts(to), ...(from.isAgentRunning ? [] : portsOf(to).used)]
  const targets = others.flatMap((to) => portsAt(to).map((port) => `${to.address}/${port}`))
  if (targets.length === 0) return []
  const outcome = await from.machine.run(probeCommand('registry', 'host', ['closed-ports', ...targets]), {
    input: hostTexts.probes,
  })
  const closed = linesOf(from.machine.check('test the ports', outcome))
  return others.flatMap((to) => {
    const ports = portsAt(to)
      .filter((port) => closed.includes(`${to.address}/${port}`))
      .join(', ')
    return ports ? `from ${from.name} (${from.address}) to ${to.name} (${to.address}): ${ports}` : []
  })
}
