/** Rolling updates. `scripts/soak.sh updates` runs more updates, and adds Traefik. */
import { DeployCluster } from './deploy/cluster.ts'
import { ProxiedSite } from './deploy/proxied-site.ts'
import { uninterruptedTests } from './deploy/uninterrupted.ts'
import { exclusiveServiceTests, paceTests } from './deploy/update-details.ts'
import { skipAfterFailure } from './hosts.ts'

describe('docker rollcall and updates', () => {
  const cluster = new DeployCluster('deploy-update')
  // Hosts fail during commands.
  cluster.variables = 'ROLLCALL_TIMEOUT_SECONDS=20'
  skipAfterFailure()
  before(async () => {
    await cluster.startConnected()
    ProxiedSite.importNginx(cluster)
  })
  after(() => cluster.stop())

  describe('a service with data and a fixed port', () => exclusiveServiceTests(cluster))
  describe('the pace and interruptions', () => paceTests(cluster))
  describe('three replicas behind nginx', () => uninterruptedTests(cluster, { replicas: 3, updates: 2 }))
})
