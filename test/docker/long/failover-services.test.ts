/** Failover of services without data, on hosts that lose their power or their network. `ownership-machine.test.ts` has the faults of the protocol. */

import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'
import { exclusiveTests } from '../failover/exclusive.ts'
import { statelessTests } from '../failover/stateless.ts'

describe('failover', () => {
  const cluster = new DeployCluster('failover-services')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('of a service without data', statelessTests, shortTimeout)
  group('of an exclusive service', exclusiveTests, shortTimeout)
})
