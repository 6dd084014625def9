/** Other projects and containers on the same hosts neither interrupt the protection of a service nor make its deployment fail. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { CountingProject } from './counting-project.ts'

const pair = ['host2', 'host3'] as const

/** Gives a container on each host a FUSE mount whose server never responds, like the server of an NFS mount that is switched off. */
export async function withHangingMounts(cluster: DeployCluster, work: () => Promise<unknown>): Promise<void> {
  const { hosts } = cluster
  const options = 'fd=3,rootmode=40000,user_id=0,group_id=0'
  // The root directories of the simulated hosts pass no mounts on to running containers.
  const places = ['/var/local/nas', `-N $(docker inspect -f '{{.State.Pid}}' rollcall-recovery) /host/var/local/nas`]
  const mounts = places.map(
    (place) =>
      `exec 3<>/dev/fuse; mount -ict fuse -o ${options} nas ${place}; setsid sleep 1d &>/dev/null </dev/null & echo $!`,
  )
  const servers = pair.map((host) => {
    hosts.type(host, 'mkdir -p /var/local/nas && docker create --name media -v /var/local/nas:/media rollcall/redis')
    return [host, hosts.type(host, ['set -e', ...mounts].join('\n')).replaceAll('\n', ' ')] as const
  })
  try {
    await work()
  } finally {
    for (const [host, pids] of servers)
      hosts.type(host, [`kill ${pids}`, ...places.map((place) => `umount -cl ${place}`), 'docker rm media'].join('; '))
  }
}

export function neighbourTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const [shop, blog] = [new CountingProject(cluster, 'first'), new CountingProject(cluster, 'second')]
  const archives = pair.map((host) => new Project(cluster, `archive-${host}`))
  const recoveryStarts = () =>
    pair.map((host) => hosts.type(host, `docker inspect --format '{{.Id}} {{.State.StartedAt}}' rollcall-recovery`))

  it('two projects deploy at once, and leave the recovery processes of other projects running', async () => {
    const deployments = archives.map((archive, at) => {
      const labels = { 'rollcall.backup': '1d', 'rollcall.host': pair[at] }
      const app = { image: 'rollcall/redis', init: true, command: 'sleep 1d', volumes: ['data:/data'], labels }
      archive.write('compose.yml', { services: { app }, volumes: { data: {} } })
      return archive.compose('up -d')
    })
    await Promise.all(deployments)
    const before = recoveryStarts()
    await Promise.all([shop.up('db'), blog.up('db')])
    await Promise.all([shop.backUpAndArm(), blog.backUpAndArm()])
    await Promise.all([blog, ...archives].map((project) => project.compose('down --volumes')))
    assert.deepEqual(recoveryStarts(), before)
  })

  it('a hanging network mount of another container holds up no heartbeat, backup or takeover', async () => {
    await withHangingMounts(cluster, async () => {
      await shop.assertUndisturbed(() => cluster.type('timeout 120 docker rollcall backup now first'))
      assertMentions(await cluster.type('timeout 120 docker rollcall failover --yes first db'), 'No data was lost')
    })
    await shop.compose('down --volumes')
  })
}
