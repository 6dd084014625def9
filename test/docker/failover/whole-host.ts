/** Two projects of a lost host, taken over with the one command that `status` advises. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { until } from '../hosts.ts'
import { untilMirrored } from './mirror.ts'
import { untilOwnership } from './worker.ts'

export function wholeHostTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const projects = ['notes', 'photos'].map((name) => new Project(cluster, name))
  const status = async (): Promise<string> => (await cluster.start('docker rollcall status').result).output

  async function deployOnHost2(project: Project): Promise<void> {
    const { name } = project
    const app = {
      ...{ image: 'rollcall/redis', user: 'root', init: true, healthcheck: { disable: true }, command: 'sleep 1d' },
      ...{ restart: 'always', volumes: ['data:/data'], labels: { 'rollcall.host': 'host2,host3' } },
    }
    const settings = { failover: true, 'takeover-after': '1h' }
    project.write('compose.yml', { 'x-rollcall': settings, services: { app }, volumes: { data: {} } })
    await project.compose('up -d')
    await untilOwnership(cluster, `${name}/_data`, { isArmed: true })
    if (project.layout().app !== 'host2') await cluster.type(`docker rollcall failover --yes ${name}`)
    await untilOwnership(cluster, `${name}/_data`, { owner: 'host2', isArmed: true })
    hosts.type('host2', `docker exec ${name}-app-1 sh -c 'echo ${name} >/data/file'`)
    await untilMirrored(project, 'host3')
  }

  it('have one line each, and no problem after a handover', async () => {
    for (const project of projects) await deployOnHost2(project)
    for (const host of ['host3', 'host2']) {
      await cluster.type('docker rollcall failover --yes notes')
      await untilOwnership(cluster, 'notes/_data', { owner: host, isArmed: true })
    }
    const output = await until('status reports no problem', () => cluster.type('docker rollcall status'))
    assertMentions(output, /^notes +running +host2 +host3 /m, /^photos +running +host2 +host3 /m)
    await untilMirrored(projects[0] as Project, 'host3')
  })

  it('are taken over by the advised command, and then count as running', async () => {
    hosts.hosts('kill', 'host2')
    const command = await until(
      'status advises one command',
      async () => /^ {2}> (docker rollcall failover --from host2)$/m.exec(await status())?.[1],
    )
    assertMentions(await cluster.type(`${command} --yes`), 'notes: app runs on host3', 'photos: app runs on host3')
    for (const { name } of projects) assert.equal(hosts.type('host3', `docker exec ${name}-app-1 cat /data/file`), name)
    await until('status has both takeovers', async () => {
      const output = await status()
      for (const { name } of projects)
        assertMentions(
          output,
          new RegExp(`^${name} +running +host3 `, 'm'),
          new RegExp(`${name} +failed over to host3`),
        )
      return true
    })
  })
}
