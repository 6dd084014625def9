/**
 * What happens to a web site after its installation: deployments, mistakes, reboots and power cuts. nginx, an application, PostgreSQL and
 * Redis run on three hosts and get steady requests. Each outage lasts until it has been notified. The tests depend on their order.
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ProjectShape } from '../../../registry/src/api/project-shapes.ts'
import type { WhatIfShape } from '../../../registry/src/api/what-if-shape.ts'
import { assertMentions } from '../../mentions.ts'
import { type Culprit, observe, untilNotified, untilReported } from '../day-two/outage-rule.ts'
import {
  compose,
  deploy,
  get,
  hosts,
  monitor,
  network,
  password,
  project,
  registry,
  startCluster,
  stopCluster,
  volume,
} from '../day-two/site.ts'
import { type HostName, names, skipAfterFailure, until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'

const [db, redis, web, nginx] = [`${project}-db`, `${project}-redis`, `${project}-web`, `${project}-nginx`] as const

/** nginx resolves `web` only when it starts. */
async function startNginx(): Promise<void> {
  await deploy('host1', '--force-recreate nginx')
  await monitor.untilHealthy()
}

/** A normal change, which sends no notification. */
async function routine(service: string, change: () => Promise<unknown>): Promise<void> {
  assert.deepEqual((await observe([service], change)).alerts, [])
}

/** A fault that lasts until it has been reported. */
function outage(culprit: Culprit, fault: () => unknown, repair: () => unknown, witness?: HostName): Promise<unknown> {
  return observe(culprit, async (start) => {
    await fault()
    await untilReported(start, culprit, witness)
    await repair()
  })
}

function reboot(host: HostName, lost: string[], witness: HostName): Promise<unknown> {
  const power = (verb: string) => () => hosts.hosts(verb, host)
  return outage([host, ...lost], power('kill'), power('start'), witness)
}

/** The commands in host1's Raft log, each from its type to the next command. */
function loggedCommands(): string[] {
  const folder = join(volume('host1', 'registry-data'), 'raft/wal')
  const log = readdirSync(folder).map((file) => readFileSync(join(folder, file), 'latin1'))
  return log.join('').split(/\xde..\xa4type.(?=[a-z]+\.[a-z]+|txn)/s)
}

