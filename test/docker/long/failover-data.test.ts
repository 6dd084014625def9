/** Takeovers and handovers of services with data. */

import { DeployCluster } from '../deploy/cluster.ts'
import { groupsOn, shortTimeout } from '../deploy/groups.ts'
import { dataTests } from '../failover/data.ts'
import { disposableTests } from '../failover/disposable.ts'
import { neighbourTests } from '../failover/neighbours.ts'
import { shareTests } from '../failover/shares.ts'
import { unitTests } from '../failover/unit.ts'
import { wholeHostTests } from '../failover/whole-host.ts'

describe('failover', () => {
  const cluster = new DeployCluster('failover-data')
  const group = groupsOn(cluster)
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  group('of a database', dataTests, shortTimeout)
  group('of a unit', unitTests)
  group('of disposable data', disposableTests)
  group('beside other projects', neighbourTests)
  group('with a share', shareTests)
  group('of all projects of a host', wholeHostTests, shortTimeout)
})
