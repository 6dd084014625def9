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

describe('projects of hosts that send no report of containers', () => {
  it('are links on the page Hosts, and are not mentioned while there is none', async () => {
    const reader = new PageReader()
    join(reader, 'host3', [])
    assert.doesNotMatch(await reader.read('hosts'), /project/i)
    join(reader, 'host1', ['blog', 'wiki'], { web: {} })
    assertMentions(String((await reader.render('hosts')).body), 'href="projects/blog"', 'href="projects/wiki"')
  })

  it('have a page with their containers, and with what keeps names from resolving', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host1: 'alive', host2: 'alive' })
    join(reader, 'host1', ['blog'], { web: { nameFault: 'own-dns' }, cron: { isRunning: false } })
    join(reader, 'host2', ['blog'], { db: {} })
    matchSnapshot((await reader.open('projects/blog')).withoutLastSection)
  })
})
