/** Clients lose no request in rolling updates. `scripts/soak.sh updates` runs more updates, and adds Traefik. */
import { DeployCluster } from '../deploy/cluster.ts'
import { forwardingTests } from '../deploy/forwarding.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'
import { ProxiedSite } from '../deploy/proxied-site.ts'
import { revisionTests } from '../deploy/revisions.ts'
import { uninterruptedTests } from '../deploy/uninterrupted.ts'
import { exclusiveServiceTests, paceTests } from '../deploy/update-details.ts'

describe('docker rollcall and updates', () => {
  const cluster = new DeployCluster('deploy-update')
  const group = groupsOn(cluster)
  before(async () => {
    await cluster.startConnected()
    ProxiedSite.importNginx(cluster)
  })
  after(() => cluster.stop())

  group('a service with data and a fixed port', exclusiveServiceTests, shortTimeout)
  group('the pace and interruptions', paceTests, shortTimeout)
  group('three replicas behind nginx', () => uninterruptedTests(cluster, { replicas: 3, updates: 2 }))
  group('revisions', revisionTests, shortTimeout)
  group('an address that clients resolved once', forwardingTests)
})
