/** A database that has its own failover, and routine work on the hosts, which must cause no takeover. */

import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn } from '../deploy/groups.ts'
import { maintenanceTests } from '../failover/maintenance.ts'
import { patroniTests } from '../failover/patroni.ts'

describe('failover', () => {
  const cluster = new DeployCluster('failover-operations')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('with Patroni', patroniTests)
  group('with routine work', maintenanceTests)
})
