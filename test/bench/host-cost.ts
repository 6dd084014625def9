/**
 * Measures what Rollcall costs a `--secure --network` host. host2 runs the previous release and host3 runs this tree, both as followers in one cluster.
 * Exits with status 1 if the memory of all containers has grown by more than a tenth, or if sampling 100 containers takes 1% of a core.
 *
 *   node test/bench/host-cost.ts [--only-memory]      as root
 */
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { type HostName, until } from '../docker/hosts.ts'
import { PrivateHosts } from '../docker/private-hosts.ts'
import { buildReleasedImages, copyReleasedComposeFiles } from '../docker/released-images.ts'
import { resourcesOf } from '../docker/resources.ts'
import { previousRelease } from '../released/releases.ts'
import { median } from './median.ts'

const { 'only-memory': isOnlyMemory } = parseArgs({
  options: { 'only-memory': { type: 'boolean' } },
}).values
const images = ['registry', 'registrator', 'network']
const network = new PrivateHosts('host-cost')
const { hosts } = network

/** `Anonymous` is the private memory. The other two also depend on how the kernel has cached Node's executable. */
const memoryKinds = ['Rss', 'Pss', 'Anonymous'] as const
type MemoryKind = (typeof memoryKinds)[number]

interface ProcessUsage extends Record<MemoryKind, number> {
  /** The container, or else the program. */
  name: string
  seconds: number
}

function processes(host: HostName): ProcessUsage[] {
  const containers = hosts
    .type(host, "docker ps --no-trunc --filter name=rollcall --format '{{.ID}} {{.Names}}'")
    .split('\n')
  const files = hosts.try(
    host,
    "grep -hs '' $(printf '%s\\n' /proc/[0-9]*/{stat,smaps_rollup,cgroup} | LC_ALL=C sort -r)",
  )
  return files.stdout.split(/^(?=\d+ \()/m).map((text) => {
    const [, program = '', rest = ''] = /^\d+ \((.*)\) (.*)/.exec(text) ?? []
    const [user = 0, system = 0] = rest.split(' ').slice(11).map(Number)
    const mebibytes = (key: string): number => Number(new RegExp(`^${key}: +(\\d+)`, 'm').exec(text)?.[1] ?? 0) / 1024
    const name = containers.find((each) => text.includes(each.slice(0, 64)))?.slice(65) ?? program
    return {
      name,
      seconds: (user + system) / 100,
      Rss: mebibytes('Rss'),
      Pss: mebibytes('Pss'),
      Anonymous: mebibytes('Anonymous'),
    }
  })
}

const total = (all: readonly ProcessUsage[], prefix: string, key: 'seconds' | MemoryKind): number =>
  all.reduce((sum, each) => sum + (each.name.startsWith(prefix) ? each[key] : 0), 0)

async function startCluster(): Promise<void> {
  network.up()
  buildReleasedImages(hosts, images)
  for (const host of ['host1', 'host2'] as const) {
    for (const image of images) hosts.type(host, `docker tag rollcall/${image}:released rollcall/${image}`)
    copyReleasedComposeFiles(hosts, network.script(host, '..'))
  }
  // The hosts share the files of images through hard links, which would divide Node's pages among three hosts.
  // The copies leave the page cache, so that both hosts read them as after a boot.
  const unshare = `-type f -size +1M -links +1 -exec sh -c 'cp -p "$0" "$0.new" && mv "$0.new" "$0" && sync "$0" && dd if="$0" iflag=nocache count=0' {} ';'`
  for (const host of ['host2', 'host3'] as const) hosts.type(host, `find ${hosts.disk(host)}/data/overlay2 ${unshare}`)
  await network.join()
}

/** @returns the largest growth of any kind of memory, as a factor */
async function compareMemory(): Promise<number> {
  await pause(90_000)
  const rounds: Record<'host2' | 'host3', ProcessUsage[]>[] = []
  for (; rounds.length < 5; await pause(7_000)) rounds.push({ host2: processes('host2'), host3: processes('host3') })
  console.log(`The leader is ${hosts.leader('host1')}. If that is not host1, repeat the run on an idle machine.`)
  const size = (host: 'host2' | 'host3', name: string, key: MemoryKind): number =>
    Math.round(median(rounds.map((round) => total(round[host], name, key))))
  const row = (name: string) =>
    Object.fromEntries(
      memoryKinds.flatMap((key) => [
        [`${key} ${previousRelease.version}`, size('host2', name, key)],
        [`${key} now`, size('host3', name, key)],
      ]),
    )
  const names = hosts.type('host3', "docker ps --filter name=rollcall --format '{{.Names}}'").split('\n').sort()
  console.table({ ...Object.fromEntries(names.map((name) => [name, row(name)])), 'all, in MiB': row('rollcall') })
  return Math.max(...memoryKinds.map((key) => size('host3', 'rollcall', key) / size('host2', 'rollcall', key)))
}

/** @returns the percentage of a core that a paused starter saves, which includes the starter's other duties */
async function measureSampling(): Promise<number> {
  const run = 'docker run -d --network none --no-healthcheck -e SERVICE_IGNORE=1 -v /data --entrypoint sleep'
  hosts.type('host3', `seq 100 | xargs -P 4 -I N@ ${run} --name idle-N@ rollcall/redis 1d`)
  await until('100 containers have all readings', () => {
    const idle = resourcesOf(network, 'host3', 'host3').Containers.filter(({ Name }) => Name.startsWith('idle-'))
    return idle.filter(({ CPU, Memory, Disk }) => ![CPU, Memory, Disk].includes(null)).length === 100
  })
  // New sizes are measured once more after a minute. The figure is the lasting cost.
  await pause(90_000)
  const percentages = async (): Promise<Record<string, number>> => {
    const [before, start] = [processes('host3'), performance.now()]
    await pause(120_000)
    const [after, seconds] = [processes('host3'), (performance.now() - start) / 1000]
    const share = (name: string): number => (total(after, name, 'seconds') - total(before, name, 'seconds')) / seconds
    const names = ['rollcall-starter', 'rollcall-registry', 'dockerd', 'containerd']
    return Object.fromEntries(names.map((name) => [name, Number((share(name) * 100).toFixed(2))]))
  }
  const sampling = await percentages()
  hosts.type('host3', 'docker pause rollcall-starter-1')
  const paused = await percentages()
  hosts.type('host3', 'docker unpause rollcall-starter-1')
  console.table({ '% of a core, sampling': sampling, '% of a core, starter paused': paused })
  // Noise in one program must not offset the cost of another program.
  return Object.entries(sampling).reduce((sum, [name, each]) => sum + Math.max(0, each - (paused[name] ?? 0)), 0)
}

try {
  await startCluster()
  const growth = await compareMemory()
  console.log(`Memory has grown by ${((growth - 1) * 100).toFixed(1)}%, with a limit of 10%.`)
  const cost = isOnlyMemory ? 0 : await measureSampling()
  if (!isOnlyMemory) console.log(`Sampling 100 containers takes ${cost.toFixed(2)}% of a core, with a limit of 1%.`)
  process.exitCode = Number(!(growth <= 1.1 && cost < 1))
} finally {
  network.down()
}
