/**
 * Deploys a project with a release on three Docker hosts, and records all that the plugin and the recovery processes have stored.
 * Run it as root, after `record.ts`:
 *
 *   scripts/node.sh node test/released/record-deployment.ts COMMIT
 */
import assert from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { recoveryService } from 'registry/backup-reports'
import { privateNetworkService } from 'registry/model'
import type {
  ContainerDetails,
  ContainerSummary,
  InspectedVolume,
  NetworkDetails,
} from '../../compose/deploy/src/model/docker-shapes.ts'
import type { ImageDetails } from '../../compose/deploy/src/resources/images/versions.ts'
import { DeployCluster } from '../docker/deploy/cluster.ts'
import { type KnownBackup, RecoverableProject } from '../docker/deploy/recoverable-project.ts'
import { type HostName, names, root } from '../docker/hosts.ts'
import { type RecordedFile, recordFiles } from './recorded-files.ts'
import { recordedFile, releases } from './releases.ts'

export interface RecordedDeployment {
  /** The text of each key below `rollcall/deploy/`. */
  keys: Record<string, string>
  /** The text of `settings.json`. */
  settings: string
  /** The user's project directory. */
  checkout: RecordedFile[]
  hosts: Record<string, RecordedHost>
  /** Absent before release 0.7.0. */
  recovery?: RecordedRecovery
}

export interface RecordedHost {
  containers: RecordedContainer[]
  volumes: InspectedVolume[]
  networks: NetworkDetails[]
  /** The contents of /var/lib/rollcall-projects. */
  files: RecordedFile[]
}

export interface RecordedContainer {
  summary: ContainerSummary
  inspection: ContainerDetails
}

export interface RecordedRecovery {
  /** When the recording was made, by the wall clock. */
  at: number
  /** The rows that the database had at that time. */
  rows: readonly string[]
  backups: KnownBackup[]
  /** The output of `backup password`. */
  password: string
  /** The S3 target, and its objects. */
  bucket: { url: string; files: RecordedFile[] }
  hosts: Record<string, RecordedRecoveryHost>
}

export interface RecordedRecoveryHost {
  /** rollcall-recovery and the standby's placeholder. */
  containers: RecordedContainer[]
  privateNetwork: NetworkDetails
  /** The project's images, with the tags of the revisions. */
  images: ImageDetails[]
  /** The contents of each volume, by its name. */
  volumeFiles: Record<string, RecordedFile[]>
  /** The contents of /var/lib/rollcall-backups. */
  repositories: RecordedFile[]
  /** The contents of /run/rollcall-permits. */
  permits: RecordedFile[]
  /** The instances of the recovery process and of the private network, as the agent lists them. */
  services: RecordedService[]
  /** What `nft list table` prints for the fences. */
  fences: string
}

export interface RecordedService {
  Service: string
  Address: string
  Meta: Record<string, string>
}

/** restic creates 256 of these directories, and needs none that is empty. */
const packDirectory = /\/data\/[\da-f]{2}$/

const [commit = ''] = process.argv.slice(2)
if (!releases.some((release) => release.commit === commit))
  throw new Error(`expected a commit that record.ts has recorded, received "${commit}"`)
const output = recordedFile(commit, 'deployment.json')
if (existsSync(output)) throw new Error(`${output} exists, and a recording must never change`)

const cluster = new DeployCluster('record')
// With this interval, no backup runs while the files are read.
const project = new RecoverableProject(cluster, 'shop', '1h')
const ofProject = { label: [`com.docker.compose.project=${project.name}`] }
try {
  await project.deployWith(commit)
  project.assertRows()
  const password = await cluster.type('docker rollcall backup password')
  const pairs: { key: string; value: string }[] = JSON.parse(
    cluster.network.registry('host1', 'kv export rollcall/deploy/').stdout,
  )
  const deployment: RecordedDeployment = {
    keys: Object.fromEntries(pairs.map(({ key, value }) => [key, Buffer.from(value, 'base64').toString()])),
    settings: await cluster.type('cat $DOCKER_CONFIG/rollcall/settings.json'),
    checkout: recordFiles(cluster.pathOn('host1', project.directory)),
    hosts: Object.fromEntries(names.map((host) => [host, stateOf(host)])),
    recovery: {
      ...{ at: Date.now(), rows: project.rows, backups: project.backups, password },
      bucket: { url: project.s3.url, files: recordFiles(project.s3.bucket, { skipped: packDirectory }) },
      hosts: Object.fromEntries(names.map((host) => [host, recoveryStateOf(host)])),
    },
  }
  writeFileSync(output, portableText(deployment))
} finally {
  project.stop()
}

