/**
 * Makes the installer's decisions about the cluster. Runs in the registry's container, where the agent may be of any release.
 * Node reads this file from standard input, so the file can import only Node's modules and types. The installer's programs.ts lists the exit statuses.
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import type { AclReasonShape, AclTokenShape } from '../../registry/src/api/acl-shapes.ts'
import type { NetworkPeersShape, TunnelHostShape } from '../../registry/src/api/network-peers.ts'
import type * as Api from '../../registry/src/api/shapes.ts'
import type { WhatIfShape } from '../../registry/src/api/what-if-shape.ts'

const yes = 0
const no = 20
const noAnswer = 21
/** The exit status and the output of a command. */
type Result = [status: typeof yes | typeof no | typeof noAnswer, output?: string]
type Server = Pick<Api.AutopilotHealthShape['Servers'][number], 'Name' | 'Voter' | 'Healthy'>
type Health = { FailureTolerance: number; Servers: Server[] }
type Member = Pick<Api.MemberShape, 'Name' | 'Status' | 'Tags'>
/** What the cluster stores about a host. `serverId` is `-` for a host that is no Raft server. */
type Traces = { status: string; serverId: string; inCatalog: boolean; inTunnel: boolean; tokens: number }

const alive = 1
const memberStatuses = ['none', 'alive', 'leaving', 'left', 'failed']
/** The data format level that has the table of peers. */
const tunnelLevel = 9
const tokenFile = '/data/security/tokens/agent'
/** `docker rollcall connect` reads this file, and creates the same policy (compose/deploy/src/cli/access/deploy-token.ts). */
const deployTokenFile = '/data/deploy-token'
export const deployRules = `key_prefix "rollcall/deploy/" { policy = "write" }
session_prefix "" { policy = "write" }
node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
`
/** A session holds this key while a host is upgraded. The session expires if the script is killed. */
const lockPath = '/v1/kv/rollcall/upgrade'

const isReadReplica = (member: Member | undefined): boolean => member?.Tags.read_replica === '1'

/** Whether the cluster keeps its quorum while the host's server is down. `health` is undefined without a leader. */
export function canSpare(health: Health | undefined, host: string): Result {
  if (health === undefined) return [no, 'the cluster has no leader']
  if (health.FailureTolerance > 0 || !health.Servers.some((each) => each.Name === host && each.Voter)) return [yes]
  const unhealthy = health.Servers.filter((each) => !each.Healthy).map((each) => each.Name)
  const reason = unhealthy.length > 0 ? ` (unhealthy: ${unhealthy.join(', ')})` : ''
  return [no, `the cluster cannot tolerate a server failure${reason}`]
}

/** Whether the cluster keeps a quorum after the host's vote is removed, which also makes the quorum smaller. */
export function quorumAfterRemoval(servers: Server[], host: string): Result {
  const voters = servers.filter((each) => each.Voter)
  const others = voters.filter((each) => each.Name !== host)
  const healthy = others.filter((each) => each.Healthy).length
  const quorum = Math.floor(others.length / 2) + 1
  if (others.length === voters.length) {
    return [yes, `${host} is not a voter, so the quorum does not change`]
  }
  const nonVoters = servers.filter((each) => !each.Voter).map((each) => each.Name)
  const noun = nonVoters.length > 0 ? 'voters' : 'servers'
  if (others.length === 0 && nonVoters.length > 0) {
    const remedy = 'To keep the cluster, first run scripts/join.sh --vote on another host'
    return [no, `${host} is the only voter, so all writes would fail on ${nonVoters.join(', ')}. ${remedy}`]
  }
  if (others.length === 0) {
    return [no, `${host} is the last server, so removing it would end the cluster, with all keys, services and tokens`]
  }
  if (healthy < quorum) {
    const counts = `${healthy} of ${others.length} would be healthy, and ${quorum} must be`
    return [no, `the remaining ${noun} would have no quorum (${counts}), so all writes would fail`]
  }
  if (others.length === 1 && nonVoters.length > 0) {
    return [yes, `warning: ${others[0]?.Name} will be the only voter. Whenever it is down, writes will fail`]
  }
  if (others.length === 1) {
    const danger = 'Whenever it is down, service names will not resolve and writes will fail'
    return [yes, `warning: 1 of 2 servers will remain, with the only copy of all data. ${danger}`]
  }
  const remaining = `${others.length} of ${voters.length} ${noun} will remain`
  const tolerated = healthy - quorum
  if (tolerated > 0) {
    return [yes, `${remaining}. The cluster will be able to tolerate ${tolerated} failure${tolerated === 1 ? '' : 's'}`]
  }
  return [yes, `${remaining}. The cluster will not tolerate a failure: writes will fail while a server is down`]
}

