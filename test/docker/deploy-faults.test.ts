/** Projects of `docker rollcall` survive interrupted deployments and reboots. */
import { DeployCluster } from './deploy/cluster.ts'
import { interruptionTests } from './deploy/interruptions.ts'
import { rebootTests } from './deploy/reboot.ts'
import { skipAfterFailure } from './hosts.ts'

describe('docker rollcall and faults', () => {
  const cluster = new DeployCluster('deploy-faults')
  // Hosts fail during commands.
  cluster.variables = 'ROLLCALL_TIMEOUT_SECONDS=20'
  skipAfterFailure()
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  describe('an interrupted up', () => interruptionTests(cluster))
  describe('a power cut', () => rebootTests(cluster))
})