function stateOf(host: HostName): RecordedHost {
  return {
    containers: containersOn(host, ofProject),
    volumes: volumesOn(host),
    networks: askEngine(host, '/networks', ofProject),
    files: recordFiles(cluster.pathOn(host, '/var/lib/rollcall-projects'), {
      skipped: /^\.recovery\/cache\b/,
      // These are copies of the image's `sleep` and C library.
      withoutContent: /^\.placeholder\//,
    }),
  }
}

function recoveryStateOf(host: HostName): RecordedRecoveryHost {
  const { hosts, network } = cluster
  const askAgent = `curl -fsS --noproxy '*' -H 'X-Consul-Token: ${network.managementToken}' http://127.0.0.1:8500`
  const services: Record<string, RecordedService> = JSON.parse(hosts.type(host, `${askAgent}/v1/agent/services`))
  const images = askEngine<{ Id: string }[]>(host, '/images/json', { reference: ['rollcall/redis'] })
  return {
    containers: containersOn(host, { name: [recoveryService, 'rollcall-standby-'] }),
    privateNetwork: askEngine(host, '/networks/rollcall'),
    images: images.map(({ Id }) => askEngine(host, `/images/${Id}/json?manifests=1`)),
    volumeFiles: Object.fromEntries(volumesOn(host).map(({ Name, Mountpoint }) => [Name, recordFiles(Mountpoint)])),
    repositories: recordFiles(cluster.pathOn(host, '/var/lib/rollcall-backups'), { skipped: packDirectory }),
    permits: recordFiles(`${hosts.disk(host)}/run/rollcall-permits`),
    services: Object.values(services).filter(({ Service }) =>
      [recoveryService, privateNetworkService].includes(Service),
    ),
    fences: hosts.type(host, 'nft list tables | grep rollcall_fence_ | xargs -rL1 nft list'),
  }
}

function containersOn(host: HostName, filters: object): RecordedContainer[] {
  return askEngine<ContainerSummary[]>(host, '/containers/json', filters).map((summary) => ({
    summary,
    inspection: askEngine(host, `/containers/${summary.Id}/json`),
  }))
}

/** A filter for the project's label would miss the copy that the move has set aside. */
function volumesOn(host: HostName): InspectedVolume[] {
  return askEngine<{ Volumes: InspectedVolume[] }>(host, '/volumes').Volumes.filter(({ Name }) =>
    Name.includes(project.name),
  )
}

function askEngine<T>(host: HostName, path: string, filters?: object): T {
  const query = filters ? `?all=1&filters=${encodeURIComponent(JSON.stringify(filters))}` : ''
  const curl = `curl -fsS --unix-socket "\${DOCKER_HOST#unix://}" 'http://localhost${path}${query}'`
  return JSON.parse(cluster.hosts.type(host, curl))
}

/** Replaces the token, and gives the simulated hosts the paths of ordinary hosts. */
function portableText(deployment: RecordedDeployment): string {
  const { token } = JSON.parse(deployment.settings)
  let text = JSON.stringify(deployment, null, 1).replaceAll(token, '00000000-1111-4222-8333-444455556666')
  for (const disk of names.map((host) => cluster.hosts.disk(host)))
    text = text.replaceAll(`${disk}/data`, '/var/lib/docker').replaceAll(disk, '/var')
  for (const part of [root, cluster.hosts.set]) {
    const line = text.split('\n').find((each) => each.includes(part))
    assert.equal(line, undefined, `the recording contains a path of this machine: ${line}`)
  }
  return `${text}\n`
}