/** Whether the cluster keeps a quorum after the host becomes a non-voting server. */
export function quorumAfterDemotion(servers: Server[], host: string): Result {
  const voters = servers.filter((each) => each.Voter)
  const others = voters.filter((each) => each.Name !== host)
  if (others.length === voters.length) return [yes]
  if (others.length === 0) {
    return [no, `${host} is the only voter. Run scripts/join.sh --vote on another host first`]
  }
  const healthy = others.filter((each) => each.Healthy).length
  if (healthy <= others.length / 2) {
    return [no, `the remaining voters would have no quorum, because only ${healthy} of ${others.length} are healthy`]
  }
  return [yes, `${host} will give up its vote. Remaining voters: ${others.map((each) => each.Name).join(', ')}`]
}

/** Whether each host votes, or does not, as configured. Prints the number of voters, or else a line with the reason for each other host. */
export function votes(
  hosts: string[],
  members: Member[],
  servers: (Server & { ID: string })[] | undefined,
  stabilization: string,
): Result {
  const memberOf = (host: string) => members.find((each) => each.Name === host)
  const isReplica = (host: string) => isReadReplica(memberOf(host))
  const reason = (host: string): string | undefined => {
    if (servers === undefined) return 'the cluster has no leader'
    // A host that has lost its data has a new ID, while its former ID may still vote.
    const server = servers.find((each) => each.ID === memberOf(host)?.Tags.id)
    if (server === undefined) {
      return 'the leader has not added it as a server. Check that the leader can reach it on TCP port 8300, and that it does not run an older release'
    }
    if (server.Voter && isReplica(host)) {
      return 'it still has a vote. Check that the other voters are healthy, and that the leader does not run an older release'
    }
    if (server.Voter) return undefined
    if (!server.Healthy) return 'it has not caught up with the leader, or responds too slowly'
    return isReplica(host) ? undefined : `a new server must first stay healthy for ${stabilization}`
  }
  const lack = (host: string) => (isReplica(host) ? 'is not a non-voting server yet' : 'has no vote yet')
  const lines = hosts.filter(reason).map((host) => `${host} ${lack(host)}, because ${reason(host)}`)
  return lines.length > 0 ? [no, lines.join('\n')] : [yes, `${servers?.filter((each) => each.Voter).length}`]
}

/** Whether a member can move into the tunnel. Agents below that level, and hosts outside the private network, could not reach it there. */
export function canMove({ Level, Agents }: Api.LevelsShape, networkHosts: string[]): Result {
  const names = (agents: Api.LevelsShape['Agents']) => agents.map((each) => each.Name).join(', ')
  const agents = Agents.filter((each) => each.Status !== 'left')
  if (Level < tunnelLevel) {
    const older = names(agents.filter((each) => each.Level < tunnelLevel))
    const remedy = `${older ? `Upgrade ${older} with scripts/join.sh, then run` : 'Run'} "registry operator levels -raise"`
    return [no, `the tunnel requires data format level ${tunnelLevel}, but the cluster is at level ${Level}. ${remedy}`]
  }
  const outside = names(agents.filter((each) => !networkHosts.includes(each.Name)))
  if (outside === '') return [yes]
  return [no, `all hosts must be in the private network. Run scripts/join.sh --network on ${outside}`]
}

/** Whether the hosts behind NAT keep a reachable host after this host has left. Prints a warning otherwise. */
function relayAfterRemoval(hosts: TunnelHostShape[], host: string): Result {
  const others = hosts.filter((each) => each.Name !== host)
  const isRelay = hosts.some((each) => each.Name === host && each.Endpoint !== '')
  if (!isRelay || others.length === 0 || others.some((each) => each.Endpoint !== '')) return [yes]
  const names = others.map((each) => each.Name).join(', ')
  return [
    no,
    `${host} is the last host in the tunnel with a public endpoint. The hosts behind NAT (${names}) would lose their relay, and no host could join the tunnel`,
  ]
}

