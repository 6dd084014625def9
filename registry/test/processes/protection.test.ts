/** A running open cluster becomes a protected one in steps, while clients go on. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { newestFormat } from '../../src/format-versions.ts'
import { Cluster, Process, run, until } from './cluster.ts'

describe('a cluster that is connected to another datacenter', () => {
  const cluster = new Cluster(2)
  after(() => cluster.end())

  it('is not protected by one word, and hears why', async () => {
    const [one, other] = [cluster.host(1), cluster.host(2)]
    one.start('-server', '-bootstrap')
    await one.process?.shows(/New leader elected/, 45_000)
    other.start('-server', '-bootstrap', '-datacenter=dc2', `-retry-join-wan=${one.address}`)
    await until('two datacenters', async () => (await one.json<string[]>('/v1/catalog/datacenters')).length === 2)
    const { code, output } = await run(['secure'], undefined, { CONSUL_HTTP_ADDR: `${one.address}:8500` })
    assert.equal(code, 1)
    assertMentions(output, 'dc2')
    matchSnapshot(output)
  })
})

describe('a cluster that protects itself', () => {
  let cluster: Cluster

  before(async () => {
    cluster = new Cluster(3)
    await cluster.begin()
  })

  after(() => cluster?.end())

  it('goes from open to protected without a failed request, by one word', async () => {
    const [one] = cluster.hosts
    assert.ok(one !== undefined)
    await until(
      'the newest level',
      async () => (await one.json<{ Level: number }>('/v1/rollcall/levels')).Level === newestFormat,
    )
    let writes = 0
    let isOver = false
    const failures: string[] = []
    const writing = (async () => {
      while (!isOver) {
        for (const host of cluster.hosts) {
          await host.put(`k/${writes++}`, 'v').catch((error: Error) => failures.push(error.message))
        }
      }
    })()
    const secure = (token = '', ...words: string[]) =>
      run(['secure', ...words], undefined, { CONSUL_HTTP_ADDR: `${one.address}:8500`, CONSUL_HTTP_TOKEN: token })
    const { code, output } = await secure()
    assert.equal(code, 0, output)
    assert.deepEqual(output.match(/^\d(?=\D+5\b)/gm), ['1', '2', '3', '4'])
    const management = /Management token.*: (\S+)/.exec(output)?.[1] ?? ''
    await until('a leader that knows all', async () => (await one.members()).length === 3)
    isOver = true
    await writing
    assert.deepEqual(failures, [])
    assert.ok(writes > 10)

    // Run again, it says what is left to do, and makes no other token.
    const again = await secure()
    assert.equal(again.code, 0, again.output)
    assertMentions(again.output, 'registry secure -require-tokens')
    assert.doesNotMatch(again.output, /Management token/)
    await one.put('k', 'without a token')
    await until('the client is named', async () => /^ +127\.0\.0\.1 .*host1 .*\d/m.test((await secure()).output))

    const status = async () =>
      (await run(['status'], undefined, { CONSUL_HTTP_ADDR: `${one.address}:8500`, CONSUL_HTTP_TOKEN: management }))
        .output
    assertMentions(await status(), '> registry secure -require-tokens')

    const last = await secure(management, '-require-tokens')
    assert.equal(last.code, 0, last.output)
    assert.doesNotMatch(last.output + (await status()), /-require-tokens/)
    const [done = ''] = (await secure(management)).output.split('\n')
    matchSnapshot(done)
    assert.ok(!again.output.includes(done), again.output)
    for (const host of cluster.hosts)
      await until('a refusal', () =>
        host.put('k', 'v').then(
          () => false,
          () => true,
        ),
      )
  })
})

describe('a cluster that loses its leader while it becomes protected', () => {
  const cluster = new Cluster(3)
  before(() => cluster.begin())
  after(() => cluster.end())

  it('says for whom it waits, and goes on when the host is back', async () => {
    const leader = await cluster.settled()
    const other = cluster.hosts.find((host) => host !== leader)
    assert.ok(other !== undefined)
    const secure = new Process(['secure'], undefined, { CONSUL_HTTP_ADDR: `${other.address}:8500` })
    await secure.shows(/^1\D+5\b/m, 45_000)
    await leader.process?.killNow()
    await secure.showsLine(leader.name, 'failed')
    leader.start('-server', ...cluster.hosts.map(({ address }) => `-retry-join=${address}`))
    await secure.shows(/^4\D+5\b/m, 60_000)
    assert.equal((await secure.ended).code, 0, secure.output)
  })
})
