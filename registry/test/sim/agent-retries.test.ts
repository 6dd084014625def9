/** Requests that an agent forwards to the leader, while a commit takes longer than one attempt. The leader then gets each several times. */
import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { hostTokenAccessors, hostTokenPolicies } from '../../src/agent/security/host-tokens.ts'
import { parseJoinToken } from '../../src/agent/security/join-token.ts'
import type { ClusterSecurityParts } from '../../src/agent/security/security-setup.ts'
import { LeadershipLost, PermissionDenied } from '../../src/errors.ts'
import { securityStages } from '../../src/store/cluster-security.ts'
import { openScene } from './agent-scene.ts'

const acl = { enabled: true, defaultPolicy: 'deny' }
let keys = 0
const protection: ClusterSecurityParts = {
  certificates: {
    newAuthority: async () => ({ certificate: 'authority', privateKey: 'key' }),
    newKey: () => `key ${++keys}`,
    publicKey: (key) => `public ${key}`,
    issue: async (_authority, { dnsNames, addresses }) => JSON.stringify({ names: dnsNames, addresses }),
    facts: (certificate) => ({ ...JSON.parse(certificate), from: 0, until: Number.MAX_SAFE_INTEGER }),
    fingerprint: () => 'ab'.repeat(32),
  },
  identity: undefined,
  founding: undefined,
  useTls: () => {},
  takesPlain: () => true,
}

async function cluster(access: object) {
  const server = { server: true, expect: 3 }
  const names = ['s1', 's2', 's3']
  const { world, agents, until, allFollow } = openScene(
    { s1: server, s2: server, s3: server },
    { access: () => access },
  )
  for (const name of names) agents.start(name)
  await until('a cluster', allFollow, 30_000)
  await world.runFor(5_000)
  const life = (name: string) => agents.station(name).life!
  const leader = names.find((name) => life(name).agent.isLeader)!
  const [follower, other] = names.filter((name) => name !== leader) as [string, string]
  /** @param delay of a write, and again of its sync */
  const slowDisks = (delay: number) => {
    for (const node of world.nodes.values()) node.diskFaults = { delayMin: delay, delayMax: delay, failure: 0 }
  }
  return {
    ...{ world, agents, life, leader, follower, other },
    slowDisks,
    /** The next commit outlasts an attempt; later ones are quick. */
    stallDisks() {
      slowDisks(1_200)
      world.after(2_000, () => slowDisks(1))
    },
    async settled<T>(asked: Promise<T>): Promise<T> {
      let isSettled = false
      void Promise.allSettled([asked]).then(() => (isSettled = true))
      assert.ok(await world.runWhile(() => !isSettled, 60_000, 1))
      return asked
    },
  }
}

async function protectedCluster() {
  const scene = await cluster({ protection })
  const { world, life, leader, follower, settled } = scene
  await settled(life(leader).agent.security.protect(securityStages.certificates))
  await world.runFor(20_000)
  return {
    ...scene,
    async joinSecret(uses: number) {
      const terms = { role: 'client', uses, expires: Number.MAX_SAFE_INTEGER } as const
      return parseJoinToken(await settled(life(leader).agent.security.addJoinToken(terms))).secret
    },
    admit: (secret: string, node = 'host4') =>
      life(follower).agent.security.admit({ secret, node, publicKey: `public key ${++keys}`, addresses: [] }),
  }
}

