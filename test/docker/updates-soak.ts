/** Ten updates, broken versions and a drain under load, behind nginx and Traefik: `scripts/soak.sh updates PROGRAM`. */
import assert from 'node:assert/strict'
import { copyFileSync } from 'node:fs'
import { DeployCluster } from './deploy/cluster.ts'
import { Project } from './deploy/project.ts'
import { ProxiedSite } from './deploy/proxied-site.ts'
import { uninterruptedTests } from './deploy/uninterrupted.ts'

describe('updates behind nginx and Traefik', () => {
  const cluster = new DeployCluster('updates')
  before(async () => {
    const traefik = process.env.TRAEFIK_PROGRAM || assert.fail('expected the program traefik in TRAEFIK_PROGRAM')
    await cluster.startHosts()
    const image = new Project(cluster, 'traefik')
    image.write('Dockerfile', 'FROM node:24-bookworm-slim\nCOPY traefik /\nENTRYPOINT ["/traefik"]\n')
    copyFileSync(traefik, cluster.pathOn('host1', `${image.directory}/traefik`))
    await cluster.type(`docker build -q -t traefik:v3 ${image.directory}`)
    await cluster.network.join('', { host1: '--with traefik' })
    await cluster.type('docker rollcall connect')
    ProxiedSite.importNginx(cluster)
  })
  after(() => cluster.stop())

  describe('one replica', () => uninterruptedTests(cluster, { replicas: 1, updates: 10, hasTraefik: true }))
  describe('three replicas', () => uninterruptedTests(cluster, { replicas: 3, updates: 10, hasTraefik: true }))
})
