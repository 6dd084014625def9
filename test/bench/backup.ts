/**
 * Backs up and restores PostgreSQL, while a site behind nginx updates random rows. A checkpoint each second keeps every data file changing.
 * Also measures a backup after 1 MB was added to a file of 400 MB.
 * Exits with status 1 if a request fails or a figure misses its goal.
 *
 *   node test/bench/backup.ts [--megabytes 1000]... [--file-system xfs]... [--rounds 3] [--restores 3]      as root
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { askProcess } from '../../compose/recovery/src/host/control.ts'
import { RecoveryFiles } from '../../compose/recovery/src/host/recovery-files.ts'
import { DeployCluster } from '../docker/deploy/cluster.ts'
import { ballastRows, Database, importPostgres } from '../docker/deploy/database.ts'
import { Project } from '../docker/deploy/project.ts'
import { ProxiedSite, program, withoutFailedRequests } from '../docker/deploy/proxied-site.ts'
import { until } from '../docker/hosts.ts'
import { median } from './median.ts'

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', multiple: true, default: ['1000'] },
    rounds: { type: 'string', default: '3' },
    restores: { type: 'string', default: '3' },
    'file-system': { type: 'string', multiple: true, default: ['ext4', 'xfs'] },
  },
})
const [sizes, rounds] = [values.megabytes.map(Number), Number(values.rounds)]
assert.ok(
  [...sizes, rounds].every((each) => each >= 1),
  '--megabytes and --rounds expect a positive number',
)
const goals = {
  /** Up to 1,000 MB. */
  pause: { xfs: 0.5, ext4: 3 } as Record<string, number>,
  writtenAfterAddition: 40,
  restore: 1.3,
  /** For each process. */
  memory: 100,
}

/** In seconds and megabytes. */
interface Figures {
  pause: number
  duration: number
  /** To the disk of the data, including the service's own writes. */
  written: number
  /** The peak of the recovery process and of its worker, without restic. */
  memory: number[]
}

