/** Restores from S3 and SFTP, after the loss of a host, and on a cluster without any records. */
import { drillTests } from '../backups/drill.ts'
import { lostHostTests } from '../backups/lost-host.ts'
import { targetTests } from '../backups/targets.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'

describe('backups', () => {
  const cluster = new DeployCluster('backups-recovery')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('at further targets', targetTests)
  group('after the loss of a host', lostHostTests, shortTimeout)
  // This group resets the cluster's records, so it comes last.
  group('of a project in a drill', drillTests)
})
