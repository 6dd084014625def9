import assert from 'node:assert/strict'
import type { ComposeService } from './placement/compose-project.ts'
import { unmountedDataPathOf } from './unmounted-databases.ts'

describe('the data that a database saves outside every mount', () => {
  const volumeAt = (target: string): ComposeService => ({ volumes: [{ type: 'volume', source: 'data', target }] })
  const redis = (line: string): ComposeService => ({ image: 'redis', command: line.split(' ') })
  const cases: [title: string, service: ComposeService, path: string | undefined][] = [
    ['Redis 8', { image: 'redis:8-alpine' }, '/data'],
    ['Valkey by digest', { image: 'docker.io/valkey/valkey:9@sha256:abc' }, '/data'],
    ["Bitnami's Redis", { image: 'bitnami/redis' }, '/bitnami/redis/data'],
    ['a volume at another path', { image: 'redis', ...volumeAt('/var/lib/redis') }, '/data'],
    ['another directory', { ...redis('redis-server --dir /rows'), ...volumeAt('/data') }, '/rows'],
    ['only a log of writes', redis('--save  --appendonly yes'), '/data'],
    ['a schedule of saves', redis('redis-server --save 60 1'), '/data'],
    ['Qdrant', { image: 'qdrant/qdrant' }, '/qdrant/storage'],
    ['a volume', { image: 'redis', ...volumeAt('/data/') }, undefined],
    ['a tmpfs', { image: 'redis', tmpfs: ['/data:size=1m'] }, undefined],
    ['no saves', redis('redis-server --save  --appendonly no'), undefined],
    ['no saves in a shell', { image: 'redis', command: ['sh', '-c', 'exec redis-server --save ""'] }, undefined],
    ['a configuration that may name the volume', { ...redis('/etc/redis.conf'), ...volumeAt('/rows') }, undefined],
    ['a client', redis('redis-cli monitor'), undefined],
    ['a sentinel', redis('redis-server /sentinel.conf --sentinel'), undefined],
    ['an exporter', { image: 'oliver006/redis_exporter' }, undefined],
  ]
  for (const [title, service, path] of cases)
    it(`is ${path ?? 'nothing'} for ${title}`, () => assert.equal(unmountedDataPathOf(service), path))
})
