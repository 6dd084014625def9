/** The networks of `docker rollcall` behave like the networks of one engine. */
import { DeployCluster } from './deploy/cluster.ts'
import { differentialTests } from './deploy/differential.ts'
import { forwardingTests } from './deploy/forwarding.ts'
import { sentinelTests } from './deploy/sentinel.ts'
import { suspectedHostTests } from './deploy/suspected-host.ts'
import { skipAfterFailure } from './hosts.ts'

describe('docker rollcall and networks', () => {
  const cluster = new DeployCluster('deploy-network')
  skipAfterFailure()
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  describe('a generated Compose project', () => differentialTests(cluster))
  describe('an address that clients resolved once', () => forwardingTests(cluster))
  describe('Redis Sentinel', () => sentinelTests(cluster))
  describe('a suspected host', () => suspectedHostTests(cluster))
})
