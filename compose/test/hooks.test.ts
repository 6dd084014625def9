import assert from 'node:assert/strict'
import { type ProxyBench, project, useBench } from './proxy-bench.ts'

describe('a pre_start hook', () => {
  let bench: ProxyBench
  useBench((each) => {
    bench = each
  })

  it("runs next to its service's container, with copies of its own mounts", async () => {
    await bench.up('db', { host: 'host3' })
    const { containers } = bench.engines[2]
    const labels = Object.entries({ project, service: 'db', hook: 'pre_start' })
    await bench.command((client) =>
      client.call('POST', '/containers/create', {
        Image: 'app',
        Labels: Object.fromEntries(labels.map(([name, value]) => [`com.docker.compose.${name}`, value])),
        HostConfig: { Binds: ['/home/shop/migrations:/m:ro'], VolumesFrom: [containers[0]?.Id], NetworkMode: 'none' },
      }),
    )
    assert.equal(containers[1]?.Mounts?.[0]?.Source, `/var/lib/rollcall-projects/${project}/files/migrations`)
    assert.deepEqual(bench.fileCalls, ['copy to host3: migrations'])
  })
})
