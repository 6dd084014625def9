import assert from 'node:assert/strict'
import type { ComposeProject, ComposeService } from 'rollcall-core/model/placement/compose-project'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { dataSettingsOf } from './data-settings.ts'

const directory = '/home/user/shop'
const volumes = {
  uploads: { name: 'shop_uploads' },
  cache: { name: 'shop_cache' },
  nas: { name: 'shop_nas', driver_opts: { type: 'nfs', device: ':/nas' } },
  cloud: { name: 'shop_cloud', driver: 'rclone' },
  disk: { name: 'shop_disk', driver_opts: { type: 'ext4', device: '/dev/sdb' } },
  bound: { name: 'shop_bound', driver_opts: { type: 'none', o: 'bind', device: '/srv/bound/' } },
  outside: { name: 'library', external: true },
}

/** @param mounts in Compose's short syntax */
function service(mounts: string[], keys: ComposeService = {}): ComposeService {
  const entries = mounts.map((text) => {
    const [source = '', target, option] = text.split(':')
    if (target === undefined) return { type: 'volume', target: source }
    return { type: /^[./]/.test(source) ? 'bind' : 'volume', source, target, read_only: option === 'ro' }
  })
  return { image: 'app', volumes: entries, ...keys }
}

const read = (data: unknown, web: ComposeService, keys: Partial<ComposeProject> = {}) =>
  dataSettingsOf({ name: 'shop', services: { web }, volumes, 'x-rollcall': { data }, ...keys }, directory)

function modesOf(data: unknown, mounts: string[], keys?: Partial<ComposeProject>): unknown {
  const { modes, faults } = read(data, service(mounts), keys)
  assert.deepEqual(faults, [])
  return modes
}

const faultsOf = (data: unknown, mounts: string[], keys?: Partial<ComposeProject>): string[] =>
  read(data, service(mounts), keys).faults

