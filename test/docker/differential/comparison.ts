/** Compares a deployment of a project with the same project on one engine. */
import assert from 'node:assert/strict'
import type { Deployment } from './deployment.ts'
import { type Observation, observe } from './observation.ts'
import { type Project, sharedNetworks } from './project.ts'

/** @returns the number of facts that were compared */
export async function assertSameAsOneEngine(project: Project, plain: Deployment, split: Deployment): Promise<number> {
  // One after the other, so that neither deployment can answer for the other.
  const expected = await observe(project, plain)
  assertPlainDocker(project, expected)
  const actual = await observe(project, split)

  const questions = Object.keys({ ...expected.facts, ...actual.facts }).sort()
  const differences = questions.flatMap((question) => {
    const [one, other] = [expected, actual].map(({ facts }) => facts[question] ?? 'not found')
    return one === other ? [] : `${question}\n  one engine: ${one}\n  split:      ${other}`
  })
  const summary = `seed ${project.seed}: ${differences.length} of ${questions.length} facts differ`
  assert.ok(differences.length === 0, [summary, ...outline(project), ...differences].join('\n'))
  return questions.length
}

/** Two deployments would also be equal if both used the tunnel, or if the probes worked in neither. */
function assertPlainDocker({ seed, services }: Project, { facts, translatedAddresses }: Observation): void {
  assert.deepEqual(translatedAddresses, [], `seed ${seed}: expected Docker alone to answer on one engine`)
  for (const client of services) {
    for (const server of services.filter((each) => each !== client)) {
      const question = `${client.name} -> ${server.name}: ports at any address`
      const open = sharedNetworks(client, server).map(({ name }) => name)
      const ports = open.length === 0 ? [] : ['*', ...open].flatMap((name) => [`tcp ${name}`, `udp ${name}`])
      assert.equal(
        facts[question],
        ports.sort().join(', ') || 'none',
        `seed ${seed}, one engine: ${question}: ${facts[question]}`,
      )
    }
  }
}

function outline({ services }: Project): string[] {
  return services.map(({ name, host, memberships }) => {
    const networks = memberships.map(({ network, aliases }) => `${network.name} [${aliases.join(' ')}]`)
    return `  ${name} on the ${host === 0 ? 'first' : 'second'} host, in ${networks.join(', ')}`
  })
}
