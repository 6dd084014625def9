/** Tests the cluster's ports between hosts, with containers of the image rollcall/registry. */
import {
  describeBlockedLinks,
  findBlockedLinks,
  hasFreePorts,
  type ListeningPorts,
  type PortProbe,
  type PortTarget,
  type TestedHost,
} from '../lib/blocked-ports.ts'
import { command, docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { probeCommand } from '../lib/programs.ts'
import { hostTexts } from '../lib/scripts.ts'
import { linesOf } from '../lib/text.ts'
import { inParallel } from '../lib/waiting.ts'
import type { Machine } from './machine.ts'

/** An interrupted test leaves its containers for ten minutes. */
export const endPortTest = docker`rm -fv rollcall-ports-published rollcall-ports-host`

/** Fails with all ports that are closed. @returns whether there was anything to test */
export async function testPorts(
  hosts: readonly (Omit<TestedHost, 'probe'> & { machine: Machine })[],
): Promise<boolean> {
  const tested = hosts.map((host) => ({ ...host, probe: portProbeOn(host.machine, host.name) }))
  const links = await findBlockedLinks(tested)
  if (links.length > 0)
    fail(`${describeBlockedLinks(links)}
Allow these ports in your provider's firewall and in the firewall of each host, then try again.
A host behind NAT needs --tunnel (docs/guides/nat.md) or a VPN (docs/guides/vpn.md)`)
  return tested.some(hasFreePorts)
}

export const portProbeOn = (machine: Machine, name: string): PortProbe => ({
  listen: (ports) => listen(machine, name, ports),
  stopListening: async () => void (await machine.run(endPortTest)),
  closedPorts: (targets) => closedPorts(machine, targets),
})

async function listen(machine: Machine, name: string, listening: ListeningPorts): Promise<void> {
  const { address } = listening
  await machine.run(endPortTest)
  await inParallel(['published', 'host'] as const, async (kind) => {
    const ports = listening[kind]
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
        `nothing was started, because ${name} cannot listen on ${[...listening.published, ...listening.host].join(' ')}. Run "ss -lntup" as root on that host to see which processes use these ports. ${outcome.all}`,
      )
  })
}

async function closedPorts(machine: Machine, targets: readonly PortTarget[]): Promise<PortTarget[]> {
  const textOf = ({ address, port }: PortTarget): string => `${address}/${port}`
  const outcome = await machine.run(probeCommand('registry', 'host', ['closed-ports', ...targets.map(textOf)]), {
    input: hostTexts.probes,
  })
  const closed = linesOf(machine.check('test the ports', outcome))
  return targets.filter((target) => closed.includes(textOf(target)))
}
