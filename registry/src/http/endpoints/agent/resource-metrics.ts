/** The latest sample of this agent's host as metrics. Prometheus scrapes every agent, so other hosts are left out. */
import type { ResourceAnswer } from '../../../agent/resources/resources.ts'
import type { Reading } from '../../../api/resources.ts'
import type { NamedSeries } from './prometheus-page.ts'

const resourceMetrics = {
  host_cpu_cores: 'Cores of the host.',
  host_cpu_used_cores: 'Cores that were busy between the last two samples.',
  host_memory_bytes: 'Memory of the host.',
  host_memory_used_bytes: 'Memory that is not available to new processes.',
  host_disk_bytes: "Size of a disk that holds Docker's data or a container's data.",
  host_disk_free_bytes: 'Free space of the disk, without the space that is reserved for root.',
  container_cpu_used_cores: 'Cores that the container used between the last two samples.',
  container_memory_used_bytes: 'Memory of the container, without the inactive page cache.',
  container_memory_limit_bytes: 'Memory limit of the container.',
  container_disk_used_bytes: "Size of the container's writable layer, logs, and writable volumes and data directories.",
  volume_used_bytes: 'Size of a volume or data directory.',
} as const

export function resourceFamilies(host: string, sample: ResourceAnswer): NamedSeries[] {
  if (typeof sample === 'string') return []
  const gauge = (
    key: keyof typeof resourceMetrics,
    value: Reading,
    more: Record<string, string> = {},
  ): NamedSeries[] => {
    if (value === null) return []
    const [name, labels] = [`rollcall_${key}`, { host, ...more }]
    return [{ name, help: resourceMetrics[key], labels, factor: 1, series: { type: 'gauge', name, labels, value } }]
  }
  return [
    gauge('host_cpu_cores', sample.Cores),
    gauge('host_cpu_used_cores', sample.CPU),
    gauge('host_memory_bytes', sample.MemoryTotal),
    gauge('host_memory_used_bytes', sample.Memory),
    ...sample.Disks.flatMap(({ Path: path, Size, Free }) => [
      gauge('host_disk_bytes', Size, { path }),
      gauge('host_disk_free_bytes', Free, { path }),
    ]),
    ...sample.Containers.flatMap((each) => {
      const labels = { project: each.Project, service: each.Service, container: each.Name }
      return [
        gauge('container_cpu_used_cores', each.CPU, labels),
        gauge('container_memory_used_bytes', each.Memory, labels),
        gauge('container_memory_limit_bytes', each.MemoryLimit, labels),
        gauge('container_disk_used_bytes', each.Disk, labels),
      ]
    }),
    ...sample.Volumes.map(({ Name: volume, Size }) => gauge('volume_used_bytes', Size, { volume })),
  ].flat()
}
