import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { PassThrough, Transform } from 'node:stream'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import { Channel } from 'rollcall-core/protocol/channel'
import { serveOperations } from 'rollcall-recovery/helper/serve-operations'
import { planData } from '../operations/moves/data-plan.ts'
import { HostDisk } from './host-disk.ts'

/** A directory that stands for a host's root. The host's side of the protocol runs in this process. */
class Machine {
  readonly root = fs.mkdtempSync(`${tmpdir()}/move-`)
  /** Sees each chunk before the host does. */
  onChunk = (_chunk: Buffer): unknown => undefined
  /** Resolves when the latest helper has ended. */
  ended: Promise<unknown> = Promise.resolve()
  readonly disk = new HostDisk(async () => {
    const toPlugin = new PassThrough()
    const toHost = new Transform({
      transform: (chunk, _encoding, done) => {
        this.onChunk(chunk)
        done(null, chunk)
      },
    })
    const serving = serveOperations(new Channel(toHost, toPlugin), this.root)
    this.ended = serving.catch(() => {})
    const channel = new Channel(toPlugin, toHost)
    await channel.receive()
    return {
      channel,
      converse: (work) =>
        Promise.race([work(channel), serving as Promise<never>]).catch((error) => {
          toHost.end()
          throw error
        }),
      close: async () => void toHost.end(),
    }
  })

  sh(script: string): string {
    return execSync(`set -e; ${script}`, { cwd: this.root, encoding: 'latin1' }).trim()
  }

