/**
 * Connects this host to the tunnel before its agent starts there. Compose needs PUBLIC_IP to create the containers whose volumes hold
 * the keys. Until a new host has an address in the tunnel, compose/.env therefore has an ordinary address, and no NETWORK_TUNNEL.
 */
import type { FirstPeersShape } from '../../../registry/src/api/network-peers.ts'
import { askCluster, probe, savedState } from '../host/agent.ts'
import { isRunning, removeContainer } from '../host/engine.ts'
import type { Installation } from '../host/installation.ts'
import { networkCommand, networkVolume, reasonOf } from '../host/network-container.ts'
import { say } from '../host/terminal.ts'
import { command, docker, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { lastLine, sha256, wordsOf } from '../lib/text.ts'
import { ownAddress } from './addresses.ts'
import { startContainers } from './containers.ts'
import { filesContainer } from './hand-out.ts'
import type { JoinPlan, Tunnel } from './plan.ts'
import { dataState, inData, readJoinToken, storeToken } from './security.ts'
import { isTunnelAddress } from './tunnel-settings.ts'

/** Holds a hash of the join token and the WireGuard key with which this host was admitted. */
const admissionMark = '/data/security/admission'

/** The settings that may change while the host connects. */
interface TunnelSettings {
  /** The outer address of this host. Empty behind NAT. */
  readonly endpoint: string
  readonly joinIp: string
  readonly readReplica: string
}

type TunnelPlan = JoinPlan & { readonly tunnel: Tunnel }

const withPort = (host: Installation, endpoint: string): string =>
  endpoint && `${endpoint}:${host.networkPorts.wireGuard}`

const plannedSettings = ({ tunnel, joinIp, readReplica }: TunnelPlan): TunnelSettings => ({
  endpoint: tunnel.endpoint,
  joinIp,
  readReplica,
})

/**
 * For a member, only writes the settings. The upgrade then replaces the containers.
 * @returns the plan with the settings of the tunnel, and without the join token, which is spent
 */
export async function enterTunnel(plan: JoinPlan, tunnel: Tunnel): Promise<JoinPlan> {
  const { endpoint, joinIp, readReplica } = await moveOrConnect({ ...plan, tunnel })
  sayEndpoint(plan.host, endpoint)
  return { ...plan, options: { ...plan.options, joinToken: '' }, tunnel: { ...tunnel, endpoint }, joinIp, readReplica }
}

async function moveOrConnect(plan: TunnelPlan): Promise<TunnelSettings> {
  const { host, options } = plan
  const { role, endpoint, contact } = plan.tunnel
  if (role === 'moves') return moveIntoTunnel(plan)
  if (role === 'stays') host.update({ NETWORK_ENDPOINT: withPort(host, endpoint) })
  const isUp = role === 'stays' && isRunning(host.agent) && isRunning(host.container('network'))
  if (!isUp || (options.joinToken && !(await askCluster(host.agent, 'has-leader', {})))) return connect(plan)
  if (contact) say(`this host is already connected to the cluster, so it does not contact ${contact.split(':')[0]}`)
  return plannedSettings(plan)
}

function sayEndpoint(host: Installation, endpoint: string): void {
  const port = host.networkPorts.wireGuard
  if (endpoint)
    say(
      `other hosts reach ${host.name} at ${endpoint}, UDP port ${port}. Allow that port in your provider's firewall and on this host (ufw allow ${port}/udp)`,
    )
  else
    say(
      `${host.name} is behind NAT: it connects to the other hosts, and needs no open port. If other hosts can reach its UDP port ${port}, pass that address to --public-ip`,
    )
}

async function moveIntoTunnel(plan: TunnelPlan): Promise<TunnelSettings> {
  const { host, joinIp } = plan
  const address = prepare(host, plan.tunnel.endpoint)
  // The other members may move later, and then answer only in the tunnel.
  const others = joinIp ? await askCluster(host.agent, 'tunnel-addresses', { host: host.name }) : undefined
  const settings = { ...plannedSettings(plan), joinIp: others ? `${joinIp} ${others.join(' ')}` : joinIp }
  removeContainer(filesContainer)
  writeTunnelSettings(plan, settings, address)
  return settings
}

async function connect(plan: TunnelPlan): Promise<TunnelSettings> {
  const {
    host,
    options: { joinToken },
  } = plan
  // leave.sh deletes the key.
  const hasKey = networkVolume(host, 'data') !== ''
  const stays = plan.tunnel.role === 'stays'
  if (!hasKey && !joinToken && plan.joinIp) failWithoutJoinToken()
  if (!stays && !host.setting('NETWORK_MTU')) host.write({ NETWORK_MTU: '1340' })
  if ((await host.up('--no-start', ...(stays ? ['--no-recreate'] : []), 'registry', 'network')) !== undefined)
    fail('could not create the containers; see the error above')
  const state = dataState(host)
  const { cluster } = savedState(host.agent)
  if (state === 'open' || (!stays && !joinToken && cluster))
    fail(
      'this host already belongs to a cluster. To move the host into the tunnel, run scripts/join.sh --secure --network, and then scripts/join.sh --tunnel. To join another cluster, run scripts/leave.sh --purge first',
    )
  let settings = plannedSettings(plan)
  // A cluster that was restored from a snapshot does not know the subnet in which this host's containers run.
  if (joinToken)
    settings = await requestAdmission(
      plan,
      stays && state === 'new' && hasKey ? host.publicIp.replace(/\d+$/, '0/24') : '',
    )
  else if (plan.joinIp) {
    if (state === 'new') failWithoutJoinToken()
    if (!stays) settings = await useAdmission(plan, settings.endpoint)
  } else if (!stays || !hasKey) writeTunnelSettings(plan, settings, prepare(host, settings.endpoint))
  if (!isRunning(host.container('network'))) await startContainers(host, 'network')
  // A member starts without its peers, so that the hosts of a cluster can start in any order.
  if (!joinToken && (!plan.joinIp || cluster)) return settings
  const answer = await networkCommand(host, ['await-peers', '-timeout=15s']).start()
  if (!answer.ok)
    fail(`the tunnel did not come up: ${reasonOf(answer)}
Allow that UDP port in the provider's firewall and on that host (for example, ufw allow 51820/udp), and check that this network allows outgoing UDP. Then run the same command again; it does not need a new join token`)
  return settings
}

function failWithoutJoinToken(): never {
  fail(
    'joining the tunnel requires a join token. Run scripts/join.sh --hand-out on a reachable member, then run the join command that it prints on this host',
  )
}

/** Does not use the same token twice, because the first use may have spent the token. */
async function requestAdmission(plan: TunnelPlan, subnet: string): Promise<TunnelSettings> {
  const { host, tunnel } = plan
  const { agent } = host
  const token = readJoinToken(plan)
  const created = networkCommand(host, ['key']).run()
  const key = created.ok ? lastLine(created.text) : fail(`could not create the WireGuard key: ${created.all}`)
  const mark = sha256(`${token} ${key}\n`)
  // A member may have newer peers than the peers of its admission.
  if (inData(host, command`cat ${admissionMark}`).text() === mark)
    return tunnel.role === 'stays' && savedState(agent).cluster
      ? plannedSettings(plan)
      : useAdmission(plan, tunnel.endpoint)
  const [member, port = '8510'] = tunnel.contact.split(':')
  if (!member)
    fail(
      `${plan.joinIp} is an address inside the tunnel; pass the public address of the host on which you ran scripts/join.sh --hand-out`,
    )
  const endpoint = await detectEndpoint(tunnel, member, port)
  const avoided = command`ip -4 -o route show type unicast root 10.210.0.0/15`
    .lines()
    .filter((line) => !line.includes(' dev rollcall'))
    .map((line) => wordsOf(line)[0]?.replace(/^[^/]*$/, '$&/32'))
    .join()
  const wasRunning = isRunning(agent)
  if (wasRunning) docker`stop ${agent}`.must()
  const request = command`registry secure join -data-dir=/data -node=${host.name} -tunnel-key=${key} -tunnel-port=${host.networkPorts.wireGuard}
    ${when(endpoint, `-tunnel-endpoint=${withPort(host, endpoint)}`)} ${when(subnet, `-tunnel-subnet=${subnet}`)} ${when(avoided, `-tunnel-avoid=${avoided}`)} ${member}:${port} -`
  const { ok, all } = await inData(host, request, 'host').start({ input: `${token}\n` })
  if (!ok && wasRunning) docker`start ${agent}`.must()
  if (!ok) fail(all)
  inData(host, command`sh -c 'cat >"$0" && sync "$0" /data/security' ${admissionMark}`).must({ input: `${mark}\n` })
  say(`${member} accepted the join token for ${host.name}`)
  return useAdmission(plan, endpoint)
}

/** A host is reachable if the member sees the host at one of its own addresses. @returns the endpoint */
async function detectEndpoint(tunnel: Tunnel, member: string, port: string): Promise<string> {
  const url = `http://${member}:${port}/address`
  const seen = await probe({ image: 'registry', network: 'host' }, 'seen-address', { url })
  if (!seen?.ok)
    fail(
      `cannot reach TCP port ${port} on ${member}${seen ? ` (${seen.error})` : ''}. Run scripts/join.sh --hand-out on that host, which opens the port for an hour, and allow the port in the provider's firewall. That host must be in the tunnel`,
    )
  if (tunnel.role !== 'enters' || tunnel.endpoint) return tunnel.endpoint
  const endpoint = ownAddress(seen.address)
  if (!endpoint) say(`${member} sees this host at ${seen.address}, which is not an address of this host`)
  return endpoint
}

/** The tunnel addresses of the reachable agents, or else of all agents. A host behind NAT learns the new host's key later. */
export function joinAddresses({ Host, Hosts, Outside = [] }: FirstPeersShape): string[] {
  const members = Hosts.filter(({ Name }) => Name !== Host && !Outside.includes(Name))
  const reachable = members.filter(({ Endpoint }) => Endpoint !== '')
  return (reachable.length > 0 ? reachable : members).map(({ Subnet }) => Subnet.replace(/\.0\/24$/, '.1'))
}

async function useAdmission(plan: TunnelPlan, endpoint: string): Promise<TunnelSettings> {
  const { host, tunnel, options } = plan
  const peers = inData(host, command`cat /data/security/network-peers.json`).text()
  const joinIp = (peers && joinAddresses(JSON.parse(peers)).join(' ')) || failWithoutJoinToken()
  // The network container reads the saved peers when it starts.
  docker`stop ${host.container('network')}`.must()
  const address = prepare(host, endpoint, peers)
  const givesUpVote = tunnel.role === 'enters' && !endpoint && options.votes === undefined
  const settings = { endpoint, joinIp, readReplica: givesUpVote ? 'yes' : plan.readReplica }
  // Without a token, the network container would restart later, and interrupt the agent's first connections.
  await storeToken(host, 'agent', (program) => inData(host, program))
  writeTunnelSettings(plan, settings, address)
  return settings
}

/** @returns this host's address in the tunnel */
function prepare(host: Installation, endpoint: string, input = `{"Host": "${host.name}"}\n`): string {
  const outcome = networkCommand(
    host,
    ['prepare'],
    ['-i', '-e', 'NETWORK_TUNNEL=yes', '-e', `NETWORK_ENDPOINT=${withPort(host, endpoint)}`],
  ).run({ input })
  const address = lastLine(outcome.text)
  return outcome.ok && isTunnelAddress(address) ? address : fail(`could not prepare the tunnel: ${reasonOf(outcome)}`)
}

function writeTunnelSettings(
  { host, tunnel }: TunnelPlan,
  { endpoint, joinIp, readReplica }: TunnelSettings,
  address: string,
): void {
  const HTTP_BIND =
    tunnel.role === 'stays' && host.setting('HTTP_BIND') !== host.publicIp ? host.setting('HTTP_BIND') : address
  host.publicIp = address
  if (!host.composeFile.includes('tunnel.yml')) host.composeFile += ':tunnel.yml'
  host.update({
    PUBLIC_IP: address,
    HTTP_BIND,
    JOIN_IP: joinIp,
    READ_REPLICA: readReplica,
    COMPOSE_FILE: host.composeFile,
    NETWORK_TUNNEL: 'yes',
    NETWORK_ENDPOINT: withPort(host, endpoint),
  })
  say(`the address of ${host.name} in the tunnel is ${address}`)
}

/** Other hosts cannot join before the table of peers has this host's endpoint. */
export async function awaitPeerRow(host: Installation): Promise<void> {
  const row = { host: host.name, endpoint: host.setting('NETWORK_ENDPOINT'), seconds: 60 }
  if (!(await askCluster(host.agent, 'await-row', row)))
    fail(
      `the network container has not added ${host.name} to the table of peers within 60 s; see docker logs ${host.containerName('network')}`,
    )
}