describe('a request through a follower, on slow disks', () => {
  it('acl bootstrap returns the token that it made, and a second bootstrap is refused', async () => {
    const { agents, follower, stallDisks, settled } = await cluster({ acl })
    stallDisks()
    const bootstrap = () => settled(agents.request(follower, 'PUT', '/v1/acl/bootstrap', ''))
    const first = await bootstrap()
    assert.equal(first?.status, 200, first?.text)
    const path = `/v1/acl/tokens?token=${JSON.parse(first.text).SecretID}`
    assert.equal((await settled(agents.request(follower, 'GET', path)))?.status, 200)
    assert.equal((await bootstrap())?.status, 403)
  })

  it('acl bootstrap says that it may have happened, when no attempt is answered', async () => {
    const { agents, follower, slowDisks, settled } = await cluster({ acl })
    slowDisks(4_500)
    const answer = await settled(agents.request(follower, 'PUT', '/v1/acl/bootstrap', ''))
    assert.ok(answer?.error instanceof LeadershipLost, answer?.text)
  })

  it('secure begins the protection', async () => {
    const { life, leader, follower, stallDisks, settled } = await cluster({ protection })
    stallDisks()
    await settled(life(follower).agent.security.protect(securityStages.certificates))
    assert.equal(life(leader).store.security.security?.stage, securityStages.certificates)
  })

  it('a join takes one use of its token', async () => {
    const { world, life, leader, stallDisks, settled, joinSecret, admit } = await protectedCluster()
    const secret = await joinSecret(2)
    await world.runFor(1_000)
    stallDisks()
    await settled(admit(secret))
    assert.deepEqual(
      life(leader).store.security.joinTokens.map(({ uses }) => uses),
      [1],
    )
  })

  for (const { when, delay, cutAfter } of [
    { when: 'its grant outlasts an attempt', delay: 600 },
    { when: 'its grant ends between two attempts', delay: 515 },
    { when: 'each commit outlasts an attempt', delay: 1_050 },
    { when: 'the leader is cut off during its grant', delay: 100, cutAfter: 300 },
  ]) {
    it(`a host that joins again has the tokens that it was told and no others, when ${when}`, async () => {
      const { world, life, leader, follower, other, slowDisks, settled, joinSecret, admit } = await protectedCluster()
      const secret = await joinSecret(2)
      await world.runFor(1_000)
      await settled(admit(secret))
      slowDisks(delay)
      if (cutAfter !== undefined) world.after(cutAfter, () => world.network.partition([[leader], [follower, other]]))
      const { tokens } = await settled(admit(secret))
      await world.runFor(20_000)
      const { acl } = life(other).store
      const stored = hostTokenAccessors('host4', acl).map((accessor) => acl.token(accessor)?.secret)
      assert.equal(stored.length, hostTokenPolicies.length)
      assert.deepEqual(stored.sort(), Object.values(tokens).sort())
      await assert.rejects(settled(admit(secret)), (error) => error instanceof PermissionDenied && matchSnapshot(error))
    })
  }

  it('of two hosts with one use of a token, one joins', async () => {
    const { world, stallDisks, settled, joinSecret, admit } = await protectedCluster()
    const secret = await joinSecret(1)
    await world.runFor(1_000)
    stallDisks()
    const results = await settled(Promise.allSettled([admit(secret, 'host4'), admit(secret, 'host5')]))
    assert.deepEqual(results.map(({ status }) => status).sort(), ['fulfilled', 'rejected'])
  })

  it('a join token counts at a follower that has not applied it yet', async () => {
    const { world, life, leader, follower, settled, joinSecret, admit } = await protectedCluster()
    world.network.clog(leader, follower, world.now + 200)
    const secret = await joinSecret(1)
    assert.deepEqual(life(follower).store.security.joinTokens, [])
    assert.equal((await settled(admit(secret))).role, 'client')
  })

  for (const removed of ['leader', 'other'] as const) {
    it(`remove-peer removes the ${removed} server`, async () => {
      const scene = await cluster({})
      const { operator } = scene.life(scene.follower).agent
      const { id } = (await scene.settled(operator.servers(false))).find(({ name }) => name === scene[removed])!
      scene.stallDisks()
      await scene.settled(operator.removeServer({ id }))
      const left = await operator.servers(true)
      assert.deepEqual(
        left.map((server) => server.id === id),
        [false, false],
      )
    })
  }
})
