/** Which old data `prune` calls redundant, on doubles. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { changeId, oldCopyPath } from 'rollcall-core/model/moves/move-paths'
import { matchSnapshot } from '../../test/snapshot.ts'
import { describeItems, type Item, questionAbout } from '../deploy/src/cli/commands/prune-list.ts'
import { UnitBench } from './unit-bench.ts'

describe('old data in a prune', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = undefined
  })
  afterEach(() => bench.close())

  /** `HOST redundant` or `HOST only` for each old volume and path. */
  async function copies(): Promise<string[]> {
    const rows = (await bench.expect('prune --dry-run shop')).matchAll(/old \w+ +(host\d) .*(redundant|only)/g)
    return [...rows].map(([, host, copy]) => `${host} ${copy}`).sort()
  }
  async function deployAndMove(volumes = ['rows:/rows']): Promise<void> {
    await bench.apply({ db: { volumes, backup: '1h' } })
    bench.write('host1', 'row')
    await bench.expect('backup now shop')
    await bench.expect('move --yes shop db host2')
  }

  it('is redundant after moves, also while the project is down', async () => {
    await deployAndMove(['rows:/rows', './data:/data', '/log'])
    await bench.expect('move --yes shop db host3')
    await bench.expect('compose down')
    assert.deepEqual(await copies(), [...Array(3).fill('host1 redundant'), ...Array(3).fill('host2 redundant')])
  })

  it('may be the only copy after a restore, which also ends the redundancy of earlier copies', async () => {
    await deployAndMove()
    await bench.expect('restore --yes shop')
    assert.deepEqual(await copies(), ['host1 only', 'host2 only'])
    await bench.expect('move --yes shop db host3')
    assert.deepEqual(await copies(), ['host1 only', 'host2 only', 'host2 redundant'])
    await bench.expect('prune --yes --redundant')
    assert.deepEqual(await copies(), ['host1 only', 'host2 only'])
  })

  const losses: Record<string, () => unknown> = {
    'is removed and deployed again': async () => {
      await bench.expect('compose down --volumes')
      await bench.apply({ db: { ...bench.file.db, host: 'host2' } })
      bench.write('host2', 'other')
    },
    'is emptied': () => fs.rmSync(bench.pathOf('db', '/rows/file')),
    'is lost with its host': () => {
      bench.cutPower('host2')
      return bench.expect('abandon --yes host2')
    },
  }
  for (const [title, lose] of Object.entries(losses))
    it(`may be the only copy if its successor ${title}`, async () => {
      await deployAndMove()
      await lose()
      assert.deepEqual(await copies(), ['host1 only'])
    })

  it('may be the only copy if another program has started the old container during the move', async () => {
    await bench.apply({ db: { volumes: ['rows:/rows'] } })
    bench.write('host1', 'row')
    const old = bench.containerOn('host1')!
    bench.intercept(() => {
      if (bench.log.at(-1)?.startsWith('Switching') && old.starts === 1) bench.engineOf('host1').start(old)
      return undefined
    })
    await bench.expect('move --yes shop db host2')
    assert.deepEqual(await copies(), ['host1 only'])
  })

  it('may be the only copy if it has been set aside again since the move', async () => {
    await deployAndMove(['/srv/rows:/rows'])
    const [oldCopy = ''] = fs.globSync(`${bench.rootOf('host1')}/srv/rows.*`)
    fs.renameSync(
      oldCopy,
      oldCopyPath(`${bench.rootOf('host1')}/srv/rows`, false, changeId('shop', bench.time + 120_000), undefined),
    )
    assert.deepEqual(await copies(), ['host1 only'])
  })

  it('stays if its successor vanishes during the question', async () => {
    await deployAndMove()
    let checks = 0
    bench.intercept((request) => {
      if (request === 'HELPER identifyPlaces' && ++checks === 2) fs.rmSync(bench.pathOf('db', '/rows/file'))
      return undefined
    })
    await bench.expect('prune --yes --redundant')
    assert.deepEqual(await copies(), ['host1 only'])
  })

  describe('of a unit', () => {
    beforeEach(async () => {
      bench.settings = { failover: true, 'takeover-after': '20s', backup: '2m' }
      await bench.protect()
    })

    it('is redundant after a handover', async () => {
      await bench.during(bench.expect('failover --yes shop'))
      await bench.pass(3)
      assert.deepEqual(await copies(), ['host1 redundant', 'host1 redundant'])
    })

    it('may be the only copy after a takeover, and its backups go with the data', async () => {
      bench.cutPower('host1')
      await bench.during(bench.expect('failover --yes shop'))
      await bench.boot('host1')
      await bench.pass(10)
      assert.deepEqual(await copies(), ['host1 only', 'host1 only'])
      await bench.expect('backup now shop')
      await bench.expect('compose down --volumes')
      await bench.expect('prune --yes --allow-data-loss')
      const repositories = bench.engines.map(({ name }) => bench.contextOf(name).files.repositories)
      assert.deepEqual(fs.globSync(repositories.map((each) => `${each}/*`)), [])
    })
  })

  it('is described in the list, the totals and the question', () => {
    const item = { projects: ['shop'], host: 'host1', size: 2e6, id: '', isRedundant: false }
    const redundant: Item = {
      ...item,
      kind: 'volume',
      name: 'shop_rows.rollcall-moved-shop-20300102T030405',
      isRedundant: true,
    }
    const items: Item[] = [
      redundant,
      { ...item, kind: 'path', name: '/srv/mail.rollcall-moved-shop-20300203T040506' },
      { ...item, kind: 'repository', name: '/var/lib/rollcall-backups/shop.db' },
      { ...item, kind: 'image', name: 'app:1' },
    ]
    matchSnapshot([describeItems(items), questionAbout(items), questionAbout([redundant])].join('\n'))
  })
})
