import assert from 'node:assert/strict'
import { encode } from '../../../formats/encode-json.ts'
import { type HostFacts, hostFacts } from '../../../io/node-host.ts'
import { hostShape } from './host.ts'

/** The machine on which Consul 1.8.7 was recorded, as far as its answer shows it. */
const facts: HostFacts = {
  hostname: 'vm',
  kernel: { name: 'Linux', release: '6.18.44', architecture: 'x86_64' },
  processes: 85,
  disk: {
    type: 61267,
    bsize: 4096,
    blocks: 66053021,
    bfree: 58083719,
    bavail: 18628426,
    files: 16777216,
    ffree: 16167720,
  },
  errors: [],
  files: {
    '/proc/meminfo': [
      'MemTotal:       24684092 kB',
      'MemFree:        23419836 kB',
      'MemAvailable:   24077132 kB',
      'Buffers:            3180 kB',
      'Cached:           417892 kB',
      'SReclaimable:     502836 kB',
      'HugePages_Total:       3',
      'Hugepagesize:       2048 kB',
      '',
    ].join('\n'),
    '/proc/cpuinfo': [
      'processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 207\nstepping\t: 2',
      'cpu MHz\t\t: 2299.998\ncache size\t: 266240 KB\nphysical id\t: 0\ncore id\t\t: 0\nflags\t\t: fpu vme hypervisor\n',
      'processor\t: 1\nFeatures\t: fp asimd\n',
    ].join('\n'),
    '/proc/stat': 'cpu  1 2 3\nbtime 1795337207\n',
    '/proc/uptime': '4739.52 9000.00\n',
    '/etc/os-release': 'PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\nVERSION_ID="12"\nID=debian\n',
    '/etc/debian_version': '12.11\n',
    '/etc/machine-id': '3d1219c7c4c5404aaa1f6d2a48adfda4\n',
  },
}

describe('this machine', () => {
  it('is shown as Consul was recorded to show it', () => {
    const { Memory, CPU, Host, Disk, Errors } = hostShape(facts, 0)
    const { total, available, used, usedPercent, free, buffers, cached, hugepagestotal, hugepagesize } = Memory
    assert.deepEqual(
      { total, available, used, usedPercent, free, buffers, cached, hugepagestotal, hugepagesize },
      {
        total: 25276510208,
        available: 24654983168,
        used: 348516352,
        usedPercent: 1.3788151494492888,
        free: 23981912064,
        buffers: 3256320,
        cached: 942825472,
        hugepagestotal: 3,
        hugepagesize: 2097152,
      },
    )
    assert.deepEqual(CPU[0], {
      cpu: 0,
      vendorId: 'GenuineIntel',
      family: '6',
      model: '207',
      stepping: 2,
      physicalId: '0',
      coreId: '0',
      cores: 1,
      modelName: '',
      mhz: 2299.998,
      cacheSize: 266240,
      flags: ['fpu', 'vme', 'hypervisor'],
      microcode: '',
    })
    assert.deepEqual([CPU.length, CPU[1]?.flags], [2, ['fp', 'asimd']])
    assert.deepEqual(Host, {
      hostname: 'vm',
      uptime: 4739,
      bootTime: 1795337207,
      procs: 85,
      os: 'linux',
      platform: 'debian',
      platformFamily: 'debian',
      platformVersion: '12.11',
      kernelVersion: '6.18.44',
      kernelArch: 'x86_64',
      virtualizationSystem: '',
      virtualizationRole: 'guest',
      hostid: '3d1219c7-c4c5-404a-aa1f-6d2a48adfda4',
    })
    assert.deepEqual(Disk, {
      path: '/',
      fstype: 'ext2/ext3',
      total: 270553174016,
      free: 76302032896,
      used: 32642260992,
      usedPercent: 29.96234114432631,
      inodesTotal: 16777216,
      inodesUsed: 609496,
      inodesFree: 16167720,
      inodesUsedPercent: 3.6328792572021484,
    })
    assert.equal(Errors, null)
  })

  it('of which nothing is known says why, and the moment is exact to the nanosecond', () => {
    const found = hostShape({ ...facts, files: {}, disk: undefined, errors: ['no /proc'] }, 1795341946879)
    assert.deepEqual([found.Memory.total, found.CPU, found.Disk, found.Errors], [0, [], null, ['no /proc']])
    assert.match(encode(found), /"CollectionTime":1795341946879000000,"Errors":\["no \/proc"\]\}$/)
  })

  it('is there to be asked, where this runs', async () => {
    const { errors, hostname } = await hostFacts()
    assert.notEqual(hostname, '')
    if (process.platform === 'linux') assert.deepEqual(errors, [])
  })
})
