/** Backups that a server makes by itself. */

import assert from 'node:assert/strict'
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { Cluster, type Host, run, until } from './cluster.ts'

describe('backups by themselves', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const http = `-http-addr=${host.address}:8500`
  const folder = join(host.dataDir, 'backups')
  const file = join(cluster.folder, 'backup.json')
  const configure = (backup: object) => writeFileSync(file, JSON.stringify({ backup }))
  const status = () => host.json<ClusterStatusShape>('/v1/rollcall/status')

  before(async () => {
    configure({ interval: '24h' })
    host.words = ['-server', '-bootstrap', '-rpc-port=-1', '-dns-port=-1', `-config-file=${file}`]
    host.start()
    await until('a leader', async () => (await host.leader()) !== '')
  })
  after(() => cluster.end())

  it('begin with the agent, and can be restored', async () => {
    await until('a backup', () => existsSync(folder) && readdirSync(folder).some((name) => name.endsWith('.snap')))
    await host.put('later', 'value')
    const [name = ''] = readdirSync(folder)
    assert.match(name, /^rollcall-dc1-host1-\d{8}T\d{6}Z-[0-9a-f]{8}\.snap$/)
    const { Backup } = await until('its time', async () => {
      const found = await status()
      return found.Backup?.Last ? found : undefined
    })
    assert.equal(Backup?.Interval, 86_400)
    assert.ok((Backup?.Age ?? Number.NaN) < 600)
    const restored = await run(['snapshot', 'restore', http, join(folder, name)])
    assert.deepEqual(restored, { code: 0, output: 'Restored snapshot\n' })
    assert.equal(await host.get('later'), undefined)
  })

  it('say in the status why they fail, and go on after a reload', async () => {
    await host.process?.signal('SIGTERM')
    rmSync(folder, { recursive: true })
    writeFileSync(folder, 'in the way')
    host.start()
    const failed = await until('the reason', async () => {
      const found = await status().catch(() => undefined)
      return found?.Backup?.Error ? found : undefined
    })
    assert.match(failed.Backup?.Error ?? '', /ENOTDIR/)
    assertMentions(JSON.stringify(failed.Problems.find(({ ID }) => ID === 'backup')), 'host1', 'ENOTDIR')
    const elsewhere = join(cluster.folder, 'elsewhere')
    configure({ interval: '24h', folder: elsewhere })
    assert.equal((await run(['reload', http])).code, 0)
    await until('a backup', async () => (await status()).Backup?.Last !== '')
    assert.equal(readdirSync(elsewhere).length, 1)
    assert.equal((await status()).Backup?.Error, '')
  })
})
