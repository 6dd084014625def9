/** Failover with real hosts that lose their power or their network. `ownership-machine.test.ts` has the faults of the protocol. */
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'
import { dataTests } from '../failover/data.ts'
import { exclusiveTests } from '../failover/exclusive.ts'
import { maintenanceTests } from '../failover/maintenance.ts'
import { neighbourTests } from '../failover/neighbours.ts'
import { patroniTests } from '../failover/patroni.ts'
import { statelessTests } from '../failover/stateless.ts'
import { unitTests } from '../failover/unit.ts'

describe('failover', () => {
  const cluster = new DeployCluster('failover')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('of a service without data', statelessTests, shortTimeout)
  group('of an exclusive service', exclusiveTests, shortTimeout)
  group('of a database', dataTests, shortTimeout)
  group('of a unit', unitTests)
  group('beside other projects', neighbourTests)
  group('with Patroni', patroniTests)
  group('with routine work', maintenanceTests)
})
