/** A cluster that the previous release has secured stays secured in an upgrade. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { NetworkPeersShape } from '../../registry/src/api/network-peers.ts'
import { type Host, run } from '../../registry/test/processes/cluster.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { tunnelHost, wireGuardKey } from '../../registry/test/store/network-samples.ts'
import { mentioning } from '../mentions.ts'
import { previousAgent } from './program.ts'
import { previousRelease } from './releases.ts'
import { UpgradedCluster } from './rolling-upgrade.ts'

const managementTokenIn = (output: string): string => /^Management token.*: (.*)$/m.exec(output)?.[1] ?? ''

const securityOf = ({ hosts }: UpgradedCluster, token: string) =>
  hosts[0]!.json<{ Stage: number; Authority: string }>(`/v1/rollcall/security?token=${token}`)

describe('a cluster that the previous release has secured', () => {
  const cluster = new UpgradedCluster(3, 0)
  const [first] = cluster.hosts as [Host]
  let token = ''
  let joinToken = ''
  const joinTunnel = () => {
    const flags = [`-data-dir=${first.dataDir}-nas`, '-node=nas', `-tunnel-key=${wireGuardKey(2)}`]
    return run(['secure', 'join', ...flags, first.address, joinToken])
  }
  before(() => cluster.begin(previousAgent()))
  after(() => cluster.end())

  it('keeps its authority, tokens and writes while its hosts get the present build', async () => {
    // A follower gives up on a forwarded request if a busy leader needs long to create the authority.
    const address = { CONSUL_HTTP_ADDR: `${(await cluster.leader()).address}:8500` }
    const { code, output } = await run([previousAgent(), 'secure'], process.execPath, address)
    assert.equal(code, 0, output)
    token = managementTokenIn(output)
    const { Authority } = await securityOf(cluster, token)
    const made = await first.http('PUT', `/v1/rollcall/security/join-token?token=${token}`)
    joinToken = ((await made.json()) as { Token: string }).Token
    async function* order() {
      for (const host of cluster.hosts) {
        if (host === cluster.hosts.at(-1)) {
          const rotation = first.http('PUT', `/v1/rollcall/security/rotation?token=${token}`)
          await assert.rejects(rotation, mentioning(host.name, previousRelease.version, 'upgrade'))
        }
        yield { host, bundle: presentAgent }
      }
    }
    const { lost, doubleLocks } = await cluster.upgrade(order())
    assert.deepEqual({ lost, doubleLocks }, { lost: [], doubleLocks: 0 })
    const now = await securityOf(cluster, token)
    assert.deepEqual([now.Stage, now.Authority], [4, Authority])
    for (const host of cluster.hosts) {
      assert.equal((await host.json<{ SecretID: string }>(`/v1/acl/token/self?token=${token}`)).SecretID, token)
    }
  })

  it('takes tunnel hosts with the tokens of the release', async () => {
    const query = `?token=${readFileSync(join(first.dataDir, 'security/tokens/agent'), 'utf8').trim()}`
    await first.http('PUT', `/v1/rollcall/network/host/${first.name}${query}`, JSON.stringify(tunnelHost(1)))
    const { code, output } = await joinTunnel()
    assert.equal(code, 0, output)
    const { Hosts } = await first.json<NetworkPeersShape>(`/v1/rollcall/network/peers${query}`)
    assert.deepEqual(
      Hosts.map(({ Name }) => Name),
      [first.name, 'nas'],
    )
  })

  it('raises its level for a rotation, which ends the tokens of the release', async () => {
    const old = readFileSync(join(first.dataDir, 'security/tokens/registrator'), 'utf8').trim()
    const environment = { CONSUL_HTTP_ADDR: `${first.address}:8500`, CONSUL_HTTP_TOKEN: token }
    for (const flags of [[], ['-retire']]) {
      const { code, output } = await run(['secure', 'rotate', ...flags], undefined, environment)
      assert.equal(code, 0, output)
    }
    await assert.rejects(first.http('GET', `/v1/acl/token/self?token=${old}`), /403/)
  })
})
