/** `docker rollcall move` never loses data, and never runs a moved service twice. */

import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'
import { moveDataTests } from '../deploy/move-data.ts'
import { moveFaultTests } from '../deploy/move-faults.ts'

describe('docker rollcall and data', () => {
  const cluster = new DeployCluster('deploy-moves')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('a move of each kind of data', moveDataTests)
  group('a move of a database with a client that writes', moveFaultTests, shortTimeout)
})
