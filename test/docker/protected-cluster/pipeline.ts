/** A backup, an upgrade and a restore of the project of `plugin.ts`, and longer series of deployments. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { Ledger } from '../deploy/ledger.ts'
import { ProxiedSite } from '../deploy/proxied-site.ts'
import { sequenceTests } from '../deploy/sequences.ts'
import { uninterruptedTests } from '../deploy/uninterrupted.ts'
import { untilOwnership } from '../failover/worker.ts'
import { until } from '../hosts.ts'
import { changeImages, runningImages, wantedImages } from '../nat/new-images.ts'
import { hosts, runScript } from './cluster.ts'
import { uiPage, withDeployToken } from './laptop-commands.ts'
import { deploymentTests, pipelineProject, removalTests } from './plugin.ts'

export function pipelineTests(): void {
  const ledger = pipelineProject()
  deploymentTests(ledger)
  backupTests(ledger)
  removalTests(ledger)
  describe('a random sequence of commands', () => sequenceTests(ledger.cluster, [6]))
  describe('one replica behind nginx', () => {
    before(() => void ProxiedSite.importNginx(ledger.cluster))
    uninterruptedTests(ledger.cluster, { replicas: 1, updates: 10 })
  })
}

function backupTests(ledger: Ledger): void {
  const { cluster } = ledger
  let backedUpAt: string

  it('backs the database up to its standby', async () => {
    const labels = { 'rollcall.failover': 'exclusive', 'rollcall.backup': '1h', 'rollcall.max-data-loss': '2h' }
    ledger.write('compose.override.yml', { services: { db: { labels } } })
    await ledger.compose('up -d --wait')
    const output = await cluster.type('docker rollcall backup now pipeline')
    backedUpAt = /Backed up db to host2 at (\S+Z)/.exec(output)?.[1] ?? assert.fail(output)
    await untilOwnership(cluster, 'pipeline/db', { standby: 'host2', isArmed: true })
  })

  it('shows the project to the deploy token in status, ui and completion', async () => {
    await until('the standby and the backup in the status', async () => {
      const { output } = await cluster.start(`${withDeployToken} docker rollcall status pipeline`).result
      assertMentions(output, /^db +host1 +1 of 1 +host2$/m, /db: .* ago,/)
      return true
    })
    assertMentions(await uiPage(cluster, 'projects/pipeline'), 'pipeline-db-1', 'docker rollcall for ann@laptop')
    // Docker 20.10 does not complete plugins.
    if (hosts.engineRelease() < 28) return
    assert.equal(await cluster.type(`${withDeployToken} docker __complete rollcall move pipeline d`), 'db\n:4')
  })

  it("keeps the project's containers while a host is upgraded", async () => {
    const before = ledger.containers()
    hosts.type('host1', changeImages('registry', 'network'))
    runScript('host1', 'upgrade.sh --no-build')
    assert.equal(hosts.type('host1', runningImages), hosts.type('host1', wantedImages))
    await ledger.compose('up -d --wait')
    assert.deepEqual(ledger.containers(), before)
    ledger.assertRows()
  })

  it('restores the database on another host', async () => {
    const imageOf = (name: string) => hosts.type('host1', `docker inspect -f {{.Image}} ${name}`)
    assert.equal(imageOf('rollcall-recovery'), imageOf('rollcall-network-1'))
    hosts.type('host1', 'docker exec pipeline-db-1 redis-cli flushall')
    await cluster.type(`docker rollcall restore --yes pipeline db --host host2 --at ${backedUpAt}`)
    assert.equal(ledger.layout().db, 'host2')
    ledger.assertRows()
  })
}
