/** A real agent and registrator with one container of Compose: the scheme of names as an operator changes it, and `explain`. */
import assert from 'node:assert/strict'
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Cluster } from '../../registry/test/processes/cluster.ts'
import { registratorProgram as program } from '../../registry/test/processes/program.ts'
import { typed } from '../../registry/test/processes/typed.ts'
import { assertMentions } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { DaemonDouble } from './daemon-double.ts'

describe('the names of a Compose project', () => {
  const cluster = new Cluster(1)
  const daemon = new DaemonDouble()
  const agent = () => `${cluster.host(1).address}:8500`
  const env = () => ({ ...process.env, DOCKER_HOST: daemon.host })
  let registrator: ChildProcess

  const registry = async (...words: string[]) => (await typed(words, agent(), '', { calledAs: 'registry' })).output
  /** Waits until exactly these names have a passing instance. */
  const untilAnswering = (...names: string[]) =>
    until(`the names ${names}`, async () => {
      const passing = []
      for (const name of ['api', 'blog-db']) {
        const checks = await cluster.host(1).json<{ Status: string }[]>(`/v1/health/checks/${name}`)
        const isListed = name in (await cluster.host(1).json<object>('/v1/catalog/services'))
        if (isListed && checks.every(({ Status }) => Status === 'passing')) passing.push(name)
      }
      return passing.join() === names.join()
    })

  before(async () => {
    await cluster.begin()
    daemon.container.Config.Labels = { 'com.docker.compose.project': 'blog', 'com.docker.compose.service': 'db' }
    daemon.container.Config.Env = ['SERVICE_PASSWORD_DB=Zb7pQ2']
    await daemon.start()
    registrator = spawn(process.execPath, [program, '-hostname=host1', `consul://${agent()}`], {
      stdio: 'ignore',
      env: env(),
    })
  })
  after(async () => {
    registrator.kill('SIGKILL')
    await daemon.stop()
    await cluster.end()
  })

  it('are by project in a new cluster, and follow `registry names` and a restored snapshot', async () => {
    await untilAnswering('blog-db')
    assert.doesNotMatch(await (await cluster.host(1).http('GET', '/v1/catalog/service/blog-db')).text(), /Zb7pQ2/)
    await registry('names', 'image')
    await untilAnswering('api')
    const snapshot = join(daemon.folder, 'image.snap')
    await registry('snapshot', 'save', snapshot)

    await registry('names', 'both')
    await untilAnswering('api', 'blog-db')
    await cluster.host(1).json('/v1/health/service/api')
    await until('the query', async () => /^api +blog-db\n.*^api +host1 +.*HTTP/ms.test(await registry('names')))
    await registry('maint', 'on', 'host1:redis.0:6379')
    await untilAnswering()
    await registry('maint', 'off', 'host1:redis.0:6379')
    await untilAnswering('api', 'blog-db')

    await registry('names', 'project')
    await untilAnswering('blog-db')
    assertMentions(await registry('snapshot', 'restore', snapshot), 'image', 'registry names project')
    await untilAnswering('api')
    assertMentions(await registry('names', 'projects'), 'image', 'both', /\bproject\b/, 'projects')
  })

  it('are not shown as registered by `explain` when the agent refuses them', async () => {
    daemon.container.Config.Env = ['SERVICE_CHECK_SCRIPT=true']
    daemon.container.Name = '/scripted'
    const refusal = () => cluster.host(1).json<string>('/v1/rollcall/refusal?id=host1:scripted:6379')
    await until('the refusal', async () => (await refusal()) !== '')
    const words = [program, 'explain', '-hostname=host1', 'scripted', `consul://${agent()}`]
    const { stdout } = await promisify(execFile)(process.execPath, words, { env: env() })
    assertMentions(stdout.split('\n')[2], 'Scripts are disabled')
  })
})
