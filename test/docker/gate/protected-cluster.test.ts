/**
 * One cluster of three engines, joined with `scripts/join.sh --secure --network --projects`. The tests depend on their order.
 * host1 has systemd-resolved, host2 has two name servers and containerd's image store, and host3 has userns-remap.
 */

import assert from 'node:assert/strict'
import { fullEffort } from '../../effort.ts'
import { engineContractTests } from '../deploy/engine-contract.ts'
import { skipAfterFailure } from '../hosts.ts'
import { hosts, leaks, network, startHosts, stopHosts } from '../protected-cluster/cluster.ts'
import { datagramTests } from '../protected-cluster/datagrams.ts'
import { differentialTests } from '../protected-cluster/differential.ts'
import { firewallTests } from '../protected-cluster/firewalls.ts'
import { joiningTests } from '../protected-cluster/joining.ts'
import { leavingTests } from '../protected-cluster/leaving.ts'
import { networkTests } from '../protected-cluster/network.ts'
import { pluginTests } from '../protected-cluster/plugin.ts'
import { powerCutTests } from '../protected-cluster/power-cut.ts'
import { projectStatusTests } from '../protected-cluster/project-status.ts'
import { projectTests } from '../protected-cluster/projects.ts'
import { reverseProxyTests } from '../protected-cluster/reverse-proxy.ts'
import { secretTests } from '../protected-cluster/secrets.ts'
import { severalNetworkTests } from '../protected-cluster/several-networks.ts'
import { resourceTests } from '../resources.ts'

describe('a protected cluster', () => {
  skipAfterFailure()
  before(startHosts)
  after(stopHosts)
  afterEach(function () {
    leaks.endStep(this.currentTest?.title ?? '')
  })

  describe('the engine', () => engineContractTests(hosts))
  describe('join.sh', joiningTests)
  describe('the private network', networkTests)
  fullEffort.describe('containers in several networks', severalNetworkTests)
  describe('Compose projects that span hosts', projectTests)
  describe('the status of a project', projectStatusTests)
  fullEffort.describe('resources', () => resourceTests(network))
  fullEffort.describe('nginx', reverseProxyTests)
  fullEffort.describe('UDP', datagramTests)
  fullEffort.describe('firewalls', firewallTests)
  fullEffort.describe('a generated Compose project', differentialTests)
  describe('docker rollcall', pluginTests)
  // Late, so that logs and captures cover the earlier tests. A power cut ends the capture of its host.
  describe('secrets', secretTests)
  describe('a power cut', powerCutTests)
  describe('leaving', leavingTests)
  describe('the switch', () => {
    it('has seen no packet of the private address ranges', async () => assert.deepEqual(await leaks.found(), []))
  })
})
