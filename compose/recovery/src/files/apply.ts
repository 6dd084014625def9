/**
 * Carries out a plan. The manifest lists the steps before they start, so that `recover` can tell an interrupted step from the work of a
 * container. A new file or directory appears at once, by renaming.
 */
import fs, { constants, type PathLike } from 'node:fs'
import { isWithin, parentOf, toBuffer } from 'rollcall-core/files/byte-paths'
import type { Attributes } from 'rollcall-core/protocol/file-sync'
import type { Manifest } from './manifest.ts'
import { copyOf, type Plan, type Step } from './plan.ts'
import { hashOf, readChunks, type Tree } from './tree.ts'

type Change = Exclude<Step, { action: 'remove' }>
/** Where the received content of a path is. */
type StagedFile = (path: string) => string

const temporaryPathFor = (path: string): string => `${parentOf(path)}/.rollcall-incomplete`

/** @returns the paths that a container has changed since the plan was made, and that were therefore left alone */
export function applySteps(
  tree: Tree,
  manifest: Manifest,
  { steps, copies, dataMounts }: Plan,
  stagedFile: StagedFile,
  flush: () => void,
): string[] {
  const changes = steps.filter((step) => step.action !== 'remove')
  const written = new Set(changes.filter(({ action }) => action === 'write').map(({ path }) => path))
  const children = Map.groupBy(changes, ({ path }) => parentOf(path))
  const removed = new Set<string>()
  const skipped: string[] = []
  const changesData = steps.some(({ path }) => dataMounts.some((mount) => isWithin(path, mount.path)))

  function build({ path, entry, attributes }: Change, file: Buffer): void {
    if (entry.type === 'link') fs.symlinkSync(toBuffer(entry.content), file)
    else if (entry.type === 'file') move(stagedFile(path), file)
    else fs.mkdirSync(file, 0o700)
    for (const child of children.get(path) ?? [])
      build(child, Buffer.concat([file, toBuffer(child.path.slice(path.length))]))
    setAttributes(file, attributes, entry.type)
    if (entry.type === 'file') fs.lutimesSync(file, entry.modifiedAt, entry.modifiedAt)
  }

  function record({ path, entry, action }: Change): void {
    const isFound = action === 'set-attributes' && copies.get(path)?.isFound
    copies.set(path, { ...copyOf(entry, tree.currentEntry(path)?.stamp), ...(isFound && { isFound }) })
    if (action === 'write') for (const child of children.get(path) ?? []) record(child)
  }

  function isAsPlanned(path: string): boolean {
    for (let parent = parentOf(path); parent !== ''; parent = parentOf(parent))
      if (tree.currentEntry(parent)?.type !== 'directory') return false
    const planned = removed.has(path) ? undefined : tree.entry(path)
    const current = tree.currentEntry(path)
    return planned?.type === 'directory' ? current?.type === 'directory' : planned?.stamp === current?.stamp
  }

  function carryOut(step: Step): boolean {
    const { path } = step
    const file = tree.file(path)
    if (step.action === 'remove') {
      if (tree.entry(path)?.type !== 'directory') fs.unlinkSync(file)
      else if (!succeeds(() => fs.rmdirSync(file), 'ENOTEMPTY', 'EBUSY')) return false
      removed.add(path)
      copies.delete(path)
      return true
    }
    if (step.action === 'set-attributes') setAttributes(file, step.attributes, step.entry.type)
    else if (!(step.isMount && tree.currentEntry(path)?.type === 'file' && overwrite(file, stagedFile(path), step))) {
      const temporary = tree.file(temporaryPathFor(path))
      fs.rmSync(temporary, { recursive: true, force: true })
      build(step, temporary)
      fs.renameSync(temporary, file)
    }
    record(step)
    return true
  }

  manifest.copies = copies
  manifest.dataMounts = dataMounts
  manifest.pending = new Map(steps.map((step) => [step.path, step.action === 'remove' ? null : copyOf(step.entry)]))
  manifest.save()
  // Docker restarts containers after a power cut, before any command could repair a copy.
  if (written.size > 0) flush()
  for (const step of steps) {
    if (step.action !== 'remove' && written.has(parentOf(step.path))) continue
    if (!(isAsPlanned(step.path) && carryOut(step))) skipped.push(step.path)
  }
  if (changes.length > 0 || changesData) flush()
  manifest.pending.clear()
  manifest.save()
  return skipped
}

/** Brings the manifest up to date after an interrupted run. */
export function recover(tree: Tree, manifest: Manifest, stagedFile: StagedFile): void {
  for (const [path, copy] of manifest.pending) {
    if (tree.entry(temporaryPathFor(path)))
      fs.rmSync(tree.file(temporaryPathFor(path)), { recursive: true, force: true })
    const host = tree.entry(path)
    const previous = manifest.copies.get(path)
    if (host === undefined) {
      if (copy?.type !== previous?.type) manifest.copies.delete(path)
    } else if (copy === null || (previous && tree.has(path, previous, previous))) {
      // The step is planned again.
    } else if (tree.has(path, copy, undefined)) {
      manifest.copies.set(path, copy)
    } else if (host.type === 'file' && fs.existsSync(stagedFile(path))) {
      const isHalfWritten = previous && hashOf(stagedFile(path), host.size) === tree.hash(path)
      if (isHalfWritten) manifest.copies.set(path, copyOf({ ...previous, size: host.size, content: tree.hash(path) }))
    }
  }
  manifest.pending.clear()
}

/** A container that mounts a single file keeps seeing its inode. @returns false for a program that is running, which cannot be written */
function overwrite(file: Buffer, source: string, { entry, attributes }: Change): boolean {
  return succeeds(() => {
    const descriptor = fs.openSync(file, constants.O_WRONLY | constants.O_TRUNC | constants.O_NOFOLLOW)
    try {
      readChunks(source, entry.size, (chunk) => fs.appendFileSync(descriptor, chunk))
      fs.futimesSync(descriptor, entry.modifiedAt, entry.modifiedAt)
    } finally {
      fs.closeSync(descriptor)
    }
    setAttributes(file, attributes, 'file')
  }, 'ETXTBSY')
}

function move(source: string, file: Buffer): void {
  if (!succeeds(() => fs.renameSync(source, file), 'EXDEV')) fs.copyFileSync(source, file, constants.COPYFILE_EXCL)
}

function setAttributes(file: Buffer, attributes: Attributes, type: string): void {
  setOwner(file, attributes)
  if (type !== 'link') fs.chmodSync(file, attributes.mode)
}

/** Some file systems have no owners. */
export function setOwner(file: PathLike, { uid, gid }: Pick<Attributes, 'uid' | 'gid'>): void {
  succeeds(() => fs.lchownSync(file, uid, gid), 'EPERM', 'EINVAL')
}

/** Returns false for the expected error codes. */
function succeeds(action: () => void, ...codes: string[]): boolean {
  try {
    action()
    return true
  } catch (error) {
    if (codes.includes((error as NodeJS.ErrnoException).code ?? '')) return false
    throw error
  }
}
