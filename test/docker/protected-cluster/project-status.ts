/** The status watches blog's database on host2, which publishes no port. day-two.test.ts has the other faults. */
import assert from 'node:assert/strict'
import type { ClusterProblemShape } from '../../../registry/src/api/shapes.ts'
import { fullEffort } from '../../effort.ts'
import { assertMentions } from '../../mentions.ts'
import { until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import { hosts, network, projects, registry } from './cluster.ts'

function databaseProblem(): ClusterProblemShape | undefined {
  const { code, stdout } = network.registry('host1', 'status -format=json')
  const problems: ClusterProblemShape[] = JSON.parse(stdout).Problems
  assert.equal(code, problems.length > 0 ? 2 : 0)
  return problems.find(({ Service }) => Service === 'blog-db')
}

export function projectStatusTests(): void {
  it("what-if names the database for the database's host", () => {
    const { code, output } = network.registry('host1', 'what-if host2')
    assert.equal(code, 2, output)
    assertMentions(output, 'blog-db')
  })

  it("status says that the project would not survive the loss of the database's host", () => {
    const output = network.registry('host1', 'status').output.replace(/\s+/g, ' ')
    assertMentions(output, 'Host loss Would not survive', /Without host2, [^.]*blog-db[^.]* will be down/)
  })

  fullEffort.it('status, events and wait report a killed database', async () => {
    assert.equal(databaseProblem(), undefined)
    hosts.type('host2', 'docker kill blog-db-1')
    const { Status, Detail } = await until('status names the database', databaseProblem)
    assert.equal(Status, 'critical')
    assertMentions(Detail, 'blog-db-1', 'host2', /\bweb\b/)
    const events = registry('host1', 'events -service=blog-db')
    assert.equal(linesMentioning(events, 'blog-db-1', 'host2', 'killed').length, 1, events)
    assert.equal(network.registry('host1', 'wait -timeout=1s blog-db').code, 2)
  })

  fullEffort.it('the problem ends when the database runs again', async () => {
    hosts.type('host2', 'docker start blog-db-1')
    registry('host1', 'wait -timeout=5m blog-db')
    await until('the problem has ended', () => databaseProblem() === undefined)
    await projects.untilAllAnswer('after the start of the database')
  })
}