  listing(path: string): string {
    return this.sh(`find ${path} -printf '%p %y %m %U %G %n %T@ %l\\n' -type f -exec cksum {} + | sort`)
  }
}
// The host's side needs GNU tar and /proc.
;(process.platform === 'linux' ? describe : describe.skip)('the data of a move on its hosts', () => {
  let source: Machine
  let target: Machine
  beforeEach(() => {
    ;[source, target] = [new Machine(), new Machine()]
    source.sh('mkdir -p data/db/empty; echo row >data/db/rows; : >data/db/lock')
  })
  afterEach(async () => {
    for (const { disk, root } of [source, target]) {
      await disk.close()
      fs.rmSync(root, { recursive: true })
    }
  })

  async function reserve(path = '/data/db', isMountPoint = false): Promise<MovedItem> {
    const [from, to] = await Promise.all(
      [source, target].map(async ({ disk }) => ({
        ...(await disk.call('places', [path]))[0]!,
        ...{ fileSystem: 'ext4', mountPoint: isMountPoint ? path : '/' },
      })),
    )
    const mounts = [{ title: path, isData: true, source: path, from: from!, to: to! }]
    const { items, conflicts } = planData({ id: 'ID', source: 'old', target: 'new', mounts, dockerRoot: '/docker' })
    assert.deepEqual(conflicts, [])
    await target.disk.call('reserve', items[0]!, 0)
    return items[0]!
  }

  const copy = (item: MovedItem, advance = () => {}) =>
    source.disk.copyTo(target.disk, item, advance, new AbortController().signal)

  /** Takes each step after the copy twice, as after an interruption. */
  async function move(path?: string, isMountPoint?: boolean): Promise<void> {
    const item = await reserve(path, isMountPoint)
    await copy(item)
    for (const _ of [1, 2]) assert.equal(await target.disk.call('publish', [item]), true)
    for (const _ of [1, 2]) await target.disk.call('removeStaging', item)
    for (const _ of [1, 2]) assert.equal(await source.disk.call('setAside', item), true)
  }

  it('keeps owners, modes, times, links, holes and odd names', async () => {
    source.sh(`cd data/db; ln rows hard; ln -s /nowhere link; mkfifo pipe; touch -d 1960-01-01 lock
      for name in "$(printf 'a\\nb')" "$(printf '\\377')" ./--help 'a\\tb*' ${'x'.repeat(255)}; do echo 1 >"$name"; done
      truncate -s 64M sparse; echo end >>sparse; [ $(id -u) != 0 ] || chown -h 70:3000000 rows link .; chmod 4750 rows; chmod 2710 .`)
    const before = source.listing('data/db')
    await move()
    assert.equal(target.listing('data/db'), before)
    assert.ok(fs.statSync(`${target.root}/data/db/sparse`).blocks < 1000)
    assert.equal(target.sh('ls -A data'), 'db')
    assert.equal(source.sh('ls -A data; cat data/*/rows'), 'db.rollcall-moved-ID\nrow')
  })

  it('keeps extended attributes and ACLs, and inherits no ACL on the target', async function () {
    // A default ACL: owner rwx, user 70 r, group r, mask r, others nothing.
    const acl = '0200000001000700ffffffff020004004600000004000400ffffffff10000400ffffffff20000000ffffffff'
    const python = (machine: Machine, code: string) => machine.sh(`cd data/db; python3 -c 'import os; ${code}'`)
    const read = 'print([{n: os.getxattr(f, n) for n in os.listxattr(f)} for f in (".", "rows", "empty")])'
    try {
      python(
        source,
        `os.setxattr("rows", "user.a", b"1"); os.setxattr(".", "system.posix_acl_default", bytes.fromhex("${acl}"))`,
      )
    } catch {
      return this.skip()
    }
    target.sh(`python3 -c 'import os; os.setxattr(".", "system.posix_acl_default", bytes.fromhex("${acl}"))'`)
    const before = python(source, read)
    await move()
    assert.equal(python(target, read), before)
  })

  it('moves special files with several names, which tar separates', async () => {
    source.sh('cd data/db; mkfifo a; ln a b')
    await move()
    assert.equal(target.sh('stat -c %F data/db/a data/db/b'), 'fifo\nfifo')
  })

  it('removes no other directory in place of a staging directory', async () => {
    const item = await reserve()
    target.sh('mkdir data/other; echo precious >data/other/rows')
    await assert.rejects(target.disk.call('discard', { ...item, staging: '/data/other' }), /data.other/)
    assert.equal(target.sh('cat data/other/rows'), 'precious')
  })

  it('moves a single file, and what a link leads to', async () => {
    source.sh('echo state >"data/a\\\\b"; ln -s "/data/a\\\\b" data/link')
    await move('/data/link')
    assert.equal(target.sh('cat data/link'), 'state')
    assert.equal(source.sh('cat data/a*.rollcall-moved-ID'), 'state')
  })

  it('moves the content of a mount point', async () => {
    target.sh('mkdir -p data/db')
    source.sh('chmod 710 data/db')
    await move('/data/db', true)
    assert.equal(target.sh('stat -c %a data/db; ls -A data/db'), '710\nempty\nlock\nrows')
    assert.equal(source.sh('ls -A data/db; cat data/db/.rollcall-moved-ID/rows'), '.rollcall-moved-ID\nrow')
  })

  it('sends the data directly if the hosts can connect, and only with the right key', async () => {
    const port = await target.disk.call('listen', '127.0.0.1', '01'.repeat(32))
    assert.equal(await source.disk.call('connect', '127.0.0.1', port, '02'.repeat(32)), false)
    assert.equal(await source.disk.linkTo(target.disk, '192.0.2.1'), false)
    assert.equal(await source.disk.linkTo(target.disk, '127.0.0.1'), true)
    const before = source.listing('data/db')
    let relayed = ''
    target.onChunk = (chunk) => (relayed += chunk)
    await move()
    assert.equal(target.listing('data/db'), before)
    assert.doesNotMatch(relayed, /ustar/)
  })

  it('rejects a copy that was damaged on its way', async () => {
    const item = await reserve()
    target.onChunk = (chunk) => chunk.includes('row\n') && chunk.write('R', chunk.indexOf('row\n'))
    await assert.rejects(copy(item), /checksum/)
    assert.equal(target.sh('ls -A data'), 'db')
  })

  it('rejects a copy whose original has changed', async () => {
    source.sh('head -c 8M /dev/urandom >data/db/large')
    const item = await reserve()
    const change = () => fs.appendFileSync(`${source.root}/data/db/large`, 'more')
    await assert.rejects(copy(item, change), /changed/)
    await target.ended
    assert.equal(await target.disk.call('publish', [item]), false)
  })

  it('leaves nothing on the target after it is discarded', async () => {
    const item = await reserve()
    await copy(item)
    for (const _ of [1, 2]) assert.equal(await target.disk.call('discard', item), true)
    assert.equal(target.sh('ls -A'), '')
  })

  it('neither replaces nor removes what another program has put on the target', async () => {
    const item = await reserve()
    await copy(item)
    target.sh('cd data/db; mkdir a z; : >b; : >y; echo precious >m')
    const before = target.listing('data/db')
    await assert.rejects(target.disk.call('publish', [item]), /no longer empty/)
    assert.equal(await target.disk.call('discard', item), false)
    assert.equal(target.listing('data/db'), before)
  })

  it('keeps the old copy if the original path has been filled again', async () => {
    const item = await reserve()
    await source.disk.call('setAside', item)
    source.sh('mkdir data/db; echo new >data/db/rows')
    assert.equal(await source.disk.call('setAside', item), false)
    assert.equal(source.sh('cat data/db/rows data/db.*/rows'), 'new\nrow')
  })
})
