/** `docker rollcall` never loses data, never replaces data with an empty volume, and never runs a moved service twice. */
import { adoptionTests, splitProject } from '../deploy/adoption.ts'
import { checkoutTests } from '../deploy/checkouts.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { emptyDatabaseTests } from '../deploy/empty-database.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'
import { moveDataTests } from '../deploy/move-data.ts'
import { moveFaultTests } from '../deploy/move-faults.ts'

describe('docker rollcall and data', () => {
  const cluster = new DeployCluster('deploy-data')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected(`--projects ${splitProject}`))
  after(() => cluster.stop())

  group('several checkouts', checkoutTests)
  group('existing projects', adoptionTests)
  group('a second database', emptyDatabaseTests)
  group('a move of each kind of data', moveDataTests)
  group('a move of a database with a client that writes', moveFaultTests, shortTimeout)
})
