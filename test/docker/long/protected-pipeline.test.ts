/** `docker rollcall` in a pipeline, on the three different engines of `gate/protected-cluster.test.ts`. The tests depend on their order. */
import assert from 'node:assert/strict'
import { skipAfterFailure } from '../hosts.ts'
import { leaks, startHosts, stopHosts } from '../protected-cluster/cluster.ts'
import { joiningTests } from '../protected-cluster/joining.ts'
import { pipelineTests } from '../protected-cluster/pipeline.ts'
import { secretTests } from '../protected-cluster/secrets.ts'

describe('a pipeline on a protected cluster', () => {
  skipAfterFailure()
  before(startHosts)
  after(stopHosts)
  afterEach(function () {
    leaks.endStep(this.currentTest?.title ?? '')
  })

  describe('join.sh', joiningTests)
  describe('docker rollcall', pipelineTests)
  describe('secrets', secretTests)
  describe('the switch', () => {
    it('has seen no packet of the private address ranges', async () => assert.deepEqual(await leaks.found(), []))
  })
})
