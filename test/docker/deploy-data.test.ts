/** `docker rollcall` never loses data, and never replaces data with an empty volume. */
import { adoptionTests, splitProject } from './deploy/adoption.ts'
import { checkoutTests } from './deploy/checkouts.ts'
import { DeployCluster } from './deploy/cluster.ts'
import { emptyDatabaseTests } from './deploy/empty-database.ts'
import { skipAfterFailure } from './hosts.ts'

describe('docker rollcall and data', () => {
  const cluster = new DeployCluster('deploy-data')
  skipAfterFailure()
  before(() => cluster.startConnected(`--projects ${splitProject}`))
  after(() => cluster.stop())

  describe('several checkouts', () => checkoutTests(cluster))
  describe('existing projects', () => adoptionTests(cluster))
  describe('a second database', () => emptyDatabaseTests(cluster))
})
