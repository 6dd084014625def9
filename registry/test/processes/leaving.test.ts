/** The effect of signals on an agent, with every option, and forced leaves. Consul 1.8.7 was measured to do the same. */

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { Cluster, Host, run, until } from './cluster.ts'
import { http, sees, serverOf } from './members.ts'

describe('what a signal does', () => {
  const cluster = new Cluster(3)
  const [server, other] = cluster.hosts as [Host, Host]
  before(() => serverOf(server))
  after(() => cluster.end())

  const table: [title: string, server: boolean, options: object, signal: NodeJS.Signals, leaves: boolean][] = [
    ['a client leaves on SIGTERM', false, {}, 'SIGTERM', true],
    ['a client leaves on SIGINT', false, {}, 'SIGINT', true],
    ['not on SIGTERM with leave_on_terminate false', false, { leave_on_terminate: false }, 'SIGTERM', false],
    ['not on SIGINT with skip_leave_on_interrupt', false, { skip_leave_on_interrupt: true }, 'SIGINT', false],
    ['a server does not leave on SIGTERM', true, {}, 'SIGTERM', false],
    ['a server does not leave on SIGINT', true, {}, 'SIGINT', false],
    ['but on SIGTERM with leave_on_terminate', true, { leave_on_terminate: true }, 'SIGTERM', true],
    [
      'and answers for leave_drain_time more',
      true,
      { leave_on_terminate: true, performance: { leave_drain_time: '4s' } },
      'SIGTERM',
      true,
    ],
    ['and on SIGINT with skip_leave_on_interrupt false', true, { skip_leave_on_interrupt: false }, 'SIGINT', true],
  ]
  for (const [at, [title, asServer, options, signal, leaves]] of table.entries()) {
    it(title, async () => {
      // Each has its own name, so that state about the previous one does not count.
      const host = new Host(`signalled${at}`, other.address, cluster.folder)
      cluster.hosts.push(host)
      const file = join(cluster.folder, `${host.name}.json`)
      writeFileSync(file, JSON.stringify(options))
      const agent = host.start(`-join=${server.address}`, `-config-file=${file}`, ...(asServer ? ['-server'] : []))
      await agent.shows(/Log data will now stream/)
      await sees(server, host.name, 1)
      if (asServer) {
        await until('its vote', async () => (await server.json<string[]>('/v1/status/peers')).length === 2)
      }
      const ended = agent.signal(signal)
      if ('performance' in options) {
        await agent.shows(/Waiting to drain RPC traffic/)
        await sees(server, host.name, 3)
        assert.ok((await host.json<string[]>('/v1/catalog/nodes?stale')).length > 0)
      }
      assert.deepEqual(await ended, { code: 0, signal: null })
      assert.match(agent.output, new RegExp(`Caught signal: ${signal === 'SIGINT' ? 'interrupt' : 'terminated'}`))
      const words = asServer ? /server starting leave/ : /client starting leave/
      if (leaves) {
        assert.match(agent.output, /Gracefully shutting down agent/)
        assert.match(agent.output, words)
        await sees(server, host.name, 3)
      } else {
        assert.doesNotMatch(agent.output, words)
        assert.deepEqual((await server.members(3)).includes(host.name), false)
        // It has to be gone for the next one: of two servers, one is no majority.
        if (asServer) {
          host.start('-server')
          await until('its vote again', () => server.put('again', host.name).then(() => true))
          assert.equal((await run(['leave', http(host)])).code, 0)
        }
      }
      if (asServer) {
        await until('one voter', async () => (await server.json<string[]>('/v1/status/peers')).length === 1)
      }
    })
  }
})

describe('force-leave', () => {
  const cluster = new Cluster(3)
  const [server, one, two] = cluster.hosts as [Host, Host, Host]
  before(async () => {
    await serverOf(server)
    for (const host of [one, two]) host.start(`-join=${server.address}`)
    for (const host of [one, two]) await sees(server, host.name, 1)
  })
  after(() => cluster.end())
  const force = (...words: string[]) => run(['force-leave', http(server), ...words])
  const done = { code: 0, output: '' }

  it('an alive member stays, and nobody but one can be named', async () => {
    const stays = await force(one.name)
    assert.equal(stays.code, 0)
    assertMentions(stays.output, one.name)
    assert.deepEqual((await server.members()).sort(), [one.name, two.name, server.name].sort())
    assert.equal((await force()).code, 1)
    assert.equal((await force('a', 'b')).code, 1)
    const unknown = await force('nobody')
    assert.equal(unknown.code, 1)
    assert.match(unknown.output, /No node found with name 'nobody'/)
    assert.match(server.process?.output ?? '', /\[INFO\] agent: Force leaving node: nobody/)
  })

  it('a failed member has left, and is out of the catalog; with -prune it is gone', async () => {
    for (const host of [one, two]) await host.process?.signal('SIGKILL')
    for (const host of [one, two]) await sees(server, host.name, 4)
    assert.deepEqual(await force(one.name), done)
    await sees(server, one.name, 3)
    assert.deepEqual(await force('-prune', two.name), done)
    const names = async () => {
      const members = await server.json<{ Name: string }[]>('/v1/agent/members')
      return members
        .map(({ Name }) => Name)
        .sort()
        .join()
    }
    await until('the pruned one gone', async () => (await names()) === [one.name, server.name].sort().join())
    await until('both out of the catalog', async () => {
      return (await server.json<unknown[]>('/v1/catalog/nodes')).length === 1
    })
    assert.deepEqual(await force(one.name), done, 'once more is no error')
    assert.deepEqual(await force('-prune', one.name), done, 'one that left can be pruned')
    await until('nobody else', async () => (await names()) === server.name)
  })

  it('one that lives after all comes back by itself', async () => {
    one.start()
    await sees(server, one.name, 1)
    one.process?.child.kill('SIGSTOP')
    await sees(server, one.name, 4)
    assert.deepEqual(await force(one.name), done)
    await sees(server, one.name, 3)
    one.process?.child.kill('SIGCONT')
    await sees(server, one.name, 1)
  })
})
