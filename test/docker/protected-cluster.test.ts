/**
 * One cluster of three engines, joined with `scripts/join.sh --secure --network --projects`. The tests depend on their order.
 * host1 has systemd-resolved, host2 has two name servers, and host3 has userns-remap.
 */
import { skipAfterFailure } from './hosts.ts'
import { startHosts, stopHosts } from './protected-cluster/cluster.ts'
import { differentialTests } from './protected-cluster/differential.ts'
import { joiningTests } from './protected-cluster/joining.ts'
import { leavingTests } from './protected-cluster/leaving.ts'
import { networkTests } from './protected-cluster/network.ts'
import { powerCutTests } from './protected-cluster/power-cut.ts'
import { projectTests } from './protected-cluster/projects.ts'
import { secretTests } from './protected-cluster/secrets.ts'

describe('a protected cluster', () => {
  skipAfterFailure()
  before(startHosts)
  after(stopHosts)

  describe('join.sh', joiningTests)
  describe('the private network', networkTests)
  describe('Compose projects that span hosts', projectTests)
  describe('a generated Compose project', differentialTests)
  // Late, so that logs and captures cover the earlier tests. A power cut ends the capture of its host.
  describe('secrets', secretTests)
  describe('a power cut', powerCutTests)
  describe('leaving', leavingTests)
})
