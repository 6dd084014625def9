import { HostBench } from './hosts/host-bench.ts'
import { machineContract } from './hosts/machine-contract.ts'
import { managementToken } from './hosts/secrets-double.ts'

describe('the double of a host', () => {
  let bench: HostBench
  before(async () => {
    bench = new HostBench()
    await bench.expectHosts('init --yes root@host1 root@host2 root@host3')
  })
  after(() => bench.close())

  machineContract(() => ({
    laptop: bench.newLaptop(),
    managementToken,
    cutPower: (name) => bench.cutPower(name),
    boot: (name) => bench.boot(name),
  }))
})
