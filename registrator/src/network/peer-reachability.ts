/** Which other hosts this one reaches, and why not the others, as the output of its health check. Pure. */

import { subnetText } from '../subnet.ts'
import { obstacleTo } from './foreign-routes.ts'
import type { HostEntry } from './host-entries.ts'
import type { Route, TunnelPeer } from './kernel-state.ts'

/** A handshake is valid for this many seconds: WireGuard renews it every two minutes, and gives up after three. */
export const handshakeLasts = 180
/** Tolerated silence in seconds. Hosts send a keep-alive every 25 s; answering ones are probed every few seconds. */
const silenceLasts = { quiet: 40, answering: 20 }
const isSilent = ({ answers, at }: Pick<Hearing, 'answers' | 'at'>, now: number): boolean =>
  now - at >= (answers ? silenceLasts.answering : silenceLasts.quiet)

/** When a host was heard last, in seconds since 1970, and since when without a pause. */
export interface Hearing {
  received: number
  /** Whether the host ever answered a packet. Then only answers count: other traffic may be attempts to connect. */
  answers: boolean
  at: number
  since: number
}

interface WaysGoal {
  others: readonly HostEntry[]
  peers: readonly TunnelPeer[]
  /** Routes of this host that are in the way of the network. */
  foreign: readonly Route[]
  /** Hosts that are alive, as gossip has it. */
  alive: ReadonlySet<string>
  /** The largest packet that each host's address has answered. No entry: none, perhaps because of a firewall there. */
  largest: ReadonlyMap<string, number>
  /** Containers of this host do not ask the registry. */
  lacksNames?: boolean
  /** Sentences about the projects of this host. */
  projectTroubles?: readonly string[]
  /** The tunnel's MTU. */
  mtu: number
  /** The `hearings` that the last call returned. */
  before: ReadonlyMap<string, Hearing>
  /** The current time in seconds since 1970, as `timeText` gets it. */
  now: number
  timeText: (seconds: number) => string
}

interface Ways {
  status: 'passing' | 'warning'
  output: string
  /** The output in short, without figures: differs only when something has happened. */
  notes: string
  hearings: Map<string, Hearing>
}

export function waysToHosts(goal: WaysGoal): Ways {
  const { others, peers, foreign, alive, largest, mtu, before, now, timeText } = goal
  const hearings = new Map<string, Hearing>()
  const troubles: string[] = []
  const reached: string[] = []
  const lines = others.flatMap(({ host, publicKey, address, port, subnet }) => {
    const name = `${host} (${subnetText(subnet)})`
    const peer = peers.find((each) => each.publicKey === publicKey)
    const size = largest.get(host)
    const hearing = peer && hearingOf(peer, before.get(host), size !== undefined, now)
    if (hearing !== undefined) hearings.set(host, hearing)
    const obstacle = obstacleTo(subnet, foreign)
    const isHeard = hearing !== undefined && !isSilent(hearing, now)
    const isCut = size !== undefined && size < mtu
    if (obstacle === undefined && isHeard && !isCut) {
      reached.push(
        `${name} at ${peer?.endpoint} since ${timeText(hearing.since)}, ${megabytes(peer?.received)} received, ${megabytes(peer?.sent)} sent`,
      )
      return []
    }
    if (obstacle !== undefined) {
      troubles.push(`${host} is routed elsewhere`)
      const range = subnetText(obstacle.subnet)
      const part = obstacle.subnet.bits > subnet.bits ? 'only partly' : 'not'
      return `${name} is ${part} reached: this host routes ${range} to ${obstacle.device}. Remove that route, "ip route delete ${range} dev ${obstacle.device}", or the network that it belongs to`
    }
    if (isHeard) {
      troubles.push(`${host} gets no large packets`)
      return `${name} gets no large packets: the way there loses what is longer than ${size} bytes in the tunnel, so connections open and then hang. Set NETWORK_MTU=${size} in compose/.env of both hosts, and run scripts/join.sh there`
    }
    troubles.push(alive.has(host) ? `${host} is silent` : `${host} is away`)
    return alive.has(host)
      ? `${name} is silent, though its registry answers. Does a firewall let UDP ${port} through to ${address}, and back?`
      : `${name} is silent, and so is its registry: the host is off, or cut off from this one`
  })
  if (others.length === 0) lines.push('No other host is in the private network yet.')
  if (goal.lacksNames === true) {
    troubles.push('its containers find no names')
    lines.push(
      'Containers of this host find no names in the network, unless they are started with --dns. Run scripts/join.sh --docker-dns here, which restarts Docker. If that was done: does a firewall keep containers from this host?',
    )
  }
  for (const trouble of goal.projectTroubles ?? []) {
    troubles.push(trouble.replace(/:.*/, '').replace(/^\d+ /, ''))
    lines.push(`${trouble[0]?.toUpperCase()}${trouble.slice(1)}`)
  }
  // Troubles come first: an event or a problem shows only the beginning.
  const output = [...lines, ...reached].join('\n')
  const notes = `To ${others.map(({ host }) => host).join(', ') || 'nobody yet'}${troubles.map((each) => `; ${each}`).join('')}`
  return { status: troubles.length === 0 ? 'passing' : 'warning', output, notes, hearings }
}

/** @param hasAnswered the host has answered just now */
function hearingOf(
  { received, handshakeAt }: TunnelPeer,
  before: Hearing | undefined,
  hasAnswered: boolean,
  now: number,
): Hearing | undefined {
  if (now - handshakeAt >= handshakeLasts) return undefined
  const answers = hasAnswered || before?.answers === true
  const isNews = before === undefined || hasAnswered || (!answers && received !== before.received)
  const at = isNews ? now : before.at
  const isPause = before === undefined || isSilent(before, at)
  return { received, answers, at, since: isPause ? (before === undefined ? handshakeAt : at) : before.since }
}

const megabytes = (bytes = 0): string => `${(bytes / 1e6).toFixed(1)} MB`
