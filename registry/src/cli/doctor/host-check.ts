/** Disk, files, clock, backups, and the exposure of the agent's API. */

import type { ClockShape } from '../../client/client.ts'
import { agentAddress } from '../../client/node/connect.ts'
import { within } from '../../config/addresses/address-filters.ts'
import { hostAddresses } from '../../config/addresses/host-addresses.ts'
import { readableText } from '../../config/readable-text.ts'
import { refusesInternet } from '../../diagnosis/allowed-sources.ts'
import { ageText } from '../../lib/age.ts'
import { isPublicAddress } from '../../lib/ip.ts'
import { agentLocation, isInContainer } from './agent-location.ts'
import { problemsAbout } from './cluster-problems.ts'
import { dataFolderOf, diskFindings, ownerFindings } from './data-folder.ts'
import { type DoctorCheck, type DoctorContext, type Finding, ok } from './finding.ts'
import { listeningSockets } from './listening-sockets.ts'

export const hostCheck: DoctorCheck = {
  name: 'host',
  async run(context) {
    const answer = await context.agent
    if (answer.kind !== 'agent') return ownerFindings(context)
    const location = await agentLocation(context)
    const agent = location.kind === 'process' ? location.agent : undefined
    const { operator, security } = context.client
    const [clocks, protection] = await Promise.all([
      operator.clocks().catch((): ClockShape[] => []),
      security.status().catch(() => undefined),
    ])
    const folder = agent === undefined ? undefined : await dataFolderOf(context)
    const { NodeName } = answer.self.Config
    const needsTokens = answer.self.DebugConfig.ACLsEnabled === true
    // A container does not see how its host publishes the port.
    const openApi =
      location.kind === 'elsewhere' || isInContainer()
        ? []
        : judgeOpenApi(
            { ...httpSocket(context), own: ownAddresses(answer.self.DebugConfig) },
            { needsTokens, stage: protection?.Stage, checksSources: refusesInternet(answer.self.DebugConfig) },
            location.kind === 'container',
          )
    const without = openApi.some(({ status }) => status === 'warning') ? 'public-cluster' : ''
    const open = problemsAbout('access', answer, { without }).filter(({ status }) => status !== 'skipped')
    const found = [
      ...problemsAbout('host', answer, { without: folder === undefined ? '' : 'disk' }),
      ...open,
      ...(folder === undefined ? [] : await diskFindings(NodeName, folder)),
      ...judgeClocks(clocks),
      ...(agent === undefined ? [] : judgeOpenFiles(openFilesLimit(agent.pid))),
      ...openApi,
    ]
    const isBackedUp = answer.status?.Backup != null
    return found.some(({ status }) => status === 'warning' || status === 'error')
      ? found
      : [
          ...found,
          ok(
            `no problems with the ${isBackedUp ? 'disk, clock or backups' : 'disk or clock; automatic backups are disabled (see backup.interval)'}`,
          ),
        ]
  },
}

/** Largest tolerated clock difference, in seconds. Tokens, certificates and the log of events go by the clock. */
const clockDifferenceMax = 5

export function judgeClocks(clocks: readonly ClockShape[]): Finding[] {
  const wrong = clocks.filter(({ Ahead }) => Math.abs(Ahead) > clockDifferenceMax)
  if (wrong.length === 0) return []
  // More than half of the servers are hardly wrong by the same time.
  const isOwn = wrong.length > clocks.length / 2 && clocks.length > 1
  const list = wrong
    .map(
      ({ Node, Ahead }) => `${Node} ${ageText(Math.round(Math.abs(Ahead)) * 1000)} ${Ahead > 0 ? 'ahead' : 'behind'}`,
    )
    .join(', ')
  return [
    {
      status: 'warning',
      text: isOwn
        ? `this host's clock differs from the clocks of the other servers: ${list}`
        : `some clocks differ from this host's clock: ${list}`,
      advice: `Run "timedatectl set-ntp true" on the host whose clock is wrong${isOwn ? ' (most likely this host)' : ''}. Certificate and token expiry depend on the correct time.`,
    },
  ]
}

