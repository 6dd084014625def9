/** Databases with their own needs, and routine work on the hosts, which must cause no takeover. */

import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn } from '../deploy/groups.ts'
import { maintenanceTests } from '../failover/maintenance.ts'
import { patroniTests } from '../failover/patroni.ts'
import { rabbitmqTests } from '../failover/rabbitmq.ts'

describe('failover', () => {
  const cluster = new DeployCluster('failover-operations')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('with Patroni', patroniTests)
  group('with RabbitMQ', rabbitmqTests)
  group('with routine work', maintenanceTests)
})
