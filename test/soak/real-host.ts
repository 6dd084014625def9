/**
 * `scripts/soak.sh real-host`: the life of a Debian 13 host under QEMU, in a cluster with two simulated hosts. The suites depend on their
 * order. Emulation is slow, so no case asserts a duration. scripts/README.md explains how to add and repeat a case.
 */
import { backupTests } from './real-host/cases/backups.ts'
import { deployingTests } from './real-host/cases/deploying.ts'
import { entryPointTests } from './real-host/cases/entry-point.ts'
import { failoverTests } from './real-host/cases/failover.ts'
import { faultTests } from './real-host/cases/faults.ts'
import { joiningTests } from './real-host/cases/joining.ts'
import { leavingTests } from './real-host/cases/leaving.ts'
import { startHosts, stopHosts } from './real-host/cluster.ts'
import { forbidUnencryptedPackets } from './real-host/leaks.ts'

describe('a real host', () => {
  const keepsHosts = Boolean(process.env.KEEP)
  before(() => startHosts(keepsHosts))
  forbidUnencryptedPackets()
  after(() => stopHosts(keepsHosts))

  describe('joining', joiningTests)
  describe('deploying', deployingTests)
  describe('backups', backupTests)
  describe('failover', failoverTests)
  describe('faults', faultTests)
  describe('entry point', entryPointTests)
  describe('leaving', leavingTests)
})
