/**
 * Answers the installer's questions about the cluster (lib/questions.ts). Runs in the registry's container. For the upgrade's check, that
 * container may be of any release, so this file must not need the features of Node 26.
 * Node reads this file from standard input, so the file can import only Node's modules and types. The installer's programs.ts lists the exit statuses.
 */
import { existsSync, readFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import type { AclReasonShape, AclTokenShape } from '../../registry/src/api/acl-shapes.ts'
import type { NetworkPeersShape, TunnelHostShape } from '../../registry/src/api/network-peers.ts'
import type * as Api from '../../registry/src/api/shapes.ts'
import type { WhatIfShape } from '../../registry/src/api/what-if-shape.ts'
import type {
  AnswerTo,
  ArgumentsOf,
  ClusterMember,
  ClusterReleases,
  HealthGoal,
  LockExemption,
  LockPurpose,
  MemberStatus,
  Membership,
  Question,
  QuorumChange,
  Refusal,
  Removal,
  SettingsVersion,
  Traces,
  Verdict,
  Votes,
} from '../installer/lib/questions.ts'

type Server = Pick<Api.AutopilotHealthShape['Servers'][number], 'Name' | 'Voter' | 'Healthy'>
type Health = { FailureTolerance: number; Servers: Server[] }
type Member = Pick<Api.MemberShape, 'Name' | 'Status' | 'Tags'>

const noAnswerStatus = 21
const alive = 1
const memberStatuses: MemberStatus[] = ['none', 'alive', 'leaving', 'left', 'failed']
const tokenFile = '/data/security/tokens/agent'
/** A session holds this key while a host is upgraded or rebooted. The session expires if the script is killed. */
const lockPath = '/v1/kv/rollcall/upgrade'
/** The key's value is the host's name alone. The key's flags tell the purpose. */
const lockFlags: Record<LockPurpose, number> = { upgrade: 0, reboot: 1, removal: 2 }
export const lockActivities: Record<LockPurpose, string> = {
  upgrade: 'upgraded',
  reboot: 'rebooted',
  removal: 'removed',
}

const refusal = (obstacle: string): Refusal => ({ ok: false, obstacle })
const quorumChange = (effect: string): QuorumChange => ({ ok: true, effect })
const isReadReplica = (member: Member | undefined): boolean => member?.Tags.read_replica === '1'

/** Whether the cluster keeps its quorum while the host's server is down. `health` is undefined without a leader. */
export function canSpare(health: Health | undefined, host: string): Verdict {
  if (health === undefined) return refusal('the cluster has no leader')
  if (health.FailureTolerance > 0 || !health.Servers.some((each) => each.Name === host && each.Voter))
    return { ok: true }
  const unhealthy = health.Servers.filter((each) => !each.Healthy).map((each) => each.Name)
  const reason = unhealthy.length > 0 ? ` (unhealthy: ${unhealthy.join(', ')})` : ''
  return refusal(`the cluster cannot tolerate a server failure${reason}`)
}

/** Whether the cluster keeps a quorum after the host's vote is removed, which also makes the quorum smaller. */
export function quorumAfterRemoval(servers: Server[], host: string): QuorumChange {
  const voters = servers.filter((each) => each.Voter)
  const others = voters.filter((each) => each.Name !== host)
  const healthy = others.filter((each) => each.Healthy).length
  const quorum = Math.floor(others.length / 2) + 1
  if (others.length === voters.length) {
    return quorumChange(`${host} is not a voter, so the quorum does not change`)
  }
  const nonVoters = servers.filter((each) => !each.Voter).map((each) => each.Name)
  const noun = nonVoters.length > 0 ? 'voters' : 'servers'
  if (others.length === 0 && nonVoters.length > 0) {
    const remedy = 'To keep the cluster, first run scripts/join.sh --vote on another host'
    return refusal(`${host} is the only voter, so all writes would fail on ${nonVoters.join(', ')}. ${remedy}`)
  }
  if (others.length === 0) {
    return refusal(
      `${host} is the last server, so removing it would end the cluster, with all keys, services and tokens`,
    )
  }
  if (healthy < quorum) {
    const counts = `${healthy} of ${others.length} would be healthy, and ${quorum} must be`
    return refusal(`the remaining ${noun} would have no quorum (${counts}), so all writes would fail`)
  }
  if (others.length === 1 && nonVoters.length > 0) {
    return quorumChange(`warning: ${others[0]?.Name} will be the only voter. Whenever it is down, writes will fail`)
  }
  if (others.length === 1) {
    const danger = 'Whenever it is down, service names will not resolve and writes will fail'
    return quorumChange(`warning: 1 of 2 servers will remain, with the only copy of all data. ${danger}`)
  }
  const remaining = `${others.length} of ${voters.length} ${noun} will remain`
  const tolerated = healthy - quorum
  if (tolerated > 0) {
    return quorumChange(
      `${remaining}. The cluster will be able to tolerate ${tolerated} failure${tolerated === 1 ? '' : 's'}`,
    )
  }
  return quorumChange(`${remaining}. The cluster will not tolerate a failure: writes will fail while a server is down`)
}

/** Whether the cluster keeps a quorum after the host becomes a non-voting server. */
export function quorumAfterDemotion(servers: Server[], host: string): QuorumChange {
  const voters = servers.filter((each) => each.Voter)
  const others = voters.filter((each) => each.Name !== host)
  if (others.length === voters.length) return quorumChange('')
  if (others.length === 0) {
    return refusal(`${host} is the only voter. Run scripts/join.sh --vote on another host first`)
  }
  const healthy = others.filter((each) => each.Healthy).length
  if (healthy <= others.length / 2) {
    return refusal(`the remaining voters would have no quorum, because only ${healthy} of ${others.length} are healthy`)
  }
  return quorumChange(`${host} will give up its vote. Remaining voters: ${others.map((each) => each.Name).join(', ')}`)
}

/** Whether each host votes, or does not, as configured. */
export function votes(
  hosts: string[],
  members: Member[],
  servers: (Server & { ID: string })[] | undefined,
  stabilization: string,
): Votes {
  const memberOf = (host: string) => members.find((each) => each.Name === host)
  const isReplica = (host: string) => isReadReplica(memberOf(host))
  const reason = (host: string): string | undefined => {
    if (servers === undefined) return 'the cluster has no leader'
    // A host that has lost its data has a new ID, while its former ID may still vote.
    const server = servers.find((each) => each.ID === memberOf(host)?.Tags.id)
    if (server === undefined) {
      return 'the leader has not added it as a server. Check that the leader can reach it on TCP port 8300'
    }
    if (server.Voter && isReplica(host)) {
      return 'it still has a vote. Check that the other voters are healthy'
    }
    if (server.Voter) return undefined
    if (!server.Healthy) return 'it has not caught up with the leader, or responds too slowly'
    return isReplica(host) ? undefined : `a new server must first stay healthy for ${stabilization}`
  }
  const lack = (host: string) => (isReplica(host) ? 'is not a non-voting server yet' : 'has no vote yet')
  const obstacles = hosts.filter(reason).map((host) => `${host} ${lack(host)}, because ${reason(host)}`)
  if (obstacles.length > 0) return { ok: false, obstacles }
  return { ok: true, voters: servers?.filter((each) => each.Voter).length ?? 0 }
}

/** Whether a member can move into the tunnel. Hosts outside the private network could not reach it there. */
export function canMove(agents: { Name: string; Status: string }[], networkHosts: string[]): Verdict {
  const outside = agents
    .filter((each) => each.Status !== 'left' && !networkHosts.includes(each.Name))
    .map((each) => each.Name)
    .join(', ')
  if (outside === '') return { ok: true }
  return refusal(`all hosts must be in the private network. Run scripts/join.sh --network on ${outside}`)
}

/** Whether the hosts behind NAT keep a reachable host after this host has left. */
export function relayAfterRemoval(hosts: TunnelHostShape[], host: string): Verdict {
  const others = hosts.filter((each) => each.Name !== host)
  const isRelay = hosts.some((each) => each.Name === host && each.Endpoint !== '')
  if (!isRelay || others.length === 0 || others.some((each) => each.Endpoint !== '')) return { ok: true }
  const names = others.map((each) => each.Name).join(', ')
  return refusal(
    `${host} is the last host in the tunnel with a public endpoint. The hosts behind NAT (${names}) would lose their relay, and no host could join the tunnel`,
  )
}

export function removalState(traces: Traces): Removal {
  const { status, serverId, inCatalog, inTunnel, tokens } = traces
  const isIncomplete = status !== 'none' || serverId !== undefined || inCatalog || inTunnel || tokens > 0
  return isIncomplete ? { state: 'incomplete', traces } : { state: 'removed' }
}

/** @param peers the Raft addresses of the voters */
const isVoter = (peers: string[], { Addr, Tags }: Member & { Addr: string }): boolean =>
  peers.some((peer) => peer.replace(/[[\]]/g, '') === `${Addr}:${Tags.port}`)

/** Adds the Raft servers that are missing from the list of members, which forgets a host that has been down for long. */
export function allMembers(
  members: (Member & { Addr: string; Port?: number })[],
  peers: string[],
  servers: Pick<Api.RaftConfigurationShape['Servers'][number], 'Node' | 'Address' | 'Voter'>[],
): ClusterMember[] {
  const listed = members.map(
    (each): ClusterMember => ({
      name: each.Name,
      status: memberStatuses[each.Status] ?? 'none',
      address: each.Addr,
      ...(each.Port && each.Port !== 8301 ? { gossipPort: each.Port } : {}),
      isVoter: isVoter(peers, each),
    }),
  )
  const forgotten = servers
    .map(
      ({ Node, Address, Voter }): ClusterMember => ({
        name: Node,
        status: 'none',
        address: Address.replace(/:\d+$|[[\]]/g, ''),
        isVoter: Voter,
      }),
    )
    .filter((server) => !listed.some(({ name }) => name === server.name))
  return [...listed, ...forgotten]
}

/** Why the host may be upgraded or rebooted without the lock. Undefined if the host needs the lock. */
export function turnWithoutLock(
  peers: string[],
  members: (Member & { Addr: string })[],
  host: string,
): LockExemption | undefined {
  if (peers.length === 0) return 'no-cluster'
  const nonVoting = members.filter((each) => isReadReplica(each) && !isVoter(peers, each))
  if (nonVoting.some((each) => each.Name === host)) return 'no-vote'
  if (peers.length >= 3) return undefined
  return nonVoting.length > 0 ? 'too-few-voters' : 'too-few'
}

/** Counts the live servers that will vote. An agent always lists itself, so a joining host is connected only when it sees another member. */
export function membership(members: Member[], host: string, joins: boolean): { connected: boolean; servers: number } {
  const live = members.filter((each) => each.Status === alive)
  const connected = live.some((each) => each.Name === host) && (!joins || live.length > 1)
  return { connected, servers: live.filter((each) => each.Tags.role === 'consul' && !isReadReplica(each)).length }
}

/** The number of servers with which the cluster starts; 0 if no member says so. Only a first host has these tags. */
const bootstrapSize = (members: Member[]): number =>
  Math.max(0, ...members.map(({ Tags }) => Number(Tags.expect ?? Tags.bootstrap ?? 0)))

class NoAnswer extends Error {}

function attempt<T>(action: () => T): T | undefined {
  try {
    return action()
  } catch {
    return undefined
  }
}

/** Sends a request with the operator's token, or else the agent's token. `body` is undefined if the response is not JSON. */
async function send<T>(method: string, path: string, data = ''): Promise<{ status: number; raw: string; body?: T }> {
  const token = process.env.CONSUL_HTTP_TOKEN || attempt(() => readFileSync(tokenFile, 'utf8').trim())
  const options = { method, headers: token ? { 'X-Consul-Token': token } : {}, signal: AbortSignal.timeout(10_000) }
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(`http://127.0.0.1:8500${path}`, options, resolve).on('error', reject).end(data)
    })
    const raw = await text(response)
    return { status: response.statusCode ?? 0, raw, body: attempt(() => JSON.parse(raw)) }
  } catch (cause) {
    throw new NoAnswer(path, { cause })
  }
}

