/**
 * Backs up and restores PostgreSQL, while a site behind nginx updates random rows. A checkpoint each second keeps every data file changing.
 * Prints medians, and exits with status 1 if a request fails or a figure misses its goal. The goals for the pause apply up to 1,000 MB.
 *
 *   node scripts/bench/backup.ts [--megabytes 1000] [--rounds 5] [--file-system xfs] [--file-system ext4]      as root
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { DeployCluster } from '../../test/docker/deploy/cluster.ts'
import { ballastRows, Database } from '../../test/docker/deploy/database.ts'
import { ProxiedSite, program, withoutFailedRequests } from '../../test/docker/deploy/proxied-site.ts'
import { until } from '../../test/docker/hosts.ts'

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '1000' },
    rounds: { type: 'string', default: '5' },
    'file-system': { type: 'string', multiple: true, default: ['xfs', 'ext4'] },
  },
})
const [megabytes, rounds] = [Number(values.megabytes), Number(values.rounds)]
assert.ok(megabytes >= 1 && rounds >= 1, '--megabytes and --rounds expect a positive number')
const goals = { pause: { xfs: 0.5, ext4: 3 } as Record<string, number>, restore: 1.3, megabytes: 100 }
const rows = ballastRows(megabytes)

/** Answers each request when PostgreSQL has committed an update. Speaks the simple query protocol, without a password. */
const application = `
const packet = (type, text) => Buffer.concat([Buffer.from(type), Buffer.from((text.length + 4).toString(16).padStart(8, '0'), 'hex'), Buffer.from(text)])
const [db, waiting] = [net.connect(5432, 'db'), [() => {}]]
db.write(packet('', '\\0\\3\\0\\0user\\0shop\\0database\\0postgres\\0\\0'))
let [input, status] = [Buffer.alloc(0), 200]
db.on('close', () => process.exit(1)).on('data', (data) => {
  for (input = Buffer.concat([input, data]); input.length > 4 && input.length > input.readInt32BE(1); input = input.subarray(input.readInt32BE(1) + 1)) {
    if (input[0] === 69) status = 500
    if (input[0] === 90) waiting.shift()()
  }
})
http.createServer((_, response) => {
  waiting.push(() => response.writeHead(status).end('v'))
  db.write(packet('Q', 'update ballast set n = n where n = ' + Math.ceil(Math.random() * ${rows}) + '\\0'))
}).listen(8000)`

const cluster = new DeployCluster('bench-backup')
const { hosts } = cluster
const median = (numbers: number[]): number => numbers.toSorted((a, b) => a - b)[numbers.length >> 1] as number

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  hosts.must(['sync'])
  const start = performance.now()
  await work()
  return (performance.now() - start) / 1000
}

/** Gives host2 a disk with that file system. @returns the mount point */
function mountDisk(fileSystem: string): string {
  const [image, directory] = [`${hosts.disk('host2')}/${fileSystem}.img`, `/var/local/disk-${fileSystem}`]
  hosts.type('host2', `truncate -s ${megabytes * 5 + 4000}M ${image} && mkfs.${fileSystem} -q ${image}`)
  hosts.type('host2', `mkdir ${directory} && mount -o loop ${image} ${directory} && mkdir -m 777 ${directory}/data`)
  return directory
}

async function deploy(name: string, directory: string): Promise<{ database: Database; site: ProxiedSite }> {
  const database = new Database(cluster, name)
  database.write('.env', 'ROLLCALL_BACKUP=1d\n')
  await database.start([], {
    labels: { 'rollcall.backup.max-pause': '1m' },
    volumes: [`${directory}/data:/tmp`, './postgres.sh:/postgres.sh:ro'],
  })
  hosts.type('host2', `sed -i '1i host all all all trust' ${directory}/data/postgres/pg_hba.conf`)
  database.addBallast(rows)
  const web = { ...program(application), restart: 'always', networks: ['default', 'db'] }
  const site = new ProxiedSite(cluster, `${name}-site`, 8080, { web })
  site.write('compose.override.yml', { networks: { db: { name: `${name}_default`, external: true } } })
  await site.launch('v')
  return { database, site }
}

