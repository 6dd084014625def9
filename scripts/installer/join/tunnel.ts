/**
 * Connects this host to the tunnel before its agent starts there. Compose needs PUBLIC_IP to create the containers whose volumes hold
 * the keys. Until a new host has an address in the tunnel, compose/.env therefore has an ordinary address, and no NETWORK_TUNNEL.
 */
import type { FirstPeersShape } from '../../../registry/src/api/network-peers.ts'
import { askCluster, probe, savedState } from '../host/agent.ts'
import { isRunning, removeContainer } from '../host/engine.ts'
import { networkCommand, networkVolume, reasonOf } from '../host/network-container.ts'
import { say } from '../host/terminal.ts'
import { command, docker, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { lastLine, sha256, wordsOf } from '../lib/text.ts'
import { ownAddress } from './addresses.ts'
import { startContainers } from './containers.ts'
import { filesContainer } from './hand-out.ts'
import { dataState, inData, readJoinToken, storeToken } from './security.ts'
import type { Joining } from './state.ts'
import { isTunnelAddress } from './tunnel-settings.ts'

/** Holds a hash of the join token and the WireGuard key with which this host was admitted. */
const admissionMark = '/data/security/admission'

const endpointOf = ({ endpoint, host }: Joining): string => endpoint && `${endpoint}:${host.networkPorts.wireGuard}`

/** For a member, only writes the settings. The upgrade then replaces the containers. */
export async function enterTunnel(run: Joining): Promise<void> {
  const { host, options, tunnel } = run
  if (tunnel === 'stays') host.update({ NETWORK_ENDPOINT: endpointOf(run) })
  const isUp = tunnel === 'stays' && isRunning(run.agent) && isRunning(host.container('network'))
  if (tunnel === 'moves') await moveIntoTunnel(run)
  else if (!isUp || (options.joinToken && !(await askCluster(run.agent, 'has-leader', {})))) await connect(run)
  else if (run.contact)
    say(`this host is already connected to the cluster, so it does not contact ${run.contact.split(':')[0]}`)
  options.joinToken = ''
  const port = host.networkPorts.wireGuard
  if (run.endpoint)
    say(
      `other hosts reach ${host.name} at ${run.endpoint}, UDP port ${port}. Allow that port in your provider's firewall and on this host (ufw allow ${port}/udp)`,
    )
  else
    say(
      `${host.name} is behind NAT: it connects to the other hosts, and needs no open port. If other hosts can reach its UDP port ${port}, pass that address to --public-ip`,
    )
}

async function moveIntoTunnel(run: Joining): Promise<void> {
  const address = prepare(run)
  // The other members may move later, and then answer only in the tunnel.
  const others = run.joinIp ? await askCluster(run.agent, 'tunnel-addresses', { host: run.host.name }) : undefined
  if (others) run.joinIp += ` ${others.join(' ')}`
  removeContainer(filesContainer)
  writeTunnelSettings(run, address)
}

async function connect(run: Joining): Promise<void> {
  const {
    host,
    options: { joinToken },
  } = run
  // leave.sh deletes the key.
  const hasKey = networkVolume(host, 'data') !== ''
  const stays = run.tunnel === 'stays'
  if (!hasKey && !joinToken && run.joinIp) failWithoutJoinToken()
  if (!stays && !host.setting('NETWORK_MTU')) host.write({ NETWORK_MTU: '1340' })
  if ((await host.up('--no-start', ...(stays ? ['--no-recreate'] : []), 'registry', 'network')) !== undefined)
    fail('could not create the containers; see the error above')
  const state = dataState(run)
  const { cluster } = savedState(run.agent)
  if (state === 'open' || (!stays && !joinToken && cluster))
    fail(
      'this host already belongs to a cluster. To move the host into the tunnel, run scripts/join.sh --secure --network, and then scripts/join.sh --tunnel. To join another cluster, run scripts/leave.sh --purge first',
    )
  // A cluster that was restored from a snapshot does not know the subnet in which this host's containers run.
  if (joinToken)
    await requestAdmission(run, stays && state === 'new' && hasKey ? host.publicIp.replace(/\d+$/, '0/24') : '')
  else if (run.joinIp) {
    if (state === 'new') failWithoutJoinToken()
    if (!stays) await useAdmission(run)
  } else if (!stays || !hasKey) writeTunnelSettings(run, prepare(run))
  if (!isRunning(host.container('network'))) await startContainers(host, 'network')
  // A member starts without its peers, so that the hosts of a cluster can start in any order.
  if (!joinToken && (!run.joinIp || cluster)) return
  const answer = await networkCommand(host, ['await-peers', '-timeout=15s']).start()
  if (!answer.ok)
    fail(`the tunnel did not come up: ${reasonOf(answer)}
Allow that UDP port in the provider's firewall and on that host (for example, ufw allow 51820/udp), and check that this network allows outgoing UDP. Then run the same command again; it does not need a new join token`)
}

function failWithoutJoinToken(): never {
  fail(
    'joining the tunnel requires a join token. Run scripts/join.sh --hand-out on a reachable member, then run the join command that it prints on this host',
  )
}

/** Does not use the same token twice, because the first use may have spent the token. */
async function requestAdmission(run: Joining, subnet: string): Promise<void> {
  const { host, agent } = run
  const token = readJoinToken(run)
  const created = networkCommand(host, ['key']).run()
  const key = created.ok ? lastLine(created.text) : fail(`could not create the WireGuard key: ${created.all}`)
  const mark = sha256(`${token} ${key}\n`)
  // A member may have newer peers than the peers of its admission.
  if (inData(run, command`cat ${admissionMark}`).text() === mark)
    return run.tunnel === 'stays' && savedState(agent).cluster ? undefined : useAdmission(run)
  const [member, port = '8510'] = run.contact.split(':')
  if (!member)
    fail(
      `${run.joinIp} is an address inside the tunnel; pass the public address of the host on which you ran scripts/join.sh --hand-out`,
    )
  await detectEndpoint(run, member, port)
  const avoided = command`ip -4 -o route show type unicast root 10.210.0.0/15`
    .lines()
    .filter((line) => !line.includes(' dev rollcall'))
    .map((line) => wordsOf(line)[0]?.replace(/^[^/]*$/, '$&/32'))
    .join()
  const wasRunning = isRunning(agent)
  if (wasRunning) docker`stop ${agent}`.must()
  const request = command`registry secure join -data-dir=/data -node=${host.name} -tunnel-key=${key} -tunnel-port=${host.networkPorts.wireGuard}
    ${when(run.endpoint, `-tunnel-endpoint=${endpointOf(run)}`)} ${when(subnet, `-tunnel-subnet=${subnet}`)} ${when(avoided, `-tunnel-avoid=${avoided}`)} ${member}:${port} -`
  const { ok, all } = await inData(run, request, 'host').start({ input: `${token}\n` })
  if (!ok && wasRunning) docker`start ${agent}`.must()
  if (!ok) fail(all)
  inData(run, command`sh -c 'cat >"$0" && sync "$0" /data/security' ${admissionMark}`).must({ input: `${mark}\n` })
  say(`${member} accepted the join token for ${host.name}`)
  await useAdmission(run)
}

/** A host is reachable if the member sees the host at one of its own addresses. */
async function detectEndpoint(run: Joining, member: string, port: string): Promise<void> {
  const { yes, text } = await probe('registry', 'host', 'seen-address', `http://${member}:${port}/address`)
  if (!yes)
    fail(
      `cannot reach TCP port ${port} on ${member}${text && ` (${text})`}. Run scripts/join.sh --hand-out on that host, which opens the port for an hour, and allow the port in the provider's firewall. That host must be in the tunnel`,
    )
  if (run.tunnel !== 'enters' || run.endpoint) return
  run.endpoint = ownAddress(text)
  if (!run.endpoint) say(`${member} sees this host at ${text}, which is not an address of this host`)
}

/** The tunnel addresses of the reachable agents. A host behind NAT learns the new host's key later. */
export function joinAddresses({ Host, Hosts, Outside = [] }: FirstPeersShape): string[] {
  const members = Hosts.filter(({ Name, Endpoint }) => Name !== Host && Endpoint !== '' && !Outside.includes(Name))
  return members.map(({ Subnet }) => Subnet.replace(/\.0\/24$/, '.1'))
}

async function useAdmission(run: Joining): Promise<void> {
  const peers = inData(run, command`cat /data/security/network-peers.json`).text()
  run.joinIp = (peers && joinAddresses(JSON.parse(peers)).join(' ')) || failWithoutJoinToken()
  // The network container reads the saved peers when it starts.
  docker`stop ${run.host.container('network')}`.must()
  const address = prepare(run, peers)
  if (run.tunnel === 'enters' && !run.endpoint && run.options.votes === undefined) run.readReplica = 'yes'
  // Without a token, the network container would restart later, and interrupt the agent's first connections.
  await storeToken(run.host, 'agent', (program) => inData(run, program))
  writeTunnelSettings(run, address)
}

/** @returns this host's address in the tunnel */
function prepare(run: Joining, input = `{"Host": "${run.host.name}"}\n`): string {
  const outcome = networkCommand(
    run.host,
    ['prepare'],
    ['-i', '-e', 'NETWORK_TUNNEL=yes', '-e', `NETWORK_ENDPOINT=${endpointOf(run)}`],
  ).run({ input })
  const address = lastLine(outcome.text)
  return outcome.ok && isTunnelAddress(address) ? address : fail(`could not prepare the tunnel: ${reasonOf(outcome)}`)
}

function writeTunnelSettings(run: Joining, address: string): void {
  const { host } = run
  const HTTP_BIND =
    run.tunnel === 'stays' && host.setting('HTTP_BIND') !== host.publicIp ? host.setting('HTTP_BIND') : address
  host.publicIp = address
  if (!host.composeFile.includes('tunnel.yml')) host.composeFile += ':tunnel.yml'
  host.update({
    PUBLIC_IP: address,
    HTTP_BIND,
    JOIN_IP: run.joinIp,
    READ_REPLICA: run.readReplica,
    COMPOSE_FILE: host.composeFile,
    NETWORK_TUNNEL: 'yes',
    NETWORK_ENDPOINT: endpointOf(run),
  })
  say(`the address of ${host.name} in the tunnel is ${address}`)
}

/** Other hosts cannot join before the table of peers has this host's endpoint. */
export async function awaitPeerRow({ host, agent, hasLeader }: Joining): Promise<void> {
  const row = { host: host.name, endpoint: host.setting('NETWORK_ENDPOINT'), seconds: 60 }
  if (hasLeader && !(await askCluster(agent, 'await-row', row)))
    fail(
      `the network container has not added ${host.name} to the table of peers within 60 s; see docker logs ${host.containerName('network')}`,
    )
}