/** Reads a resource. An error status, such as for a missing leader, counts as no answer. */
async function read<T>(path: string): Promise<T> {
  const { status, body } = await send<T>('GET', path)
  if (status !== 200 || body === undefined) throw new NoAnswer(path)
  return body
}

/** Resolves to undefined if the agent does not answer. */
const optional = <T>(answer: Promise<T>): Promise<T | undefined> =>
  answer.catch((error) => (error instanceof NoAnswer ? undefined : Promise.reject(error)))

/** Repeats a check until its answer is final or the process has run for that many seconds. Ends as the last check has ended. */
async function poll<T>(seconds: number, check: () => Promise<T>, isFinal: (answer: T) => boolean): Promise<T> {
  for (; ; await setTimeout(200)) {
    const answer = await optional(check())
    if (answer !== undefined && isFinal(answer)) return answer
    if (performance.now() < seconds * 1000) continue
    if (answer === undefined) throw new NoAnswer()
    return answer
  }
}

const isOk = ({ ok }: { ok: boolean }): boolean => ok

const readMembers = (): Promise<Api.MemberShape[]> => read('/v1/agent/members')
const readSelf = (): Promise<Api.SelfShape> => read('/v1/agent/self')
const readNetworkEntries = (): Promise<Api.CatalogServiceShape[]> => read('/v1/catalog/service/rollcall-network')
const readTunnelHosts = async (): Promise<TunnelHostShape[]> =>
  (await read<NetworkPeersShape>('/v1/rollcall/network/peers')).Hosts
