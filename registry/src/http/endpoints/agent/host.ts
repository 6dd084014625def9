/** `GET /v1/agent/host`: facts about this machine in the shapes of gopsutil, as in Consul's answer. */

import { exact } from '../../../formats/encode-json.ts'
import type { HostFacts } from '../../../io/node-host.ts'
import type { Millis } from '../../../model.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { needs } from '../../permissions.ts'
import { empty, json } from '../../response.ts'

export const hostEndpoints: Endpoints = {
  'GET /v1/agent/host': {
    summary: "Returns the host's memory, CPU, disk and operating system information.",
    permission: needs('operator', 'read'),
    datacenter: 'agent',
    answer: describeHost,
  },
}

async function describeHost(call: EndpointCall) {
  const { host, clock } = call.services
  return host === undefined ? empty(404) : json(call, hostShape(await host(), clock.wall()))
}

/** @param wall now, in milliseconds since 1970 */
export function hostShape(facts: HostFacts, wall: Millis) {
  const { files, errors } = facts
  return {
    Memory: memory(files['/proc/meminfo'] ?? ''),
    CPU: processors(files['/proc/cpuinfo'] ?? ''),
    Host: machine(facts),
    Disk: disk(facts),
    // In nanoseconds, which exceed the precision of a number.
    CollectionTime: exact(`${Math.floor(wall)}000000`),
    Errors: errors.length === 0 ? null : errors,
  }
}

/** Parses lines of `name : value`. */
function fieldsOf(text: string): Map<string, string> {
  return new Map(
    text.split('\n').flatMap((line) => {
      const colon = line.indexOf(':')
      return colon < 0 ? [] : [[line.slice(0, colon).trim(), line.slice(colon + 1).trim()] as const]
    }),
  )
}

function memory(text: string) {
  const fields = fieldsOf(text)
  const count = (name: string) => Number.parseInt(fields.get(name) ?? '0', 10)
  const bytes = (name: string) => count(name) * 1024
  const total = bytes('MemTotal')
  const cached = bytes('Cached') + bytes('SReclaimable')
  const used = total - bytes('MemFree') - bytes('Buffers') - cached
  return {
    total,
    available: bytes('MemAvailable'),
    used,
    usedPercent: percentage(used, total),
    free: bytes('MemFree'),
    active: bytes('Active'),
    inactive: bytes('Inactive'),
    wired: 0,
    laundry: 0,
    buffers: bytes('Buffers'),
    cached,
    writeback: bytes('Writeback'),
    dirty: bytes('Dirty'),
    writebacktmp: bytes('WritebackTmp'),
    shared: bytes('Shmem'),
    slab: bytes('Slab'),
    sreclaimable: bytes('SReclaimable'),
    sunreclaim: bytes('SUnreclaim'),
    pagetables: bytes('PageTables'),
    swapcached: bytes('SwapCached'),
    commitlimit: bytes('CommitLimit'),
    committedas: bytes('Committed_AS'),
    hightotal: bytes('HighTotal'),
    highfree: bytes('HighFree'),
    lowtotal: bytes('LowTotal'),
    lowfree: bytes('LowFree'),
    swaptotal: bytes('SwapTotal'),
    swapfree: bytes('SwapFree'),
    mapped: bytes('Mapped'),
    vmalloctotal: bytes('VmallocTotal'),
    vmallocused: bytes('VmallocUsed'),
    vmallocchunk: bytes('VmallocChunk'),
    hugepagestotal: count('HugePages_Total'),
    hugepagesfree: count('HugePages_Free'),
    hugepagesize: bytes('Hugepagesize'),
  }
}

/** ARM kernels report only some of these fields. */
function processors(text: string) {
  const blocks = text.split('\n\n').map(fieldsOf)
  return blocks.flatMap((fields) => {
    const word = (name: string) => fields.get(name) ?? ''
    const number = (name: string) => Number.parseFloat(word(name)) || 0
    if (word('processor') === '') return []
    return [
      {
        cpu: number('processor'),
        vendorId: word('vendor_id') || word('CPU implementer'),
        family: word('cpu family'),
        model: word('model') || word('CPU part'),
        stepping: number('stepping'),
        physicalId: word('physical id'),
        coreId: word('core id'),
        cores: 1,
        modelName: word('model name'),
        mhz: number('cpu MHz'),
        cacheSize: number('cache size'),
        flags: (word('flags') || word('Features')).split(/\s+/).filter((flag) => flag !== ''),
        microcode: word('microcode'),
      },
    ]
  })
}

const families: Readonly<Record<string, string>> = {
  debian: 'debian',
  ubuntu: 'debian',
  linuxmint: 'debian',
  raspbian: 'debian',
  fedora: 'fedora',
  centos: 'rhel',
  rhel: 'rhel',
  rocky: 'rhel',
  almalinux: 'rhel',
  amzn: 'rhel',
  arch: 'arch',
  alpine: 'alpine',
  opensuse: 'suse',
  sles: 'suse',
}

function machine({ hostname, kernel, processes, files }: HostFacts) {
  const release = new Map(
    [...(files['/etc/os-release'] ?? '').matchAll(/^([A-Z_]+)=(["']?)(.*)\2$/gm)].map(([, name, , value]) => [
      name,
      value ?? '',
    ]),
  )
  const platform = release.get('ID') ?? ''
  const debian = platform === 'debian' ? files['/etc/debian_version']?.trim() : undefined
  const id = (files['/sys/class/dmi/id/product_uuid'] ?? files['/etc/machine-id'] ?? '').trim().toLowerCase()
  return {
    hostname,
    uptime: Math.floor(Number.parseFloat(files['/proc/uptime'] ?? '0')),
    bootTime: Number(/^btime (\d+)$/m.exec(files['/proc/stat'] ?? '')?.[1] ?? 0),
    procs: processes,
    os: kernel.name.toLowerCase(),
    platform,
    platformFamily: families[platform] ?? '',
    platformVersion: debian ?? release.get('VERSION_ID') ?? '',
    kernelVersion: kernel.release,
    kernelArch: kernel.architecture,
    virtualizationSystem: '',
    virtualizationRole: /^flags\s*:.* hypervisor\b/m.test(files['/proc/cpuinfo'] ?? '') ? 'guest' : '',
    hostid: id.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5'),
  }
}

/** File systems by the magic numbers of statfs(2). */
const fileSystems: Readonly<Record<number, string>> = {
  61267: 'ext2/ext3',
  1481003842: 'xfs',
  2435016766: 'btrfs',
  2035054128: 'overlayfs',
  16914836: 'tmpfs',
  801189825: 'zfs',
}

function disk({ disk }: HostFacts) {
  if (disk === undefined) return null
  const { type, bsize, blocks, bfree, bavail, files, ffree } = disk
  const used = (blocks - bfree) * bsize
  const free = bavail * bsize
  return {
    path: '/',
    fstype: fileSystems[type] ?? type.toString(16),
    total: blocks * bsize,
    free,
    used,
    usedPercent: percentage(used, used + free),
    inodesTotal: files,
    inodesUsed: files - ffree,
    inodesFree: ffree,
    inodesUsedPercent: percentage(files - ffree, files),
  }
}

function percentage(part: number, whole: number): number {
  return whole === 0 ? 0 : (part / whole) * 100
}
