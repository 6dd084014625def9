/** A scheduled job runs what was deployed, despite Docker's cleanup, and follows Compose's commands. */
import assert from 'node:assert/strict'
import { buffer } from 'node:stream/consumers'
import { assertMentions } from '../../test/mentions.ts'
import { JobBench, type StartedRun } from './jobs/job-bench.ts'
import { pruneKinds } from './jobs/job-sequence.ts'
import type { ServiceEntry } from './project-file.ts'
import { site } from './unit-bench.ts'

const job = (variable = 'v1', { keys, ...more }: ServiceEntry = {}): ServiceEntry => ({
  image: 'report:1',
  labels: { 'rollcall.schedule': '* * * * *' },
  secrets: ['token'],
  keys: { environment: { EXIT_AFTER: '0', EXIT_STATUS: '0', OUTPUT: variable }, ...keys },
  ...more,
})
const endlessJob = job('', { keys: { environment: {} } })
const inProfile = { keys: { profiles: ['jobs'] } }

const run = (changes: Partial<StartedRun> = {}): StartedRun => ({
  service: 'report',
  host: 'host1',
  image: 'report:1',
  variable: 'v1',
  secret: 'first',
  ...changes,
})

describe('a deployed job', function () {
  this.timeout(60_000)
  let bench: JobBench
  beforeEach(() => {
    bench = new JobBench()
  })
  afterEach(() => bench.close())

  function deploy(report: ServiceEntry, line?: string): Promise<string> {
    bench.file = { web: { host: 'host1' }, report }
    return bench.deployFile(line)
  }

  const placeholders = () =>
    bench.engines.flatMap(({ containers }) => containers.filter(({ name }) => name.startsWith('rollcall-job-')))

  /** Stands for `docker rm -f`. */
  function removePlaceholders(): void {
    for (const engine of bench.engines)
      engine.containers = engine.containers.filter((each) => !placeholders().includes(each))
  }

  describe("after Docker's cleanup", () => {
    for (const kind of pruneKinds)
      it(`survives \`docker ${kind} prune\`, and a later \`protect\``, async () => {
        await deploy(job('v1', { network: 'back', host: 'host2' }))
        bench.dockerPrune(kind)
        assert.deepEqual(await bench.nextMinute(), [run({ host: 'host2' })])
        await bench.expect('protect')
        assert.deepEqual(await bench.nextMinute(), [run({ host: 'host2' })])
        assert.equal((await bench.job('report'))?.runs.length, 2)
      })

    it('still runs on another host', async () => {
      await deploy(job('v1', { host: 'host1,host2' }))
      const usual = bench.find('report')!.host
      bench.dockerPrune('system')
      bench.cutPower(usual)
      assert.deepEqual(await bench.nextMinute(), [run({ host: usual === 'host1' ? 'host2' : 'host1' })])
    })

    it('stays in its unit, and follows a takeover', async () => {
      bench.settings = { failover: true, 'takeover-after': '20s' }
      bench.file = site({ report: job('v1', { volumes: ['rows:/rows'] }) })
      await bench.protect(bench.file)
      bench.dockerPrune('container')
      await bench.expect('protect')
      await bench.untilRoles('host1 host2 armed')
      bench.cutPower('host1')
      await bench.untilRoles('host2 host1 unarmed')
      assert.deepEqual(await bench.nextMinute(), [run({ host: 'host2', secret: 'value of token' })])
    })

    for (const line of ['move --yes shop report host3', 'drain host1'])
      it(`follows \`${line}\``, async () => {
        bench.file = { report: job() }
        await bench.deployFile()
        bench.dockerPrune('system')
        await bench.expect(line)
        assert.notEqual(bench.find('report')?.host, 'host1')
        assert.deepEqual(await bench.nextMinute(), [run({ host: bench.find('report')!.host })])
      })

    it('fails without its volume, reports the volume, and gets no empty volume from any command', async () => {
      await deploy(job('v1', { volumes: ['rows:/rows'], host: 'host1' }))
      bench.dockerPrune('container')
      bench.dockerPrune('volume')
      assertMentions(await bench.expect('protect', 1), 'report', 'shop_rows')
      assertMentions(await bench.deployFile('up -d', 1), 'shop_rows')
      assert.deepEqual(await bench.nextMinute(), [])
      const { runs, missing } = (await bench.job('report'))!
      assert.equal(runs[0]?.result, 'failed')
      assert.deepEqual(missing, { host1: 'the volume shop_rows' })
      await bench.verb('stop report')
      assert.equal((await bench.job('report'))?.isPaused, true)
    })

    it('reports a missing image and a missing network, which `up` repairs', async () => {
      const report = job('v1', { network: 'back', host: 'host2' })
      await deploy(report)
      assertMentions(await deploy(report), 'up to date')
      removePlaceholders()
      bench.dockerPrune('system')
      assert.deepEqual(await bench.nextMinute(), [])
      assert.deepEqual((await bench.job('report'))?.missing, { host2: 'the image report and the network shop_back' })
      assert.doesNotMatch(await deploy(report), /up to date/)
      assert.deepEqual(await bench.nextMinute(), [run({ host: 'host2' })])
      assert.equal((await bench.job('report'))?.missing, undefined)
    })

    it("needs no pull if a prune has kept the revision's tag in place of the image's name", async () => {
      await deploy(job('v1', { host: 'host2' }))
      bench.dockerPrune('container')
      for (const { images, changes } of bench.engines) {
        const image = images?.find('report:1')
        if (image) image.RepoTags = image.RepoTags.filter((tag) => tag !== 'report:1')
        changes.length = 0
      }
      await deploy(job('v2', { host: 'host2' }))
      const pulls = bench.engines.flatMap(({ changes }) => changes.filter((each) => each === 'POST /images/create'))
      assert.deepEqual(pulls, [])
      assert.deepEqual(await bench.nextMinute(), [run({ host: 'host2', variable: 'v2' })])
    })

    it("gets its image's tag back from `up`, if its host cannot restore the tag", async () => {
      const report = job('v1', { host: 'host2' })
      await deploy(report)
      removePlaceholders()
      bench.dockerPrune('image')
      assert.doesNotMatch(await deploy(report), /up to date/)
      assert.deepEqual(await bench.nextMinute(), [run({ host: 'host2' })])
    })

    it('fails an `up` whose new container is pruned, and keeps the previous version', async () => {
      await deploy(job('v1', { host: 'host1' }))
      bench.beforeComposeExits = async () => bench.dockerPrune('container')
      bench.file.report = job('v2', { host: 'host1' })
      assertMentions(await bench.deployFile('up -d', 1), 'report', 'again')
      assert.deepEqual(await bench.nextMinute(), [run()])
    })
  })

  describe('after `up`', () => {
    const here = { host: 'host1' }

    it('has the present secret, and no new revision without a change', async () => {
      await deploy(job('v1', here))
      assert.doesNotMatch(await deploy(job('v1', here), 'up -d report'), /Stored revision/)
      bench.token = 'second'
      await deploy(job('v1', here))
      assert.deepEqual(await bench.nextMinute(), [run({ secret: 'second' })])
      await bench.expect('rollback --yes shop')
      assert.deepEqual(await bench.nextMinute(), [run()])
    })

    it('runs without a file for an empty secret, and is then left alone', async () => {
      for (const token of ['', 'first', '']) {
        bench.token = token
        assert.doesNotMatch(await deploy(job('v1', here)), /Warning/)
        assert.doesNotMatch(await bench.deployFile('up -d report'), /Stored revision/)
        assert.doesNotMatch(await bench.expect('protect'), /Warning/)
        assert.deepEqual(await bench.nextMinute(), [run({ secret: token || undefined })])
      }
    })

    it('keeps the previous secret if `up` fails', async () => {
      await deploy(job('v1', here))
      bench.token = 'second'
      bench.file = { migrate: { exitStatus: 1 }, web: { dependencies: ['migrate'] }, report: job('v1', here) }
      await bench.deployFile('up -d', 1)
      assert.deepEqual(await bench.nextMinute(), [run()])
    })

    it('is named each time while it differs from the file and is in an inactive profile', async () => {
      await deploy(job('v1', inProfile), 'up -d report')
      assert.doesNotMatch(await bench.deployFile(), /Warning/)
      for (let count = 0; count < 2; count++)
        assertMentions(await deploy(job('v2', inProfile)), 'job report', 'OUTPUT', 'up -d report')
      await bench.deployFile('up -d report')
      assert.doesNotMatch(await bench.deployFile(), /Warning/)
      bench.token = 'second'
      assertMentions(await bench.deployFile(), 'job report', '/run/secrets/token')
    })

    it("begins at once although the laptop's clock is a day ahead of its only host", async () => {
      bench.clockErrors.host1 = -86_400_000
      await deploy(job('v1', here))
      assert.deepEqual(await bench.step(), [])
      assert.deepEqual(await bench.nextMinute(), [run()])
    })
  })

  describe("with Compose's commands", () => {
    for (const line of ['create', 'up --no-start'])
      it(`does not run between \`${line}\` and \`start\``, async () => {
        for (const variable of ['v1', 'v2']) {
          await deploy(job(variable, { host: 'host1' }), line)
          assert.deepEqual(await bench.nextMinute(), [])
          await bench.verb('start')
          assert.deepEqual(await bench.step(), [])
          assert.deepEqual(await bench.nextMinute(), [run({ variable })])
        }
      })

    for (const caller of ['file', 'name', 'context'] as const)
      for (const line of ['stop report', 'down', ...(caller === 'context' ? [] : ['kill'])])
        it(`ends its run and its schedule at \`${line}\` with the ${caller}, also after a prune`, async () => {
          for (const isPruned of [false, true]) {
            await deploy(endlessJob)
            assert.equal((await bench.nextMinute()).length, 1)
            if (isPruned) bench.dockerPrune('container')
            await bench.verb(line, caller)
            assert.deepEqual(bench.liveRuns, [])
            assert.deepEqual(await bench.nextMinute(), [])
          }
        })

    it('does not run on request while Compose has yet to write its secret', async () => {
      // Newer releases of Compose write the secrets only when they start the container.
      bench.beforeComposeExits = async () => {
        for (const { files } of bench.containers) files.clear()
      }
      await deploy(job('v1', { host: 'host1' }), 'create')
      const starts: StartedRun[] = []
      bench.clock.pause = async () => void starts.push(...(await bench.step()))
      assertMentions(await bench.expect('jobs run shop report', 1), 'secrets', 'compose up -d')
      assert.deepEqual(starts, [])
    })

    it('keeps its schedule at a signal that ends nothing, and at a `rm` of the stopped containers', async () => {
      await deploy(job('v1', { host: 'host1' }))
      await bench.verb('kill --signal=SIGHUP report')
      await bench.verb('rm --force')
      assert.deepEqual(await bench.nextMinute(), [run()])
      await bench.verb('stop')
      await bench.verb('rm --force')
      assert.equal(await bench.job('report'), undefined)
    })

    it('stays stopped after a failed `up`, a rollback and `forget`', async () => {
      await deploy(job())
      await bench.verb('stop')
      bench.file = { migrate: { exitStatus: 1 }, web: { dependencies: ['migrate'] }, report: job('v2') }
      await bench.deployFile('up -d', 1)
      await bench.expect('rollback --yes shop 1')
      await bench.expect('forget shop report')
      assert.deepEqual(await bench.nextMinute(), [])
    })

    it('leaves neither a placeholder nor a network after `down`', async () => {
      await deploy(job('v1', { network: 'back', host: 'host2' }))
      assert.equal(placeholders().length, 1)
      await bench.verb('down')
      assert.deepEqual(placeholders(), [])
      assert.deepEqual(
        bench.engineOf('host2').networks.map(({ Name }) => Name),
        ['rollcall'],
      )
    })

    it('leaves no placeholder on a host that was cut off during `down`', async () => {
      await deploy(job())
      const engine = bench.engineOf('host3')
      engine.isDown = true
      await bench.verb('down')
      engine.isDown = false
      assert.equal(placeholders().length, 1)
      await bench.nextMinute()
      assert.deepEqual(placeholders(), [])
    })

    it('lets Compose replace its network', async () => {
      await deploy(job('v1', { network: 'back', host: 'host2' }))
      await bench.command((client) => client.call('DELETE', '/networks/shop_back'))
      assert.equal(bench.engineOf('host2').networks.length, 1)
    })

    it('is named by a `down` that spares its profile, and keeps its network', async () => {
      await deploy(job('v1', { ...inProfile, network: 'back', host: 'host2' }), 'up -d web report')
      assertMentions(await bench.verb('down'), 'job report', 'stop report')
      assert.deepEqual(await bench.nextMinute(), [run({ host: 'host2' })])
    })

    it('starts at once if a dependency has finished, and waits for a server that is down', async () => {
      const depends_on = { migrate: { condition: 'service_started' }, web: { condition: 'service_started' } }
      const here = { host: 'host1' }
      bench.file = {
        migrate: { ...here, exitStatus: 0 },
        web: here,
        report: job('v1', { ...here, keys: { depends_on } }),
      }
      await bench.deployFile()
      assert.deepEqual(await bench.nextMinute(), [run()])
      bench.find('web')!.container.exit(0)
      assert.deepEqual(await bench.nextMinute(), [])
    })

    it('names `jobs logs` in the output of `logs`', async () => {
      await deploy(job())
      const path = `/containers/${bench.find('report')!.container.Id}/logs?stdout=1`
      const frame = await bench.command((client) => client.stream({ method: 'GET', path }).then(buffer))
      assertMentions(`${frame.subarray(8)}`, 'docker rollcall jobs logs shop report')
      assert.equal(frame.readUInt32BE(4), frame.length - 8)
    })
  })
})
