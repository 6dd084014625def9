/** Projects that plain Compose has started, and that the plugin takes over with their data. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { type HostName, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Ledger } from './ledger.ts'

/** The hosts must list this project in `--projects`. */
export const splitProject = 'split_by-hand'

export function adoptionTests(cluster: DeployCluster): void {
  const plainCompose = (ledger: Ledger, host: HostName, words: string) =>
    cluster.network.type(host, `cd ${ledger.directory} && docker compose ${words}`)

  /** The project stays where it is, and can use other hosts after `down` has removed its local network. */
  async function adopt(ledger: Ledger, layout: { db: HostName; web: HostName }): Promise<void> {
    const volumes = ledger.resources('volume')
    for (const variables of ['', 'VERSION=2']) {
      await ledger.compose('up -d --wait', variables)
      assert.deepEqual(ledger.layout(), layout)
      ledger.assertRows()
      ledger.addRow()
    }
    await ledger.compose('down')
    ledger.place({ web: 'host3' })
    await ledger.compose('up -d --wait')
    assert.deepEqual(ledger.layout(), { ...layout, web: 'host3' })
    ledger.assertRows()
    assert.deepEqual(ledger.resources('volume'), volumes)
    await ledger.compose('down --volumes')
  }

  for (const [name, host, source] of [
    ['old-volume', 'host2', 'rows'],
    ['old-directory', 'host2', './rows'],
    ['old-in-place', 'host1', './rows'],
  ] as const)
    it(`adopts a project of ${host} with its data in ${source}`, async () => {
      const ledger = new Ledger(cluster, name).define({ source }).define({ source, host })
      await plainCompose(ledger, host, 'up -d --wait')
      ledger.addRow()
      ledger.place({ web: 'host3' })
      assertMentions(await ledger.refused('up -d'), `${name}_default`, 'docker rollcall compose down')
      ledger.place({})
      await adopt(ledger, { db: host, web: host })
    })

  for (const source of ['rows', './rows'])
    it(`finds the data in ${source} of a project that plain Compose has taken down`, async () => {
      const ledger = new Ledger(cluster, `old-down-${source.length}`)
        .define({ source })
        .define({ source, host: 'host2' })
      await plainCompose(ledger, 'host2', 'up -d --wait')
      ledger.addRow()
      await plainCompose(ledger, 'host2', 'down')
      await ledger.compose('up -d --wait')
      ledger.assertRows()
      await ledger.compose('down --volumes')
    })

  it('adopts a project that was split by hand, although Compose has left an empty volume on the other host', async () => {
    const ledger = new Ledger(cluster, splitProject).define().define({ host: 'host2' })
    await plainCompose(ledger, 'host2', 'up -d --wait --no-deps db')
    await plainCompose(ledger, 'host1', 'up -d --no-deps web')
    cluster.hosts.type(
      'host1',
      `docker volume create --label com.docker.compose.project=${splitProject} --label com.docker.compose.volume=rows ${splitProject}_rows`,
    )
    await until('web reaches db', () =>
      cluster.hosts.type('host1', `docker exec ${splitProject}-web-1 timeout 5 redis-cli -h db ping`),
    )
    ledger.addRow()
    await adopt(ledger, { db: 'host2', web: 'host1' })
  })
}
