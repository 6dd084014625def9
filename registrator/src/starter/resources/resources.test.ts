import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { linkSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer, type Server, type ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { ResourceSample } from 'registry/resources'
import { until } from '../../../../test/until.ts'
import { DiskWatch } from './disk-watch.ts'
import { HostFiles } from './host-files.ts'
import { KernelUsage } from './kernel-usage.ts'
import { sampleReporter } from './sample-reporter.ts'
import { Sampler } from './sampler.ts'
import { SizeSurvey } from './size-survey.ts'

const id = 'a'.repeat(64)
const minute = 60_000

describe('sampling a host', () => {
  let root = ''
  let engine: Server | undefined
  function write(files: Record<string, string | number>): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true })
      writeFileSync(join(root, path), `${text}\n`)
    }
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'rollcall-resources-'))
    const mounts = [
      ['8:1', '', 'ext4'],
      ['8:1', '/var/local', 'ext4'],
      ['8:2', '/mnt/my\\040disk', 'xfs'],
      ['0:9', '/mnt/nas', 'nfs4'],
    ]
    write({
      'proc/stat': 'cpu  100 0 100 700 100 0 0 0 50 0\ncpu0 1\ncpu1 1',
      'proc/meminfo': 'MemTotal:        4000 kB\nMemFree:   100 kB\nMemAvailable:    3000 kB',
      'proc/self/mountinfo': mounts
        .map(([device, path, type]) => `2 1 ${device} / ${root}${path} ro master:1 - ${type} x rw`)
        .join('\n'),
      'mnt/my disk/db/rows': 'x'.repeat(50_000),
      'mnt/nas/film': 'x',
    })
    symlinkSync('/mnt/my disk', `${root}/srv`)
  })
  afterEach(() => {
    engine?.close().closeAllConnections()
    rmSync(root, { recursive: true })
  })

  it("counts neither waiting for disks nor the page cache as the host's use", () => {
    const kernel = new KernelUsage(root)
    assert.equal(kernel.host().CPU, null)
    write({ 'proc/stat': 'cpu  120 0 105 750 125 0 0 0 60 0\ncpu0 1\ncpu1 1' })
    assert.deepEqual(kernel.host(), { CPU: 0.5, Cores: 2, Memory: 1_024_000, MemoryTotal: 4_096_000 })
  })

  const scope = `sys/fs/cgroup/system.slice/docker-${id}.scope`
  const memory = `sys/fs/cgroup/memory/docker/${id}/memory`
  for (const [version, files] of Object.entries({
    v1: (seconds: number, limit?: number) => ({
      [`sys/fs/cgroup/cpuacct/docker/${id}/cpuacct.usage`]: seconds * 1e9,
      [`${memory}.usage_in_bytes`]: 900,
      [`${memory}.stat`]: 'inactive_file 1\ntotal_inactive_file 200',
      [`${memory}.limit_in_bytes`]: limit ?? '9223372036854771712',
    }),
    'v2 with systemd': (seconds: number, limit?: number) => ({
      'sys/fs/cgroup/cgroup.controllers': 'cpu memory',
      [`${scope}/cpu.stat`]: `usage_usec ${seconds * 1e6}\nuser_usec 1`,
      [`${scope}/memory.current`]: 900,
      [`${scope}/memory.stat`]: 'anon 1\ninactive_file 200\nactive_file 3',
      [`${scope}/memory.max`]: limit ?? 'max',
    }),
  }))
    it(`follows a container through a restart and its end with cgroup ${version}`, () => {
      write(files(5))
      const kernel = new KernelUsage(root)
      kernel.findCgroups()
      assert.deepEqual(kernel.container(id, 0), { CPU: null, Memory: 700, MemoryLimit: null })
      write(files(20, 4096))
      kernel.findCgroups()
      assert.deepEqual(kernel.container(id, 10_000), { CPU: 1.5, Memory: 700, MemoryLimit: 4096 })
      write(files(1))
      assert.equal(kernel.container(id, 20_000).CPU, null)
      rmSync(`${root}/sys`, { recursive: true })
      assert.deepEqual(kernel.container(id, 30_000), { CPU: null, Memory: null, MemoryLimit: null })
    })

  it('finds disks behind links, and measures as du does', async () => {
    symlinkSync('loop', `${root}/loop`)
    symlinkSync('..', `${root}/mnt/my disk/db/up`)
    linkSync(`${root}/mnt/my disk/db/rows`, Buffer.from(`${root}/mnt/my disk/db/\xff`, 'latin1'))
    const files = new HostFiles(root)
    files.readMounts()
    for (const [path, disk] of Object.entries({ '/srv/db/up': '/mnt/my disk', '/var/local/x': '/', '/loop': '/' }))
      assert.equal((await files.locate(path)).disk.path, disk)
    const du = (...words: string[]) => Number.parseInt(`${execFileSync('du', ['-sB1', ...words], { cwd: root })}`, 10)
    assert.equal(await files.size('/mnt/my disk'), du('mnt/my disk'))
    assert.equal(await files.size('/mnt'), du('mnt', '--exclude=mnt/*'))
  })

  it('has the data of stopped containers, lists containers only after events, and reports a kill for an hour', async () => {
    write({
      'docker/volumes/rows/_data/a': 'x',
      'docker/volumes/unused/_data/a': 'x',
      [`docker/containers/${id}/log`]: 'x',
    })
    const binds = ['/srv/db', '/mnt/nas', '/run/docker.sock'].map((Source) => ({ Type: 'bind', Source, RW: true }))
    const Mounts = [...binds, { Type: 'volume', Name: 'rows', Source: '', RW: true }]
    const Labels = { 'com.docker.compose.project': 'blog', 'com.docker.compose.service': 'db' }
    const answers: Record<string, unknown> = {
      '/info': { DockerRootDir: '/docker' },
      '/containers/json': [{ Id: id, Names: ['/web/db', '/blog-db-1'], State: 'exited', Labels, Mounts }],
      [`/containers/${id}/json`]: { SizeRw: 1e9, HostConfig: { Memory: 4096 } },
    }
    const streams: ServerResponse[] = []
    let [lists, now] = [0, 1_000]
    const socketPath = `${root}/docker.sock`
    engine = createServer(({ url = '' }, response) => {
      const [path = ''] = url.split('?')
      if (path === '/containers/json') lists++
      if (path === '/events') streams.push(response)
      else response.end(JSON.stringify(answers[path]))
    })
    await once(engine.listen(socketPath), 'listening')
    const sampler = new Sampler({ root, socketPath, measuresSizes: true, clock: () => now, wall: () => now })
    await until('the sizes', async () => Number((await sampler.sample()).sample.Containers[0]?.Disk) > 1e9)
    const { Disks, Volumes } = (await sampler.sample()).sample
    assert.equal(Disks.map(({ Path }) => Path).join(), '/,/mnt/my disk,/mnt/nas')
    assert.equal(Volumes.flatMap(({ Name, Size }) => (Size === null ? [] : Name)).join(), '/srv/db,rows,unused')
    assert.equal(lists, 1)

    const kill = async () => (await sampler.sample()).conditions.find(({ subject }) => subject === 'blog-db-1')
    streams[0]?.write('{"Action":', () => streams[0]?.destroy())
    await until('a new stream of events', () => kill().then(() => streams.length === 2))
    streams[1]?.write(`${JSON.stringify({ Action: 'oom', Actor: { ID: id }, time: 1 })}\n`)
    await until('the kill', kill)
    assert.deepEqual((await kill())?.facts, { project: 'blog', at: '1000', limit: '4096' })
    now += 60 * minute
    assert.equal(await kill(), undefined)
  })
})

