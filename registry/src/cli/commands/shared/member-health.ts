/**
 * How each member is doing, for `members -health`: what the leader says of the servers' logs, and how far each member is from the others.
 * The slowest comes first. Servers that are asked without a leader know nothing of each other's logs.
 */
import type { AutopilotStateShape, MemberShape } from '../../../api/shapes.ts'
import { type Client, UnexpectedAnswer } from '../../../client/client.ts'
import type { Tone } from '../../../diagnosis/health.ts'
import { healthLabel } from '../../../diagnosis/labels.ts'
import { parseDuration } from '../../../formats/duration.ts'
import { roundTrip } from '../../../gossip/coordinate.ts'
import type { Coordinate, Millis } from '../../../model.ts'
import type { TextStyle } from '../../colour.ts'
import { columns, type Invocation } from '../../command.ts'
import { type FormatInvocation, printedAsJson } from '../../format-flag.ts'
import { coordinatesBySegment } from './coordinates.ts'

/** A member's health, with the names of the HTTP API, for `-format=json`. */
interface MemberHealth {
  Name: string
  Type: 'leader' | 'server' | 'client'
  /** `well`, `slow`, `behind`, or what gossip says: `failed`, `left`. */
  Health: string
  /** A duration of Go. Null for members that are no servers, and without a leader. */
  LastContact: string | null
  EntriesBehind: number | null
  /** The median round trip to the other members, in milliseconds. */
  RoundTrip: Millis | null
}

const statuses = ['none', 'alive', 'leaving', 'left', 'failed']

/** @param members the members to show */
export async function showMemberHealth(call: FormatInvocation, members: readonly MemberShape[]): Promise<void> {
  const { client, out, err, style } = call
  const [state, coordinates] = await Promise.all([serverState(client, err), coordinatesOf(client)])
  const distances = medianDistances(members, coordinates)
  const usual = lowerMedian([...distances.values()]) ?? 0
  const rows = members
    .map((member) => healthOf(member, state, { distance: distances.get(member.Name), usual }))
    .sort((one, other) => rank(one) - rank(other) || (other.RoundTrip ?? 0) - (one.RoundTrip ?? 0))
  if (printedAsJson(call, rows)) return
  for (const line of columns(table(rows, style.out))) out(line)
}

/** Undefined, with a line that says why, when nobody can tell. */
async function serverState(client: Client, err: Invocation['err']): Promise<AutopilotStateShape | undefined> {
  if ((await client.status.leader()).value === '') {
    err('The cluster has no leader, so replication progress is unknown. Run "registry status" to find the cause.')
    return undefined
  }
  try {
    return (await client.operator.autopilotState()).value
  } catch (error) {
    if (!(error instanceof UnexpectedAnswer)) throw error
    const reason = error.status === 403 ? 'the token lacks operator:read' : error.message
    err(`Cannot show the servers' replication progress: ${reason}`)
    return undefined
  }
}

type Coordinates = ReadonlyMap<string, ReadonlyMap<string, Coordinate>>

/** Coordinates by node name in lower case. None on an agent that has found no cluster yet. */
async function coordinatesOf(client: Client): Promise<Coordinates> {
  const { value } = await client.coordinate.nodes({ stale: true }).catch((error: unknown) => {
    if (!(error instanceof UnexpectedAnswer)) throw error
    return { value: [] }
  })
  const rows = Map.groupBy(value, ({ Node }) => Node.toLowerCase())
  return new Map([...rows].map(([name, own]) => [name, coordinatesBySegment(own, name)]))
}

/** A slow member is far from all others, and these are far from it alone: so it is found from any agent. */
function medianDistances(members: readonly MemberShape[], coordinates: Coordinates): Map<string, Millis> {
  const positions = members.flatMap(({ Name }) => {
    const coordinate = coordinates.get(Name.toLowerCase())
    return coordinate === undefined ? [] : [{ Name, place: coordinate }]
  })
  const found = new Map<string, Millis>()
  for (const { Name, place: coordinate } of positions) {
    const distances = positions.flatMap((other) =>
      other.place === coordinate ? [] : (roundTrip(coordinate, other.place) ?? []),
    )
    const median = lowerMedian(distances)
    if (median !== undefined) found.set(Name, median)
  }
  return found
}

/** The lower median: with three members, a slow one must not make the others slow. */
const lowerMedian = (numbers: readonly number[]): number | undefined =>
  numbers.toSorted((one, other) => one - other)[Math.floor((numbers.length - 1) / 2)]

/** A round trip is slow if it exceeds both the cluster's usual one by this factor and `slowMin`. */
const slowFactor = 3
const slowMin: Millis = 10

function healthOf(
  { Name, Status, Tags }: MemberShape,
  state: AutopilotStateShape | undefined,
  { distance, usual }: { distance: Millis | undefined; usual: Millis },
): MemberHealth {
  const server = Object.values(state?.Servers ?? {}).find(({ ID }) => ID === Tags.id)
  const newest = Math.max(0, ...Object.values(state?.Servers ?? {}).map(({ LastIndex }) => LastIndex))
  const status = statuses[Status] ?? 'none'
  const isSlow = distance !== undefined && distance > slowMin && distance > slowFactor * usual
  return {
    Name,
    Type: server?.Status === 'leader' ? 'leader' : Tags.role === 'consul' ? 'server' : 'client',
    Health: status !== 'alive' ? status : server?.Healthy === false ? 'behind' : isSlow ? 'slow' : 'well',
    LastContact: server?.LastContact ?? null,
    EntriesBehind: server === undefined ? null : newest - server.LastIndex,
    RoundTrip: distance === undefined ? null : Math.round(distance * 1000) / 1000,
  }
}

const tones: Readonly<Record<string, Tone>> = { failed: 'bad', behind: 'bad', slow: 'warn', leaving: 'warn' }
const order = ['failed', 'behind', 'slow', 'leaving', 'well', 'none', 'left']
const rank = ({ Health }: MemberHealth) => order.indexOf(Health)

function table(rows: readonly MemberHealth[], { health }: TextStyle): string[][] {
  return [
    ['Node', 'Type', 'Health', 'Last contact', 'Entries behind', 'Round trip'],
    ...rows.map(({ Name, Type, Health, LastContact, EntriesBehind, RoundTrip }) => [
      ...[Name, Type, health(tones[Health] ?? 'good', healthLabel(Health))],
      ...[
        LastContact === null || Type === 'leader' ? '-' : millisText(parseDuration(LastContact)),
        EntriesBehind === null ? '-' : String(EntriesBehind),
      ],
      RoundTrip === null ? '-' : millisText(RoundTrip),
    ]),
  ]
}

const millisText = (millis: Millis) =>
  millis < 1000 ? `${millis.toFixed(millis < 10 ? 1 : 0)} ms` : `${(millis / 1000).toFixed(1)} s`
