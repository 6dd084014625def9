/** Generated Compose projects, with plain Compose on host3 and through the plugin on host1 and host2. */
import { assertSameAsOneEngine } from '../differential/comparison.ts'
import { onOneEngine, throughPlugin } from '../differential/deployment.ts'
import { generateProject } from '../differential/project.ts'
import type { DeployCluster } from './cluster.ts'

const seeds = process.env.ROLLCALL_TEST_SEEDS?.split(',').map(Number) ?? [48, 1, 2]

export function differentialTests(cluster: DeployCluster): void {
  const { network } = cluster
  cluster.serveContext()

  for (const project of seeds.map(generateProject))
    it(`has the same names, reverse names, ports and destinations as on one engine, seed ${project.seed}`, async () => {
      const split = throughPlugin(network, project, ['host1', 'host2'], (words) => cluster.type(words))
      await assertSameAsOneEngine(project, onOneEngine(network, project, 'host3'), split)
    })
}
