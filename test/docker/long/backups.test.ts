/** Backups and restores with real databases, restic and lost hosts. `compose/deploy/test/backup*.test.ts` have most of the faults. */
import { databaseTests } from '../backups/databases.ts'
import { drillTests } from '../backups/drill.ts'
import { fileTests } from '../backups/files.ts'
import { lostHostTests } from '../backups/lost-host.ts'
import { migrationTests, momentTests } from '../backups/projects.ts'
import { targetTests } from '../backups/targets.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'

describe('backups', () => {
  const cluster = new DeployCluster('backups')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('of four databases under writes', databaseTests)
  group('of each kind of file and mount', fileTests)
  group('of a project under load', momentTests)
  group('of a project whose migration fails', migrationTests)
  group('at further targets', targetTests)
  group('after the loss of a host', lostHostTests, shortTimeout)
  // This group resets the cluster's records, so it comes last.
  group('of a project in a drill', drillTests)
})