describe('the shortage of a disk', () => {
  /** @param gigabytes the free space at each quarter of an hour */
  function shortages(gigabytes: number[], freeInodes = 500): string {
    const watch = new DiskWatch()
    const reading = (free: number) => ({ size: 100e9, free: free * 1e9, inodes: 1_000, freeInodes })
    return gigabytes.map((free, at) => watch.update(reading(free), at * 15 * minute) ?? '-').join(' ')
  }

  it('begins at a threshold, and ends well above it', () => {
    assert.equal(shortages([5.1, 4.9, 5.1, 6, 0.2]), '- nearly-full nearly-full - full')
    assert.equal(shortages([50], 10), 'inodes')
  })

  it('follows from steady growth, but not from one large write', () => {
    assert.equal(shortages([50, 48, 46, 44, 42, 42]), '- - - - filling -')
    assert.equal(shortages([50, 49.9, 20, 19.9, 19.8]), '- - - - -')
  })
})

describe('the survey of sizes', () => {
  it('keeps to its share of the time, and repeats cheap measurements more often', async () => {
    let now = 0
    const runs = { small: 0, large: 0 }
    const measurement = (key: keyof typeof runs, duration: number) => async () => {
      now += duration
      return ++runs[key]
    }
    const all = new Map(Object.entries({ small: measurement('small', 10), large: measurement('large', 10_000) }))
    const survey = new SizeSurvey(() => now)
    for (; now < 600 * minute; now += 15_000) await survey.update(all)
    assert.ok(runs.large > 1 && runs.small > 20 * runs.large, JSON.stringify(runs))
    assert.ok(runs.small * 10 + (runs.large - 1) * 10_000 < now * 0.002)
  })

  it('measures a new volume again after a minute, because the volume may still have been empty', async () => {
    let now = 0
    let runs = 0
    const measure = async () => {
      now += 900
      return runs++ === 0 ? 0 : 3e6
    }
    const survey = new SizeSurvey(() => now)
    for (; now < 1.5 * minute; now += 15_000) await survey.update(new Map([['new', measure]]))
    assert.equal(survey.sizeOf('new'), 3e6)
    for (; now < 5 * minute; now += 15_000) await survey.update(new Map([['new', measure]]))
    assert.equal(runs, 2)
  })
})

describe('the reporter of samples', () => {
  it('rarely asks an agent that refuses, logs each failure once, and keeps the shortages while Docker is down', async () => {
    const lines: string[] = []
    let requests = 0
    const sampler = { sample: async () => ({ sample: {} as ResourceSample, conditions: [{ kind: 'disk' }] }) }
    const send = () => Promise.reject({ message: 'refused', status: 404, number: ++requests })
    const report = sampleReporter({ sampler, send, say: (line) => lines.push(line) })
    for (let round = 0; round < 40; round++) await report()
    sampler.sample = () => Promise.reject(new Error('ECONNREFUSED'))
    assert.deepEqual([(await report()).length, requests, lines.length], [1, 5, 2])
  })
})
