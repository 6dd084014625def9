/** Tells what a user has changed on purpose from what differs only because the files come from another checkout. Pure. */
import type { Attributes, Checkout, Owner } from 'rollcall-core/protocol/file-sync'
import type { Copy } from './manifest.ts'

/** The checkout's `trackedPaths`. */
type TrackedPaths = ReadonlySet<string> | undefined

/** Each run of a pipeline can be a new checkout. */
const rememberedCheckoutsMax = 4
const executableByOwner = 0o100

const isSameOwner = (a: Owner, b: Owner): boolean => a.uid === b.uid && a.gid === b.gid
export const isSameAttributes = (a: Attributes, b: Attributes): boolean => a.mode === b.mode && isSameOwner(a, b)

/** What the manifest remembers about a path that the checkout has. */
export function originOf(
  path: string,
  copy: Copy | undefined,
  { id }: Checkout,
  tracked: TrackedPaths,
): Pick<Copy, 'checkouts' | 'isTracked'> {
  const checkouts = [...new Set([id, ...(copy?.checkouts ?? [])])].slice(0, rememberedCheckoutsMax)
  return { checkouts, isTracked: tracked?.has(path) || undefined }
}

/** For a path that the checkout lacks. */
export function wasDeleted(path: string, copy: Copy, { id, removesFiles }: Checkout, tracked: TrackedPaths): boolean {
  const isDeletedHere = id !== '' && copy.checkouts?.includes(id)
  const isDeletedInGit = copy.isTracked && tracked?.has(path) === false
  return Boolean(removesFiles || isDeletedHere || isDeletedInGit)
}

/** An existing read-only copy keeps its owner, unless the user has chosen the local owner. */
export function attributesInMirror(
  local: Attributes,
  host: Attributes,
  copy: Copy | undefined,
  { id, owners = [] }: Checkout,
): Attributes {
  const hasChangedHere = copy?.checkouts?.[0] === id && !isSameOwner(copy, local)
  const { uid, gid } = hasChangedHere || !owners.some((owner) => isSameOwner(owner, local)) ? local : host
  return { uid, gid, mode: local.mode }
}

/** Many images change the owner or the mode of their files when they start. Git passes only the executable bit to another checkout. */
export function attributesInData(local: Attributes, host: Attributes, copy: Copy, { id }: Checkout): Attributes {
  const isSameCheckout = copy.checkouts?.[0] === id
  const { uid, gid } = isSameCheckout && isSameOwner(host, copy) ? local : host
  const isModeChosen = isSameCheckout || ((local.mode ^ copy.mode) & executableByOwner) !== 0
  return { uid, gid, mode: (isModeChosen && host.mode === copy.mode ? local : host).mode }
}
