/** The effects of losing a host: the command, and the same list before maintenance and in scripts. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { maintOn } from '../../src/cli/commands/maint.ts'
import { whatIf } from '../../src/cli/commands/what-if.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { answered } from './answered.ts'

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

  const services = '  1 service has no instance left: db.\n  1 service goes on elsewhere: web (nas).\n'
  const lock = '  1 lock is held from there, and may be lost: jobs/a.\n'

  it('is about the host of the agent, and ends with 2 when something would be lost', async () => {
    const writes = '  Nothing can be written: 0 of 1 server answer, and 1 is needed.\n'
    assert.deepEqual(await type('what-if'), { code: 2, output: `Without host1:\n${services}${writes}${lock}` })
  })

  it('ends with 0 for a host that can be spared, and with 1 for one that nobody knows', async () => {
    const { code, output } = await type('what-if', 'nas', '-format=json')
    assert.deepEqual([code, JSON.parse(output).Services], [0, [{ Name: 'web', Elsewhere: ['host1'] }]])
    for (const [name, meant] of [
      ['hots1', 'host1'],
      ['10.0.0.9', 'nas'],
    ] as const) {
      const output = `No host is called "${name}". Did you mean ${meant}?\n`
      assert.deepEqual(await type('what-if', 'nas', name), { code: 1, output })
    }
  })

  it('comes before the maintenance of a host, about services alone', async () => {
    for (const words of ['on', '-enable']) {
      const output = `Without host1:\n${services}Node maintenance is now enabled\n`
      assert.deepEqual(await type('maint', words), { code: 0, output })
      assert.equal((await type('maint', 'off')).output, 'Node maintenance is now disabled\n')
    }
  })

  it('leaves standard output of maintenance as it is, and does without the list of an older agent', async () => {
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
    await assert.rejects(answered(whatIf, {}), /older release of Rollcall.*upgrade it first/)
  })

  it('does not end as if nothing were lost for a token that may not see all', async () => {
    const found = { ...(await host.json<object>('/v1/rollcall/what-if?host=nas')), ResultsFilteredByACLs: true }
    assert.equal((await answered(whatIf, { '/v1/rollcall/what-if': found })).code, 1)
  })

  it('is said by the scripts of Docker hosts, which go on without it at an older agent', async () => {
    const project = fileURLToPath(new URL('../../../scripts/host/project.sh', import.meta.url))
    // In place of `docker exec OPTIONS CONTAINER node -e PROGRAM WORDS`: the same program, for the agent of this test.
    const said = async (path: string) => {
      const script = `source "$0"; name=host1 registry=c1; say() { echo "$*"; }
        docker() { "${process.execPath}" -e "\${9/127.0.0.1/${host.address}}" "\${@:10:4}" "\${14/what-if/${path}}" "\${@:15}"; }
        say_what_if host1 'services locks' without: || echo older`
      return (await promisify(execFile)('bash', ['-euc', script, project])).stdout
    }
    assert.equal(await said('what-if'), `without:\n${services}${lock}`)
    assert.equal(await said('unknown'), 'older\n')
  })
})
