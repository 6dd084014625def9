import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { blog, killed } from '../../../test/web/sample-projects.ts'
import type { Notice } from '../../api/notices.ts'
import { resourceNotices } from '../../api/resources.ts'
import { ChangeTimes, clusterStateSteps } from '../cluster-state.ts'
import { plainText } from '../plain-text.ts'
import { allProblems, clusterProblems } from './problems.ts'

function notice(kind: keyof typeof resourceNotices, subject: string, service: string, facts: Notice['facts']): Notice {
  return { kind: resourceNotices[kind], subject, service, reason: '', since: 0, facts }
}
const disk = (shortage: string) => notice('disk', '/mnt/my data', '', { shortage, size: '8.00e+10' })
const data = notice('data', 'blog-db /mnt/my data', 'blog-db', { disk: '/mnt/my data', project: 'blog' })
const kill = notice('memory', 'blog-db-1', 'blog-db', { project: 'blog', at: '1700000000000', limit: `${2 ** 29}` })

function diagnosed(notices: Notice[], containers = blog()) {
  const reader = new PageReader()
  reader.report(containers)
  reader.node.apply({ type: 'notices.set', node: 'host3', source: 'program/resources', notices })
  const problems = clusterProblems(completed(clusterStateSteps(reader.api)), new ChangeTimes(reader.api.view), 0)
    .filter(({ id }) => /^(disk-space|memory)/.test(id))
    .map(({ id, tone, title, detail, next }) => [id, tone, plainText(title), plainText(detail), next.command])
  return { reader, problems }
}

describe('shortages of resources', () => {
  it('name the disk with its services, or the container with its limit', () => {
    for (const each of ['full', 'nearly-full', 'inodes', 'filling'])
      matchSnapshot(diagnosed([disk(each), data]).problems)
    matchSnapshot(diagnosed([kill, { ...kill, subject: 'plain', facts: {} }]).problems)
    assert.deepEqual(diagnosed([disk('of a newer release')]).problems, [])
  })

  it('are on the pages of the host and of the affected projects', async () => {
    const { reader } = diagnosed([disk('full'), data, kill])
    for (const page of ['hosts/host3', 'projects/blog'])
      assertMentions(await reader.read(page), '/mnt/my data', '512 MiB')
    assert.doesNotMatch(await diagnosed([disk('full')]).reader.read('projects/blog'), /my data/)
  })

  it('do not repeat the problem of a service that is down', () => {
    assert.deepEqual(diagnosed([kill], blog({ db: { ...killed, end: 'out-of-memory' } })).problems, [])
  })

  it("keep the problem of the agent's disk, whose ID scripts match", () => {
    const { api, node } = diagnosed([disk('full')]).reader
    const state = completed(clusterStateSteps(api))
    const hosts = state.hosts.map((host) => ({ ...host, isOwn: host.node.name === 'host3', build: '0.7.0' }))
    const facts = { clock: node.options.clock, disk: () => ({ size: 80e9, free: 0 }) }
    const problems = allProblems('host3', { ...state, hosts }, new ChangeTimes(api.view), facts)
    assert.deepEqual(
      problems.map(({ id }) => id.split('/')[0]),
      ['disk', 'disk-space'],
    )
  })
})
