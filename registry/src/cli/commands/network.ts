/** `network`: the hosts of the private network, and which of them reach each other. */

import { placeText, projectOverviews } from '../../api/project-text.ts'
import { readProjects } from '../../api/projects.ts'
import { shownText } from '../../api/secrets.ts'
import type { ServiceEntryShape } from '../../api/shapes.ts'
import { type AddressClaim, type NetworkEndpoint, networkOverviews } from '../../api/spanning-networks.ts'
import { privateNetworkService } from '../../model.ts'
import { columns, defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

const translationWarning = [
  'Warning: a project container has one address on its own host and another on other hosts. Programs that exchange',
  'their own addresses, such as Redis Sentinel and Redis Cluster, can lose their quorum or elect two masters.',
  'Run them in the network "rollcall" alone, or on one host.',
]

export const network = defineCommand({
  usage: 'network [options]',
  takesNoArguments: true,
  help: `The private network lets containers on different hosts reach each other directly. This command shows each
host's subnet, the state of its WireGuard tunnels, and the containers of multi-host networks and Compose projects.
Exits with status 2 if a tunnel is down.

    $ registry network`,
  errorPrefix: 'Error',
  flags: [formatFlag],
  async run(call) {
    const { client, out } = call
    const entries = (await client.health.service(privateNetworkService)).value
    const exitCode = entries.every(isWell) ? 0 : 2
    if (printedAsJson(call, entries)) return exitCode
    if (entries.length === 0) {
      call.reportEmpty(
        'No host is on a private network. To create one, run "scripts/join.sh --secure --network" on each host.',
      )
      return exitCode
    }
    const hosts = entries.toSorted((one, other) => (one.Node.Node < other.Node.Node ? -1 : 1))
    const rows = hosts.map((entry) => [
      entry.Node.Node,
      `${entry.Service.ID.slice(privateNetworkService.length + 1)}/24`,
      `${entry.Service.Address}:${entry.Service.Port}`,
      isWell(entry) ? 'all hosts' : 'not all hosts',
    ])
    for (const line of columns([['Host', 'Subnet', 'Tunnel', 'Reaches'], ...rows])) out(line)
    for (const { Node, Checks } of hosts) {
      out('')
      out(`${Node.Node}:`)
      const reported = Checks.filter(({ ServiceID, Status }) => ServiceID !== '' || Status !== 'passing')
      for (const line of reported.flatMap(({ Output }) => shownText(Output).split('\n'))) out(`  ${line}`)
    }
    for (const { name, hosts: parts } of networkOverviews(
      hosts.map(({ Node, Service }) => ({ host: Node.Node, meta: Service.Meta })),
    )) {
      out('')
      out(`Network ${name}:`)
      const addresses = parts.flatMap(({ host, slice, endpoints, claims }) =>
        endpoints.length === 0
          ? [[host, slice, '(no containers)']]
          : endpoints.map((each) => [host, slice, each.name, addressText(each, claims)]),
      )
      for (const line of columns(addresses)) out(`  ${line}`)
    }
    const projects = projectOverviews(hosts.map(({ Node, Service }) => readProjects(Node.Node, Service.Meta)))
    for (const { project, hosts: members, notes } of projects) {
      out('')
      out(`Project ${project}:`)
      const addresses = members.flatMap(({ host, containers }) =>
        containers.length === 0
          ? [[host, '(no containers)']]
          : containers.map((each) => [host, each.name, placeText(each)]),
      )
      for (const line of [...columns(addresses), ...notes]) out(`  ${line}`)
    }
    const isSplit = projects.some((each) => each.hosts.filter(({ containers }) => containers.length > 0).length > 1)
    if (isSplit) for (const line of ['', ...translationWarning]) out(line)
    return exitCode
  },
})

const isWell = ({ Checks }: ServiceEntryShape): boolean => Checks.every(({ Status }) => Status === 'passing')

function addressText({ id, address }: NetworkEndpoint, claims: readonly AddressClaim[]): string {
  const { target = '', addresses: [own = target, ...inherited] = [] } =
    claims.find(({ container }) => container === id) ?? {}
  const forwards =
    target !== own ? ` (forwarded to ${target})` : inherited.length > 0 ? ` (also ${inherited.join(', ')})` : ''
  return (address || 'stopped') + forwards
}