/** Answers each request when PostgreSQL has committed an update. Speaks the simple query protocol, without a password. */
const application = (rows: number): string => `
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

/** The repositories whose data has been copied. */
const copied = new Set<string>()
const cluster = new DeployCluster('bench-backup')
const { hosts } = cluster

function expectAtMost(title: string, value: number, goal = Infinity): void {
  if (value <= goal) return
  console.log(`Missed: ${title} is ${value.toFixed(2)}, and should be at most ${goal}.`)
  process.exitCode = 1
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  hosts.must(['sync'])
  const start = performance.now()
  await work()
  return (performance.now() - start) / 1000
}

/** Gives host2 a disk with that file system. @param work gets the mount point */
async function withDisk(
  fileSystem: string,
  megabytes: number,
  work: (directory: string) => Promise<void>,
): Promise<void> {
  const [image, directory] = [`${hosts.disk('host2')}/disk.img`, `/var/local/disk-${fileSystem}-${megabytes}`]
  // Otherwise ext4 writes its inode tables during the measurement.
  const options = fileSystem === 'ext4' ? '-E lazy_itable_init=0,lazy_journal_init=0' : ''
  hosts.type('host2', `truncate -s ${megabytes * 5 + 4000}M ${image} && mkfs.${fileSystem} -q ${options} ${image}`)
  hosts.type('host2', `mkdir -p ${directory} && mount -o loop ${image} ${directory} && mkdir -m 777 ${directory}/data`)
  // Otherwise the page cache holds all data twice.
  hosts.type('host2', `losetup --direct-io=on $(findmnt -no SOURCE ${directory})`)
  await work(directory)
  hosts.type('host2', `docker rm -f rollcall-recovery; umount ${directory} && rm ${image}`)
}

async function deploy(
  name: string,
  directory: string,
  rows: number,
): Promise<{ database: Database; site: ProxiedSite }> {
  const database = new Database(cluster, name)
  await database.start([], {
    labels: { 'rollcall.backup.max-pause': '1m' },
    volumes: [`${directory}/data:/tmp`, './postgres.sh:/postgres.sh:ro'],
  })
  hosts.type('host2', `sed -i '1i host all all all trust' ${directory}/data/postgres/pg_hba.conf`)
  database.addBallast(rows)
  const web = { ...program(application(rows)), restart: 'always', networks: ['default', 'db'] }
  const site = new ProxiedSite(cluster, `${name}-site`, 8080, { web })
  site.write('compose.override.yml', { networks: { db: { name: `${name}_default`, external: true } } })
  await site.launch('v')
  // No scheduled backup may copy the database while it is being filled.
  database.write('.env', 'ROLLCALL_BACKUP=1d\n')
  await database.compose('up -d --wait')
  return { database, site }
}

/** Asks the recovery process directly, so that the duration does not include the plugin's work. */
async function measureBackup(title: string, repository: string, directory: string): Promise<Figures> {
  const sectors = `sync -f ${directory} && awk '{ print $7 }' /sys/dev/block/$(mountpoint -d ${directory})/stat`
  const writtenSoFar = async (): Promise<number> => (Number(await cluster.network.type('host2', sectors)) * 512) / 1e6
  const target = { host: 'host2', files: new RecoveryFiles(cluster.pathOn('host2', '')) }
  await askProcess(target, 'reload')
  const [before, start] = [await writtenSoFar(), performance.now()]
  const { [repository]: outcome } = await askProcess(target, 'backUpNow', [repository], false)
  assert.ok(outcome)
  assert.deepEqual(Object.values(outcome.failures), [''])
  const duration = (performance.now() - start) / 1000
  const pause = Math.round(outcome.pause / 10) / 100
  const [written, memory] = [(await writtenSoFar()) - before, peakMegabytes()]
  console.log(
    `  ${title}: pause ${pause} s, duration ${duration.toFixed(0)} s, ${written.toFixed(1)} MB written, peak memory ${memory.join(' + ')} MB`,
  )
  return { pause, duration, written, memory }
}

/** @param change runs before each backup */
async function measureKeptCopy(
  repository: string,
  directory: string,
  change = (): unknown => undefined,
): Promise<Figures> {
  const measure = (title: string): Promise<Figures> => {
    change()
    return measureBackup(title, repository, directory)
  }
  if (!copied.has(repository)) await measure('First copy')
  copied.add(repository)
  const kept = await measure('Kept copy')
  expectAtMost('the memory in MB', Math.max(...kept.memory), goals.memory)
  return kept
}

async function measureAddition(fileSystem: string, directory: string): Promise<void> {
  console.log(`${fileSystem}, 1 MB added to 400 MB`)
  const project = new Project(cluster, `${fileSystem}-file`)
  const append = (size: string): string => hosts.type('host2', `head -c ${size} /dev/urandom >>${directory}/data/file`)
  const labels = { 'rollcall.host': 'host2', 'rollcall.backup': '1d' }
  const app = { image: 'postgres', init: true, command: 'sleep infinity', volumes: [`${directory}/data:/data`], labels }
  append('400MB')
  project.write('compose.yml', { services: { app } })
  await project.compose('up -d')
  const kept = await measureKeptCopy(`${project.name}.app`, directory, () => append('1MB'))
  expectAtMost('the number of MB written', kept.written, goals.writtenAfterAddition)
  await project.compose('down')
}

/** Plain restic reads the same repository through the same tunnel. Both programs flush the files. */
async function measureRestore(
  database: Database,
  directory: string,
  rows: number,
): Promise<[plain: number, own: number]> {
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

function peakMegabytes(): number[] {
  const files = `$(docker top rollcall-recovery -o pid,comm | awk '$2 ~ /^(node|MainThread)/ { print "/proc/" $1 "/status" }')`
  return hosts.type('host2', `awk '/VmHWM/ { print int($2 * 1024 / 1e6) }' ${files}`).split('\n').map(Number)
}

async function measureDatabase(fileSystem: string, megabytes: number, directory: string): Promise<void> {
  const rows = ballastRows(megabytes)
  const { database, site } = await deploy(`${fileSystem}-${megabytes}`, directory, rows)
  console.log(
    `${fileSystem}, ${Number.parseInt(hosts.type('host2', `du -sBMB ${directory}/data`), 10)} MB of PostgreSQL`,
  )
  const checkpoints = 'while sleep 1; do /usr/lib/postgresql/*/bin/psql -c checkpoint; done'
  hosts.type('host2', `docker exec -d ${database.name}-db-1 sh -c '${checkpoints}'`)
  const results: Figures[] = []
  await withoutFailedRequests(cluster, [site.url], async () => {
    while (results.length < rounds) results.push(await measureKeptCopy(`${database.name}.db`, directory))
  })
  await database.assertNoRowLost()
  await site.compose('down')
  if (megabytes <= 1000) expectAtMost('the pause', median(results.map(({ pause }) => pause)), goals.pause[fileSystem])
  const restores: [number, number][] = []
  // The restored backup comes from a kept copy.
  if (Number(values.restores) > 0)
    for (const _ of [1, 2]) await cluster.type(`docker rollcall backup now ${database.name}`)
  while (restores.length < Number(values.restores)) restores.push(await measureRestore(database, directory, rows))
  if (restores.length > 0) {
    const [plain, own] = [median(restores.map(([each]) => each)), median(restores.map(([, each]) => each))]
    console.log(
      `  Restore without the service's start: ${own.toFixed(1)} s, ${(own / plain).toFixed(2)} times the ${plain.toFixed(1)} s of plain restic.`,
    )
    expectAtMost('the ratio of the restores', own / plain, goals.restore)
  }
  await database.compose('down')
}

try {
  hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs'])
  await cluster.startConnected()
  ProxiedSite.importNginx(cluster)
  importPostgres(hosts, 'host2')
  for (const fileSystem of values['file-system']) {
    if (fileSystem === 'ext4') await withDisk(fileSystem, 400, (directory) => measureAddition(fileSystem, directory))
    for (const size of sizes)
      await withDisk(fileSystem, size, (directory) => measureDatabase(fileSystem, size, directory))
  }
} finally {
  cluster.stop()
}