const readPeers = async (): Promise<string[] | undefined> => (await send<string[]>('GET', '/v1/status/peers')).body
const countPeers = async (): Promise<number | undefined> => (await readPeers())?.length

/** Returns undefined without a leader. An unhealthy cluster sends the same body with status 429. */
async function readHealth(): Promise<Api.AutopilotHealthShape | undefined> {
  const { body } = await send<Api.AutopilotHealthShape>('GET', '/v1/operator/autopilot/health')
  return Array.isArray(body?.Servers) ? body : undefined
}

/** Reads from another host's agent. The request has no token, and fails if that host keeps its HTTP API private. */
async function readFrom<T>(address: string, path: string): Promise<{ status: number; body?: T }> {
  try {
    const url = `http://${address.includes(':') ? `[${address}]` : address}:8500${path}`
    const response = await fetch(url, { signal: AbortSignal.timeout(1000) })
    const raw = await response.text()
    return { status: response.status, body: attempt(() => JSON.parse(raw)) }
  } catch (cause) {
    throw new NoAnswer(path, { cause })
  }
}

const isAddress = (leader: unknown): boolean => typeof leader === 'string' && leader !== ''

const knowsLeader = async ({ Addr }: Api.MemberShape): Promise<boolean> =>
  isAddress((await optional(readFrom(Addr, '/v1/status/leader')))?.body)

