/** The part of the page Hosts about Compose projects that span hosts. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { type ProjectContainer, projectMeta } from '../../../api/projects.ts'
import { privateNetworkService } from '../../../model.ts'

type Containers = Record<string, Partial<ProjectContainer>>

/** @param containers the containers of the project `blog`, by their service */
function join(reader: PageReader, host: string, projects: string[], containers: Containers = {}): void {
  const all = Object.entries(containers).map(([service, more]) => ({
    ...{ host, project: 'blog', name: `blog-${service}-1`, isRunning: true, address: '', nameFault: undefined },
    networks: [{ name: 'blog_default', aliases: [service], isInternal: false }],
    ...more,
  }))
  const id = `${privateNetworkService}-10.210.${host.slice(-1)}.0`
  reader.register({
    name: host,
    services: [{ name: privateNetworkService, id, meta: projectMeta(projects, all).meta }],
  })
}

/** The lines from the first mention of the project on. */
async function projectsOn(reader: PageReader): Promise<string[]> {
  const { lines } = await reader.open('hosts')
  const first = lines.findIndex((line) => line.includes('blog'))
  return first === -1 ? [] : lines.slice(first)
}

describe('projects that span hosts, on the page', () => {
  it('have the containers of each host with their addresses, and are not mentioned while there is none', async () => {
    const reader = new PageReader()
    join(reader, 'host3', [])
    assert.doesNotMatch(await reader.read('hosts'), /project/i)
    join(reader, 'host2', ['blog'], { db: { address: '10.212.2.1' }, cron: { isRunning: false } })
    join(reader, 'host1', ['blog'], { web: { address: '10.212.1.1' }, cache: {} })
    const lines = await projectsOn(reader)
    assertMentions(lines, 'blog-web-1 (10.212.1.1)', 'blog-cache-1', 'blog-db-1 (10.212.2.1)', 'blog-cron-1')
    matchSnapshot(lines)
  })

  it('say what keeps names from leading to other hosts', async () => {
    const reader = new PageReader()
    join(reader, 'host1', ['blog', 'wiki'], { db: {}, web: { nameFault: 'own-dns' } })
    join(reader, 'host2', ['blog'], { db: {} })
    const lines = await projectsOn(reader)
    assertMentions(lines, 'docker compose rm -sf db', 'blog-web-1', 'wiki')
    matchSnapshot(lines)
  })
})
