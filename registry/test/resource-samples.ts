/** Samples of resource use, as starters send them. */
import type { ContainerUsage, ResourceSample } from '../src/api/resources.ts'

export function containerUsage(Service: string, changes: Partial<ContainerUsage> = {}): ContainerUsage {
  const usage = { CPU: 0.25, Memory: 2 ** 27, MemoryLimit: null, Disk: 5e6, Volumes: [] }
  return { Name: `blog-${Service}-1`, Project: 'blog', Service, Running: true, ...usage, ...changes }
}

export function resourceSample(changes: Partial<ResourceSample> = {}): ResourceSample {
  return {
    ...{ CPU: 1, Cores: 4, Memory: 2 ** 31, MemoryTotal: 2 ** 32, Disk: 30e9 },
    Disks: [
      { Path: '/', Size: 80e9, Free: 50e9 },
      { Path: '/mnt/data', Size: 500e9, Free: 120e9 },
    ],
    Containers: [
      containerUsage('db', { MemoryLimit: 2 ** 29, Disk: 1.3e9, Volumes: ['blog_pgdata'] }),
      containerUsage('web'),
    ],
    Volumes: [
      { Name: 'blog_pgdata', Size: 1.2e9 },
      { Name: 'leftover', Size: null },
    ],
    ...changes,
  }
}