/** For the upgrade's check. @param address of another host */
async function readReleases(address: string | undefined): Promise<ClusterReleases> {
  const get = <T>(path: string) => (address ? readFrom<T>(address, path) : send<T>('GET', path))
  if (!isAddress((await get('/v1/status/leader')).body)) throw new NoAnswer()
  const { status, body } = await get<Api.LevelsShape>('/v1/rollcall/levels')
  // Release 0.1.0 lacks the endpoint, and keeps its cluster at the first level.
  if (status === 404) return { level: 1, agents: [] }
  if (status !== 200 || body === undefined) throw new NoAnswer()
  return {
    level: body.Level,
    agents: body.Agents.map(({ Name, Status, Build }) => ({
      name: Name,
      status: Status as MemberStatus,
      version: Build,
    })),
  }
}

/** Whether the cluster has started without this host. The tags do not tell if the first host has left, or the cluster has shrunk. */
async function isLeftOut(members: Api.MemberShape[], host: string, servers: number): Promise<boolean> {
  if ((await countPeers()) !== 0) return false
  const others = members.filter((each) => each.Name !== host && each.Status === alive)
  const size = bootstrapSize(others)
  return (size > 0 && servers >= size) || (await Promise.all(others.map(knowsLeader))).includes(true)
}

async function readTraces(host: string): Promise<Traces> {
  const member = (await readMembers()).find((each) => each.Name === host)
  const { Servers } = await read<Api.RaftConfigurationShape>('/v1/operator/raft/configuration')
  const { body: node } = await send<Api.CatalogNodeShape | null>('GET', `/v1/catalog/node/${host}`)
  const { body: tokens } = await send<AclTokenShape[]>('GET', '/v1/acl/tokens')
  const { body: peers } = await send<NetworkPeersShape>('GET', '/v1/rollcall/network/peers')
  const owners = ['agent', 'registrator', 'distributed_app', 'distributed_client'].map((each) => `${each} of ${host}`)
  return {
    status: memberStatuses[member?.Status ?? 0] ?? 'none',
    serverId: Servers.find((each) => each.Node === host)?.ID,
    inCatalog: Boolean(node?.Node),
    inTunnel: [
      ...(peers?.Hosts ?? []).map((each) => each.Name),
      ...(peers?.Devices ?? []).map((each) => each.Host),
    ].includes(host),
    tokens: tokens?.filter((each) => owners.includes(each.Description)).length ?? 0,
  }
}

