/**
 * Follows the README, the quickstart and the eight guides on one cluster, from a single server to the rescue of a lost write. The
 * tests build on each other. The last two tests fail if a page shows other output, or a command that no test has typed.
 */
import assert from 'node:assert/strict'
import { cpSync, rmSync } from 'node:fs'
import { hostname, userInfo } from 'node:os'
import { mirrorPort } from '../../../compose/recovery/src/mirror/round-protocol.ts'
import { assertMentions } from '../../mentions.ts'
import { S3Server } from '../backups/s3-server.ts'
import { installCliPlugins } from '../cli-plugins.ts'
import { Project } from '../deploy/project.ts'
import { untilMirrored } from '../failover/mirror.ts'
import { Guide } from '../guides/guide.ts'
import { Reader } from '../guides/reader.ts'
import { pointSiteTo, startSurroundings } from '../guides/surroundings.ts'
import { floatingAddress } from '../host-loss/entry-cluster.ts'
import { root, skipAfterFailure } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'

const readme = new Guide('README.md')
const quickstart = new Guide('docs/tutorials/quickstart.md')
const install = new Guide('docs/guides/install.md')
const deploy = new Guide('docs/guides/deploy.md')
const https = new Guide('docs/guides/traefik.md')
const update = new Guide('docs/guides/redeploy.md')
const team = new Guide('docs/guides/team.md')
const backups = new Guide('docs/guides/backups.md')
const failover = new Guide('docs/guides/failover.md')
const troubleshooting = new Guide('docs/guides/troubleshooting.md')
const guides = [readme, quickstart, install, deploy, https, update, team, backups, failover, troubleshooting]

const cluster = new LaptopCluster('guides')
const { hosts } = cluster
const counter = new Project(cluster, 'counter')
const reader = new Reader(cluster, counter)
const s3 = new S3Server(hosts)

const up = 'docker rollcall compose up -d'
const status = 'docker rollcall status'
const visit = 'curl -sS https://blog.example.com'
const served = /^Visit number \d+$/
const redisCli = 'docker rollcall compose exec redis redis-cli'
const countOf = (page: string): number => Number(/\d+$/.exec(page)?.[0])

describe('the guides', () => {
  before(async () => {
    cluster.setUp()
    reader.preparation = await startSurroundings(cluster)
    reader.standIns.set('EMAIL', 'you@example.com').set('s3:s3.amazonaws.com/my-backups', s3.url)
    reader.standIns.set('you@laptop', `${userInfo().username}@${hostname()}`)
    await s3.start()
    await cluster.install()
    cpSync(`${root}/compose/examples/counter`, cluster.pathOn('host1', counter.directory), { recursive: true })
  })
  after(() => {
    s3.stop()
    cluster.stop()
  })

  describe('lead the reader', () => {
    skipAfterFailure()
    describe('on one server', oneServerTests)
    describe('on three hosts', threeHostTests)
    describe('through a power cut', powerCutTests)
  })

  // Mocha runs the tests of a suite before its nested suites.
  describe('in the end', () => {
    it('show the real output', () => assert.deepEqual(reader.differences, []))

    it('show no untested command or override file', () => {
      const untested = guides.flatMap((guide) => guide.untested)
      // backups-recovery.test.ts types the commands of restic.
      assert.deepEqual(
        untested.filter((text) => !/restic/i.test(text)),
        [],
      )
    })
  })
})

function oneServerTests(): void {
  it('to a cluster', async () => {
    await reader.type('docker-rollcall init --https EMAIL root@host1', [quickstart, install])
    assertMentions(await reader.type('docker rollcall host ls', [install]), 'host1')
  })

  it("to the quickstart's site", async () => {
    reader.saveOverrideFile(quickstart)
    await reader.type(up, [quickstart])
    await reader.type(visit, [quickstart], { awaits: served })
    await reader.type(status, [quickstart], { awaits: /^All services are.*The site is up/s })
    await counter.compose('down --volumes')
    rmSync(cluster.pathOn('host1', `${counter.directory}/compose.override.yaml`))
  })

  it('to a running project', async () => {
    await reader.type(`${up} --scale web=1`, [deploy])
    await reader.type('curl -sS http://10.0.77.22:8080', [deploy], { awaits: served })
    await reader.type(`${redisCli} get visits`, [deploy])
    assert.deepEqual(counter.layout(), { redis: 'host1', web: 'host1' })
  })
}

