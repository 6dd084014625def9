/** Units after reboots, interrupted commands and partial failures. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import { permitPathOf } from 'rollcall-core/model/failover/failover-plan'
import { target } from './project-bench.ts'
import { site, UnitBench } from './unit-bench.ts'

const everything = 'db front web worker'

describe('faults of a unit', function () {
  this.timeout(90_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  /** Docker tries once to start each container with a restart policy. It joins a network namespace before it looks for the permit. */
  async function rebootOwner(): Promise<void> {
    bench.cutPower('host1')
    fs.rmSync(`${bench.rootOf('host1')}/run/rollcall-permits`, { recursive: true })
    for (const container of bench.engineOf('host1').containers) {
      const { Labels, hostConfig, isRunning, starts } = container
      const service = Labels['com.docker.compose.service']
      if (!service || !isRunning) continue
      container.exit(255)
      if (hostConfig.RestartPolicy?.Name !== 'unless-stopped') continue
      const error = hostConfig.NetworkMode?.startsWith('container:')
        ? 'cannot join network namespace of a non running container'
        : `bind source path does not exist: ${permitPathOf({ project: 'shop', service })}`
      const details = container.details.bind(container)
      container.details = () => {
        const { State, ...rest } = details() as { State: object }
        return { ...rest, State: { ...State, Error: container.starts === starts ? error : '' } }
      }
    }
    await bench.boot('host1')
    await bench.pass(20)
  }

  async function loseOwner(): Promise<void> {
    bench.cutPower('host1')
    await bench.untilRoles('host2 host1 unarmed')
  }

  describe('a reboot', () => {
    it('starts the containers of an update that it has interrupted', async () => {
      await bench.protect()
      bench.beforeComposeExits = async () => bench.cutPower('host1')
      bench.file = site({ web: { image: 'app:2' } })
      await bench.type('compose up -d')
      await rebootOwner()
      assert.equal(bench.runningOn('host1'), everything)
    })

    it('during the first "up" needs only another "up"', async () => {
      bench.beforeComposeExits = async () => bench.cutPower('host1')
      bench.file = site()
      await bench.type('compose up -d')
      await rebootOwner()
      bench.beforeComposeExits = async () => {}
      await bench.protect()
      await rebootOwner()
      assert.equal(bench.runningOn('host1'), everything)
    })

    it('starts a member in the network namespace of another member', async () => {
      await bench.protect(site({ sidecar: { dependencies: ['db'], keys: { network_mode: 'container:shop-db-1' } } }))
      bench.find('sidecar')!.container.hostConfig.NetworkMode = `container:${bench.find('db')!.container.Id}`
      await rebootOwner()
      assert.equal(bench.runningOn('host1'), 'db front sidecar web worker')
    })
  })

  describe('the members', () => {
    it('start again if a command interferes with their handover', async () => {
      await bench.protect()
      bench.mirrorLinks.byteLimit = 0
      const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
      bench.restic.intercept = (call) => {
        if (!call.startsWith('upload') || bench.runningOn('host1') !== 'front') return undefined
        reached.resolve()
        return released.promise
      }
      // The user has interrupted "failover", so nothing holds the project's lock.
      bench.processes
        .get('host1')!
        .process.failovers.handOverUnit(`shop.${dataUnit}`)
        .catch(() => {})
      await bench.during(reached.promise)
      await bench.type('compose stop worker')
      released.resolve()
      await bench.pass(20)
      assert.equal(bench.stateOf('db'), 'db:1 running')
    })

    it('all run in the end, although one could not start at first', async () => {
      await bench.protect(site({ cache: { volumes: ['cache:/cache'] } }))
      const engine = bench.engineOf('host2')
      const { onChange } = engine
      engine.onChange = () => {
        onChange()
        engine.failing = new RegExp(`${engine.containers.find(({ name }) => name === 'shop-db-1')?.Id}/start`)
      }
      bench.cutPower('host1')
      await bench.pass(45)
      Object.assign(engine, { onChange, failing: undefined })
      await bench.pass(30)
      assert.equal(bench.stateOf('db'), 'db:1 running', JSON.stringify(await bench.ownership(dataUnit)))
    })

    it('keep their backups if a job with its own volume is pruned', async () => {
      await bench.protect(site({ migrate: { volumes: ['static:/static'] }, front: { volumes: ['static:/static:ro'] } }))
      await bench.contextOf('host1').engine.containers.remove('shop-migrate-1')
      await bench.advance(120_000)
      await bench.pass(6)
      await loseOwner()
      assert.equal(bench.stored, 'later later')
    })

    it('stay together in a restore to another host', async () => {
      await bench.protect()
      await bench.expect('restore --yes --host host3 shop db', 1)
      assert.equal(bench.find('db')?.host, bench.find('web')?.host)
    })
  })

  describe('the standby', () => {
    it('stays if only the owner has stalled', async () => {
      bench.settings = { failover: true }
      await bench.apply(site())
      await bench.pass(3)
      bench.time += 35_000
      await bench.pass(3)
      assert.equal((await bench.ownership(dataUnit)).standby, 'host2')
    })

    it('is replaced by a host that was down during the last update, after the command that "up" names', async () => {
      await bench.protect()
      bench.cutPower('host3')
      assert.match(await bench.apply(site({ web: { image: 'app:2' } })), /host3 .*"docker rollcall protect shop"/)
      await bench.boot('host3')
      await bench.expect('protect shop')
      await bench.pass(20)
      bench.cutPower('host1')
      await bench.pass(60)
      assert.equal(await bench.roles(), 'host2 host3 unarmed')
    })
  })

  it('do not keep "failover" from a standby whose backup is older than that of a further target', async () => {
    await bench.protect()
    await bench.expect(`backup target ${target}`)
    bench.restic.intercept = (call) => call === 'upload host2' && Promise.reject(new Error('cut'))
    await bench.advance(120_000)
    bench.cutPower('host1')
    await bench.during(bench.expect('failover --yes shop'))
    assert.equal(bench.stored, 'saved saved')
  })

  describe('"up"', () => {
    it('keeps the password of an upload that is under way after a handover', async () => {
      await bench.protect()
      await bench.during(bench.expect('failover --yes shop'))
      await bench.untilRoles('host2 host1 armed')
      const users = () => ({ ...bench.restic.servers.get('10.210.1.253:8000')!.users })
      const before = users()
      await bench.apply(site())
      assert.deepEqual(users(), before)
    })

    it('finds the inner directory of a returning service after a handover', async () => {
      const web = { volumes: ['uploads:/uploads', './media:/media'] }
      const whole = site({ web, scaler: { volumes: ['./media/small:/small'] } })
      await bench.protect(whole)
      bench.writeFile('scaler', '/small/file', 'picture')
      await bench.apply(site({ web }))
      await bench.during(bench.expect('failover --yes shop'))
      await bench.apply(whole)
      assert.equal(bench.readFile('scaler', '/small/file'), 'picture')
    })

    it('fails if the owner is lost before the standby has its new plan', async () => {
      await bench.protect()
      bench.beforeComposeExits = async () => bench.cutPower('host1')
      await bench.apply(site({ web: { image: 'app:2' } }), 1)
    })

    it('has advice that works if a member had no container during a handover', async () => {
      await bench.protect()
      assert.match(await bench.expect('compose down db'), /db has no container/)
      await bench.during(bench.type('failover --yes shop'))
      await bench.type('compose up -d')
      const [, command] = /"docker rollcall (move .*?)"/.exec(bench.log.join('\n')) ?? []
      for (const each of command!.split(' && docker rollcall ')) await bench.expect(`${each} --yes`)
      await bench.expect('compose up -d')
      assert.equal(bench.stored, 'later later')
    })
  })
})
