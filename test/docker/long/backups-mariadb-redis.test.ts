/** Backups and restores of real MariaDB and Redis databases. */
import { databaseTests } from '../backups/databases.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn } from '../deploy/groups.ts'

describe('backups', () => {
  const cluster = new DeployCluster('backups-mariadb-redis')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('of MariaDB and Redis under writes', () => databaseTests(cluster, ['mariadb', 'redis']))
})
