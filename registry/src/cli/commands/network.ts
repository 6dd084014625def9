/** `network`: the hosts of the private network, the paths between them, and the devices. */

import { placeText, projectOverviews } from '../../api/project-text.ts'
import { readProjects } from '../../api/projects.ts'
import { shownText } from '../../api/secrets.ts'
import type { ServiceEntryShape } from '../../api/shapes.ts'
import { type AddressClaim, type NetworkEndpoint, networkOverviews } from '../../api/spanning-networks.ts'
import type { Client } from '../../client/client.ts'
import { silent } from '../../diagnosis/health.ts'
import { deviceActivity, pathBetween } from '../../diagnosis/network-hosts.ts'
import { plainText } from '../../diagnosis/plain-text.ts'
import { parseAddress } from '../../io/address.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { privateNetworkService } from '../../model.ts'
import { columns, defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { leaderlessNote } from '../known-servers.ts'
import { type NetworkListing, readNetwork } from './shared/network-listing.ts'

const translationWarning = [
  'Warning: a project container has one address on its own host and another on other hosts. Programs that exchange',
  'their own addresses, such as Redis Sentinel and Redis Cluster, can lose their quorum or elect two masters.',
  'Run them in the network "rollcall" alone, or on one host.',
]

export const network = defineCommand({
  usage: 'network [options]',
  takesNoArguments: true,
  help: `The private network lets containers on different hosts reach each other directly. This command shows each
host's subnet, the state of its WireGuard tunnels, the devices, and the containers of multi-host networks and Compose
projects. If hosts joined with --tunnel, the command also shows the path from this host to each other host.
Exits with status 2 if a tunnel is down or the cluster has no leader.

    $ registry network`,
  errorPrefix: 'Error',
  flags: [formatFlag],
  async run(call) {
    const { client, out } = call
    const state = await readNetwork(client)
    const { entries, status } = state
    const leaderless = status && leaderlessNote(status)
    if (leaderless !== undefined) call.err(leaderless)
    const unregistered = state.hosts.filter(({ name }) => !entries.some(({ Node }) => Node.Node === name))
    const isPathDown = [...(ownHost(state)?.paths.values() ?? [])].some(({ kind }) => kind === 'down')
    const exitCode = entries.every(isWell) && unregistered.length === 0 && !isPathDown && !leaderless ? 0 : 2
    if (printedAsJson(call, entries)) return exitCode
    if (state.hosts.length + state.devices.length === 0) {
      call.reportEmpty(
        'No host is on a private network. To create one, run "scripts/join.sh --secure --network" on each host.',
      )
      return exitCode
    }
    const hosts = entries.toSorted((one, other) => (one.Node.Node < other.Node.Node ? -1 : 1))
    const hasTunnelHosts = state.hosts.some(({ isInTunnel }) => isInTunnel)
    for (const line of columns(hasTunnelHosts ? await pathRows(client, state) : subnetRows(hosts))) out(line)
    if (state.devices.length > 0) out(['', ...columns(deviceRows(state))])
    for (const { name } of unregistered) {
      out(['', `${name}:`, '  The host is not in the catalog. The other hosts keep its key, so it can come back.'])
      out(`  To remove the host permanently, run: registry force-leave -prune ${shellWord(name)}`)
    }
    // Without a leader, the catalog has only the result from before the failure.
    const ownChecks = leaderless === undefined ? undefined : await localChecks(client)
    for (const { Node, Checks: stored } of hosts) {
      const isOwn = Node.Node === status.Agent
      const Checks = (isOwn && ownChecks) || stored
      const isSilent = status.Hosts.some(({ Name, Health }) => Name === Node.Node && Health === silent.word)
      const isStale = !isOwn && (leaderless !== undefined || isSilent)
      out(['', `${Node.Node}${isStale ? ' (last report, which may be out of date)' : ''}:`])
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

const subnetRows = (entries: readonly ServiceEntryShape[]): string[][] => [
  ['Host', 'Subnet', 'Tunnel', 'Reaches'],
  ...entries.map((entry) => [
    entry.Node.Node,
    `${entry.Service.ID.slice(privateNetworkService.length + 1)}/24`,
    `${entry.Service.Address}:${entry.Service.Port}`,
    isWell(entry) ? 'all hosts' : 'not all hosts',
  ]),
]

const localChecks = async (client: Client) =>
  Object.values((await client.agent.checks()).value).filter(({ ServiceName }) => ServiceName === privateNetworkService)

const ownHost = ({ hosts, status }: NetworkListing) => hosts.find(({ name }) => name === status.Agent)

async function pathRows(client: Client, state: NetworkListing): Promise<string[][]> {
  const voters = (await client.status.peers()).value.map((address) => parseAddress(address).host)
  const own = ownHost(state)
  const rows = state.hosts.map((host) => {
    const node = state.entries.find(({ Node }) => Node.Node === host.name)?.Node
    return [
      host.name,
      host.tunnelAddress,
      host.endpoint ?? 'behind NAT',
      voters.includes(node?.Address ?? host.tunnelAddress) ? 'yes' : 'no',
      host === own ? '(this host)' : pathBetween(own, host),
    ]
  })
  return [['Host', 'Address', 'Public endpoint', 'Votes', 'Path'], ...rows]
}

function deviceRows({ devices, hosts, status }: NetworkListing): string[][] {
  const now = Date.parse(status.Time)
  const lost = status.Hosts.filter(({ Health }) => Health === silent.word).map(({ Name }) => Name)
  const running = hosts.filter(({ name }) => !lost.includes(name))
  const rows = devices.map((device) => [
    device.Name,
    device.Address,
    device.Host,
    plainText(deviceActivity(device, running), now),
  ])
  return [['Device', 'Address', 'Host', 'Activity'], ...rows]
}

const isWell = ({ Checks }: ServiceEntryShape): boolean => Checks.every(({ Status }) => Status === 'passing')

function addressText({ id, address }: NetworkEndpoint, claims: readonly AddressClaim[]): string {
  const { target = '', addresses: [own = target, ...inherited] = [] } =
    claims.find(({ container }) => container === id) ?? {}
  const forwards =
    target !== own ? ` (forwarded to ${target})` : inherited.length > 0 ? ` (also ${inherited.join(', ')})` : ''
  return (address || 'stopped') + forwards
}
