/** Two servers at home, behind NAT, and a VPS as their witness. The laptop is at home. */
import type { HostName } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'
import { lanAddresses, publicAddresses } from '../nat/internet.ts'
import { witnessTests } from '../witness/witness-tests.ts'

describe('two servers behind NAT and a rented witness', () => {
  const cluster = new LaptopCluster('witness-nat')
  cluster.hosts.environment.ROLLCALL_HOSTS_LAYOUT = 'internet'
  cluster.layout = {
    addresses: { host1: publicAddresses.vps, host2: lanAddresses.nas, host4: lanAddresses.mini },
    laptopAddress: '192.168.1.40',
    laptopSwitch: 'home-a',
    router: { address: '192.168.1.1', publicAddress: publicAddresses['home-a'] },
  }
  witnessTests(cluster, {
    servers: ['host2', 'host4' as HostName],
    witness: 'host1',
    floatingAddress: '192.168.1.50',
    switchAddress: '203.0.113.1',
    initOptions: '--tunnel',
  })
})