/** Lowest sufficient limit of open files: each client and each check takes one for a while. */
const openFilesMin = 4096

function openFilesLimit(pid: number): number | undefined {
  const [, limit] = /^Max open files\s+(\d+)/m.exec(readableText(`/proc/${pid}/limits`)) ?? []
  return limit === undefined ? undefined : Number(limit)
}

export function judgeOpenFiles(limit: number | undefined): Finding[] {
  if (limit === undefined || limit >= openFilesMin) return []
  return [
    {
      status: 'warning',
      text: `the agent is limited to ${limit} open files and connections`,
      advice:
        'Raise the limit: set LimitNOFILE=65536 in the systemd unit, or run "ulimit -n 65536" before you start the agent.',
    },
  ]
}

interface HttpSocket {
  port: number
  /** Where something listens at that port: the agent, or Docker for its container. */
  hosts: string[]
}

function httpSocket({ connection, environment }: Pick<DoctorContext, 'connection' | 'environment'>): HttpSocket {
  const { base } = agentAddress(connection, environment)
  const port = Number(new URL(base).port || 80)
  const sockets = listeningSockets().filter((socket) => socket.protocol === 'tcp' && socket.port === port)
  return { port, hosts: sockets.map(({ host }) => host) }
}

/** The addresses of the interfaces, and the advertised one, which behind NAT may be the only public one. */
const ownAddresses = ({ AdvertiseAddrLAN, AdvertiseAddrWAN }: Record<string, unknown>): string[] => [
  ...hostAddresses().map(({ address }) => address),
  ...[AdvertiseAddrLAN, AdvertiseAddrWAN].filter((each) => typeof each === 'string'),
]

interface SecurityState {
  needsTokens: boolean
  checksSources?: boolean
  /** The stage of protection, from 0 (open) to 5 (tokens needed); undefined for another build, or without a leader. */
  stage: number | undefined
}

const isLoopback = within(['127.0.0.0/8', '::1/128'])

/** An open API is the default in a private network, and a fault where the internet reaches it. */
export function judgeOpenApi(
  { port, hosts, own }: HttpSocket & { own: readonly string[] },
  { needsTokens, stage = 0, checksSources = false }: SecurityState,
  isContained = false,
): Finding[] {
  if (needsTokens || stage >= 5) return []
  const reached = reachedAddresses(hosts, own)
  if (reached.length === 0) return []
  const exposed = checksSources ? [] : reached.filter(isPublicAddress)
  const where = (exposed.length > 0 ? exposed : reached).join(', ')
  const who = checksSources ? 'any private or allowed address that' : 'anyone who'
  const text = `${who} can reach ${where} on port ${port} can read and change everything through the HTTP API`
  const elsewhere = isContained
    ? 'set HTTP_BIND in compose/.env to publish the port on a different address'
    : 'start the agent with -client=127.0.0.1 to accept local connections only'
  const remedy =
    stage > 0
      ? 'The cluster is secured, but still accepts requests without a token. Run "registry secure -require-tokens" to reject them'
      : `Run "registry secure" to secure the cluster without downtime, or ${elsewhere}`
  const firewall = isContained && exposed.length > 0 ? " Docker's published ports bypass ufw." : ''
  return [{ status: exposed.length > 0 ? 'warning' : 'ok', text, advice: `${remedy}.${firewall}` }]
}

/** Addresses at which others reach a port. @param hosts where it listens; wildcards stand for all of that family */
function reachedAddresses(hosts: readonly string[], own: readonly string[]): string[] {
  const found = hosts.flatMap((host) =>
    // Node's sockets at `::` take IPv4, too. Docker has another socket for that.
    host === '::' ? own : host === '0.0.0.0' ? own.filter((each) => !each.includes(':')) : [host],
  )
  return [...new Set(found)].filter((address) => !isLoopback({ address, bits: 0 }))
}