describe('x-rollcall.data', () => {
  it('names a volume as the file or Docker does', () => {
    for (const key of ['uploads', 'shop_uploads'])
      assert.deepEqual(modesOf({ [key]: 'write-once' }, ['uploads:/u']), { 'volume:shop_uploads': 'write-once' })
    for (const key of ['outside', 'library'])
      assert.deepEqual(modesOf({ [key]: 'shared' }, ['outside:/u']), { 'volume:library': 'shared' })
  })

  it('names a path in any spelling', () => {
    for (const key of ['./tmp', 'tmp/', 'tmp', './tmp/', '../shop/tmp', `${directory}//tmp/`])
      assert.deepEqual(modesOf({ [key]: 'disposable' }, ['./tmp:/t']), { 'project:tmp': 'disposable' })
    assert.deepEqual(modesOf({ '../x': 'disposable' }, ['../x:/t']), { 'path:/home/user/x': 'disposable' })
    assert.deepEqual(modesOf({ '/mnt/media': 'shared' }, ['/mnt/media/:/m:ro']), { 'path:/mnt/media': 'shared' })
  })

  it('tells a volume from a directory of the same name', () => {
    assert.deepEqual(modesOf({ cache: 'disposable', 'cache/': 'write-once' }, ['./cache:/a', 'cache:/b']), {
      'volume:shop_cache': 'disposable',
      'project:cache': 'write-once',
    })
  })

  it('uses the expanded keys, and takes an empty one for no path', () => {
    const expandedDataKeys = { $LIBRARY: './library', $UNSET: '' }
    const modes = modesOf({ $LIBRARY: 'write-once' }, ['./library:/l'], { expandedDataKeys })
    assert.deepEqual(modes, { 'project:library': 'write-once' })
    assertMentions(faultsOf({ $UNSET: 'disposable' }, ['.:/app'], { expandedDataKeys }), '"$UNSET" ("")')
  })

  it('accepts other spellings of a mode, and an empty mapping', () => {
    for (const value of ['Write_Once', 'writeOnce', ' WRITE ONCE '])
      assert.deepEqual(modesOf({ uploads: value }, ['uploads:/u']), { 'volume:shop_uploads': 'write-once' })
    for (const data of [undefined, null, {}]) assert.equal(modesOf(data, ['uploads:/u']), undefined)
  })

  it('gives a bind volume and its device one mode, by either key', () => {
    for (const key of ['bound', '/srv/bound'])
      assert.deepEqual(modesOf({ [key]: 'shared' }, ['bound:/b']), {
        'volume:shop_bound': 'shared',
        'path:/srv/bound': 'shared',
      })
  })

  it('passes a mode on to the read-only mounts inside', () => {
    assert.deepEqual(modesOf({ './data': 'write-once' }, ['./data:/d', './data/public:/p:ro', './database:/x']), {
      'project:data': 'write-once',
      'project:data/public': 'write-once',
    })
  })

  it('ignores a system path around a mount, unless that path is a share', () => {
    const mounts = ['/:/host:ro', '/mnt:/all', '/mnt/cache:/c']
    assert.deepEqual(modesOf({ '/mnt/cache': 'disposable' }, mounts), { 'path:/mnt/cache': 'disposable' })
    assert.deepEqual(modesOf({ '/mnt': 'shared' }, ['/mnt:/all']), { 'path:/mnt': 'shared' })
  })

  it('accepts an unknown key while Compose cannot read the inactive profiles', () => {
    assert.equal(modesOf({ reports: 'disposable' }, ['uploads:/u'], { lacksProfiles: true }), undefined)
  })

  it('treats the names of built-in properties like any other', () => {
    const data = JSON.parse('{"__proto__": "disposable", "constructor": "disposable"}')
    assert.equal(faultsOf(data, ['uploads:/u']).length, 2)
    assert.deepEqual(modesOf(data, ['./__proto__:/a', './constructor:/b']), {
      'project:__proto__': 'disposable',
      'project:constructor': 'disposable',
    })
  })

  it('refuses a key that names no mount', () => {
    const mounts = ['uploads:/var/uploads', './cache:/cache', './conf:/conf:ro', '/scratch']
    const secrets = { token: { file: `${directory}/token.txt` } }
    const keys = [
      'uplods',
      'Cache',
      'photos',
      '/var/uploads/',
      '/scratch',
      'web',
      './cache/small',
      'token',
      'token.txt',
    ]
    matchSnapshot([
      ...keys.flatMap((key) => faultsOf({ [key]: 'disposable' }, mounts, { secrets })),
      ...faultsOf({ uploads: 'disposable' }, []),
    ])
  })

  it('refuses other values and shapes', () => {
    const values = ['disposible', 'cache', null, true, ['shared']].map((value) => ({ uploads: value }))
    const twice = { uploads: 'write-once', shop_uploads: 'disposable' }
    matchSnapshot([...values, twice, ['uploads'], 'uploads'].flatMap((data) => faultsOf(data, ['uploads:/u'])))
  })

  it('refuses a mode that does not fit the mount', () => {
    const cases = [
      ['uploads', 'shared'],
      ['nas', 'write-once'],
      ['cloud', 'disposable'],
      ['disk', 'shared'],
      ['/var/run/docker.sock', 'shared'],
      ['/var/log', 'disposable'],
    ] as const
    matchSnapshot([
      ...cases.flatMap(([key, mode]) => faultsOf({ [key]: mode }, [`${key}:/target`])),
      ...faultsOf({ './conf': 'write-once' }, ['./conf:/conf:ro']),
    ])
  })

  it('refuses overlapping mounts with different modes', () => {
    const mounts = ['./data:/data', './data/my $cache:/cache']
    matchSnapshot([
      ...faultsOf({ './data': 'write-once' }, mounts),
      ...faultsOf({ './data': 'disposable' }, mounts),
      ...faultsOf({ './data/my $cache': 'disposable' }, mounts),
      ...faultsOf({ './data': 'write-once', './data/my $cache': 'disposable' }, mounts),
      ...faultsOf({ './data': 'write-once' }, ['./data:/data', './data/db:/var/lib/mysql']),
      ...faultsOf({ bound: 'disposable' }, ['bound:/b', '/srv/bound/inner:/i']),
    ])
  })

  it('refuses a disposable directory that contains a secret', () => {
    const web = service(['./run:/run/app'], { secrets: [{ source: 'token' }] })
    matchSnapshot(read({ './run': 'disposable' }, web, { secrets: { token: { file: './run/token' } } }).faults)
  })

  describe('with a database', () => {
    const faultsAt = (target: string, keys: ComposeService, mode = 'shared'): string[] =>
      read({ '/mnt/db': mode }, service([`/mnt/db:${target}`], keys)).faults

    it('allows only disposable', () => {
      matchSnapshot(['shared', 'write-once'].flatMap((mode) => faultsAt('/data', { image: 'redis:7' }, mode)))
      assert.deepEqual(faultsAt('/data', { image: 'redis:7' }, 'disposable'), [])
    })

    it('recognizes the data by the path, the image, a variable or an option', () => {
      const cases: [target: string, ComposeService][] = [
        ['/var/lib/postgresql/data/', { image: 'ghcr.io/immich-app/postgres:14-vectorchord0.4.3@sha256:0a' }],
        ['/var/lib/postgresql', { image: 'own-image' }],
        ['/var/lib', { image: 'pgvector/pgvector:pg17' }],
        ['/home/postgres/pgdata/data', { image: 'timescale/timescaledb-ha' }],
        ['/store', { image: 'own-image', environment: { PGDATA: '/store/17' } }],
        ['/config', { image: 'lscr.io/linuxserver/mariadb' }],
        ['/store', { image: 'mysql:8', command: ['--datadir=/store'] }],
        ['/data/db', { image: 'mongo' }],
        ['/data', { image: 'registry.example:5000/valkey/valkey:8@sha256:0a' }],
        ['/store', { image: 'quay.io/coreos/etcd', command: ['sh', '-c', 'etcd --data-dir /store'] }],
        ['/usr/share/elasticsearch/data', { image: 'elasticsearch:8' }],
      ]
      for (const [target, keys] of cases) assert.equal(faultsAt(target, keys).length, 1, `${keys.image} ${target}`)
    })

    it('takes neither dumps nor the paths of other programs for the data', () => {
      const cases: [target: string, ComposeService][] = [
        ['/backups', { image: 'postgres' }],
        ['/var/lib/postgresql/backups', { image: 'postgres' }],
        ['/docker-entrypoint-initdb.d', { image: 'postgres' }],
        ['/var/lib/mysql-files', { image: 'mysql' }],
        ['/data', { image: 'redis/redisinsight' }],
        ['/data', { image: 'ghcr.io/immich-app/immich-server', environment: { PGDATA: null } }],
      ]
      for (const [target, keys] of cases) assert.deepEqual(faultsAt(target, keys), [])
      const mongo = service(['/mnt/dumps:/data', 'uploads:/data/db', 'cache:/data/configdb'], { image: 'mongo' })
      assert.deepEqual(read({ '/mnt/dumps': 'shared' }, mongo).faults, [])
    })
  })
})
