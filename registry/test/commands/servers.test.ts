/** Commands about the servers of a cluster, and the messages of all others without a quorum. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { Cluster, type Host, run, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { matchOutput } from './output.ts'

describe('commands at a cluster of three', () => {
  const cluster = new Cluster(3)
  const [first, second, third] = cluster.hosts as [Host, Host, Host]
  const type = (...words: string[]) => typed(words, `${first.address}:8500`)
  /** `host1 ID ADDRESS leader true 3` */
  const leader = async () =>
    /^(\S+) +\S+ +\S+ +leader /m.exec((await type('operator', 'raft', 'list-peers')).output)?.[1]
  before(async () => {
    for (const host of cluster.hosts) host.start('-server', '-bootstrap-expect=3', `-retry-join=${first.address}`)
    const ready = async () => {
      const { output } = await type('operator', 'raft', 'list-peers')
      return output.match(/ true /g)?.length === 3 && output.includes(' leader ')
    }
    await until('three voters and a leader', ready)
  })
  after(() => cluster.end())

  it('another server leads when it is asked to', async () => {
    const before = await leader()
    const next = before === 'host2' ? third : second
    const { code, output } = await type('operator', 'raft', 'transfer-leader', `-id=${await next.nodeId()}`)
    assert.deepEqual([code, output], [0, 'Success\n'])
    assert.equal(await until('the new leader', leader), next.name)
  })

  it('what an agent does not do to another one is refused, with what would', async () => {
    const refused = await type('maint', 'on', '-node=host2')
    assertMentions(refused.output, 'host1', 'host2', `-http-addr=${second.address}:8500`)
    matchOutput(refused, 1, { address: second.address })
    assert.equal((await typed(['maint'], `${second.address}:8500`)).output, '')
    assertMentions((await type('force-leave', 'host2')).output, 'host2', 'alive')
    assert.equal((await first.members()).length, 3)
  })

  it('without a majority the servers that are away are named, and -stale still reads', async () => {
    await first.put('a', 'there')
    await Promise.all([second, third].map((host) => host.process?.signal('SIGKILL')))
    await until('both to be missed', async () => (await first.members(4)).length === 2)
    const { code, output } = await type('kv', 'get', 'a')
    assert.equal(code, 1)
    assert.match(output, /^Error querying Consul agent: Unexpected response code: 500 \(No cluster leader\)\n/)
    assertMentions(output, 2, 3, 'host2', 'host3', '-stale')
    assert.deepEqual(await type('kv', 'get', '-stale', 'a'), { code: 0, output: 'there\n' })
    const members = await run(['members', `-http-addr=${first.address}:8500`])
    // The last column is the build.
    assert.match(members.output, /^host1 .* alive .* \d+\.\d+\.\d+$/m)
  })
})