function threeHostTests(): void {
  it('to replicas on all hosts', async () => {
    const variables = `CONSUL_HTTP_TOKEN=${cluster.network.managementToken}`
    await reader.type('docker rollcall host add root@host2 root@host3', [quickstart, deploy], { variables })
    await reader.type('docker rollcall plan', [deploy])
    await reader.type(up, [deploy])
    assert.deepEqual(counter.layout(), { redis: 'host1', web: 'host1 host2 host3' })
  })

  it('to an HTTPS site at a floating address', async () => {
    await reader.type('docker rollcall plan', [https])
    reader.saveOverrideFile(https)
    await reader.type(up, [https])
    await reader.type(visit, [https], { awaits: served })
    const init = `docker rollcall init --floating-ip ${floatingAddress} root@host1 root@host2 root@host3`
    await reader.type(init, [quickstart, https])
    await pointSiteTo(cluster, floatingAddress)
    await cluster.untilProxiesReady()
    await reader.type(status, [https], { awaits: /^All services are.*checked through 3 proxies/ms })
  })

  it('through an update, a rollback and a broken version', async () => {
    const images = (): string[] => counter.containers().map(({ image }) => image)
    const firstImages = images()
    reader.saveOverrideFile(update)
    await reader.type('docker rollcall plan', [update])
    await reader.type(up, [update])
    assert.notDeepEqual(images(), firstImages)
    await reader.type('docker rollcall history counter', [update])
    await reader.type('docker rollcall rollback counter', [update])
    assert.deepEqual(images(), firstImages)
    reader.saveOverrideFile(update)
    await reader.type(up, [update])
    assert.match(await reader.type(visit, [update]), served)
  })

  it("to a teammate's connection", async () => {
    installCliPlugins(`${cluster.folder}/teammate`)
    const variables = 'DOCKER_CONFIG=/var/local/teammate'
    reader.saveOverrideFile(backups)
    await reader.type('docker-rollcall connect root@host1 host2=root@host2 host3=root@host3', [team], { variables })
    await reader.type('docker rollcall plan web', [team], { variables })
  })

  it('through a backup and a restore', async () => {
    await reader.type(up, [backups])
    await reader.type('docker rollcall backup target s3:s3.amazonaws.com/my-backups', [backups], {
      variables: s3.credentials,
    })
    await reader.run(`${redisCli} set note saved`)
    await reader.type('docker rollcall backup now counter', [backups])
    await reader.type('docker rollcall backup ls counter', [backups])
    await reader.run(`${redisCli} del note`)
    await reader.type('docker rollcall restore counter', [backups])
    await reader.runUntil(`${redisCli} get note`, /^saved$/)
    await reader.type('docker rollcall prune counter', [backups])
  })

  it('to the cause of an outage', async () => {
    hosts.type('host1', 'docker kill counter-redis-1')
    await reader.type(status, [troubleshooting], { awaits: /^blog.example.com is down.*^counter-redis is down/ms })
    const log = await reader.type('docker rollcall compose logs --tail 20 redis', [troubleshooting])
    assertMentions(log, 'Ready to accept connections')
    await reader.type('docker rollcall compose start redis', [troubleshooting])
    await reader.runUntil(visit, served)
  })
}

function powerCutTests(): void {
  it('to a protected database', async () => {
    reader.saveOverrideFile(readme, quickstart, failover)
    await reader.type(up, [quickstart, failover])
    await reader.type(status, [readme, quickstart, failover], {
      awaits: /^All services are.*Recovers from the loss of any host.*^counter +running +host1 \+2 +host2 +\d+ s/ms,
    })
  })

  it('to the same count on the standby', async () => {
    // Far more visits than the site checks could add to an empty database.
    await reader.run("curl -sS 'https://blog.example.com/?[1-300]'")
    const mirrored = countOf((await reader.runUntil(visit, served)).output)
    await untilMirrored(counter, 'host2')
    // No round may carry the next write. The heartbeats use UDP.
    const inRecovery = `nsenter -n -t $(docker inspect -f '{{.State.Pid}}' rollcall-recovery)`
    hosts.type('host1', `${inRecovery} iptables -w -I OUTPUT -p tcp --dport ${mirrorPort} -j DROP`)
    hosts.type('host1', "docker exec counter-redis-1 redis-cli set order:1042 'two books'")
    hosts.hosts('kill', 'host1')
    await reader.type(status, [failover], { awaits: /failing over to host2/ })
    await reader.runUntil(visit, served)
    await reader.type(status, [readme, quickstart, failover], {
      awaits: /The site is up.* host3 (\(not ready\))? +\d+ seconds.*failed over to host2/s,
    })
    assert.ok(countOf(await reader.type(visit, [quickstart], { awaits: served })) > mirrored)
  })

  it('to the write that the takeover has set aside', async () => {
    assert.equal(hosts.type('host2', 'docker exec counter-redis-1 redis-cli exists order:1042'), '0')
    cluster.boot('host1')
    await cluster.untilRecovered()
    await reader.runUntil('docker rollcall prune --dry-run counter', /rollcall-moved/)
    await reader.type('docker rollcall clone --set-aside counter rescue redis', [failover])
    const read = 'docker rollcall compose -p rescue exec -T redis redis-cli get order:1042'
    await reader.type(`${redisCli} setnx order:1042 "$(${read})"`, [failover])
    await reader.type('docker rollcall compose -p rescue down -v', [failover])
    await reader.type('docker rollcall prune counter', [failover])
    assert.doesNotMatch(hosts.type('host1', 'docker volume ls -q'), /rollcall-moved/)
  })

  it('through a rehearsal, which loses nothing', async () => {
    await reader.runUntil(status, /Recovers from the loss of any host/)
    const count = countOf((await reader.runUntil(visit, served)).output)
    await reader.type('docker rollcall failover counter', [failover])
    assert.equal(counter.layout().redis, 'host3')
    assert.ok(countOf((await reader.runUntil(visit, served)).output) > count)
    assert.equal((await reader.run(`${redisCli} get order:1042`)).output, 'two books')
  })
}
