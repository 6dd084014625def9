/** Deployed projects go through partitions, interruptions and a power cut, and the cluster loses a host. */

import { DeployCluster } from '../deploy/cluster.ts'
import { drainTests } from '../deploy/drain.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'
import { interruptionTests } from '../deploy/interruptions.ts'
import { rebootTests } from '../deploy/reboot.ts'
import { redisClusterTests } from '../deploy/redis-cluster.ts'
import { sentinelTests } from '../deploy/sentinel.ts'
import { suspectedHostTests } from '../deploy/suspected-host.ts'

describe('docker rollcall', () => {
  const cluster = new DeployCluster('deploy-faults')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('Redis Sentinel', sentinelTests)
  group('Redis Cluster', redisClusterTests)
  group('a suspected host', suspectedHostTests)
  group('an interrupted up', interruptionTests, shortTimeout)
  group('a power cut', rebootTests, shortTimeout)
  group('the life of a host', drainTests)
})
