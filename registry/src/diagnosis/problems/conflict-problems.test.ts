import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { reported } from '../../../test/reported-containers.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { clusterStatusSteps } from '../cluster-status.ts'

const site = (name: string, host: string) => [
  'traefik.enable=true',
  `traefik.http.routers.${name}.rule=Host(\`${host}\`)`,
  `traefik.http.services.${name}.loadbalancer.server.port=`,
]

/** Each project has a replica of web on two hosts. Without `name`, the registrator has chosen the name. */
function conflictsAmong(projects: Record<string, { tags?: string[]; name?: string }>) {
  const reader = new PageReader()
  for (const host of ['golden', 'host2']) {
    const containers = Object.keys(projects).map((project) => reported('web', { project, name: `${project}-${host}` }))
    reader.report({ [host]: containers })
    const services = containers.map(({ id, project }) => {
      const { tags = [], name } = projects[project]!
      const meta = { 'registrator-container': id, ...(!name && { 'registrator-application': `web of ${project}/web` }) }
      return { id, name: name ?? `${project}-web`, tags, meta }
    })
    reader.register({ name: host, services })
  }
  const { Problems } = [...clusterStatusSteps(reader.api, reader.node.options)].at(-1)!
  return Problems.filter(({ ID }) => ID?.startsWith('conflict/')).map(({ Title, Detail }) => `${Title}. ${Detail}`)
}

describe('projects with the same sites or names', () => {
  it('are one problem for each pair', () => {
    const shop = { tags: site('web', 'shop.test') }
    matchSnapshot(conflictsAmong({ shop, staging: shop, blog: { tags: site('blog', 'blog.test') } }).join('\n'))
  })

  it('include projects with the same SERVICE_NAME', () => {
    matchSnapshot(conflictsAmong({ shop: { name: 'api' }, blog: { name: 'api' } }).join('\n'))
  })

  it("do not include the registrator's blocking routers", () => {
    const routerOf = (name: string, rule: string, priority: number) =>
      [`rule=${rule}`, `priority=${priority}`].map((setting) => `traefik.http.routers.${name}.${setting}`)
    const admin = 'Host(`shop.test`) && PathPrefix(`/admin`)'
    const tags = [...routerOf('admin', admin, 10), ...routerOf('rollcall-unavailable-admin', admin, 9)]
    assert.deepEqual(conflictsAmong({ admin: { tags }, shop: { tags: routerOf('shop', 'Host(`shop.test`)', 9) } }), [])
  })

  it('are no problem if both have the label', () => {
    const shared = { name: 'api', tags: [...site('web', 'shop.test'), 'rollcall.share-names=true'] }
    assert.deepEqual(conflictsAmong({ blue: shared, green: shared }), [])
    assert.equal(conflictsAmong({ blue: shared, green: { tags: site('web', 'shop.test') } }).length, 1)
  })
})
