/** `docker rollcall move` loses no data and never runs a service twice, whatever interrupts it. */
import { DeployCluster } from './deploy/cluster.ts'
import { moveDataTests } from './deploy/move-data.ts'
import { moveFaultTests } from './deploy/move-faults.ts'
import { skipAfterFailure } from './hosts.ts'

describe('docker rollcall move', () => {
  const cluster = new DeployCluster('deploy-move')
  // Hosts fail during commands.
  cluster.variables = 'ROLLCALL_TIMEOUT_SECONDS=20'
  skipAfterFailure()
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  describe('kinds of data', () => moveDataTests(cluster))
  describe('a database with a client that writes', () => moveFaultTests(cluster))
})
