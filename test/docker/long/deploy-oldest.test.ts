/** `docker rollcall` with the system's engine, which is Docker 20.10 on Debian 12, and with Compose 2.26 without Buildx. */
import { DeployCluster } from '../deploy/cluster.ts'
import { contextTests } from '../deploy/context.ts'
import { sequenceTests } from '../deploy/sequences.ts'
import { siteTests } from '../deploy/site.ts'
import { skipAfterFailure } from '../hosts.ts'

describe('docker rollcall with the oldest Docker and Compose', () => {
  const cluster = new DeployCluster('deploy-oldest', 'oldest')
  skipAfterFailure()
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  describe('a random sequence of commands', () => sequenceTests(cluster, [4]))
  describe('a web site', () => siteTests(cluster))
  describe('the context', () => contextTests(cluster))
})
