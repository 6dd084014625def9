/** Completes a staged copy with what a pass has collected. Never reads the original, and leaves the ctimes of unchanged entries alone. */
import fs from 'node:fs'
import { below, type CopyPass, statsOf } from './copy-pass.ts'
import { archiveAttributes, copyAttributes, extractAttributes, withSurplusAttributes } from './file-attributes.ts'
import { writeBlocks } from './file-blocks.ts'
import { removePaths, runProgram } from './programs.ts'
import { isTurnOver, nextTurn } from './turns.ts'

export async function applyPass(pass: CopyPass): Promise<void> {
  const { directory, scratch, isFinal } = pass.settings
  const remove = async (path: string): Promise<void> => {
    const entry = below(directory, path)
    const stats = statsOf(entry)
    // Node would hold a whole tree in memory to remove it.
    if (stats?.isDirectory()) fs.renameSync(entry, `${scratch}/removed-${stats.ino}`)
    else if (stats) fs.unlinkSync(entry)
    if (isTurnOver()) await nextTurn()
  }
  const moveIn = async (parent: string): Promise<void> => {
    for (const name of fs.readdirSync(below(pass.incoming, parent), 'latin1')) {
      const path = `${parent}/${name}`
      const from = below(pass.incoming, path)
      const to = below(directory, path)
      if (statsOf(to)?.isDirectory() && statsOf(from)?.isDirectory()) await moveIn(path)
      else await remove(path).then(() => fs.renameSync(from, to))
    }
  }
  for (const { path, blocks, position } of pass.deferredWrites.splice(0)) {
    const file = fs.openSync(below(directory, path), fs.constants.O_WRONLY | fs.constants.O_NOFOLLOW)
    try {
      writeBlocks(file, blocks, position)
    } finally {
      fs.closeSync(file)
    }
    if (isTurnOver()) await nextTurn()
  }
  for (const path of pass.removed) await remove(path)
  if (pass.updated.length > 0) await finishUpdatedFiles(pass)
  await moveIn('.')
  for (const [first, further] of pass.links) {
    const file = below(directory, first)
    const name = below(directory, further)
    const stats = statsOf(file)
    // The first name may have vanished during an early pass.
    if (stats?.isDirectory() === false ? stats.ino === statsOf(name)?.ino : !isFinal) continue
    await remove(further)
    fs.linkSync(file, name)
  }
  if (pass.changedDirectories.length > 0) await finishDirectories(pass)
  await removePaths([scratch])
}

/** Only a new file can lose an extended attribute. */
async function finishUpdatedFiles({ settings, incoming, updated }: CopyPass): Promise<void> {
  const { directory, scratch, requireRoom } = settings
  const present = `${scratch}/present`
  const wanted = `${scratch}/wanted`
  const old = `${scratch}/old`
  const plain = `${scratch}/plain`
  fs.mkdirSync(present)
  await copyAttributes(directory, present, updated)
  await archiveAttributes(present, `${present}.tar`, updated)
  await archiveAttributes(incoming, `${wanted}.tar`, updated)
  for (const path of withSurplusAttributes(updated, `${present}.tar`, `${wanted}.tar`)) {
    fs.renameSync(below(directory, path), old)
    await requireRoom(fs.lstatSync(old).blocks * 512)
    await runProgram(['cp', '--no-dereference', old, plain])
    fs.renameSync(plain, below(directory, path))
  }
  await copyAttributes(incoming, directory, updated)
  for (const path of updated) {
    const from = below(incoming, path)
    const to = below(directory, path)
    const source = fs.lstatSync(from)
    const target = fs.lstatSync(to)
    // cp leaves the setuid, setgid and sticky bits of an existing file.
    if (source.isFile() && target.isFile() && source.mode !== target.mode) fs.chmodSync(to, source.mode & 0o7777)
    fs.unlinkSync(from)
  }
}

/** Only a new directory can lose an extended attribute. */
async function finishDirectories({
  settings: { directory, scratch },
  changedDirectories,
  archive,
}: CopyPass): Promise<void> {
  const present = `${scratch}/present.tar`
  const plain = `${scratch}/plain`
  await archiveAttributes(directory, present, changedDirectories)
  for (const path of withSurplusAttributes(changedDirectories, present, archive)) {
    fs.mkdirSync(plain, 0o700)
    for (const name of fs.readdirSync(below(directory, path), 'latin1'))
      fs.renameSync(below(directory, `${path}/${name}`), below(plain, name))
    fs.renameSync(plain, below(directory, path))
  }
  await extractAttributes(archive, directory)
}
