/** The part of the page Hosts about Compose projects that span hosts. */
import assert from 'node:assert/strict'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { privateNetworkService } from '../../../model.ts'
import { type ProjectContainer, projectMeta } from '../../../projects.ts'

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

const projectsOn = async (reader: PageReader) => /Project .*/.exec(await reader.read('hosts'))?.[0] ?? ''

describe('projects that span hosts, on the page', () => {
  it('have the containers of each host with their addresses, and are not mentioned while there is none', async () => {
    const reader = new PageReader()
    join(reader, 'host3', [])
    assert.equal(await projectsOn(reader), '')
    join(reader, 'host2', ['blog'], { db: { address: '10.212.2.1' }, cron: { isRunning: false } })
    join(reader, 'host1', ['blog'], { web: { address: '10.212.1.1' }, cache: {} })
    assert.match(
      await projectsOn(reader),
      /^Project blog host1: blog-web-1 \(10\.212\.1\.1\), blog-cache-1 \(this host only\) host2: blog-db-1 \(10\.212\.2\.1\), blog-cron-1 \(stopped\)/,
    )
    assert.doesNotMatch(await projectsOn(reader), /Only host|is on host|finds no names/)
  })

  it('say what keeps names from leading to other hosts', async () => {
    const reader = new PageReader()
    join(reader, 'host1', ['blog', 'wiki'], { db: {}, web: { nameFault: 'own-dns' } })
    join(reader, 'host2', ['blog'], { db: {} })
    const text = await projectsOn(reader)
    assert.match(text, /db is on host1 and host2: .*"docker compose rm -sf db"/)
    assert.match(text, /blog-web-1 on host1: with a name server of its own, /)
    assert.match(text, /Project wiki host1: no container Only host1 has named it/)
  })
})
