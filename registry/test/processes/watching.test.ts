/** `watch` and `lock`, with an agent that goes away and comes back. */

import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { lives } from '../../../test/lives.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, Process, run, until } from './cluster.ts'

describe('programs that wait for the agent', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const http = `-http-addr=${host.address}:8500`
  const running: Process[] = []
  const file = (name: string) => join(cluster.folder, name)
  const linesOf = (name: string) => (existsSync(file(name)) ? readFileSync(file(name), 'utf8').trim().split('\n') : [])
  const begin = (...words: string[]) => {
    const process = new Process(words)
    running.push(process)
    return process
  }
  const led = () => until('a leader', async () => (await host.leader()) !== '')

  before(async () => {
    host.words = ['-server', '-bootstrap', '-rpc-port=-1', '-dns-port=-1']
    host.start()
    await led()
  })
  after(async () => {
    for (const each of running) each.child.kill('SIGKILL')
    await cluster.end()
  })

  it('watch shows the present state once', async () => {
    await host.put('site', 'v1')
    const { code, output } = await run(['watch', http, '-type=key', '-key=site'])
    assert.equal(code, 0)
    const { CreateIndex, ModifyIndex, ...rest } = JSON.parse(output)
    assert.deepEqual(rest, { Key: 'site', LockIndex: 0, Flags: 0, Value: 'djE=', Session: '' })
    assert.deepEqual(await run(['watch', http, '-type=key', '-key=none']), { code: 0, output: 'null\n' })
  })

  it('watch says what is wrong, and does not wait for what never was there', async () => {
    const said = async (...words: string[]) => {
      const { code, output } = await run(['watch', ...words])
      assert.equal(code, 1)
      return output
    }
    assert.equal(await said(http, '-type=key'), 'Must specify a single key to watch\n')
    assert.match(await said(http, '-type=service', '-service=web', '-passingonly=maybe'), /maybe/)
    assert.match(
      await said('-http-addr=127.0.0.1:9', '-type=nodes', 'true'),
      /^Error querying Consul agent: .*127\.0\.0\.1:9/,
    )
    assert.match(await said(http, 'key', 'site'), /^Watch type must be specified\n.*registry kv get -watch site/)
    assert.match(await said(http, 'nodes'), /^Watch type must be specified\n.*-type=nodes/)
    assert.match(await said(http, '-type=nodes', '-datacenter=nowhere'), /No path to datacenter/)
    assert.equal(await said(http, '-type=nodes', 'exit 3'), 'Error executing handler: exit status 3\n')
  })

  it('watch runs its child for each state, never twice at once, across a restart of the agent', async () => {
    await host.put('busy', '1')
    const child = `read state; echo "begun $CONSUL_INDEX" >> ${file('runs')}; while [ ! -e ${file('go')} ]; do sleep 0.02; done; echo "$state" >> ${file('runs')}`
    const watching = begin('watch', http, '-type=key', '-key=busy', child)
    await until('the first run', () => linesOf('runs').length === 1)
    await host.put('busy', '2')
    await host.put('busy', '3')
    await host.get('busy', '&consistent')
    assert.equal(linesOf('runs').length, 1, 'the first one still runs')
    writeFileSync(file('go'), '')
    const values = () => linesOf('runs').flatMap((line) => (/"Value":"(.*?)"/.exec(line) ?? []).slice(1))
    await until('the newest state', () => values().length === 2)
    assert.deepEqual(values(), ['MQ==', 'Mw=='])

    await host.process?.signal('SIGKILL')
    await watching.shows(/Watch errored: /)
    host.start()
    await led()
    await host.put('busy', '4')
    await until('what changed since', () => values().length === 3)
    assert.deepEqual(values(), ['MQ==', 'Mw==', 'NA=='], 'nothing was told twice')
    const indexes = linesOf('runs').flatMap((line) => (/^begun (\d+)$/.exec(line) ?? []).slice(1).map(Number))
    assert.deepEqual(
      indexes,
      [...new Set(indexes)].sort((a, b) => a - b),
    )
    assert.equal((await watching.signal('SIGTERM')).code, 0)
  })

  it('kv get shows each new value, across a restart of the agent', async () => {
    await host.put('app/color', 'red')
    const values = begin('kv', 'get', http, '-watch', 'app/color')
    const json = begin('kv', 'get', http, '-watch', '-recurse', '-raw', '-format=json', 'app/')
    const absent = begin('kv', 'get', http, '-watch', 'app/none')
    await values.shows(/^red\n$/)
    await json.shows(/^\{.*"red".*\}\n$/)
    matchSnapshot((await absent.shows(/^No key exists at: app\/none.*\n$/))[0])
    await host.process?.signal('SIGKILL')
    await values.shows(/^red\n.+\n$/)
    host.start()
    await led()
    await host.put('app/color', 'green')
    await values.shows(/^red\n.*\ngreen\n$/)
    await json.shows(/"green"/)
    await host.http('DELETE', '/v1/kv/app/color')
    matchSnapshot((await values.shows(/(?<=\ngreen\n).*app\/color.*\n/))[0])
    await json.shows(/"Deleted":true/)
    await host.put('app/none', 'some')
    await absent.shows(/^some$/m)
    await json.shows(/"Key":"app\/none"/)
    const lines = json.output.split('\n').flatMap((line) => (line.startsWith('{') ? [JSON.parse(line)] : []))
    assert.deepEqual(
      lines.map(({ Key, Value, Deleted }) => [Key, Value ?? Deleted]),
      [
        ['app/color', 'red'],
        ['app/color', 'green'],
        ['app/color', true],
        ['app/none', 'some'],
      ],
    )
    for (const each of [values, json, absent]) assert.equal((await each.signal('SIGINT')).code, 0)
    const { code, output } = await run(['kv', 'get', '-http-addr=127.0.0.1:9', '-watch', 'a'])
    assert.equal(code, 1)
    assert.match(output, /^Error querying Consul agent: .*127\.0\.0\.1:9/)
  })

  it('kv get waits for a key that no path can name', async () => {
    const set = (value: string) => {
      const operation = { Verb: 'set', Key: 'app//odd', Value: Buffer.from(value).toString('base64') }
      return host.http('PUT', '/v1/txn', JSON.stringify([{ KV: operation }]))
    }
    await set('one')
    const values = begin('kv', 'get', http, '-watch', 'app//odd')
    await values.shows(/^one\n$/)
    await set('two')
    await values.shows(/^one\ntwo\n$/)
    assert.equal((await values.signal('SIGINT')).code, 0)
    const { code, output } = await run(['kv', 'get', http, '-watch', 'app//none'])
    assert.equal(code, 1, output)
    assertMentions(output, '"app//none"', 'HTTP')
  })

  it('lock runs its child alone, and tells it a number that rises from holder to holder', async () => {
    const child = `echo "+$CONSUL_LOCK_INDEX" >> ${file('held')}; sleep 0.05; echo "-$CONSUL_LOCK_INDEX" >> ${file('held')}`
    const ended = await Promise.all([1, 2, 3].map(() => run(['lock', http, 'alone', child])))
    assert.deepEqual(ended, Array(3).fill({ code: 0, output: '' }))
    const numbers = linesOf('held').map(Number)
    const [first, , second, , third] = numbers as [number, number, number, number, number]
    assert.deepEqual(numbers, [first, -first, second, -second, third, -third])
    assert.ok(first < second && second < third, numbers.join(' '))
    assert.equal(await host.get('alone/.lock'), undefined, 'the last one tidied up')
  })

  it('lock gives up after its time, and exits as its child did when asked to', async () => {
    const holder = begin('lock', http, 'busy-lock', `echo held; while [ ! -e ${file('enough')} ]; do sleep 0.02; done`)
    await holder.shows(/held/)
    const { code, output } = await run(['lock', http, '-timeout=50ms', 'busy-lock', 'true'])
    assert.deepEqual([code, output], [1, 'Shutdown triggered or timeout during lock acquisition\n'])
    writeFileSync(file('enough'), '')
    assert.equal((await holder.ended).code, 0)
    const failed = 'Error running handler: exit status 3\n'
    assert.deepEqual(await run(['lock', http, 'free', 'exit 3']), { code: 0, output: failed })
    assert.deepEqual(await run(['lock', http, '-child-exit-code', 'free', 'exit 3']), { code: 2, output: failed })
  })

  it('lock goes on waiting while its agent is away, and says so once', async () => {
    const made = await host.http('PUT', '/v1/session/create', '{"NodeChecks":[]}')
    const { ID } = (await made.json()) as { ID: string }
    const key = '/v1/kv/queue/.lock?flags=3304740253564472344'
    await host.http('PUT', `${key}&acquire=${ID}`)
    const waiter = begin('lock', http, '-monitor-retry=0', '-name=waiter', 'queue', 'echo held')
    const names = async () => (await host.json<{ Name: string }[]>('/v1/session/list')).map(({ Name }) => Name)
    await until('its session', async () => (await names()).includes('waiter'))
    await host.process!.signal('SIGTERM')
    await waiter.shows(/^.+\n$/)
    host.start()
    await led()
    await host.http('PUT', `${key}&release=${ID}`)
    assert.equal((await waiter.ended).code, 0)
    assert.match(waiter.output, /^.+\nheld\n$/)
    await host.http('PUT', `/v1/session/destroy/${ID}`)
  })

  it('lock ends the child and all it started when the lock is lost', async () => {
    const holder = begin(
      'lock',
      http,
      'taken',
      `sh -c 'trap "echo inner ended; exit" TERM; echo held; while :; do sleep 0.02; done' & wait`,
    )
    await holder.shows(/held/)
    const [{ Session }] = (await host.json('/v1/kv/taken/.lock')) as [{ Session: string }]
    await host.http('PUT', `/v1/session/destroy/${Session}`)
    assert.equal((await holder.ended).code, 1)
    assert.match(holder.output, /Lock lost, killing child: /)
    assert.match(holder.output, /inner ended/)
  })

  it('lock ends also those whom the child left behind, when they do not listen', async () => {
    const deaf = `trap "" TERM; echo held $$; while :; do sleep 0.02; done`
    const holder = begin('lock', http, 'deaf', `sh -c '${deaf}' & wait`)
    const pid = Number((await holder.shows(/held (\d+)/))[1])
    assert.equal((await holder.signal('SIGTERM')).code, 0)
    assert.match(holder.output, /Child did not exit after grace period of 5s/)
    await until('it to end', () => !lives(pid))
  })

  for (const signal of ['SIGINT', 'SIGHUP', 'SIGQUIT'] as const)
    it(`lock ends its child and lets go at ${signal}`, async () => {
      const holder = begin(
        'lock',
        http,
        'interrupted',
        'trap "echo told; exit" TERM; echo held; while :; do sleep 0.02; done',
      )
      await holder.shows(/held/)
      assert.equal((await holder.signal(signal)).code, 0)
      assert.match(holder.output, /told/)
      assert.equal(await host.get('interrupted/.lock'), undefined)
      assert.deepEqual(await run(['lock', http, '-timeout=5s', 'interrupted', 'true']), { code: 0, output: '' })
    })
})
