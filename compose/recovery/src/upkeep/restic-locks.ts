/** restic's own locks in a local repository. A deleter must not wait for them while it keeps the readers out. */
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import { type Repository, staleLockAge } from '../restic/restic.ts'

/** Removes the stale locks. @param ageOf gets the name and the time of a lock's file @returns whether an upload may be under way */
export function hasLiveLock({ url }: Repository, ageOf: (name: string, writtenAt: Millis) => Millis): boolean {
  const names = fs.existsSync(`${url}/locks`) ? fs.readdirSync(`${url}/locks`) : []
  const live = names.filter((name) => {
    const file = fs.statSync(`${url}/locks/${name}`, { throwIfNoEntry: false })
    if (file && ageOf(name, file.mtimeMs) <= staleLockAge) return true
    fs.rmSync(`${url}/locks/${name}`, { force: true })
    return false
  })
  return live.length > 0
}
