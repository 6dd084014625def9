import assert from 'node:assert/strict'
import { posix } from 'node:path'
import type { Place } from 'rollcall-recovery/moves/survey'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { planData, type SurveyedMount, spaceConflicts } from './data-plan.ts'

const place = (path: string, facts: Partial<Place> = {}): Place => ({
  ...{ path, type: 'directory', isEmpty: false, existing: path, mountPoint: '/', fileSystem: 'ext4' },
  ...{ mountsBelow: [], device: 1, freeBytes: 1e9, freeInodes: 1000, ...facts },
})
const present = { type: 'directory', isEmpty: false } as const

const bind = (path: string, from: Partial<Place> = {}, to: Partial<Place> = {}): SurveyedMount => ({
  title: `the path ${path}`,
  isData: true,
  source: path,
  from: place(path, from),
  to: place(path, { type: 'missing', isEmpty: true, existing: posix.dirname(path), ...to }),
})

function volume(Name: string, definition = {}, to: Partial<Place> = {}): SurveyedMount {
  const from = { Name, Driver: 'local', Mountpoint: `/var/lib/docker/volumes/${Name}/_data`, ...definition }
  return { ...bind(from.Mountpoint, {}, to), title: `the volume ${Name}`, volume: { from, to: to.type && from } }
}

const plan = (...mounts: SurveyedMount[]) =>
  planData({ id: 'ID', source: 'old', target: 'new', mounts, dockerRoot: '/var/lib/docker' })

describe('the plan for the data of a move', () => {
  it('stages a copy and sets the original aside on their own file systems', () => {
    const disk = { mountPoint: '/srv/disk' }
    const { items } = plan(bind('/srv/db'), bind('/srv/disk', disk, { ...disk, type: 'directory' }), volume('rows'))
    assert.deepEqual(
      items.map(({ staging, oldCopy }) => [staging, oldCopy]),
      [
        ['/srv/.rollcall-move-ID-0', '/srv/db.rollcall-moved-ID'],
        ['/srv/disk/.rollcall-move-ID-1', '/srv/disk/.rollcall-moved-ID'],
        ['/var/lib/docker/volumes/rows/.rollcall-move-ID-2', '/var/lib/docker/volumes/rows.rollcall-moved-ID/_data'],
      ],
    )
  })

  it('copies a mount within another mount once', () => {
    const { items } = plan(bind('/srv/app/log', { type: 'file' }), bind('/srv/app'))
    assert.deepEqual(
      items.map(({ from, inner }) => [from, inner]),
      [['/srv/app', [{ to: '/srv/app/log', isFile: true }]]],
    )
  })

  it('never renames an adopted project directory', () => {
    const { items } = plan({ ...bind('/home/ann/shop'), adopted: 'directory' })
    assert.deepEqual(
      items.map(({ oldCopy }) => oldCopy),
      [undefined],
    )
  })

  it("uses the target's system paths and logs", () => {
    const paths = ['/', '/etc/passwd', '/var/log', '/var/log/journal', '/var/lib/docker/containers']
    const { items, notes } = plan(...paths.map((path) => bind(path, {}, present)))
    assert.deepEqual([items, notes.length], [[], paths.length])
  })

  it('refuses data in a system path, also behind a link', () => {
    const paths = ['/mnt', '/home', '/usr/bin/docker', '/root/.ssh']
    const mounts = [...paths.map((path) => bind(path, {}, present)), bind('/srv/link', { path: '/var/lib' }, present)]
    const { items, conflicts } = plan(...mounts)
    assert.deepEqual([items, conflicts.length], [[], mounts.length])
  })

  it('copies data in /etc and home directories, but neither renames them nor suggests their removal', () => {
    const paths = ['/home/postgres', '/etc/letsencrypt']
    assert.deepEqual(
      plan(...paths.map((path) => bind(path))).items.map(({ from, oldCopy }) => [from, oldCopy]),
      paths.map((path) => [path, undefined]),
    )
    matchSnapshot(plan(bind('/etc/ssl', {}, present)).conflicts)
  })

  it('copies a path that only resembles a system path', () => {
    assert.equal(plan(bind('/library'), bind('/var/lib/mysql'), bind('/home/ann/db')).items.length, 3)
  })

  it('says what happens to the mounts that it does not copy', () => {
    const share = { fileSystem: 'nfs4', ...present }
    const { items, ...texts } = plan(
      bind('/srv/docker.sock', { type: 'other' }, { type: 'other' }),
      bind('/mnt/photos', share, share),
      { ...bind('/srv/fonts', {}, present), isData: false },
      volume('share', { Options: { type: 'cifs', device: '//nas/share' } }),
      volume('cloud', { Driver: 'rclone' }, present),
    )
    assert.deepEqual(items, [])
    matchSnapshot(texts)
  })

  it('refuses to overwrite data, and to start a service without its data', () => {
    const { items, conflicts } = plan(
      volume('rows', {}, present),
      bind("/srv/ann's db", {}, present),
      bind('/srv/file', { type: 'file' }, { type: 'directory' }),
      bind('/srv/gone', { type: 'missing' }),
      bind('/srv/media', { mountsBelow: ['/srv/media/nas'] }),
      bind('/srv/remote', {}, { fileSystem: 'fuse.sshfs' }),
      bind('/mnt/photos', { fileSystem: 'nfs4' }, { type: 'directory' }),
      { ...bind('/srv/fonts'), isData: false },
      bind('/srv', {}, { type: 'directory' }),
      volume('disk', { Options: { type: 'ext4', device: '/dev/sdb' } }),
      volume('cloud', { Driver: 'rclone' }),
      { ...volume('linked'), from: place('/mnt/big/linked') },
    )
    assert.deepEqual([items, conflicts.length], [[], 12])
    matchSnapshot(conflicts)
  })

  it('adds up the space and the inodes that each file system needs', () => {
    const copy = (bytes: number, inodes: number, facts = {}) => ({
      to: place('/srv/a', facts),
      content: { bytes, inodes, isSource: false, digest: '' },
    })
    assert.deepEqual(spaceConflicts('new', [copy(6e8, 1), copy(6e8, 1e6, { device: 2, freeInodes: null })]), [])
    assertMentions(`${spaceConflicts('new', [copy(6e8, 1), copy(6e8, 1)])}`, '1.3 GB', '1 GB free')
    assertMentions(`${spaceConflicts('new', [copy(1, 2000)])}`, '2100 inodes')
  })
})
