/** A backup is one moment of a project. The test looks for a rare race in twenty rounds, of which `backups-moments-2.test.ts` runs ten. */
import { momentTests } from '../backups/projects.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn } from '../deploy/groups.ts'

describe('backups', () => {
  const cluster = new DeployCluster('backups-moments-1')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('of a project under load', momentTests)
})