/** Whether a host is removed completely. Older agents remove everything except the tokens. */
export function removalState({ status, serverId, inCatalog, inTunnel, tokens }: Traces): Result {
  if (status !== 'none' || serverId !== '-' || inCatalog || inTunnel)
    return [no, `host ${status} ${serverId} ${inCatalog}`]
  return tokens > 0 ? [no, `tokens ${tokens}`] : [yes]
}

/** How the host may be upgraded without the lock: `no-cluster`, `no-vote`, `too-few` or `too-few-voters`. Undefined if it needs the lock. */
export function turnWithoutLock(
  peers: string[],
  members: (Member & { Addr: string })[],
  host: string,
): string | undefined {
  if (peers.length === 0) return 'no-cluster'
  const votes = ({ Addr, Tags }: (typeof members)[number]) =>
    peers.some((peer) => peer.replace(/[[\]]/g, '') === `${Addr}:${Tags.port}`)
  const nonVoting = members.filter((each) => isReadReplica(each) && !votes(each))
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

/** Repeats a check until it says yes or the process has run for that many seconds. Returns the last result. */
async function poll(seconds: number, check: () => Promise<Result>): Promise<Result> {
  for (; ; await setTimeout(200)) {
    const result: Result = (await optional(check())) ?? [noAnswer]
    if (result[0] === yes || performance.now() >= seconds * 1000) return result
  }
}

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

/** Whether another host's agent knows a leader. The request has no token, and fails if that host keeps its HTTP API private. */
async function knowsLeader({ Addr }: Api.MemberShape): Promise<boolean> {
  const url = `http://${Addr.includes(':') ? `[${Addr}]` : Addr}:8500/v1/status/leader`
  const leader = fetch(url, { signal: AbortSignal.timeout(1000) }).then((response) => response.json())
  return leader.then((address) => typeof address === 'string' && address !== '').catch(() => false)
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
    status: memberStatuses[member?.Status ?? 0] ?? 'unknown',
    serverId: Servers.find((each) => each.Node === host)?.ID ?? '-',
    inCatalog: Boolean(node?.Node),
    inTunnel: [
      ...(peers?.Hosts ?? []).map((each) => each.Name),
      ...(peers?.Devices ?? []).map((each) => each.Host),
    ].includes(host),
    tokens: tokens?.filter((each) => owners.includes(each.Description)).length ?? 0,
  }
}

async function checkTurn(host: string): Promise<Result> {
  const spared = canSpare(await readHealth(), host)
  if (spared[0] !== yes) return spared
  const lock = (await send<Api.KvPairShape[]>('GET', lockPath)).body?.[0]
  if (!lock?.Session) return [yes]
  const holder = Buffer.from(lock.Value ?? '', 'base64').toString()
  if (holder !== host) return [no, `${holder} is being upgraded`]
  await send('PUT', `/v1/session/destroy/${lock.Session}`)
  return [no, 'the lock of an interrupted upgrade is being released']
}

async function checkHealth(host: string, goal: string): Promise<Result> {
  // The kernel lists the DNS port, 53, in hexadecimal.
  if (!readFileSync('/proc/net/udp', 'utf8').includes(':0035 ')) return [noAnswer]
  await read('/v1/status/leader')
  if (goal === 'answers') return [yes]
  if (!(await optional(read('/v1/catalog/nodes')))) return [no, 'it cannot find a leader']
  const isReplica = isReadReplica((await readSelf()).Member)
  const server = (await optional(readHealth()))?.Servers.find(
    (each) => each.Name === host && (each.Voter || isReplica) && each.Healthy,
  )
  return server ? [yes] : [no, `the leader does not report it as a healthy ${isReplica ? 'server' : 'voter'}`]
}

