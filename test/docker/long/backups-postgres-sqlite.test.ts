/** Backups and restores of real PostgreSQL and SQLite databases. */
import { databaseTests } from '../backups/databases.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn } from '../deploy/groups.ts'

describe('backups', () => {
  const cluster = new DeployCluster('backups-postgres-sqlite')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('of PostgreSQL and SQLite under writes', () => databaseTests(cluster, ['postgres', 'sqlite']))
})
