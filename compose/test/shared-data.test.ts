/** What `up` says about network mounts, and where services with shared data run. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { put } from './file-site.ts'
import type { ProjectFile } from './project-file.ts'
import { media, nfsOptions, ShareBench } from './share-bench.ts'

const player: ProjectFile = { player: { volumes: [`${media}:/media`] } }
const cinema: ProjectFile = { cinema: { volumes: ['films:/films'] } }

describe('network mounts', function () {
  this.timeout(90_000)
  let bench: ShareBench
  beforeEach(() => {
    bench = new ShareBench()
    bench.mountEverywhere()
  })
  afterEach(() => bench.close())

  const messageWith = (text: string): string =>
    bench.log.find((line) => line.includes(text)) ?? assert.fail(bench.log.join('\n'))

  describe('without a mark', () => {
    it('cause a warning without failover', async () => {
      bench.settings = undefined
      await bench.apply(player)
      matchSnapshot(messageWith(media))
    })

    it('cause a warning for a volume of a network type', async () => {
      bench.settings = undefined
      await bench.apply(cinema)
      matchSnapshot(messageWith('films: shared'))
    })

    it('are refused before any change when failover begins', async () => {
      bench.settings = undefined
      await bench.apply(player)
      const before = bench.containerIds
      bench.settings = { failover: true }
      await bench.apply(player, 1)
      matchSnapshot(messageWith(media))
      assert.deepEqual(bench.containerIds, before)
    })

    it('are not offered as shared if they hold a database', async () => {
      for (const source of [media, 'films']) {
        const output = await bench.apply({ db: { volumes: [`${source}:/var/lib/postgresql/data`] } }, 1)
        assertMentions(output, 'PostgreSQL', "host's disk")
        assert.doesNotMatch(output, /: shared/)
      }
    })

    it('are refused for a service with the label', async () => {
      bench.settings = undefined
      const labels = { 'rollcall.failover': 'exclusive', 'rollcall.backup': '5m', 'rollcall.max-data-loss': '15m' }
      assertMentions(await bench.apply({ player: { ...player.player, labels } }, 1), `${media}: shared`)
      assert.deepEqual(bench.containerIds, [])
    })

    it('cause only a warning if failover has been on', async () => {
      for (const { name } of bench.engines) bench.unmount(name)
      await bench.apply(player)
      bench.mountEverywhere()
      assertMentions(await bench.apply({ player: { ...player.player, image: 'app:2' } }), 'Warning', `${media}: shared`)
      assert.equal(bench.stateOf('player'), 'app:2 running')
    })

    it('do not keep a one-off container from running', async () => {
      bench.file = player
      await bench.expect('compose run --rm player')
    })

    it('are refused as a volume, also if it is only read', async () => {
      await bench.apply({ cinema: { volumes: ['films:/films:ro'] } }, 1)
      matchSnapshot(messageWith('films: shared'))
    })

    it('are found behind a volume with the option bind', async () => {
      bench.volumeKeys = { films: { driver_opts: { type: 'none', o: 'bind', device: media } } }
      assertMentions(await bench.apply(cinema, 1), 'films: shared')
    })

    it('are found among the paths of the project', async () => {
      bench.mountEverywhere({ point: '/var/lib/rollcall-projects/shop/files/photos' })
      assertMentions(await bench.apply({ app: { volumes: ['./photos:/photos'] } }, 1), './photos: shared')
    })

    it('are found inside a mounted directory', async () => {
      bench.mount('host1', { point: '/srv/app/photos' })
      await bench.apply({ app: { volumes: ['/srv/app:/app'] } }, 1)
      matchSnapshot(messageWith('/srv/app/photos'))
    })

    it('keep a new service on the hosts that have the share', async () => {
      bench.settings = undefined
      bench.unmount('host1')
      await bench.apply(player)
      assert.equal(bench.find('player')?.host, 'host2')
    })

    it('that hold the directory of the project do not pass for its data', async () => {
      bench.settings = undefined
      bench.mountEverywhere({ point: bench.directory })
      await bench.apply({ app: { volumes: ['./photos:/photos'] } })
    })

    it('are not examined, because their server may hang', async () => {
      bench.settings = undefined
      // An examination would follow the link to a local directory.
      for (const { name } of bench.engines) fs.symlinkSync('..', `${bench.rootOf(name)}${media}/link`)
      assertMentions(await bench.apply({ player: { volumes: [`${media}/link:/media`] } }), `${media}/link: shared`)
    })
  })

  describe('that are marked as shared', () => {
    it('are refused if the path is local', async () => {
      bench.share(media)
      bench.unmount('host1')
      await bench.apply(player, 1)
      matchSnapshot(messageWith(media))
      assert.deepEqual(bench.containerIds, [])
    })

    it('are refused if the existing volume is local, whatever the Compose file says', async () => {
      bench.settings = { backup: '1h' }
      bench.volumeKeys = {}
      await bench.apply(cinema)
      bench.volumeKeys = { films: { driver_opts: nfsOptions } }
      bench.share('films')
      await bench.apply(cinema, 1)
      matchSnapshot(messageWith('as shared'))
    })

    it('cause a warning if the standby has another share, or if the spare host has none', async () => {
      bench.share(media)
      bench.mount('host2', { source: 'other.invalid:/media' })
      bench.unmount('host3')
      await bench.apply(player)
      matchSnapshot([messageWith('other.invalid'), messageWith('host3 has no')])
    })

    it('count as the same share if a host mounts the parent directory, or has an automount', async () => {
      bench.share(media)
      bench.mount('host2', { point: '/mnt', source: 'nas.invalid:/' })
      bench.mount('host3', { fileSystem: 'autofs', source: 'systemd-1' })
      assert.doesNotMatch(await bench.apply(player), /host[23].*(mount|share)/)
    })

    it('neither move nor recreate a running service', async () => {
      bench.settings = {}
      bench.unmount('host1')
      bench.unmount('host2')
      await bench.apply(player)
      const before = bench.containerIds
      bench.mountEverywhere()
      bench.share(media)
      await bench.apply(player)
      assert.deepEqual(bench.containerIds, before)
      await bench.apply({ player: { ...player.player, image: 'app:2' } })
      assert.equal(bench.find('player')?.host, 'host3')
    })

    it('let services use them on different hosts', async () => {
      bench.settings = {}
      bench.share(media, 'films')
      for (const { name } of bench.engines) put(bench.rootOf(name) + media, { film: 'content' })
      const volumes = [`${media}:/media`, 'films:/films']
      await bench.apply({ one: { volumes, host: 'host1' }, other: { volumes, host: 'host2' } })
      await bench.apply({ one: { volumes, host: 'host3' }, other: { volumes, host: 'host2' } })
      assert.equal(bench.find('one')?.host, 'host3')
      assert.deepEqual(bench.optionsOn('host3'), nfsOptions)
    })

    it('do not count as lost with an abandoned host', async () => {
      bench.settings = {}
      bench.share(media, 'films')
      const volumes = [`${media}:/media`, 'films:/films']
      await bench.apply({ player: { volumes, host: 'host2' } })
      bench.cutPower('host2')
      assert.doesNotMatch(await bench.expect('abandon --yes host2'), /shop_films|mnt\/media/)
      await bench.apply({ player: { volumes } })
      assert.deepEqual(bench.optionsOn('host1'), nfsOptions)
    })

    it('follow a drained service, but only to a host that has the share', async () => {
      bench.settings = {}
      bench.share(media, 'films')
      await bench.apply({ player: { volumes: [`${media}:/media`, 'films:/films'] } })
      await bench.expect('compose stop')
      bench.unmount('host2')
      await bench.expect('drain host1', 1)
      matchSnapshot(/project shop shares.*?again\./.exec(bench.log.join('\n'))?.[0])
      bench.mount('host2')
      await bench.expect('drain host1')
      assert.equal(bench.find('player')?.host, 'host2')
      assert.deepEqual(bench.optionsOn('host2'), nfsOptions)
    })
  })
})
