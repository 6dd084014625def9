/** Ten updates, broken versions and a drain under load, behind nginx and Traefik: `scripts/soak.sh updates`. */
import { DeployCluster } from './deploy/cluster.ts'
import { ProxiedSite } from './deploy/proxied-site.ts'
import { uninterruptedTests } from './deploy/uninterrupted.ts'
import { importTraefik } from './traefik.ts'

describe('updates behind nginx and Traefik', () => {
  const cluster = new DeployCluster('updates')
  before(async () => {
    await cluster.startHosts()
    importTraefik(cluster.hosts, ['host1'])
    await cluster.network.join('', { host1: '--with traefik' })
    await cluster.type('docker rollcall connect')
    ProxiedSite.importNginx(cluster)
  })
  after(() => cluster.stop())

  describe('one replica', () => uninterruptedTests(cluster, { replicas: 1, updates: 10, hasTraefik: true }))
  describe('three replicas', () => uninterruptedTests(cluster, { replicas: 3, updates: 10, hasTraefik: true }))
})
