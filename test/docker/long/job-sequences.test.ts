/** Scheduled jobs with real prunes and the real Compose. SEEDS lists the seeds of the random sequences, such as `1,2,3`. */
import assert from 'node:assert/strict'
import { runJobSequence } from '../../../compose/test/jobs/job-sequence.ts'
import { assertMentions } from '../../mentions.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { DockerJobDriver } from '../deploy/job-driver.ts'
import { names, until } from '../hosts.ts'

describe('scheduled jobs under cleanups and commands on Docker hosts', () => {
  const cluster = new DeployCluster('job-steps')
  const driver = new DockerJobDriver(cluster)
  const file = { image: '1', variable: '1', secret: '1', declaresReport: true, fails: false }
  const runReport = async (): Promise<string> => (await driver.plugin('jobs run shop report')).replace(/.*\n/, '')
  const placeholders = (): string =>
    names.map((host) => cluster.hosts.type(host, 'docker ps -aqf name=rollcall-job-')).join('')
  before(async () => {
    await cluster.startConnected()
    driver.buildImages()
  })
  afterEach(async () => {
    await driver.compose('--profile jobs down --volumes --remove-orphans', 'file')
    await driver.plugin('forget shop')
    assert.deepEqual(
      { placeholders: placeholders(), networks: driver.shop.resources('network') },
      { placeholders: '', networks: [] },
    )
  })
  after(() => cluster.stop())

  it('survive a prune, get a new secret from .env, and are repaired by `up`', async () => {
    const yearly = { labels: { 'rollcall.schedule': '0 0 29 2 *' } }
    driver.shop.write('yearly.yml', { services: { report: yearly } })
    const up = (): Promise<string> => driver.compose('-f compose.yml -f yearly.yml up -d', 'file')
    driver.write({ ...file, image: '2' })
    await up()
    assertMentions(await driver.compose('logs report', 'file'), 'jobs logs shop report')
    await driver.prune('system')
    assert.equal(await runReport(), '2 1 1')
    driver.write({ ...file, image: '2', secret: "'a$b'" })
    await up()
    assert.equal(await runReport(), '2 1 a$b')
    await until('an unchanged project is up to date', async () => (await up()).includes('is up to date'))
    for (const host of ['host2', 'host3'] as const)
      cluster.hosts.type(
        host,
        `docker pause rollcall-recovery; docker ps -qf name=rollcall-job- -f name=rollcall-standby- | xargs -r docker rm -f
        docker system prune --all --force; docker unpause rollcall-recovery`,
      )
    const status = async (): Promise<string> => (await cluster.start('docker rollcall status').result).output
    await until('status names the image', async () => /lacks the image report/.test(await status()))
    assert.doesNotMatch(await up(), /is up to date/)
    assert.equal(await runReport(), '2 1 a$b')
    assert.doesNotMatch(await status(), /lacks the image/)
  })

  for (const seed of (process.env.SEEDS ?? '2').split(',').map(Number))
    it(`have the runs of the model with seed ${seed}`, async () => {
      console.log(await runJobSequence(driver, seed, 4))
    })
})
