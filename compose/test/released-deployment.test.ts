/** Today's plugin reads all that each release has stored about the project of `test/released/record-deployment.ts`. */

import assert from 'node:assert/strict'
import { historyPrefix, parseDeployment } from 'registry/deployments'
import type { Host } from 'rollcall-core/engine/hosts'
import { hidePermit } from 'rollcall-core/model/failover/failover-plan'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { composeIdentity, mountsInLabels, pathsLabel } from 'rollcall-core/model/labels'
import { notesIn } from 'rollcall-core/model/service-notes'
import { jsonLabel } from 'rollcall-core/model/stored-json'
import { lost } from '../../test/released/differences.ts'
import type { RecordedDeployment } from '../../test/released/recorded-deployment.ts'
import { restoreFiles } from '../../test/released/recorded-files.ts'
import { recorded, releases } from '../../test/released/releases.ts'
import { readSettings } from '../deploy/src/cli/access/settings.ts'
import { copyRequest } from '../deploy/src/operations/relocation/copy-request.ts'
import type { Original } from '../deploy/src/operations/relocation/original.ts'
import { NetworkRegistry } from '../deploy/src/resources/networks/network-registry.ts'
import { entryOf, networksOf, partOf } from '../deploy/src/resources/networks/parts.ts'
import { Records } from '../deploy/src/store/records.ts'
import { AgentDouble } from './agent-double.ts'
import { put, read, removeSites, Site } from './file-site.ts'

for (const { commit } of releases) {
  const deployment = recorded(commit, 'deployment') as RecordedDeployment | undefined
  if (deployment === undefined) continue
  const { keys, settings, checkout } = deployment
  const hosts = Object.entries(deployment.hosts)

  describe(`the recorded deployment of ${commit}`, () => {
    const registry = new AgentDouble().client
    before(async () => {
      for (const [key, text] of Object.entries(keys)) await registry.kv.put(key, text)
    })
    afterEach(removeSites)

    it('has records that locate the moved data', async () => {
      const records = new Records(registry)
      const project = await records.project('shop')
      const { format: _, ...stored } = JSON.parse(keys['rollcall/deploy/projects/shop'] ?? '')
      assert.deepEqual([...lost(stored, project, '')], [])
      assert.deepEqual(project.services.db?.paths, { 'project:data': ['host3'] })
      const volumes = await records.volumes('consistent')
      assert.deepEqual(volumes.get('shop_rows')?.hosts, { host3: 'created' })
    })

    it('has a history', () => {
      const history = Object.entries(keys).filter(([key]) => key.startsWith(historyPrefix))
      const actions = history.map(([, text]) => parseDeployment('shop', text)?.Action)
      assert.deepEqual(actions, ['deployment', 'deployment', 'move'])
    })

    it('has one network, whose parts agree with the table of subnets', async () => {
      const table = await new NetworkRegistry(registry).table()
      const parts = hosts.flatMap(([name, { networks }]) => networks.map((each) => partOf({ name } as Host, each)))
      const entries = networksOf(parts, table).map(entryOf)
      assert.equal(entries.length, 1)
      assert.deepEqual(
        entries.map((entry) => ({ ...entry, hosts: entry.hosts.filter(Boolean) })),
        table,
      )
    })

    it('has containers whose labels lead to their mounts, and that can be copied', () => {
      const containers = structuredClone(hosts.flatMap(([, host]) => host.containers))
      assert.equal(containers.length, 4)
      for (const { summary } of containers) hidePermit(summary)
      for (const {
        summary: { Labels, Mounts },
        inspection,
      } of containers) {
        const place = { project: 'shop', adoptedDirectory: undefined }
        assert.deepEqual(
          mountsInLabels(Labels)
            .map((mount) => pathOnHost(place, mount))
            .sort(),
          Mounts?.flatMap(({ Type, Source }) => (Type === 'bind' ? Source : [])).sort(),
        )
        assert.deepEqual(
          jsonLabel(Labels, pathsLabel),
          composeIdentity(Labels)?.service === 'db' ? ['project:data'] : [],
        )
        assert.equal(notesIn(Labels)?.hasHooks, false)
        assert.deepEqual(
          copyRequest({ details: inspection } as Original).HostConfig?.Binds,
          inspection.HostConfig.Binds,
        )
      }
    })

    it('has settings', () => {
      const { local } = new Site({ 'rollcall/settings.json': settings })
      assert.deepEqual([...lost(JSON.parse(settings), readSettings({ DOCKER_CONFIG: local }), '')], [])
    })

    for (const [name, { files }] of hosts) {
      it(`has files on ${name} that up updates, and of which down keeps exactly the data`, async () => {
        const site = new Site({})
        restoreFiles(site.local, checkout)
        restoreFiles(
          site.base,
          files.map((file) => ({ ...file, path: file.path.replace(/^shop/, 'project') })),
        )
        const data = Object.fromEntries(Object.entries(read(site.host)).filter(([path]) => path.startsWith('data')))
        const hasDatabase = name === 'host3'
        put(site.local, { 'site/index.html': 'new page', 'password.txt': 'new password' })
        assert.deepEqual(await site.up('site:ro', ...(hasDatabase ? ['data', 'password.txt:ro'] : [])), [])
        site.assertHost({
          ...data,
          'site/index.html': 'new page',
          ...(hasDatabase && { 'password.txt': 'new password' }),
        })
        await site.down()
        site.assertHost(data)
      })
    }
  })
}
