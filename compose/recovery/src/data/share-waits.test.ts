import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { put } from '../../../test/file-site.ts'
import { waitsOnlyForShare } from './share-waits.ts'

describe('a container that does not freeze', () => {
  let root: string
  beforeEach(() => {
    root = fs.realpathSync(fs.mkdtempSync(`${tmpdir()}/waits-`))
    put(root, { 'proc/1/mountinfo': '2 1 0:2 / /mnt/media rw - nfs4 nas:/media rw\n', 'proc/1/cgroup': '0::/\n' })
  })
  afterEach(() => fs.rmSync(root, { recursive: true }))

  /** @param threads `STATE WAIT` for each */
  function isExcused(threads: string[], Source = '/mnt/media'): boolean {
    put(root, { 'proc/7/cgroup': '0::/docker/abc\n' })
    for (const [at, [state, wchan = '']] of threads.map((each) => each.split(' ')).entries())
      put(`${root}/proc/7/task/${7 + at}`, { stat: `7 (a) R (b) ${state} 1 7`, wchan })
    return waitsOnlyForShare(root, { Id: 'abc', Mounts: [{ Source }] } as ContainerDetails)
  }

  it('counts as frozen if it waits for the server of a share', () =>
    assert.equal(isExcused(['D rpc_wait_bit_killable', 'D lookup_open', 'S do_freezer_trap']), true))

  it('does not count as frozen while a thread runs', () =>
    assert.equal(isExcused(['D request_wait_answer', 'R 0']), false))

  it('does not count as frozen while a thread waits for a disk', () =>
    assert.equal(isExcused(['D request_wait_answer', 'D balance_dirty_pages']), false))

  it('does not count as frozen if the kernel hides the waits', () => assert.equal(isExcused(['D 0']), false))

  it('does not count as frozen without a network mount', () =>
    assert.equal(isExcused(['D request_wait_answer'], '/srv/pool'), false))
})
