/** Backups of files and of the versions that wrote them. `compose/test/backup*.test.ts` have most of the faults. */
import { execTests } from '../backups/execs.ts'
import { fileTests } from '../backups/files.ts'
import { migrationTests } from '../backups/projects.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn } from '../deploy/groups.ts'

describe('backups', () => {
  const cluster = new DeployCluster('backups-files')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('that pause a container during its execs', execTests)
  group('of each kind of file and mount', fileTests)
  group('of a project whose migration fails', migrationTests)
})
