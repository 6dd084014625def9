/** `CHANGES=1000` sets the number of changes. */
import assert from 'node:assert/strict'
import { Cluster, until } from './cluster.ts'
import { DnsChanges } from './dns-changes.ts'

const times = Number(process.env.CHANGES ?? 30)

describe('DNS under load while health changes', () => {
  const cluster = new Cluster(1)
  const host = cluster.host(1)
  const changes = new DnsChanges(host)
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader().catch(() => '')) !== '')
    await changes.register()
  })
  after(async () => {
    changes.close()
    await cluster.end()
  })

  it('has no answer older than what HTTP has shown', async () => {
    for (let socket = 0; socket < 1; socket++) changes.ask(4)
    for (let done = 0; done < times; done++) await changes.change()
    if (process.env.CHANGES !== undefined) console.log(`      ${times} changes, ${changes.answers} answers`)
    assert.deepEqual(changes.stale, [])
    assert.ok(changes.answers > times * 10, `only ${changes.answers} answers`)
  })
})
