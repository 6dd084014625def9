/** The safety of scripts/upgrade.sh: quorum guard, lock and rollback. Uses a stand-in for the docker command, no engine. */
import assert from 'node:assert/strict'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { Host, type Upgrade } from './upgrade/host.ts'

const unlockedUpgrade = ['start registry-new', 'start registrator-new']
const lockedUpgrade = ['lock host1', ...unlockedUpgrade, 'unlock']
/** The script gives up after ten minutes, which are two pauses. */
const timeout = ['wait', 'wait']

function assertOutcome(
  { code, events, stdout, stderr }: Upgrade,
  expectedCode: number,
  expectedEvents: string[],
): void {
  const message = `exit status ${code} after: ${events.join(', ')}\n${stdout}${stderr}`
  assert.deepEqual({ code, events }, { code: expectedCode, events: expectedEvents }, message)
}

/** The last line on standard error, without the measured time. */
const failureOf = ({ stderr }: Upgrade) =>
  stderr
    .trim()
    .split('\n')
    .at(-1)
    ?.replace(/\b[67]\d\d\b/, '600')

describe('scripts/upgrade.sh', () => {
  let host: Host
  beforeEach(() => {
    host = new Host()
  })
  afterEach(() => host.close())

  const runsNewRegistry = () => host.read('containers/registry') === 'registry-new'
  const hasStandby = () => host.read('containers/rollcall-dns-standby') !== undefined

  it('replaces the containers under the lock, changes nothing in a second run, and returns with --back', async () => {
    assertOutcome(await host.upgrade(), 0, lockedUpgrade)
    assert.deepEqual([await host.sessionCount(), hasStandby()], [0, false])
    assertOutcome(await host.upgrade(), 0, [])
    assertOutcome(await host.upgrade('--back'), 0, [
      'lock host1',
      'start registry-old',
      'start registrator-old',
      'unlock',
    ])
  })

  describe('from before 0.9.0', () => {
    beforeEach(() => {
      host.versions = { host1: '0.8.0', host2: '0.8.0', host3: '0.8.0' }
    })

    it('refuses a running cluster before it loads images, also with --now', async () => {
      host.write('images.tar.gz', '')
      const upgrade = await host.upgrade('--now')
      assertOutcome(upgrade, 1, [])
      assertMentions(upgrade.stderr, 'host2 runs Rollcall 0.8.0', '62e6ff09')
    })

    it('refuses a cluster whose agents know no levels', async () => {
      host.level = undefined
      const upgrade = await host.upgrade()
      assertOutcome(upgrade, 1, [])
      assertMentions(upgrade.stderr, 'level 1', '62e6ff09')
    })

    it('upgrades a host that returns to a current cluster', async () => {
      host.versions = { host1: '0.8.0' }
      assertOutcome(await host.upgrade(), 0, lockedUpgrade)
    })

    it('starts a host of a stopped cluster', async () => {
      host.hasLeader = false
      host.answers = runsNewRegistry
      assertOutcome(await host.upgrade('--now'), 0, unlockedUpgrade)
    })
  })

  describe('with an address of no member in JOIN_IP', () => {
    const settings = 'NODE_NAME=host1\nDNS_BIND=127.0.0.1\nJOIN_IP=10.0.77.99'
    beforeEach(() => {
      host.write('compose/.env', settings)
      host.memberAddresses = { host1: '10.0.77.22', host2: '10.0.77.16' }
    })

    it('writes the addresses of the other members', async () => {
      host.write('agent-variable', 'JOIN_IP=10.0.77.99')
      assertOutcome(await host.upgrade(), 0, lockedUpgrade)
      assert.match(host.read('compose/.env') ?? '', /^JOIN_IP=10\.0\.77\.16\b/m)
    })

    it('keeps an address that the user has chosen since the agent started', async () => {
      host.write('agent-variable', 'JOIN_IP=10.0.77.16')
      assertOutcome(await host.upgrade(), 0, lockedUpgrade)
      assert.equal(host.read('compose/.env'), settings)
    })
  })

  it('replaces the network container after the agent', async () => {
    host.write('compose/.env', 'NODE_NAME=host1\nDNS_BIND=127.0.0.1\nCOMPOSE_FILE=compose.yml:network.yml')
    host.write('containers/network', 'network-old')
    host.write('tags/network', 'network-new')
    const events = ['lock host1', ...unlockedUpgrade, 'start network-new', 'unlock']
    assertOutcome(await host.upgrade(), 0, events)
    assertOutcome(await host.upgrade(), 0, [])
  })

  describe('in the tunnel', () => {
    const replacement = ['lock host1', 'await peers', 'start network-new', 'await peers']
    beforeEach(() => {
      const settings = 'NETWORK_TUNNEL=yes\nCOMPOSE_FILE=compose.yml:network.yml:tunnel.yml'
      host.write('compose/.env', `NODE_NAME=host1\nDNS_BIND=127.0.0.1\n${settings}`)
      host.write('containers/network', 'network-old')
      host.write('tags/network', 'network-new')
    })
    const keepOtherImages = () => {
      for (const service of ['registry', 'registrator']) host.write(`tags/${service}`, `${service}-old`)
    }

    it('replaces the network container before the agent', async () => {
      assertOutcome(await host.upgrade(), 0, [...replacement, ...unlockedUpgrade, 'unlock'])
    })

    it('holds the lock until the peers answer if only the network image differs', async () => {
      keepOtherImages()
      assertOutcome(await host.upgrade(), 0, [...replacement, 'unlock'])
      assert.equal(host.read('tags/network:former'), 'network-old')
      assertOutcome(await host.upgrade(), 0, [])
    })

    it('rolls back a network container through which no peer answers, and keeps the agent', async () => {
      host.write('silent-network', 'network-new')
      const upgrade = await host.upgrade()
      assertOutcome(upgrade, 1, [...replacement, 'start network-old', 'await peers', 'unlock'])
      assertMentions(upgrade.stdout, 'no answer from host2')
      assert.equal(host.read('tags/network'), 'network-new')
      matchSnapshot(failureOf(upgrade))
    })

    it('does not wait for peers that were silent before', async () => {
      keepOtherImages()
      host.write('silent-network', 'all')
      const events = ['lock host1', 'await peers', 'await peers', 'start network-new', 'unlock']
      assertOutcome(await host.upgrade(), 0, events)
    })
  })

  it('refuses --back before the first upgrade', async () => {
    const upgrade = await host.upgrade('--back')
    assertOutcome(upgrade, 1, [])
    matchSnapshot(upgrade.stderr)
  })

  it('leaves the tags alone if --back is refused', async () => {
    assertOutcome(await host.upgrade(), 0, lockedUpgrade)
    await host.lock('host2')
    assertOutcome(await host.upgrade('--back'), 1, timeout)
    const tags = ['registry', 'registrator', 'registry:former'].map((name) => host.read(`tags/${name}`))
    assert.deepEqual(tags, ['registry-new', 'registrator-new', 'registry-old'])
  })

  it('restarts nothing with --back if the former images run already', async () => {
    for (const service of ['registry', 'registrator']) host.write(`tags/${service}:former`, `${service}-old`)
    assertOutcome(await host.upgrade('--back'), 0, [])
    assert.equal(host.read('tags/registry'), 'registry-old')
  })

  it('changes nothing if the new image does not run', async () => {
    host.write('image-fails', '')
    assertOutcome(await host.upgrade(), 1, [])
  })

  it('connects the DNS standby to loopback if Docker 29 prints no address for the agent', async () => {
    host.write('address', 'invalid IP ')
    assertOutcome(await host.upgrade('--now'), 0, unlockedUpgrade)
    assertMentions(host.read('standby-command'), '-http-addr=127.0.0.1:8500')
  })

  it('skips the quorum guard and the lock with --now', async () => {
    host.isHealthy = (server) => server !== 'host3'
    await host.lock('host2')
    assertOutcome(await host.upgrade('--now'), 0, unlockedUpgrade)
    assert.equal(await host.lockHolder(), 'host2')
  })

  describe('quorum guard', () => {
    it('refuses to replace a voter while the cluster can lose no server', async () => {
      host.isHealthy = (server) => server !== 'host3'
      const upgrade = await host.upgrade()
      assertOutcome(upgrade, 1, timeout)
      assertMentions(upgrade.stdout, 'host3')
      assertMentions(upgrade.stderr, 'host3', '--now')
      matchSnapshot(failureOf(upgrade))
    })

    it('waits until the cluster has a leader and can lose a server', async () => {
      let lockAttempts = 0
      host.onRequest = ({ url }) => {
        host.hasLeader = host.waits > 0
        if (url === '/v1/session/create') lockAttempts++
      }
      host.isHealthy = (server) => server !== 'host3' || host.waits > 1
      assertOutcome(await host.upgrade(), 0, ['wait', 'wait', ...lockedUpgrade])
      assert.equal(lockAttempts, 1)
    })

    it('keeps waiting after one request to the agent fails', async () => {
      host.isHealthy = (server) => server !== 'host3'
      host.answers = () => host.waits !== 1
      assertOutcome(await host.upgrade(), 1, timeout)
    })

    it('replaces a registry that stays silent, without the lock', async () => {
      host.isHealthy = (server) => server !== 'host1'
      host.answers = runsNewRegistry
      assertOutcome(await host.upgrade(), 0, ['wait', ...unlockedUpgrade])
    })

    for (const hasLeader of [true, false]) {
      it(`neither delays nor rolls back a non-voting server ${hasLeader ? 'with' : 'without'} a leader`, async () => {
        Object.assign(host, { voters: ['host2', 'host3', 'host4'], readReplicas: ['host1'], hasLeader })
        host.isHealthy = (server) => server !== 'host3'
        assertOutcome(await host.upgrade(), 0, unlockedUpgrade)
      })
    }

    it('replaces the only voter, and says what that means for the non-voting servers', async () => {
      Object.assign(host, { voters: ['host1'], readReplicas: ['host2', 'host3'] })
      const upgrade = await host.upgrade()
      assertOutcome(upgrade, 0, unlockedUpgrade)
      matchSnapshot(upgrade.stdout.split('\n').filter((line) => line.includes('voters')))
    })

    it('does not wait in a cluster of two servers, which can never lose a server', async () => {
      host.voters = ['host1', 'host2']
      assertOutcome(await host.upgrade(), 0, unlockedUpgrade)
    })
  })

  describe('lock', () => {
    it('refuses while another host holds the lock, and leaves the lock to that host', async () => {
      await host.lock('host2')
      const upgrade = await host.upgrade()
      assertOutcome(upgrade, 1, timeout)
      assert.equal(await host.lockHolder(), 'host2')
      assertMentions(upgrade.stderr, 'host2', '--now')
      matchSnapshot(failureOf(upgrade))
    })

    it('waits for a host that takes the lock first', async () => {
      let release: (() => Promise<unknown>) | undefined
      host.onRequest = async ({ url }) => {
        if (url?.includes('acquire=')) release ??= await host.lock('host2')
        if (host.waits > 0) await release?.()
      }
      assertOutcome(await host.upgrade(), 0, ['wait', ...lockedUpgrade])
      assert.equal(await host.sessionCount(), 0)
    })

    it('releases the lock that a killed run on this host has left', async () => {
      await host.lock('host1')
      assertOutcome(await host.upgrade(), 0, ['unlock', 'wait', ...lockedUpgrade])
    })

    it('holds the lock until the new registry is healthy', async () => {
      host.isHealthy = (server) => server !== 'host1' || !runsNewRegistry() || host.waits > 0
      assertOutcome(await host.upgrade(), 0, lockedUpgrade.toSpliced(2, 0, 'wait'))
    })

    it('releases the lock after SIGTERM', async () => {
      host.onRequest = () => {
        if (!runsNewRegistry()) return
        host.onRequest = () => {}
        host.signal('SIGTERM')
      }
      assertOutcome(await host.upgrade(), 130, ['lock host1', 'start registry-new', 'unlock'])
    })
  })

  describe('rollback', () => {
    const rollback = ['lock host1', 'start registry-new', 'wait', 'start registry-old']

    it('starts the former image if the new registry stays unhealthy, and releases the lock', async () => {
      host.isHealthy = (server) => server !== 'host1' || !runsNewRegistry()
      const upgrade = await host.upgrade()
      assertOutcome(upgrade, 1, [...rollback, 'unlock'])
      assert.deepEqual([host.read('tags/registry'), hasStandby()], ['registry-new', false])
      matchSnapshot(failureOf(upgrade))
    })

    describe('if a build has deleted the running image', () => {
      beforeEach(() => {
        for (const service of ['registry', 'registrator']) {
          host.write(`gone/${service}-old`, '')
          host.write(`tags/${service}:former`, `${service}-older`)
        }
      })

      it('warns and upgrades, and --back does not skip a version', async () => {
        const upgrade = await host.upgrade('--now')
        assertOutcome(upgrade, 0, unlockedUpgrade)
        matchSnapshot(upgrade.stdout.match(/^.*roll back.*$/gm))
        assertOutcome(await host.upgrade('--back', '--now'), 1, [])
      })

      it('says how to get the previous version if the new registry does not work', async () => {
        host.answers = () => !runsNewRegistry()
        const upgrade = await host.upgrade('--now')
        assertOutcome(upgrade, 1, ['start registry-new', 'wait'])
        assert.equal(hasStandby(), true)
        matchSnapshot(failureOf(upgrade))
      })
    })

    it('does not start the image of an earlier upgrade if a restart of the same image fails', async () => {
      host.write('containers/registry', 'registry-new')
      host.write('tags/registry:former', 'registry-old')
      host.write('config-hash', 'changed')
      host.answers = () => !hasStandby()
      assertOutcome(await host.upgrade(), 1, ['lock host1', 'wait', 'wait'])
      assertOutcome(await host.upgrade('--now'), 1, ['wait', 'wait'])
    })

    it('starts the former image if the registry of an interrupted upgrade does not answer', async () => {
      host.answers = () => !runsNewRegistry()
      host.onRequest = () => runsNewRegistry() && host.signal('SIGKILL')
      await host.upgrade('--now')
      host.onRequest = () => {}
      assertOutcome(await host.upgrade('--now'), 1, ['wait', 'start registry-old'])
    })

    it('keeps the DNS standby if neither registry answers', async () => {
      host.answers = () => !host.events.includes('start registry-new')
      const upgrade = await host.upgrade()
      assertOutcome(upgrade, 1, [...rollback, 'wait'])
      assert.equal(hasStandby(), true)
      matchSnapshot(failureOf(upgrade))
    })
  })
})