describe('a web site on three hosts', () => {
  skipAfterFailure()
  before(startCluster)
  after(stopCluster)

  describe('with web beside nginx on host1, and db and redis on host2', () => {
    it('starts host by host, with registry wait in between', async () => {
      const waiting = registry('host1', `wait -timeout=1s ${db}`)
      assert.equal(waiting.code, 2, waiting.output)
      await compose('host2', 'up -d --no-deps db redis')
      const ready = registry('host1', `wait -timeout=5m ${db} ${redis}`)
      assert.equal(ready.code, 0, ready.output)
      assert.equal(hosts.type('host2', `docker inspect --format '{{.State.Health.Status}}' ${db}-1`), 'healthy')
      await compose('host1', 'up -d --no-deps migrate web')
      await startNginx()
    })

    it('reports a new web that waits for a slow migration', async () => {
      let deployment: Promise<string>
      await outage(
        [web],
        () => {
          deployment = compose('host1', 'up -d --no-deps --force-recreate migrate web', 'SLOW_MIGRATION=yes')
        },
        () => Promise.all([deployment, compose('host1', 'exec migrate busybox touch /tmp/finish')]),
      )
    })

    it('has no problem after compose down', async () => {
      const start = Date.now()
      for (const host of names) await compose(host, 'down')
      await until('the containers are gone', () => !get('/v1/rollcall/projects').includes(`${project}-`))
      await monitor.untilVisits(100)
      assert.equal(registry('host1', 'status').code, 0)
      assert.deepEqual(monitor.since(start).alerts, [])
    })
  })

  describe('with nginx on host1, and web, db and redis on host2', () => {
    it('starts', async () => {
      await deploy('host2', 'db redis web')
      await startNginx()
    })

    it('replaces its only web', () => routine(web, () => deploy('host2', '--force-recreate web')))
  })

  describe('with a second web on host3', () => {
    it('starts', async () => {
      await deploy('host3', 'web')
      await until('nginx can find both', () => {
        const found = hosts.type('host1', `docker exec ${nginx}-1 busybox nslookup -type=a web`)
        return found.match(/10\.212\./g)?.length === 2
      })
      await startNginx()
    })

    it('sends no notification for ten redeployments, one host after the other', () =>
      routine(web, async () => {
        for (let count = 0; count < 10; count++) await deploy(count % 2 ? 'host3' : 'host2', '--force-recreate web')
      }))

    it('restarts db', () => routine(db, () => compose('host2', 'restart db').then(() => deploy('host2', 'db'))))

    it('recreates db', () => routine(db, () => deploy('host2', '--force-recreate db')))

    it('reports a stopped db, and the lookups that fail', () =>
      observe([db], async (start) => {
        await compose('host2', 'stop db')
        await untilReported(start, [db])
        assertMentions(registry('host3', 'dns').output, /\bdb\b/, project)
        assertMentions(registry('host1', `events -service=${db}`).output, `${db}-1`, 'host2', 'stopped')
        await deploy('host2', 'db')
      }))

    it('reports a host with one of two webs that is cut off', async () => {
      const cutOff = async (start: number) => {
        hosts.hosts('cut', 'host3')
        await untilNotified(start, ['host3'])
        hosts.hosts('heal', 'host3')
      }
      await observe(['host3'], cutOff, 'host3')
    })

    it('reports a killed db', () =>
      outage(
        [db],
        () => hosts.type('host2', `docker kill ${db}-1`),
        () => hosts.type('host2', `docker start ${db}-1`),
      ))

    it('reports one of two webs that is stopped', () =>
      observe([web], async (start) => {
        await compose('host3', 'stop web')
        await untilNotified(start, [web, 'host3'])
        await deploy('host3', 'web')
      }))

    it('reports a second db, which a forgotten --no-deps starts', () =>
      observe([db], async (start) => {
        await compose('host1', 'up -d migrate')
        await untilNotified(start, [db, 'host1', 'host2'])
        await compose('host1', 'rm -sf db migrate')
      }))

    it('reports the move of db to host3 until the stopped db no longer hides the new one', () =>
      observe([db], async (start) => {
        const archive = network.script('host2', '../data.tar')
        const tar = `docker run --rm -i -v ${project}_data:/tmp nginx busybox tar -C /tmp`
        await compose('host2', 'stop db')
        await network.type('host2', `${tar} -c . >${archive}`)
        await compose('host3', 'up --no-start db')
        await network.type('host3', `${tar} -x <${archive}`)
        await deploy('host3', 'db')
        assertMentions(await untilReported(start, [db, 'host2']), 'host3')
        await compose('host2', 'rm -f db')
      }))
  })

  describe('with nginx on host1, redis and a web on host2, and db and a web on host3', () => {
    it("names db in what-if for db's host, and exits with status 2", () => {
      const { code, stdout } = registry('host1', 'what-if -format=json host3')
      assert.equal(code, 2, stdout)
      const { Consequences }: WhatIfShape = JSON.parse(stdout)
      const lost = Consequences.flatMap(({ Status, Text }) => (Status === 'critical' ? [Text] : [])).join('\n')
      assertMentions(lost, db)
      assert.deepEqual(linesMentioning(lost, redis), [])
    })

    it('reports a reboot of host2', () => reboot('host2', [redis], 'host1'))
    it('reports a reboot of host3', () => reboot('host3', [db], 'host1'))
    it('reports a reboot of host1', () => reboot('host1', [nginx], 'host2'))

    it('reports the host that is still missing after a power cut of all hosts', () =>
      outage(
        ['host3', db],
        () => {
          hosts.hosts('kill', ...names)
          for (const host of ['host1', 'host2']) hosts.hosts('start', host)
        },
        () => hosts.hosts('start', 'host3'),
      ))

    it("stores no value of a container's environment", () => {
      const answers = get('/v1/rollcall/projects') + registry('host1', `projects -format=json ${project}`).output
      assertMentions(answers, `${db}-1`)
      assert.ok(!answers.includes(password))
      for (const host of names) {
        const search = (text: string) =>
          hosts.try(host, `grep -rlF ${text} ${volume(host, 'registry-data')} ${volume(host, 'network-data')}`)
        assert.equal(search(`${db}-1`).code, 0)
        assert.equal(search(password).output, '')
      }
    })

    it('writes nothing to the Raft log for 200 idle containers', async () => {
      const counts = { host1: 66, host2: 67, host3: 67 }
      await Promise.all(names.map((host) => compose(host, `--parallel 4 up -d --scale worker=${counts[host]} worker`)))
      await until('all are listed', () => {
        const [{ Services }]: [ProjectShape] = JSON.parse(get('/v1/rollcall/projects'))
        return Services.find(({ Name }) => Name === 'worker')?.Ready === 200
      })
      await monitor.untilHealthy()
      const before = loggedCommands()
      assert.ok(before.some((command) => command.includes(`${project}-worker-67`)))
      // Longer than the minute after which the network container repeats its whole round.
      await monitor.untilVisits(350)
      const written = loggedCommands().slice(before.length)
      const types = written.map((command) => /^[a-z.]+/.exec(command)?.[0])
      console.log(`      written while idle: ${types.join(', ')}`)
      const isRoutine = (command: string) =>
        /^(coordinates\.update|tombstones\.reap|catalog\.register)/.test(command) && !command.includes('worker')
      assert.deepEqual(
        types.filter((_, at) => !isRoutine(written[at] as string)),
        [],
      )
    })

    it("names db when leave.sh removes db's host", () => {
      const output = hosts.type('host3', network.script('host3', 'leave.sh --yes'))
      assertMentions(output.split('without host3:')[1], new RegExp(`${db}(?!-)`))
    })
  })
})
