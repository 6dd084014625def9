import assert from 'node:assert/strict'
import fs from 'node:fs'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { put } from '../../../test/file-site.ts'
import { listEntries } from '../../../test/listed-entries.ts'
import type { Writers } from './direct-writes.ts'
import { quietUntilNow, settleListed } from './settled-stamps.ts'

describe('the settling of stamps', () => {
  const { now } = Date
  let top: string
  beforeEach(() => {
    // A tmpfs offers no way to wait for direct writes.
    top = fs.mkdtempSync('/dev/shm/settled-stamps-')
    put(top, { sectors: 'x'.repeat(1024), text: 'text', empty: '' })
  })
  afterEach(() => {
    Date.now = now
    fs.rmSync(top, { recursive: true })
  })

  /** @param afterListing runs before the settling */
  async function settledPaths(find: Writers['find'], afterListing = (): void => {}): Promise<string[]> {
    const listing = await listEntries(top)
    afterListing()
    const isSettled = await settleListed(top, listing, { root: top, find })
    return listing.flatMap((listed) => (isSettled(listed) ? listed.paths : [])).sort()
  }

  it('asks for no writers while no file is quiet', async () => {
    Date.now = () => now() - 60_000
    assert.deepEqual(await settledPaths(() => assert.fail('Docker was asked')), [])
  })

  it('trusts a ctime in the future only after it has known that ctime for a while', () => {
    const { now: monotonicNow } = performance
    const future = { changedAt: now() + 7_200_000 }
    const isQuietAtFirst = quietUntilNow()
    assert.equal(isQuietAtFirst(future), false)
    assert.equal(quietUntilNow()(future), false)
    performance.now = () => monotonicNow.call(performance) + 5000
    try {
      assert.equal(quietUntilNow()(future), true)
      assert.equal(quietUntilNow()({ changedAt: future.changedAt + 5000 }), false)
      assert.equal(isQuietAtFirst(future), false)
    } finally {
      performance.now = monotonicNow
    }
  })

  it('trusts no file that may have direct writes in flight, if it cannot wait for these writes', async () => {
    Date.now = () => now() + 60_000
    const unreadable = { State: { Pid: 1 } } as ContainerDetails
    assert.deepEqual(await settledPaths(async () => [unreadable]), ['', '/empty', '/text'])
    assert.deepEqual(await settledPaths(async () => []), ['', '/empty', '/sectors', '/text'])
  })

  it('trusts no file whose path leads to another file by now', async () => {
    Date.now = () => now() + 60_000
    const replace = (): void => fs.renameSync(`${top}/sectors`, `${top}/text`)
    assert.deepEqual(await settledPaths(async () => [], replace), ['', '/empty'])
  })
})
