/** A generated Compose project, on host3 alone and split over host1 and host2. `scripts/soak.sh differential` runs more seeds. */
import assert from 'node:assert/strict'
import { assertSameAsOneEngine } from '../differential/comparison.ts'
import { hostByHost, onOneEngine } from '../differential/deployment.ts'
import { defaultRouteNetwork, generateProject, sharedNetworks } from '../differential/project.ts'
import { network } from './cluster.ts'

/** host1 and host2 list this project in `--projects`, and host3 does not. */
export const generatedProject = generateProject(48)

export function differentialTests(): void {
  it('has pairs on different hosts with two shared networks, with none, and with a default route in an external network', () => {
    const { services } = generatedProject
    const pairs = services.flatMap((one) =>
      services.filter(({ host }) => host !== one.host).map((other) => ({ one, shared: sharedNetworks(one, other) })),
    )
    assert.ok(pairs.some(({ shared }) => shared.length === 2))
    assert.ok(pairs.some(({ shared }) => shared.length === 0))
    assert.ok(pairs.some(({ one, shared }) => shared.length > 0 && defaultRouteNetwork(one).isExternal))
  })

  it('has the same names, reverse names, ports and destinations on two hosts as on one engine', async () => {
    const plain = onOneEngine(network, generatedProject, 'host3')
    await assertSameAsOneEngine(generatedProject, plain, hostByHost(network, generatedProject, ['host1', 'host2']))
  })
}
