/** Puts the database of `SampleSites` in a unit with a mirror. */
import { dataUnit, type MirrorProblem, type MirrorState, type Ownership } from '../../src/api/ownership.ts'
import type { Millis } from '../../src/model.ts'
import { minute, now, type SampleSites } from './sample-sites.ts'

/** By default, host3 sends rounds to host2, and the mirror reaches an age of 20 seconds. */
export async function ownMirrored(
  sites: SampleSites,
  mirror: Partial<MirrorState> = {},
  changes: Partial<Ownership> = {},
): Promise<void> {
  await sites.own('db', { owner: '', standby: '' })
  await sites.own(dataUnit, {
    members: ['db'],
    takeoverAfter: minute,
    mirror: { epoch: 1, standby: 'host2', loss: 20_000, ...mirror },
    ...changes,
  })
}

export const failingFor = (duration: Millis): MirrorProblem => ({
  kind: 'failing',
  text: 'the disk of host2 is full',
  since: now - duration,
})
