/** `init` and `host` on the doubles. `host-sequences.test.ts` combines the commands at random. */
import assert from 'node:assert/strict'
import { recoveryService } from 'registry/backup-reports'
import { rollcallVersion } from 'registry/versions'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { readSettings } from '../deploy/src/cli/access/settings.ts'
import { HostBench } from './hosts/host-bench.ts'

describe('the host commands', () => {
  let bench: HostBench
  beforeEach(() => {
    bench = new HostBench()
  })
  afterEach(() => bench.close())

  const threeHosts = 'root@host1 root@host2 root@host3'
  const entryHosts = () =>
    [...bench.servers.values()].filter(({ agent, settings }) => agent && settings.TRAEFIK).map(({ name }) => name)

  function whenPrinted(text: string, action: () => unknown): void {
    bench.onLine = (line) => {
      if (!line.includes(text)) return
      bench.onLine = () => {}
      action()
    }
  }

  async function deployWithFailover(): Promise<void> {
    await bench.expectHosts(`init --yes ${threeHosts}`)
    bench.settings = { failover: true, 'takeover-after': '20s' }
    await bench.apply({ db: { image: 'db:1', volumes: ['rows:/rows'] } })
    await bench.untilArmed()
  }

  describe('with hosts from before 0.9.0', () => {
    beforeEach(() => bench.expectHosts(`init --yes ${threeHosts}`))

    function install(release: string, ...names: string[]): void {
      for (const name of names) Object.assign(bench.server(name), { files: release, images: release, agent: release })
    }

    for (const line of ['host upgrade', `host upgrade ${threeHosts}`, 'host add root@host4', `init ${threeHosts}`])
      it(`refuse "${line}" before any change`, async () => {
        install('0.8.0', 'host1', 'host2', 'host3')
        assertMentions(await bench.expectHosts(`${line} --yes`, 1), 'host2 runs Rollcall 0.8.0', '62e6ff09')
        assert.equal(bench.server('host1').files, '0.8.0')
        assert.equal(bench.server('host1').images, '0.8.0')
        assert.equal(bench.server('host4').hasDocker, false)
      })

    it('upgrade a returning host first', async () => {
      install('0.9.0', 'host1', 'host2')
      install('0.8.0', 'host3')
      assertMentions(await bench.expectHosts('host upgrade --yes', 1), 'upgrade host3 first')
      await bench.expectHosts('host upgrade --yes host3')
      await bench.expectHosts('host upgrade --yes')
      for (const name of ['host1', 'host2', 'host3']) assert.equal(bench.server(name).agent, rollcallVersion)
    })
  })

  describe('init', () => {
    for (const [state, prepare] of Object.entries({
      'is down': () => bench.cutPower('host3'),
      'does not vote': () => Object.assign(bench.membership.members.get('host3')!, { isVoter: false }),
    })) {
      it(`refuses a new host if an unlisted member ${state}`, async () => {
        await bench.expectHosts(`init --yes ${threeHosts}`)
        prepare()
        assertMentions(await bench.expectHosts('init --yes root@host1 root@host2 root@host4', 1), 'host3', 'host add')
        assert.equal(bench.server('host4').hasDocker, false)
      })

      it(`keeps the login of an unlisted member that ${state}`, async () => {
        await bench.expectHosts('init --yes root@host1 root@host2 admin@host3')
        prepare()
        await bench.operate('init --yes root@host1 root@host2')
        assert.equal(readSettings(process.env)?.hosts.find(({ name }) => name === 'host3')?.url, 'ssh://admin@host3')
      })
    }

    it('remembers --load-balancer for later hosts', async () => {
      await bench.expectHosts('init --yes --load-balancer root@host1')
      assertMentions(await bench.expectHosts('host add --yes root@host2 root@host3 root@host4'), 'load balancer')
      assert.deepEqual(entryHosts(), ['host1', 'host2', 'host3'])
      bench.cutPower('host1')
      await bench.expectHosts('host replace --yes host1 root@host5')
      assert.deepEqual(bench.server('host5').settings.TRAEFIK, 'yes')
    })

    it('gives a later host no Traefik without --load-balancer', async () => {
      await bench.expectHosts('init --yes --with traefik root@host1')
      await bench.expectHosts('host add --yes root@host2')
      assert.deepEqual(entryHosts(), ['host1'])
    })
  })

  describe('host remove and host replace', () => {
    it('copy the revisions to a wiped host that keeps its name, so that the next loss can be repaired', async () => {
      await bench.expectHosts(`init --yes ${threeHosts}`)
      await bench.apply({ web: {} })
      bench.wipe('host2')
      await bench.expectHosts('host replace --yes host2 root@host2', 3)
      bench.cutPower('host1')
      await bench.expectHosts('host remove --yes host1')
      assert.equal(bench.stateOf('web'), 'app:1 running')
    })

    it('continue after the connection was lost in the last step', async () => {
      await deployWithFailover()
      const laptop = bench.newLaptop()
      whenPrinted('] Choose standbys', () => Object.assign(laptop, { isCut: true }))
      assert.equal((await bench.operate('host remove --yes host2', laptop)).status, 1)
      assertMentions(await bench.expectHosts('host remove --yes host2'), 'host3 stands by')
    })

    for (const [line, hosts] of Object.entries({
      'host remove --yes host1': threeHosts,
      'host replace --yes host1 root@host2': 'root@host1',
    }))
      it(`leave no address of the old host in the settings or firewalls after "${line}"`, async () => {
        bench.close()
        bench = new HostBench("Oracle's rules")
        await bench.expectHosts(`init --yes ${hosts}`)
        await bench.expectHosts(line)
        assert.deepEqual(bench.strangers(), [])
      })

    it('give the backup password to the new host before the old host deletes it', async () => {
      await bench.expectHosts('init --yes root@host1')
      await bench.expect('backup password')
      const settings = bench.contextOf('host1').files.settings()
      assert.ok(settings)
      await bench.expectHosts('host replace --yes host1 root@host2')
      assert.deepEqual(bench.contextOf('host2').files.settings(), settings)
    })

    it('find the version of the backup settings in the report of each recovery process', async () => {
      await deployWithFailover()
      const { cluster, version } = bench.contextOf('host1').files.settings() ?? assert.fail('expected settings')
      const { value } = await bench.agent.client.catalog.service(recoveryService)
      const reported = new Set(value.map(({ ServiceMeta }) => ServiceMeta?.settings))
      assert.deepEqual([...reported], [`${cluster} ${version}`])
    })

    it('say that a misspelled name has removed no host', async () => {
      await bench.expectHosts(`init --yes ${threeHosts} root@host4`)
      const output = await bench.expectHosts('host replace --yes hots1 root@host4')
      assertMentions(output, 'hots1 is not a member')
      assert.doesNotMatch(output, /Replaced/)
    })

    it('name the host whose agent does not answer the last check', async () => {
      await bench.expectHosts(`init --yes ${threeHosts}`)
      whenPrinted('] Uninstall', () => bench.cutPower('host2'))
      assertMentions(await bench.expectHosts('host remove --yes host2', 1), 'the agent of host2')
    })

    it('remind of the load balancer when an entry host leaves', async () => {
      await bench.expectHosts(`init --yes --load-balancer ${threeHosts}`)
      assertMentions(await bench.expectHosts('host remove --dry-run host2'), 'host2 out of your load balancer')
    })

    it('say how to start the services whose data had no backup', async () => {
      await bench.expectHosts(`init --yes ${threeHosts}`)
      await bench.apply({ db: { image: 'db:1', volumes: ['rows:/rows'] } })
      bench.cutPower('host1')
      const output = await bench.expectHosts('host remove --yes host1', 1)
      matchSnapshot(output.slice(output.lastIndexOf('Error: ')))
      await bench.expect('compose up -d')
    })
  })

  describe('host reboot', () => {
    it('keeps a host running if another voter fails during the handover', async () => {
      await deployWithFailover()
      whenPrinted('runs on host2', () => bench.cutPower('host3'))
      assertMentions(await bench.expectHosts('host reboot --yes host1', 1), 'host1 was not rebooted', 'host3')
      assert.deepEqual(bench.quorumLosses, [])
      assert.equal(bench.membership.lockHolder, undefined)
    })

    it('shows no plan while another voter is down', async () => {
      await deployWithFailover()
      bench.cutPower('host3')
      const output = await bench.expectHosts('host reboot --dry-run host1', 1)
      assertMentions(output, 'host1 was not rebooted', 'host3')
      assert.doesNotMatch(output, /Plan:/)
    })

    it('does not overlap with an upgrade that starts during the handover', async () => {
      await deployWithFailover()
      let upgrade: Promise<void> | undefined
      whenPrinted('runs on host2', () => {
        upgrade = bench.upgrade(bench.server('host3'))
      })
      await bench.expectHosts('host reboot --yes host1')
      await bench.during(upgrade!)
      assert.deepEqual(bench.quorumLosses, [])
      assert.equal(bench.server('host1').bootCount, 1)
      assert.equal(bench.membership.lockHolder, undefined)
    })

    it('says that a cluster of two hosts loses its quorum', async () => {
      await bench.expectHosts('init --yes root@host1 root@host2')
      assertMentions(await bench.expectHosts('host reboot --dry-run host2'), 'no quorum')
    })
  })
})
