import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { guardedPage } from '../../../test/web/guarded-page.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { blog, reportCommand } from '../../../test/web/sample-projects.ts'
import { projectRecordsPrefix } from '../../api/deployments.ts'
import { overviewLines } from '../../api/overview-text.ts'
import { type BackupTest, backupTestsPrefix } from '../../api/plugin/backup-tests.ts'
import type { ClusterStatusShape } from '../../api/shapes.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { clusterStatusSteps } from '../cluster-status.ts'
import { reportedProblems } from './reported-problems.ts'

const day = 86_400_000
const now = Date.UTC(2026, 11, 31)
const bucket = 's3:s3.example.com/backups'
const backups = { db: {} }
const passed: BackupTest = {
  from: '',
  at: now - day,
  duration: 42_000,
  backupAt: now - 2 * day,
  failure: '',
  commands: ['db'],
  healthy: ['db', 'web'],
  running: ['nginx'],
}
const failed: BackupTest = { ...passed, from: bucket, failure: '<i>db</i> has exited', healthy: [], running: [] }

const weekly = (since: number) => ({ backups, testBackups: { interval: 7 * day, since } })
const stored = (results: unknown[]): string => JSON.stringify({ format: 1, results })

async function clusterWith(results: BackupTest[], record: object = { backups }, name = 'blog'): Promise<PageReader> {
  const reader = new PageReader()
  reader.node.options.clock.wall = () => now
  reader.report(blog())
  await reader.node.request('PUT', `/v1/kv/${projectRecordsPrefix}${name}`, JSON.stringify(record))
  if (results.length > 0) await reader.node.request('PUT', `/v1/kv/${backupTestsPrefix}${name}`, stored(results))
  return reader
}

const statusOf = ({ api, node }: PageReader): ClusterStatusShape => [...clusterStatusSteps(api, node.options)].at(-1)!

async function problemsWith(...args: Parameters<typeof clusterWith>): Promise<string[]> {
  return statusOf(await clusterWith(...args))
    .Problems.filter(({ ID }) => ID.includes('backup-test/'))
    .map(({ ID, Status, Title, Detail, Next }) => `${ID} (${Status}): ${Title}. ${Detail} $ ${Next.Command}`)
}

describe('the last test of a backup', () => {
  it('is shown for each place, with its date, its duration and its checks', async () => {
    const reader = await clusterWith([passed, failed])
    const lines = overviewLines(statusOf(reader), { project: 'blog' })
    matchSnapshot(lines.slice(lines.findIndex((line) => line.startsWith('Tests'))))
    const [{ BackupTests }] = (await reader.node.request('GET', '/v1/rollcall/projects')).json()
    matchSnapshot(BackupTests)
    assertMentions(await reader.read('projects/blog'), bucket, '42 seconds', 'the health checks of db and web')
    assert.doesNotMatch(String((await reader.render('projects/blog')).body), /<i>db/)
  })

  it('is a problem with an alert for each place where the test has failed', async () => {
    assert.deepEqual(await problemsWith([passed]), [])
    const problems = await problemsWith([failed, { ...failed, from: '', at: now - 30 * day }], weekly(0))
    assert.equal(problems.length, 2)
    matchSnapshot(problems)
    const { api, node } = await clusterWith([passed, failed])
    const { cluster } = reportedProblems(api, completed(clusterStateSteps(api)), node.options)
    assert.ok(cluster.some(({ id }) => id === `failed-backup-test/blog/${bucket}`))
  })

  it('is no problem for a project without backups or without containers', async () => {
    assert.deepEqual(await problemsWith([failed], { ...weekly(1), backups: undefined }), [])
    assert.deepEqual(await problemsWith([failed], weekly(1), 'removed'), [])
  })

  it('is overdue only with test-backups, when no place has a recent result', async () => {
    const old = { ...passed, at: now - 8 * day }
    assert.deepEqual(await problemsWith([old]), [])
    assert.deepEqual(await problemsWith([{ ...passed, from: bucket }, old], weekly(now - 90 * day)), [])
    const problems = await problemsWith([old], weekly(now))
    assert.equal(problems.length, 1)
    matchSnapshot(problems)
  })

  it('is due one interval after the setting was deployed', async () => {
    assert.deepEqual(await problemsWith([], weekly(now - 6 * day)), [])
    assertMentions((await problemsWith([], weekly(now - 8 * day))).join(), 'never been tested')
  })

  it('is not kept from becoming overdue by a date in the future', async () => {
    assertMentions((await problemsWith([{ ...passed, at: now + day }], weekly(now - 8 * day))).join(), 'wrong date')
    assert.equal((await problemsWith([], weekly(now + day))).length, 1)
    assert.deepEqual(await problemsWith([{ ...passed, at: now + 60_000 }], weekly(now - 8 * day)), [])
  })

  it('never counts as passed if its result is damaged', async () => {
    assertMentions((await problemsWith([{ at: 'today' } as never])).join(), 'the result is damaged')
  })

  it('is shown only to a token that reads all hosts and services', async () => {
    const { node, token } = guardedPage()
    node.apply({ type: 'catalog.register', node: node.node, checks: [] })
    node.apply(reportCommand('golden', blog().host3))
    const headers = (name: string, rules: string) => ({ 'X-Consul-Token': token(name, rules) })
    const writer = headers('writer', 'key_prefix "" { policy = "write" }')
    await node.request('PUT', `/v1/kv/${projectRecordsPrefix}blog`, JSON.stringify({ backups }), writer)
    await node.request('PUT', `/v1/kv/${backupTestsPrefix}blog`, stored([failed]), writer)
    const read = async (name: string, rule: string): Promise<string> => {
      const reader = headers(name, `node_prefix "" { policy = "read" } ${rule} { policy = "read" }`)
      return JSON.stringify((await node.request('GET', '/v1/rollcall/status', '', reader)).json())
    }
    assertMentions(await read('all', 'service_prefix ""'), bucket)
    assert.doesNotMatch(await read('web', 'service "blog-web"'), /example\.com\/backups/)
  })
})
