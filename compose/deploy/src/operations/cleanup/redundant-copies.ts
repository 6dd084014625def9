/**
 * Knows which old data has no writes of its own. A move or a handover records which directory has succeeded which. The old data is
 * redundant for as long as the hosts show that very successor in its place, so no other command needs to update the
 * record: a restore, a takeover and `down --volumes` all replace or remove the successor.
 */
import type { Millis } from 'registry/model'
import type { Host } from 'rollcall-core/engine/hosts'
import { mayHoldData } from 'rollcall-core/model/data-kinds'
import { modeOfMount } from 'rollcall-core/model/data-modes'
import { composeIdentity, projectLabel } from 'rollcall-core/model/labels'
import { timeOfOldCopy } from 'rollcall-core/model/moves/move-paths'
import { type CopiedData, type DataPlace, dataModesOn } from 'rollcall-core/model/project-record'
import type { Leftover } from 'rollcall-recovery/cleanup/leftovers'
import type { LockedProject } from '../projects/locked-project.ts'

/** The data of some services on one host, by the container's name and the mount's target. */
export interface DataPlaces {
  host: Host
  services: readonly string[]
  places: Map<string, DataPlace>
}

const recordedMax = 40
/** The former owner of a unit sets its data aside when it learns of the new owner. */
const settingAsideDelay: Millis = 60_000

/** Call before the data is copied. Never fails, because an unknown copy is only kept. */
export async function identifyData(
  deployment: LockedProject,
  host: Host,
  services: readonly string[],
): Promise<DataPlaces> {
  return { host, services, places: await placesOn(deployment, host, services).catch(() => new Map()) }
}

/** Call when the target has all writes of the source. Changes the record, and never fails. */
export async function noteCompleteCopy(deployment: LockedProject, source: DataPlaces, target: Host): Promise<void> {
  if (source.places.size === 0) return
  const { record } = deployment.state
  const { places: successors } = await identifyData(deployment, target, source.services)
  const sourceTime = await deployment.recovery.call(source.host, 'now').catch(() => 0)
  // The name of old data has the time of this machine after a move, and that of its host after a handover.
  const until = Math.max(Date.now(), sourceTime) + settingAsideDelay
  for (const [mount, former] of source.places) {
    const successor = successors.get(mount)
    if (successor === undefined) continue
    // Old data that has become a mirror can come into use again.
    const earlier = (record.copiedData ?? [])
      .filter((each) => !isSamePlace(each, former) && !isSamePlace(each, successor))
      .map((each): CopiedData => (isSamePlace(each.successor, former) ? { ...each, successor } : each))
    record.copiedData = [...earlier, { host: former.host, id: former.id, until, successor }].slice(-recordedMax)
  }
}

export async function isRedundant(
  { state, recovery }: LockedProject,
  host: Host,
  { name, id }: Pick<Leftover, 'name' | 'id'>,
): Promise<boolean> {
  const { successor, until = 0 } =
    state.record.copiedData?.find((each) => isSamePlace(each, { host: host.name, id })) ?? {}
  const successorHost = (await recovery.capable()).find((each) => each.name === successor?.host)
  if (successor === undefined || successorHost === undefined || (timeOfOldCopy(name) ?? Infinity) > until) return false
  const [present] = await recovery.call(successorHost, 'identifyPlaces', [successor.path])
  return present === successor.id
}

const isSamePlace = (one: Omit<DataPlace, 'path'>, other: Omit<DataPlace, 'path'>): boolean =>
  one.host === other.host && one.id === other.id

/** Leaves out disposable data, of which nothing is copied. */
async function placesOn(
  { state, recovery }: LockedProject,
  host: Host,
  services: readonly string[],
): Promise<DataPlaces['places']> {
  if (!(await recovery.capable()).includes(host)) return new Map()
  const modes = dataModesOn(state.name, state.record, host.name)
  const containers = await host.engine.containers.list({ label: [`${projectLabel}=${state.name}`] })
  const own = containers.filter(({ Labels }) => services.includes(composeIdentity(Labels)?.service ?? ''))
  // The list lacks the paths of anonymous volumes.
  const details = await Promise.all(own.map(({ Id }) => host.engine.containers.inspect(Id)))
  const mounts = details.flatMap(({ Name, Mounts }) =>
    (Mounts ?? [])
      .filter((each) => mayHoldData(each) && !/disposable|shared/.test(modeOfMount(modes, each) ?? ''))
      .map(({ Source, Destination }) => ({ mount: `${Name} ${Destination}`, path: Source })),
  )
  if (mounts.length === 0) return new Map()
  const ids = await recovery.call(
    host,
    'identifyPlaces',
    mounts.map(({ path }) => path),
  )
  return new Map(
    mounts.flatMap(({ mount, path }, at) =>
      ids[at] ? [[mount, { host: host.name, path, id: ids[at] }] as const] : [],
    ),
  )
}
