import assert from 'node:assert/strict'
import { hash, randomBytes, randomUUID } from 'node:crypto'
import { setImmediate as turn } from 'node:timers/promises'
import type { Command } from '../../store/command.ts'
import { hostTokenDescription, hostTokenPolicies } from './host-tokens.ts'
import { IdentityGrants } from './identity-grants.ts'

describe('the grant to a host that joins again', () => {
  it('waits for the disks twice: for all new tokens, then for the deletion of the former ones', async () => {
    const programs = hostTokenPolicies.map(({ name }) => name)
    const former = programs.map((name) => ({
      accessor: name,
      description: hostTokenDescription(name, 'host2'),
      policies: [`rollcall-${name}`],
      created: 0,
    }))
    const proposals: { type: string; commit: () => void }[] = []
    const grants = new IdentityGrants({
      io: {
        clock: { wall: () => 0 },
        random: { uuid: randomUUID },
        cipher: { randomBytes, sha256: (text: string) => hash('sha256', text) },
      },
      view: {
        security: { security: { authority: { privateKey: 'key' } } },
        acl: { tokens: () => former, policyByName: (id: string) => ({ id }) },
      },
      forward: {
        waitUntilFresh: async () => {},
        proposeOwn: ({ type }: Command) =>
          new Promise((resolve) => proposals.push({ type, commit: () => resolve({ result: { value: true } }) })),
      },
      ...{ keyrings: {}, datacenter: 'dc1', domain: 'consul', certificates: { issue: async () => 'certificate' } },
    } as never)

    const grant = grants.grant({ node: 'host2', role: 'client', publicKey: '', addresses: [], withTokens: true })
    for (const expected of ['acl.token.set', 'acl.token.delete']) {
      await turn()
      assert.deepEqual(
        proposals.map(({ type }) => type),
        programs.map(() => expected),
      )
      for (const { commit } of proposals.splice(0)) commit()
    }
    const { tokens } = await grant
    assert.deepEqual(Object.keys(tokens), programs)
    assert.equal(new Set(Object.values(tokens)).size, programs.length)
  })
})
