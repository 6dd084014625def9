/**
 * Uploads one view, and fails if the view's data is deleted or moved during the upload. restic would save a snapshot without that data, or crash.
 * restic 0.18.0 can also crash if a service deletes a directory that restic is reading directly, so a crashed upload is repeated.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import type { Repository, Restic, Upload } from '../restic/restic.ts'
import { onFailure } from '../restic/restic-process.ts'
import type { View } from '../staging/backup-views.ts'

const attemptsMax = 3
const checkIntervalMin: Millis = 100
/** The checks take at most a twentieth of the time. */
const pausePerCheck = 20

export async function uploadView(restic: Restic, repository: Repository, upload: Upload & View): Promise<void> {
  const attempt = (number: number): Promise<void> => {
    const run = uploadWatched(restic, repository, upload)
    return number < attemptsMax ? run.catch(onFailure('crashed', () => attempt(number + 1))) : run
  }
  await attempt(1)
}

async function uploadWatched(restic: Restic, repository: Repository, upload: Upload & View): Promise<void> {
  const { requireIntact, isLive, signal } = upload
  await requireIntact()
  const ending = new AbortController()
  // For a copy, restic reports a missing file as an error, so no check is needed.
  if (isLive) watch(requireIntact, ending.signal).catch((error) => ending.abort(error))
  try {
    await restic.upload(repository, {
      ...upload,
      signal: AbortSignal.any([ending.signal, ...(signal ? [signal] : [])]),
    })
  } catch (error) {
    await requireIntact()
    throw error
  } finally {
    ending.abort()
  }
  if (isLive) await requireIntact()
}

/** Rejects when the check fails, or when the signal fires. */
async function watch(check: () => Promise<void>, signal: AbortSignal): Promise<never> {
  for (let duration: Millis = 0; ;) {
    await pause(Math.max(checkIntervalMin, duration * pausePerCheck), undefined, { signal })
    const start = performance.now()
    await check()
    duration = performance.now() - start
  }
}
