/** `docker rollcall` never loses the data of a project, and never replaces data with an empty volume. */
import { adoptionTests, splitProject } from '../deploy/adoption.ts'
import { checkoutTests } from '../deploy/checkouts.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { emptyDatabaseTests } from '../deploy/empty-database.ts'
import { groupsOn } from '../deploy/groups.ts'

describe('docker rollcall and data', () => {
  const cluster = new DeployCluster('deploy-data')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected(`--projects ${splitProject}`))
  after(() => cluster.stop())

  group('several checkouts', checkoutTests)
  group('existing projects', adoptionTests)
  group('a second database', emptyDatabaseTests)
})
