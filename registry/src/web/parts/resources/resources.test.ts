import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { containerUsage, resourceSample } from '../../../../test/resource-samples.ts'
import { blogHistory } from '../../../../test/sample-deployments.ts'
import { guardedPage } from '../../../../test/web/guarded-page.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { blog } from '../../../../test/web/sample-projects.ts'
import { authorizedApi } from '../../../agent/acl/authorized-api.ts'
import { resourceFamilies } from '../../../http/endpoints/agent/resource-metrics.ts'
import { usageChart } from './usage-chart.ts'

/** host3 has the sample, host2 has none, and host1 is unreachable. */
function withSample(sample = resourceSample()): PageReader {
  const reader = new PageReader()
  reader.report(blog())
  const { resources } = reader.node.api
  resources.report(sample)
  const of = async (host: string) => ({ host1: 'unreachable', host2: 'unsampled' })[host] ?? resources.of('golden')
  Object.assign(reader.api, { resources: { of } })
  return reader
}

describe('resources on the pages', () => {
  it('a host has its readings, disks, containers, commands and volumes', async () => {
    const reader = withSample()
    matchSnapshot((await reader.open('hosts/host3')).lines)
    assertMentions(await reader.read('hosts'), '25%', '4 cores', '4 GiB', '80 GB')
  })

  it('a project has only its own containers and volumes, its commands, and the hosts without samples', async () => {
    const sample = resourceSample()
    sample.Containers.push(containerUsage('app', { Name: 'wiki-app-1', Project: 'wiki', Volumes: ['leftover'] }))
    const reader = withSample(sample)
    for (const [key, value] of blogHistory) await reader.node.request('PUT', `/v1/kv/${key}`, value)
    const text = await reader.read('projects/blog')
    assertMentions(text, '512 MiB', '1.2 GB', /host1 is unknown/, /host2[^.]*no samples/, 'compose -p blog logs')
    assert.doesNotMatch(text, /wiki|leftover/)
  })

  it('a chart leaves out minutes without samples', () => {
    const chart = usageChart('CPU', { CPU: [2, 2, 1, null, 0], Memory: [], Disk: [] }, 4)
    assertMentions(String(chart), 'd="M0 20H2V30H3M4 40H5"', '50%')
  })

  it('a token sees only readable hosts and containers, and their volumes, also in the metrics', async () => {
    const { node, token, signIn, client } = guardedPage()
    node.api.resources.report(resourceSample())
    const web = token('web', 'node_prefix "" { policy = "read" }\nservice "blog-web" { policy = "read" }')
    await signIn(web)
    const page = JSON.stringify(await client.open('hosts/golden'))
    assertMentions(page, 'blog-web-1')
    assert.doesNotMatch(page, /blog-db|pgdata|leftover/)
    const metrics = async (secret: string) =>
      resourceFamilies('golden', await authorizedApi(node.api, node.acl.access(secret)).resources.of('golden')).map(
        ({ name, labels, series }) => `${name} ${Object.values(labels)} ${'value' in series && series.value}`,
      )
    matchSnapshot(await metrics(web))
    assert.deepEqual(await metrics(token('services', 'service_prefix "" { policy = "read" }')), [])
  })
})