async function checkTurn(host: string, purpose: LockPurpose): Promise<Verdict> {
  const spared = canSpare(await readHealth(), host)
  if (!spared.ok) return spared
  const lock = (await send<Api.KvPairShape[]>('GET', lockPath)).body?.[0]
  if (!lock?.Session) return { ok: true }
  const holder = Buffer.from(lock.Value ?? '', 'base64').toString()
  const holderPurpose =
    (['reboot', 'removal'] as const).find((each) => lockFlags[each] === Number(lock.Flags)) ?? 'upgrade'
  if (holder !== host || holderPurpose !== purpose)
    return refusal(`${holder} is being ${lockActivities[holderPurpose]}`)
  await send('PUT', `/v1/session/destroy/${lock.Session}`)
  return refusal(`the lock of an interrupted ${purpose} is being released`)
}

async function checkHealth(host: string, goal: HealthGoal): Promise<Verdict> {
  // The kernel lists the DNS port, 53, in hexadecimal.
  if (!readFileSync('/proc/net/udp', 'utf8').includes(':0035 ')) throw new NoAnswer()
  await read('/v1/status/leader')
  if (goal === 'answers') return { ok: true }
  if (!(await optional(read('/v1/catalog/nodes')))) return refusal('it cannot find a leader')
  const isReplica = isReadReplica((await readSelf()).Member)
  const server = (await optional(readHealth()))?.Servers.find(
    (each) => each.Name === host && (each.Voter || isReplica) && each.Healthy,
  )
  return server ? { ok: true } : refusal(`the leader does not report it as a healthy ${isReplica ? 'server' : 'voter'}`)
}

async function checkMembership({
  host,
  joins,
  expectedServers,
  wasConnected,
}: ArgumentsOf<'await-member'>): Promise<Membership> {
  const members = await optional(readMembers())
  if (members === undefined) {
    // A secured server cannot check a token before it has received the log. Its own token proves that the cluster has a leader.
    if (existsSync(tokenFile) && (await countPeers()) === 0) return { state: 'unreached', servers: 0, expectedServers }
    throw new NoAnswer()
  }
  const { connected, servers } = membership(members, host, joins)
  if (!connected && !wasConnected) return { state: 'alone', servers, expectedServers }
  if ((await readSelf()).Stats.consul?.leader_addr) return { state: 'member', servers, expectedServers }
  if (await isLeftOut(members, host, servers)) return { state: 'unreached', servers, expectedServers }
  return { state: 'connected', servers, expectedServers: Math.max(bootstrapSize(members), expectedServers) }
}