async function measurePauses(database: Database, site: ProxiedSite): Promise<number[]> {
  const pauses: number[] = []
  const checkpoints = 'while sleep 1; do /usr/lib/postgresql/*/bin/psql -c checkpoint; done'
  hosts.type('host2', `docker exec -d ${database.name}-db-1 sh -c '${checkpoints}'`)
  await withoutFailedRequests(cluster, [site.url], async () => {
    while (pauses.length < rounds) {
      const output = await cluster.type(`docker rollcall backup now ${database.name}`)
      pauses.push(Number(/pause of ([\d.]+) s/.exec(output)?.[1] ?? assert.fail(output)))
    }
  })
  await database.assertNoRowLost()
  return pauses
}

/** Plain restic reads the same repository through the same tunnel. Both programs flush the files. */
async function measureRestore(database: Database, directory: string): Promise<[plain: number, own: number]> {
  const password = await cluster.type('docker rollcall backup password')
  const run = 'docker run --rm --network rollcall'
  const server = hosts.type(
    'host1',
    `${run} -d -v /var/lib/rollcall-backups:/backups --entrypoint restic-rest-server rollcall/network --no-auth --path /backups`,
  )
  const address = hosts.type('host1', `docker inspect -f {{.NetworkSettings.Networks.rollcall.IPAddress}} ${server}`)
  const restic = `${run} -v ${directory}:/disk -e RESTIC_PASSWORD=${password} --entrypoint restic rollcall/network --no-cache --no-lock`
  const restore = `${restic} -r rest:http://${address}:8000/${database.name}.db/ restore latest --target /disk/plain`
  const plain = await secondsOf(() => cluster.network.type('host2', `${restore} && sync -f ${directory}`))
  hosts.type('host1', `docker kill ${server}`)
  hosts.type('host2', `rm -r ${directory}/plain`)
  const own = await secondsOf(() => cluster.type(`docker rollcall restore --yes ${database.name} db`))
  const end = Date.now()
  const startedAt = Date.parse(hosts.type('host2', `docker inspect -f {{.State.StartedAt}} ${database.name}-db-1`))
  await until('the rows are there', () => database.query('select count(*) from ballast') === `${rows}`)
  hosts.type('host2', `rm -r ${directory}/data.rollcall-moved-*`)
  return [plain, own - (end - startedAt) / 1000]
}

function peakMegabytes(): number {
  const files = `$(docker top rollcall-recovery -o pid,comm | awk '$2 ~ /^(node|MainThread)/ { print "/proc/" $1 "/status" }')`
  return (Number(hosts.type('host2', `awk '/VmHWM/ { sum += $2 } END { print sum }' ${files}`)) * 1024) / 1e6
}

try {
  hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs'])
  await cluster.startConnected()
  ProxiedSite.importNginx(cluster)
  for (const fileSystem of values['file-system']) {
    const directory = mountDisk(fileSystem)
    const { database, site } = await deploy(fileSystem, directory)
    const bytes = Number.parseInt(hosts.type('host2', `du -sB1 ${directory}/data`), 10)
    const pauses = await measurePauses(database, site)
    await site.compose('down')
    const restores: [number, number][] = []
    while (restores.length < Math.min(rounds, 3)) restores.push(await measureRestore(database, directory))
    const [plain, own] = [median(restores.map(([each]) => each)), median(restores.map(([, each]) => each))]
    const [pause, memory] = [median(pauses), peakMegabytes()]
    console.log(
      `${fileSystem}, ${Math.round(bytes / 1e6)} MB. Pause: ${pause} s (${pauses.join(', ')}). Restore without the service's start: ${own.toFixed(1)} s, ` +
        `${(own / plain).toFixed(2)} times the ${plain.toFixed(1)} s of plain restic. Peak memory of the recovery process: ${Math.round(memory)} MB.`,
    )
    const isPauseLong = megabytes <= 1000 && pause > (goals.pause[fileSystem] ?? Infinity)
    if (isPauseLong || own / plain > goals.restore || memory > goals.megabytes) process.exitCode = 1
    await database.compose('down')
  }
} finally {
  cluster.stop()
}