const commands: Record<string, (...args: string[]) => Promise<Result>> = {
  answers: () => read('/v1/status/leader').then(() => [yes]),
  'has-leader': async () => [(await readHealth()) ? yes : no],
  /** Agents without this route allow the request. With `strict`, a token that the agent rejects is a no. */
  async may(method, path, strict = '') {
    const { status, body } = await send<AclReasonShape>('GET', `/v1/rollcall/acl/why?request=${method}%20${path}`)
    return [body?.Allowed === false || (strict && status === 403) ? no : yes]
  },
  /** Prints a line for each consequence of losing the host, and a line for other hosts that are unreachable. */
  async 'what-if'(host, topics) {
    const { Hosts, Consequences, ResultsFilteredByACLs } = await read<WhatIfShape>(`/v1/rollcall/what-if?host=${host}`)
    const lines = Consequences.filter((each) => each.Topic === 'hosts' || topics.includes(each.Topic)).map(
      (each) => each.Text,
    )
    return Hosts.length > 0 && !ResultsFilteredByACLs && lines.length > 0 ? [yes, lines.join('\n')] : [no]
  },

  /** Prints the projects that `docker rollcall` has deployed on the host, and what to do about them. */
  async deployments(host) {
    const { Consequences } = await read<WhatIfShape>(`/v1/rollcall/what-if?host=${host}`)
    const text = Consequences.find(({ Topic }) => Topic === 'deployments')?.Text
    return text === undefined ? [no] : [yes, text]
  },

  /**
   * Prints `member`, `connected`, `alone` or `unreached` (a running cluster has not contacted this host), and the number of live servers.
   * `connected` adds the number of servers that the first host waits for, if that is higher than expected. A refused agent sees
   * members too, but no leader.
   */
  'await-member': (host, joinAddress, expectedServers, wasConnected) =>
    poll(5, async () => {
      const members = await optional(readMembers())
      // A secured server cannot check a token before it has received the log. Its own token proves that the cluster has a leader.
      if (members === undefined)
        return existsSync(tokenFile) && (await countPeers()) === 0 ? [no, 'unreached 0'] : [noAnswer]
      const { connected, servers } = membership(members, host, joinAddress !== '')
      if (!connected && !wasConnected) return [no, `alone ${servers}`]
      if ((await readSelf()).Stats.consul?.leader_addr) return [yes, `member ${servers}`]
      if (await isLeftOut(members, host, servers)) return [no, `unreached ${servers}`]
      const size = Math.max(bootstrapSize(members), Number(expectedServers))
      const output = `connected ${servers}${size > Number(expectedServers) ? ` ${size}` : ''}`
      // Return at once when the host connects to too few servers, so that the script starts its timeout for a leader.
      return [!wasConnected && servers < size ? yes : no, output]
    }),

  'await-votes': (seconds, ...hosts) =>
    poll(Number(seconds), async () => {
      const { body: autopilot } = await send<Api.AutopilotShape>('GET', '/v1/operator/autopilot/configuration')
      const stabilization = autopilot?.ServerStabilizationTime ?? 'a while'
      return votes(hosts, await readMembers(), (await readHealth())?.Servers, stabilization)
    }),

  /** Prints `lock` if the host has to take the lock, a word of `turnWithoutLock`, or else the obstacle. */
  async 'await-turn'(host) {
    const peers = await readPeers()
    const turn = peers && turnWithoutLock(peers, (await optional(readMembers())) ?? [], host)
    if (turn) return [yes, turn]
    const [status, obstacle = 'the cluster has no leader'] = await poll(3, () => checkTurn(host))
    return status === yes ? [yes, 'lock'] : [no, obstacle]
  },
  async 'create-session'(host) {
    const session = { Name: `upgrade of ${host}`, TTL: '900s', Behavior: 'delete', LockDelay: '0s', Checks: [] }
    const { body } = await send<{ ID: string }>('PUT', '/v1/session/create', JSON.stringify(session))
    return body?.ID ? [yes, body.ID] : [no]
  },
  lock: async (host, id) => [(await send('PUT', `${lockPath}?acquire=${id}`, host)).body === true ? yes : no],
  'destroy-session': (id) => send('PUT', `/v1/session/destroy/${id}`).then(() => [yes]),
  /** The goal is `answers` (HTTP and DNS) or `votes` (also a healthy voter or non-voting server). Prints the obstacle. */
  'await-healthy': (host, goal, seconds) => poll(Number(seconds), () => checkHealth(host, goal)),
  /** Waits until the registrator has confirmed this host's containers. */
  'await-confirmed': () => poll(10, async () => [(await readSelf()).Member.Tags.unconfirmed ? no : yes]),

  'save-deploy-token': (host) =>
    poll(10, async () => {
      const { status, body: tokens } = await send<AclTokenShape[]>('GET', '/v1/acl/tokens')
      if (status === 403) return [yes]
      const Description = `docker rollcall, saved on ${host}`
      let token = tokens?.find((each) => each.Description === Description)
      if (tokens && !token) {
        const policy = {
          Name: 'rollcall-deploy',
          Description: 'Lets docker rollcall deploy projects',
          Rules: deployRules,
        }
        // Fails if the policy exists.
        await send('PUT', '/v1/acl/policy', JSON.stringify(policy))
        const request = JSON.stringify({ Description, Policies: [{ Name: policy.Name }] })
        token = (await send<AclTokenShape>('PUT', '/v1/acl/token', request)).body
      }
      if (token?.SecretID?.length !== 36) return [no]
      writeFileSync(`${deployTokenFile}.new`, `${token.SecretID}\n`, { mode: 0o600, flush: true })
      renameSync(`${deployTokenFile}.new`, deployTokenFile)
      return [yes]
    }),

  async 'tunnel-obstacle'() {
    const networkHosts = (await readNetworkEntries()).map((each) => each.Node)
    return canMove(await read('/v1/rollcall/levels'), networkHosts)
  },
  /** Prints the addresses that the other hosts have in the tunnel, or will have after their move. */
  async 'tunnel-addresses'(host) {
    const others = (await readNetworkEntries()).filter((each) => each.Node !== host)
    return [yes, others.map((each) => each.ServiceID.replace(/^rollcall-network-(.*)\.0$/, '$1.1')).join(' ')]
  },
  /** Waits until the table of peers has the host with this endpoint. */
  'await-row': (host, endpoint, seconds) =>
    poll(Number(seconds), async () => [
      (await readTunnelHosts()).some((each) => each.Name === host && each.Endpoint === endpoint) ? yes : no,
    ]),
  'relay-risk': async (host) => relayAfterRemoval(await readTunnelHosts(), host),

  /** Prints the effect on the quorum. A cluster without a leader gives no answer. */
  async 'removal-risk'(host) {
    const health = await optional(readHealth())
    if (health) return quorumAfterRemoval(health.Servers, host)
    return (await countPeers()) === 0 ? [yes, 'this host is not part of a cluster yet'] : [noAnswer]
  },
  async 'demotion-risk'(host) {
    const health = await readHealth()
    return health ? quorumAfterDemotion(health.Servers, host) : [noAnswer]
  },
  /** Prints `alive`, `unknown` and the members' names, or `dead` and the server's ID. */
  async 'find-host'(host) {
    const traces = await readTraces(host)
    if (traces.status === 'alive' || traces.status === 'leaving') return [yes, 'alive']
    if (removalState(traces)[0] === no) return [yes, `dead ${traces.serverId}`]
    return [yes, `unknown ${(await readMembers()).map((each) => each.Name).join(', ')}`]
  },
  async 'remove-server'(id) {
    const { status, raw } = await send('DELETE', `/v1/operator/raft/peer?id=${id}`)
    return [status === 200 ? yes : no, raw]
  },
  async 'remove-member'(host) {
    await optional(send('PUT', `/v1/agent/force-leave/${host}?prune`))
    return removalState(await readTraces(host))
  },
  /** Waits until there is a leader, and none of the hosts votes. */
  'await-no-votes': (seconds, ...hosts) =>
    poll(Number(seconds), async () => {
      if ((await countPeers()) === 0) return [yes]
      const { Servers } = await read<Api.RaftConfigurationShape>('/v1/operator/raft/configuration')
      return [Servers.some((each) => each.Voter && hosts.includes(each.Node)) ? no : yes]
    }),
  /** Prints the HTTP status of a refusal. */
  leave: () => send('PUT', '/v1/agent/leave').then(({ status }) => (status === 200 ? [yes] : [no, `${status}`])),
  async 'other-member'(host) {
    const other = (await readMembers()).find((each) => each.Name !== host && each.Status === alive)
    return other ? [yes, other.Addr] : [no]
  },
  async services() {
    const services = Object.values(await read<Record<string, Api.AgentServiceShape>>('/v1/agent/services'))
    return [services.length > 0 ? yes : no, [...new Set(services.map((each) => each.Service))].sort().join(', ')]
  },
}

const [, file, command = '', ...args] = process.argv
if (file === '-') {
  const [status, output = ''] = (await optional(commands[command]!(...args))) ?? [noAnswer]
  console.log(output)
  process.exitCode = status
}
