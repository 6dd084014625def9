/**
 * Random policies: a token may do here what it may do in a real Consul. `CALLS=500 SEED=7` makes it longer, or another one. Levels are
 * in small letters: Consul 1.8 accepts others, and then forgets some of them.
 */
import assert from 'node:assert/strict'
import { type Access, resources as ownResources, type Resource } from '../../src/acl/access.ts'
import { policyRules } from '../../src/acl/policy-rules.ts'
import { RuleAuthorizer } from '../../src/acl/rule-authorizer.ts'
import { Random } from '../../src/io/random.ts'
import { consulBinary, PeerConsul } from './consul.ts'

const calls = Number(process.env.CALLS ?? 60)
const management = 'ffffffff-aaaa-bbbb-cccc-000000000001'
/** Consul 1.8 has no `mesh`. */
const resources = ownResources.filter((resource) => resource !== 'mesh')
const nameless = ['acl', 'keyring', 'operator']
const named = resources.filter((resource) => !nameless.includes(resource) && resource !== 'intention')
const names = ['', 'a', 'ab', 'a/', 'a/b', 'b']

/** A policy of at most four rules, in one of the forms that people write. */
function randomPolicy(random: Random): string {
  const level = () => random.pick(['read', 'write', 'deny'])
  const rules = Array.from({ length: 1 + Math.floor(random.fraction() * 4) }, () => {
    if (random.chance(0.15)) return { kind: random.pick(nameless), level: level() }
    const resource = random.pick(named)
    const kind = `${resource}${random.chance(0.5) ? '_prefix' : ''}`
    const more = resource === 'service' && random.chance(0.3) ? { intentions: level() } : {}
    const isList = resource === 'key' && random.chance(0.2)
    return { kind, name: random.pick(names), body: { policy: isList ? 'list' : level(), ...more } }
  })
  if (random.chance(0.2)) {
    const blocks = rules.map(({ kind, name, body, level }) => [kind, name === undefined ? level : { [name]: body }])
    return JSON.stringify(Object.fromEntries(blocks))
  }
  return rules
    .map(({ kind, name, body, level }) => {
      if (body === undefined) return `${kind} = "${level}"`
      const fields = Object.entries(body).map(([field, value]) => `${field} = "${value}"`)
      return `${kind} ${JSON.stringify(name)} { ${fields.join(random.pick(['\n', ', ', ' ']))} }`
    })
    .join('\n')
}

const questions = resources.flatMap((resource) =>
  (nameless.includes(resource) ? [''] : names).flatMap((name) =>
    (resource === 'key' ? ['read', 'list', 'write'] : ['read', 'write']).map((access) => ({ resource, name, access })),
  ),
)

describe('beside a real Consul that has the same policies', () => {
  it(`${calls} tokens may do the same`, async function () {
    const binary = consulBinary()
    if (binary === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    // Requests without a token are those of the management token.
    const tokens = `master = "${management}" default = "${management}" agent = "${management}"`
    const settings = `-hcl=acl { enabled = true default_policy = "deny" tokens { ${tokens} } }`
    const peer = await PeerConsul.start(binary, 'peer', [settings])
    try {
      const random = new Random(Number(process.env.SEED ?? 1))
      const put = async (path: string, body: object) => {
        const { status, text } = await peer.request('PUT', path, JSON.stringify(body))
        assert.equal(status, 200, `${JSON.stringify(body)}: ${text}`)
        return JSON.parse(text)
      }
      for (let nth = 0; nth < calls; nth++) {
        const policies = Array.from({ length: 1 + Math.floor(random.fraction() * 3) }, () => randomPolicy(random))
        const links = []
        for (const [at, Rules] of policies.entries()) {
          links.push({ ID: (await put('/v1/acl/policy', { Name: `p${nth}-${at}`, Rules })).ID })
        }
        const { SecretID } = await put('/v1/acl/token', { Policies: links })
        const ours = new RuleAuthorizer(
          policies.flatMap((text) => policyRules(text, '')),
          false,
        )
        for (let at = 0; at < questions.length; at += 64) {
          const some = questions.slice(at, at + 64)
          const body = some.map(({ resource, name, access }) => ({ Resource: resource, Segment: name, Access: access }))
          const { text } = await peer.request(
            'POST',
            `/v1/internal/acl/authorize?token=${SecretID}`,
            JSON.stringify(body),
          )
          const theirs: { Allow: boolean }[] = JSON.parse(text)
          const differ = some.filter(
            ({ resource, name, access }, index) =>
              ours.allows(resource as Resource, access as Access, name) !== theirs[index]?.Allow,
          )
          assert.deepEqual(differ, [], policies.join('\n---\n'))
        }
      }
    } finally {
      await peer.stop()
    }
  })
})
