/** A handover, a restore and a takeover of a database whose writes take seconds. */
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn } from '../deploy/groups.ts'
import { slowDatabaseTests } from '../failover/slow-database.ts'

describe('failover', () => {
  const cluster = new DeployCluster('failover-slow-disk')
  const group = groupsOn(cluster)
  before(() => {
    cluster.hosts.environment.ROLLCALL_HOSTS_DISKS = 'own'
    return cluster.startConnected()
  })
  after(() => cluster.stop())

  group('of MariaDB under an I/O limit', slowDatabaseTests)
})
