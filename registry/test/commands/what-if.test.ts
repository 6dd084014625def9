/** The effects of losing a host: the command, and the same list before maintenance and in scripts. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { assertMentions } from '../../../test/mentions.ts'
import { installerCall } from '../../../test/scripts/installer-process.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { maintOn } from '../../src/cli/commands/maint.ts'
import { whatIf } from '../../src/cli/commands/what-if.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { answered } from './answered.ts'
import { lineWith, matchOutput } from './output.ts'

describe('what-if', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const type = (...words: string[]) => typed(words, `${host.address}:8500`, '', { calledAs: 'registry' })
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
    for (const Name of ['web', 'db']) await host.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name }))
    await host.http('PUT', '/v1/catalog/register', '{"Node":"nas","Address":"10.0.0.9","Service":{"Service":"web"}}')
    const { ID } = (await (await host.http('PUT', '/v1/session/create')).json()) as { ID: string }
    await host.http('PUT', `/v1/kv/jobs/a?acquire=${ID}`)
  })
  after(() => cluster.end())

  /** The lines that `what-if` prints about services and locks. */
  const effects = async () => {
    const { output } = await type('what-if')
    const services = `${lineWith(output, /\bdb\b/)}\n${lineWith(output, 'web', 'nas')}\n`
    return { heading: `${lineWith(output, 'host1')}\n`, services, lock: `${lineWith(output, 'jobs/a')}\n` }
  }

  it('is about the host of the agent, and ends with 2 when something would be lost', async () => {
    const result = await type('what-if')
    assertMentions(result.output, 'host1', /\bdb\b/, 'nas', 'jobs/a')
    matchOutput(result, 2)
  })

  it('ends with 0 for a host that can be spared, and with 1 for one that nobody knows', async () => {
    const { code, output } = await type('what-if', 'nas', '-format=json')
    assert.deepEqual([code, JSON.parse(output).Services], [0, [{ Name: 'web', Elsewhere: ['host1'] }]])
    for (const [name, meant] of [
      ['hots1', 'host1'],
      ['10.0.0.9', 'nas'],
    ] as const) {
      const unknown = await type('what-if', 'nas', name)
      assertMentions(unknown.output, name, meant)
      matchOutput(unknown, 1)
    }
  })

  it('comes before the maintenance of a host, about services alone', async () => {
    const { heading, services } = await effects()
    for (const words of ['on', '-enable']) {
      const output = `${heading}${services}Node maintenance is now enabled\n`
      assert.deepEqual(await type('maint', words), { code: 0, output })
      assert.equal((await type('maint', 'off')).output, 'Node maintenance is now disabled\n')
    }
  })

  it('leaves standard output of maintenance as it is, and does without the list at an agent of Consul', async () => {
    const found = await host.json<object>('/v1/rollcall/what-if')
    const filtered = { ...found, ResultsFilteredByACLs: true }
    for (const [answer, lines] of [
      [found, 3],
      [filtered, 0],
      [404, 0],
    ] as const) {
      const answers = { '/v1/agent/maintenance': '', '/v1/rollcall/what-if': answer }
      const { code, out, err } = await answered(maintOn, answers)
      assert.deepEqual([code, out, err.length], [0, ['Node maintenance is now enabled'], lines])
    }
    await assert.rejects(answered(whatIf, {}), matchSnapshot)
  })

  it('does not end as if nothing were lost for a token that may not see all', async () => {
    const found = { ...(await host.json<object>('/v1/rollcall/what-if?host=nas')), ResultsFilteredByACLs: true }
    assert.equal((await answered(whatIf, { '/v1/rollcall/what-if': found })).code, 1)
  })

  it('is said by the scripts of Docker hosts, which go on without it at an older agent', async () => {
    const root = fileURLToPath(new URL('../../..', import.meta.url))
    // Runs the program of the scripts with the agent of this test. With another path, the agent lacks the route.
    const said = async (path: string) => {
      const script = installerCall(
        'host/agent',
        "await sayWhatIf('c1', 'host1', ['services', 'locks'], 'without:') || console.log('older')",
      )
      const env = {
        ...process.env,
        PATH: `${root}/test/scripts/agent:${process.env.PATH}`,
        STAND_IN_AGENT: `${host.address}:8500`,
        STAND_IN_EDIT: `s,rollcall/what-if,rollcall/${path},`,
      }
      return (await promisify(execFile)('bash', ['-euc', script], { cwd: root, env })).stdout
    }
    const { services, lock } = await effects()
    assert.equal(await said('what-if'), `without:\n${services}${lock}`)
    assert.equal(await said('unknown'), 'older\n')
  })
})