async function checkVotes(hosts: string[]): Promise<Votes> {
  const { body: autopilot } = await send<Api.AutopilotShape>('GET', '/v1/operator/autopilot/configuration')
  const stabilization = autopilot?.ServerStabilizationTime ?? 'a while'
  return votes(hosts, await readMembers(), (await readHealth())?.Servers, stabilization)
}

async function haveNoVotes(hosts: string[]): Promise<boolean> {
  if ((await countPeers()) === 0) return true
  const { Servers } = await read<Api.RaftConfigurationShape>('/v1/operator/raft/configuration')
  return !Servers.some((each) => each.Voter && hosts.includes(each.Node))
}

/** registry/src/api/backup-reports.ts defines the service and its Meta. */
async function giveUpBackupSettings(host: string): Promise<SettingsVersion[]> {
  await send('PUT', '/v1/agent/service/deregister/rollcall-recovery')
  const instances = await read<Api.ServiceEntryShape[]>('/v1/health/service/rollcall-recovery?consistent')
  if (instances.some(({ Node }) => Node.Node === host)) throw new NoAnswer()
  return instances.flatMap(({ Service, Checks }) => {
    const [, cluster, version] = /^(\w+) (\d+)$/.exec(Service.Meta?.settings ?? '') ?? []
    return cluster && Checks.every(({ Status }) => Status === 'passing') ? { cluster, version: Number(version) } : []
  })
}

