import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { guardedPage } from '../../../test/web/guarded-page.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { blog, killed, projectContainer, reportCommand } from '../../../test/web/sample-projects.ts'
import { historyPrefix, projectRecordsPrefix } from '../../api/deployments.ts'
import { overviewLines } from '../../api/overview-text.ts'
import { resourceNotices } from '../../api/resources.ts'
import type { ClusterStatusShape } from '../../api/shapes.ts'
import { networksMeta } from '../../api/spanning-networks.ts'
import { projectFamilies } from '../../http/endpoints/agent/project-metrics.ts'
import { privateNetworkService } from '../../model.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { clusterStatusSteps, projectShapeSteps } from '../cluster-status.ts'
import { reportedProblems } from '../problems/reported-problems.ts'
import { whatIfSteps } from '../what-if.ts'

const clone = { source: 'blog', host: 'host4', isIsolated: true, at: Date.UTC(2026, 0, 27, 9) }
const mounts = [{ type: 'volume', source: 'tuesday_rows', target: '/rows', isWritable: true }] as const
const brokenContainers = [
  projectContainer('tuesday', 'db', { ...killed, mounts }),
  projectContainer('tuesday', 'web', { health: 'unhealthy', urls: ['https://blog.example.com'] }),
  projectContainer('tuesday', 'worker', { state: 'created', health: '' }),
]

function cluster(): PageReader {
  const reader = new PageReader()
  reader.node.options.clock.wall = () => Date.UTC(2026, 1, 1)
  reader.report({ ...blog(), host4: [] })
  announce(reader, [])
  return reader
}

function announce(reader: PageReader, projects: string[]): void {
  const networks = { mtu: 1420, nameservers: [], ranges: [], parts: [], routed: [], claims: [], forwarded: [] }
  const meta = networksMeta({ ...networks, projects })
  reader.register({ name: 'host4', services: [{ name: privateNetworkService, meta }] })
}

const record = (reader: PageReader, value: unknown) =>
  reader.node.request('PUT', `/v1/kv/${projectRecordsPrefix}tuesday`, JSON.stringify({ clone: value }))

async function withBrokenClone(value: unknown = clone): Promise<PageReader> {
  const reader = cluster()
  await record(reader, value)
  announce(reader, ['tuesday'])
  reader.report({ host4: brokenContainers })
  const restore = { format: 1, Action: 'restore', Result: 'failed', StartedAt: '2026-01-31T03:00:00Z' }
  await reader.node.request('PUT', `/v1/kv/${historyPrefix}tuesday/1`, JSON.stringify(restore))
  const kill = { kind: resourceNotices.memory, subject: 'tuesday-web-1', service: 'tuesday-web', reason: '', since: 0 }
  const notices = [{ ...kill, facts: { project: 'tuesday' } }]
  reader.node.apply({ type: 'notices.set', node: 'host4', source: 'program/resources', notices })
  return reader
}

const statusOf = ({ api, node }: PageReader): ClusterStatusShape => [...clusterStatusSteps(api, node.options)].at(-1)!

/** All that judges the cluster. */
function verdictsOf(reader: PageReader) {
  const { api, node } = reader
  const { Headline, Summary, Problems, Overview } = statusOf(reader)
  const { Projects, ...answers } = Overview!
  return {
    Headline,
    Summary,
    Problems,
    answers,
    alerts: reportedProblems(api, completed(clusterStateSteps(api)), node.options).cluster,
    whatIf: [...whatIfSteps(api, ['host4'], 0)].at(-1),
  }
}

describe('an isolated clone', () => {
  it('changes no problem, alert or answer, whatever has become of its containers', async () => {
    assert.deepEqual(verdictsOf(await withBrokenClone()), verdictsOf(cluster()))
  })

  it('changes nothing when its host is lost', async () => {
    const withClone = await withBrokenClone({ ...clone, at: undefined })
    const without = cluster()
    for (const reader of [withClone, without]) reader.fail('host4')
    assert.deepEqual(verdictsOf(withClone), verdictsOf(without))
    const shape = [...projectShapeSteps(withClone.api, 0)].at(-1)!.find(({ Name }) => Name === 'tuesday')!
    assert.equal(shape.Status, '')
    assert.deepEqual(shape.Problems, [])
    assert.ok(shape.Services.every(({ Problem, Backup }) => !Problem && !Backup))
  })

  it('is an ordinary project after the end of its isolation, or with a damaged record', async () => {
    for (const value of [{ ...clone, isIsolated: false }, 'blog', null]) {
      const { Problems, Projects } = statusOf(await withBrokenClone(value))
      assertMentions(Problems.map(({ Title }) => Title).join('\n'), 'tuesday-db is down', 'A restore of tuesday')
      assert.ok(Projects?.every(({ Clone }) => Clone === undefined))
    }
  })

  it('is listed with its source and the time of its data', async () => {
    const reader = await withBrokenClone()
    const status = statusOf(reader)
    matchSnapshot(overviewLines(status, { project: 'tuesday' }))
    assertMentions(overviewLines(status).join('\n'), 'tuesday: isolated clone of blog')
    for (const page of ['', 'projects', 'projects/tuesday'])
      assertMentions(await reader.read(page), 'solated clone of blog with the data of 2026-01-27T09:00:00Z')
    assertMentions(await reader.read('hosts/host4'), 'tuesday-db')
  })

  it('is listed while it is unfinished, also as the only project and without containers', async () => {
    const reader = new PageReader()
    await record(reader, { ...clone, source: '<b>blog</b>\u001b', at: undefined })
    const [shape] = (await reader.node.request('GET', '/v1/rollcall/projects')).json()
    assert.equal(shape.Summary, 'Isolated clone of <b>blog</b>, unfinished')
    assert.doesNotMatch(String((await reader.render('projects/tuesday')).body), /<b>blog/)
  })

  it('has no metrics', async () => {
    const { api } = await withBrokenClone()
    const metrics = JSON.stringify(projectFamilies([...projectShapeSteps(api, 0)].at(-1)!))
    assertMentions(metrics, 'rollcall_project_problem', 'blog')
    assert.doesNotMatch(metrics, /tuesday/)
  })

  it('hides its source from a restricted token, and itself from a token without its services', async () => {
    const { node, token } = guardedPage()
    node.apply({ type: 'catalog.register', node: node.node, checks: [] })
    node.apply(reportCommand('golden', brokenContainers))
    const headers = (name: string, rules: string) => ({ 'X-Consul-Token': token(name, rules) })
    const writer = headers('writer', 'key_prefix "" { policy = "write" }')
    await node.request('PUT', `/v1/kv/${projectRecordsPrefix}tuesday`, JSON.stringify({ clone }), writer)
    const read = async (service: string): Promise<ClusterStatusShape> => {
      const reader = headers(service, `node_prefix "" { policy = "read" } service "${service}" { policy = "read" }`)
      return (await node.request('GET', '/v1/rollcall/status', '', reader)).json()
    }
    const status = await read('tuesday-db')
    assert.deepEqual(status.Projects?.[0]?.Clone, { Source: '', At: '2026-01-27T09:00:00Z' })
    assert.doesNotMatch(JSON.stringify(status.Problems), /tuesday/)
    assert.deepEqual((await read('other')).Projects, [])
  })
})
