/** A VPS and two homes in one cluster with `--tunnel`: paths, a Compose project, a laptop, outages, and a second relay. */
import { skipAfterFailure } from '../hosts.ts'
import { TunnelCluster } from '../nat/cluster.ts'
import { deviceTests } from '../nat/devices.ts'
import { absenceTests, pathFaultTests, powerTests, removalTests, secondRelayTests } from '../nat/outages.ts'
import { pathTests } from '../nat/paths.ts'
import { appAddress, projectTests } from '../nat/project.ts'

describe('a VPS and hosts behind NAT', () => {
  const cluster = new TunnelCluster('nat')
  skipAfterFailure()
  before(async () => {
    await cluster.up('pi', 'mini', 'cloud')
    await cluster.found()
    await Promise.all((['nas', 'pi', 'mini'] as const).map((machine) => cluster.join(machine)))
    await cluster.untilConnected()
    for (const machine of cluster.members) await cluster.startPeer(machine)
  })
  after(() => cluster.down())

  describe('paths', () => pathTests(cluster))
  describe('a Compose project', () => projectTests(cluster))
  describe('a device', () => deviceTests(cluster, () => appAddress(cluster)))
  describe('faults of paths', () => pathFaultTests(cluster))
  describe('power failures', () => powerTests(cluster))
  describe('an absent host', () => absenceTests(cluster))
  describe('a second reachable host', () => secondRelayTests(cluster))
  describe('a removed host', () => removalTests(cluster))
})