const answers: { [Q in Question]: (args: ArgumentsOf<Q>) => Promise<AnswerTo<Q>> } = {
  answers: () => read('/v1/status/leader').then(() => true),
  'has-leader': async () => (await readHealth()) !== undefined,
  async members() {
    const raft = await optional(read<Api.RaftConfigurationShape>('/v1/operator/raft/configuration?stale'))
    return allMembers(await readMembers(), await read('/v1/status/peers'), raft?.Servers ?? [])
  },
  releases: ({ address }) => poll(3, () => readReleases(address), Boolean),
  async may({ method, path, isStrict }) {
    const { status, body } = await send<AclReasonShape>('GET', `/v1/rollcall/acl/why?request=${method}%20${path}`)
    return body?.Allowed !== false && !(isStrict && status === 403)
  },
  async services() {
    const services = Object.values(await read<Record<string, Api.AgentServiceShape>>('/v1/agent/services'))
    return [...new Set(services.map((each) => each.Service))].sort()
  },
  async 'what-if'({ host, topics }) {
    const { Hosts, Consequences, ResultsFilteredByACLs } = await read<WhatIfShape>(`/v1/rollcall/what-if?host=${host}`)
    if (Hosts.length === 0 || ResultsFilteredByACLs) return []
    return Consequences.filter(({ Topic }) => Topic === 'hosts' || topics.includes(Topic)).map(({ Text }) => Text)
  },

  'await-member'(args) {
    // Return at once when the host connects to too few servers, so that the script starts its timeout for a leader.
    const isFinal = ({ state, servers, expectedServers }: Membership): boolean =>
      state === 'member' || (state === 'connected' && !args.wasConnected && servers < expectedServers)
    return poll(5, () => checkMembership(args), isFinal)
  },
  'await-votes': ({ hosts, seconds }) => poll(seconds, () => checkVotes(hosts), isOk),
  'await-healthy': ({ host, goal, seconds }) => poll(seconds, () => checkHealth(host, goal), isOk),
  'await-confirmed': () => poll(10, async () => !(await readSelf()).Member.Tags.unconfirmed, Boolean),

  async 'await-turn'({ host, purpose }) {
    const peers = await readPeers()
    const reason = peers && turnWithoutLock(peers, (await optional(readMembers())) ?? [], host)
    if (reason) return { state: 'needs-no-lock', reason }
    const verdict =
      (await optional(poll(3, () => checkTurn(host, purpose), isOk))) ?? refusal('the cluster has no leader')
    return verdict.ok ? { state: 'needs-lock' } : { state: 'blocked', obstacle: verdict.obstacle }
  },
  'can-spare': async ({ host }) => canSpare(await readHealth(), host),
  async 'create-session'({ host, purpose, seconds }) {
    const session = {
      Name: `${purpose} of ${host}`,
      TTL: `${seconds}s`,
      Behavior: 'delete',
      LockDelay: '0s',
      Checks: [],
    }
    const { body } = await send<{ ID: string }>('PUT', '/v1/session/create', JSON.stringify(session))
    return body?.ID ? { ok: true, session: body.ID } : { ok: false }
  },
  lock: async ({ host, purpose, session }) =>
    (await send('PUT', `${lockPath}?acquire=${session}&flags=${lockFlags[purpose]}`, host)).body === true,
  'destroy-session': async ({ session }) => (await send('PUT', `/v1/session/destroy/${session}`)).status === 200,

  async 'tunnel-obstacle'() {
    const networkHosts = (await readNetworkEntries()).map((each) => each.Node)
    const { Agents } = await read<Api.LevelsShape>('/v1/rollcall/levels')
    return canMove(Agents, networkHosts)
  },
  async 'tunnel-addresses'({ host }) {
    const others = (await readNetworkEntries()).filter((each) => each.Node !== host)
    return others.map((each) => each.ServiceID.replace(/^rollcall-network-(.*)\.0$/, '$1.1'))
  },
  'await-row'({ host, endpoint, seconds }) {
    const hasRow = async (): Promise<boolean> =>
      (await readTunnelHosts()).some((each) => each.Name === host && each.Endpoint === endpoint)
    return poll(seconds, hasRow, Boolean)
  },

  async 'deployment-risk'({ host }) {
    const { Consequences } = await read<WhatIfShape>(`/v1/rollcall/what-if?host=${host}`)
    const consequence = Consequences.find(({ Topic }) => Topic === 'deployments')
    return consequence ? refusal(consequence.Text) : { ok: true }
  },
  'relay-risk': async ({ host }) => relayAfterRemoval(await readTunnelHosts(), host),
  async 'removal-risk'({ host }) {
    const health = await optional(readHealth())
    if (health) return quorumAfterRemoval(health.Servers, host)
    if ((await countPeers()) === 0) return quorumChange('this host is not part of a cluster yet')
    throw new NoAnswer()
  },
  async 'demotion-risk'({ host }) {
    const health = await readHealth()
    if (health === undefined) throw new NoAnswer()
    return quorumAfterDemotion(health.Servers, host)
  },
  async 'find-host'({ host }) {
    const traces = await readTraces(host)
    if (traces.status === 'alive' || traces.status === 'leaving') return { state: 'alive' }
    if (removalState(traces).state !== 'removed') return { state: 'dead', serverId: traces.serverId }
    return { state: 'unknown', members: (await readMembers()).map((each) => each.Name) }
  },
  async 'remove-server'({ serverId }) {
    const { status, raw } = await send('DELETE', `/v1/operator/raft/peer?id=${serverId}`)
    return status === 200 ? { ok: true } : refusal(raw.trimEnd())
  },
  async 'remove-member'({ host }) {
    await optional(send('PUT', `/v1/agent/force-leave/${host}?prune`))
    return removalState(await readTraces(host))
  },
  'await-no-votes': ({ hosts, seconds }) => poll(seconds, () => haveNoVotes(hosts), Boolean),
  'give-up-backup-settings': ({ host }) => poll(15, () => giveUpBackupSettings(host), Boolean),
  async leave() {
    const { status } = await send('PUT', '/v1/agent/leave')
    return status === 200 ? { ok: true } : { ok: false, httpStatus: status }
  },
}

const [, file, question, args = '{}'] = process.argv
if (file === '-') {
  const answer = await optional<unknown>(answers[question as Question](JSON.parse(args)))
  if (answer === undefined) process.exitCode = noAnswerStatus
  else console.log(JSON.stringify(answer))
}
