/** Which clusters a host of this release may be upgraded in, or may join. */
import assert from 'node:assert/strict'
import type { ClusterReleases, MemberStatus } from '../../scripts/installer/lib/questions.ts'
import { rollbackObstacle, upgradeObstacle } from '../../scripts/installer/lib/upgrade-check.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentSays, JoinStandIn, settings } from './join-stand-in.ts'

/** @param agents for host1, host2 and so on: the version, and then the status unless the host is alive */
const clusterOf = (agents: string[], level = 9): ClusterReleases => ({
  level,
  agents: agents.map((text, index) => {
    const [version = '', status = 'alive'] = text.split(' ')
    return { name: `host${index + 1}`, version, status: status as MemberStatus }
  }),
})

describe("the rollback's check", () => {
  it('refuses the previous release only after the level has been raised', () => {
    const agents = ['0.10.0', '0.10.0']
    assert.equal(rollbackObstacle(clusterOf(agents, 9), '0.9.0'), undefined)
    assert.equal(rollbackObstacle(clusterOf(agents, 10), '0.10.0'), undefined)
    assertMentions(rollbackObstacle(clusterOf(agents, 10), '0.9.0'), '0.9.0', 'level 10', 'docs/guides/upgrade.md')
  })
})

describe("the upgrade's check", () => {
  for (const [title, cluster] of Object.entries({
    'a cluster of 0.9.0': clusterOf(['0.9.0', '0.9.0', '0.9.0 failed']),
    'a single host of 0.9.0': clusterOf(['0.9.0']),
    'a half-upgraded cluster': clusterOf(['0.9.0', '0.10.0', '0.9.0']),
    'an old host that returns to a current cluster': clusterOf(['0.6.0', '0.9.0', '0.10.0']),
    'a host that is upgraded already': clusterOf(['0.10.0', '0.9.0', '0.8.0']),
    'a server that gossip has forgotten': clusterOf(['0.9.0', '0.9.0', ' none']),
    'one of two old hosts that return to an upgraded cluster': clusterOf(['0.8.0', '0.8.0', '0.10.0']),
    'a new cluster whose leader has yet to raise the level': clusterOf(['0.9.0 failed', '0.10.0', '0.10.0'], 1),
    'a stopped cluster': undefined,
    'the last hosts of a stopped cluster': clusterOf(['0.7.0 failed', '0.7.0 failed', '0.10.0', '0.10.0', '0.10.0']),
  }))
    it(`accepts ${title}`, () => assert.equal(upgradeObstacle(cluster, 'host1'), undefined))

  for (const [title, cluster, fact] of [
    ['a cluster of 0.8.0, which has level 9', clusterOf(['0.8.0', '0.8.0', '0.8.0']), 'host3 runs Rollcall 0.8.0'],
    ['a single host of 0.8.0', clusterOf(['0.8.0']), 'host1 runs Rollcall 0.8.0'],
    ['a cluster of 0.9.0 below level 9', clusterOf(['0.9.0', '0.9.0', '0.9.0'], 7), 'level 7'],
    ['a failed host of 0.8.0', clusterOf(['0.9.0', '0.9.0', '0.8.0 failed']), 'host3 runs Rollcall 0.8.0'],
    ['an old host beside upgraded hosts', clusterOf(['0.9.0', '0.10.0', '0.8.0']), 'upgrade host3 first'],
    ['agents that cannot tell their releases', clusterOf([], 1), 'level 1'],
  ] as const)
    it(`refuses ${title}`, () => assertMentions(upgradeObstacle(cluster, 'host1'), fact, '62e6ff09'))

  it('refuses a new host while a member is too old', () => {
    assert.equal(upgradeObstacle(clusterOf(['0.9.0', '0.10.0']), 'host3'), undefined)
    assertMentions(upgradeObstacle(clusterOf(['0.8.0', '0.10.0']), 'host3'), 'host1 runs Rollcall 0.8.0')
  })

  it('names the steps', () => {
    matchSnapshot(upgradeObstacle(clusterOf(['0.5.0', '0.5.0', '0.4.0 failed'], 4), 'host1')?.split('\n'))
  })
})

describe('scripts/join.sh and a cluster from before 0.9.0', () => {
  const host = new JoinStandIn()
  const oldMembers = clusterOf(['0.8.0', '0.8.0', '0.8.0']).agents.slice(1)
  /** @param command `run` asks a member from a new container, and `exec` asks this host's agent */
  const toldThrough = (command: 'run' | 'exec', agents: ClusterReleases['agents']): string =>
    `"${command} "${agentSays('releases', { level: 9, agents })}`

  it('does not upgrade a member, and keeps its settings', () => {
    const answers = `"ps -aq"*service=registry*) echo c1 ;; ${toldThrough('exec', oldMembers)}`
    const { code, errors, file } = host.run({ file: settings, words: '--network --insecure', answers })
    assert.equal(code, 1)
    assertMentions(errors, 'host2 runs Rollcall 0.8.0', '62e6ff09')
    assert.equal(file, settings)
  })

  it('does not start a new host if a member tells the releases', () => {
    const { code, errors, file } = host.run({ words: '10.0.78.9', answers: toldThrough('run', oldMembers) })
    assert.equal(code, 1)
    assertMentions(errors, 'host2 runs Rollcall 0.8.0', '62e6ff09')
    assert.equal(file, undefined)
  })

  it('undoes the installation of a new host that learns the releases only as a member', () => {
    const self = { name: 'host1', version: '0.10.0', status: 'alive' } as const
    const { code, errors, file } = host.run({ words: '10.0.78.9', answers: toldThrough('exec', [self, ...oldMembers]) })
    assert.equal(code, 1)
    assertMentions(errors, 'host2 runs Rollcall 0.8.0', '62e6ff09', 'The installation was undone')
    assert.equal(file, undefined)
  })

  it('undoes nothing on a former member, which may still have mirrors', () => {
    const answers = toldThrough('exec', oldMembers)
    const { code, errors } = host.run({ file: settings, words: '10.0.78.9', answers })
    assert.equal(code, 1)
    assertMentions(errors, 'host2 runs Rollcall 0.8.0', 'scripts/leave.sh')
    assert.doesNotMatch(errors, /undone/)
  })
})
