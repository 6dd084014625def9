/** Ten further rounds of `backups-moments-1.test.ts`. Twenty rounds take too long for one file. */
import { momentTests } from '../backups/projects.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn } from '../deploy/groups.ts'

describe('backups', () => {
  const cluster = new DeployCluster('backups-moments-2')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('of a project under load, in further rounds', momentTests)
})
