/** Two servers and a witness of the previous release get today's build, one at a time. */
import assert from 'node:assert/strict'
import { witnessKey, witnessMark } from '../../registry/src/api/witnesses.ts'
import { Cluster, type Host, until } from '../../registry/test/processes/cluster.ts'
import { previousAgent } from './program.ts'

describe('a witness of the previous release', () => {
  const cluster = new Cluster(3)
  const [one, two, witness] = cluster.hosts as [Host, Host, Host]
  const key = witnessKey(witness.name)
  after(() => cluster.end())

  function start(host: Host): void {
    const role = host === witness ? ['-witness'] : []
    host.start('-server', '-bootstrap-expect=3', `-retry-join=${one.address}`, ...role)
  }

  async function assertRecognized(): Promise<void> {
    await until('a server leads', async () => (await cluster.settled()) !== witness)
    await until('all vote', async () => (await one.json<string[]>('/v1/status/peers')).length === 3)
    await until('the witness has its key', async () => (await one.get(key, '&consistent')) === witnessMark)
  }

  it("keeps its role and its vote beside today's servers, and with today's build", async () => {
    for (const host of cluster.hosts) {
      host.bundle = previousAgent()
      start(host)
    }
    await assertRecognized()
    await one.put('kept', 'x')
    for (const host of cluster.hosts) {
      await host.process?.signal('SIGTERM')
      // The leader writes the key anew only if it recognizes the witness.
      await until('the key is deleted', () => (host === one ? two : one).http('DELETE', `/v1/kv/${key}`))
      host.bundle = undefined
      start(host)
      await assertRecognized()
    }
    await one.process?.killNow()
    await until('the witness gives the other server a quorum', () => two.put('later', 'y'))
    assert.equal(await two.get('kept'), 'x')
  })
})
