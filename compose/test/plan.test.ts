import assert from 'node:assert/strict'
import { ProjectPlanner } from '../deploy/src/operations/projects/project-planner.ts'
import { observeProject } from '../deploy/src/operations/projects/project-state.ts'
import { type ProxyBench, project, useBench } from './proxy-bench.ts'

describe('plan', () => {
  let bench: ProxyBench
  useBench((each) => {
    bench = each
  })

  it('gives the data in the project directory as the reason for the host of a new service', () =>
    bench.run(async (cluster, open) => {
      const resources = open(cluster)
      resources.files.examine = async ({ name }, paths) =>
        paths.map((path) => {
          const isLocal = name === 'host2' && path.startsWith('/home/shop')
          return { exists: isLocal, hasData: isLocal, isLocal, network: { innerPoints: [] } }
        })
      const state = await observeProject(resources, project, await resources.records.project(project))
      const web = { volumes: [{ type: 'bind', source: '/home/shop/uploads', target: '/uploads' }] }
      const model = { project: { name: project, services: { web } }, directory: '/home/shop' }
      const { services } = await new ProjectPlanner(resources, state).place(model)
      assert.partialDeepStrictEqual(services.web, {
        host: 'host2',
        reason: 'its data is in the project directory there',
      })
      return 0
    }))
})
