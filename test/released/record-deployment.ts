/**
 * Deploys a project with a release on three Docker hosts, and records all that the plugin has stored. Run it as root, after `record.ts`:
 *
 *   scripts/node.sh node test/released/record-deployment.ts COMMIT
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type {
  ContainerDetails,
  ContainerSummary,
  NetworkDetails,
  Volume,
} from '../../compose/deploy/src/model/docker-shapes.ts'
import { DeployCluster } from '../docker/deploy/cluster.ts'
import { ReleasedProject } from '../docker/deploy/released-project.ts'
import { type HostName, names, root } from '../docker/hosts.ts'
import { recordedFile, releases } from './releases.ts'

export interface RecordedDeployment {
  /** The text of each key below `rollcall/deploy/`. */
  keys: Record<string, string>
  /** The text of `settings.json`. */
  settings: string
  /** The user's project directory. */
  checkout: RecordedFile[]
  hosts: Record<string, RecordedHost>
}

export interface RecordedHost {
  containers: { summary: ContainerSummary; inspection: ContainerDetails }[]
  volumes: Volume[]
  networks: NetworkDetails[]
  /** The contents of /var/lib/rollcall-projects. */
  files: RecordedFile[]
}

export interface RecordedFile {
  path: string
  mode: number
  modifiedAt: number
  /** Absent for a directory. */
  text?: string
}

const [commit = ''] = process.argv.slice(2)
if (!releases.some((release) => release.commit === commit))
  throw new Error(`expected a commit that record.ts has recorded, received "${commit}"`)

const cluster = new DeployCluster('record')
const project = new ReleasedProject(cluster, 'shop')
try {
  await project.deployWith(commit)
  project.assertRows()
  const pairs: { key: string; value: string }[] = JSON.parse(
    cluster.network.registry('host1', 'kv export rollcall/deploy/').stdout,
  )
  const deployment: RecordedDeployment = {
    keys: Object.fromEntries(pairs.map(({ key, value }) => [key, Buffer.from(value, 'base64').toString()])),
    settings: await cluster.type('cat $DOCKER_CONFIG/rollcall/settings.json'),
    checkout: filesIn(cluster.pathOn('host1', project.directory)),
    hosts: Object.fromEntries(names.map((host) => [host, stateOf(host)])),
  }
  writeFileSync(recordedFile(commit, 'deployment.json'), portableText(deployment))
} finally {
  cluster.stop()
}

function stateOf(host: HostName): RecordedHost {
  const get = <T>(path: string): T =>
    JSON.parse(cluster.hosts.type(host, `curl -fsS --unix-socket "\${DOCKER_HOST#unix://}" 'http://localhost${path}'`))
  const filters = encodeURIComponent(JSON.stringify({ label: [`com.docker.compose.project=${project.name}`] }))
  return {
    containers: get<ContainerSummary[]>(`/containers/json?all=1&filters=${filters}`).map((summary) => ({
      summary,
      inspection: get(`/containers/${summary.Id}/json`),
    })),
    // Without the filter, the list includes the copy that the move has set aside.
    volumes: get<{ Volumes: Volume[] }>('/volumes').Volumes.filter(({ Name }) => Name.includes(project.name)),
    networks: get(`/networks?filters=${filters}`),
    files: filesIn(cluster.pathOn(host, '/var/lib/rollcall-projects')),
  }
}

function filesIn(directory: string): RecordedFile[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .sort()
    .map((path) => {
      const stats = statSync(join(directory, path))
      const content = stats.isFile() && { text: readFileSync(join(directory, path), 'utf8') }
      return { path, mode: stats.mode & 0o7777, modifiedAt: stats.mtimeMs, ...content }
    })
}

/** Replaces the token, and gives the simulated hosts the paths of ordinary hosts. */
function portableText(deployment: RecordedDeployment): string {
  const { token } = JSON.parse(deployment.settings)
  let text = JSON.stringify(deployment, null, 1).replaceAll(token, '00000000-1111-4222-8333-444455556666')
  for (const disk of names.map((host) => cluster.hosts.disk(host)))
    text = text.replaceAll(`${disk}/data`, '/var/lib/docker').replaceAll(disk, '/var')
  assert.ok(!text.includes(root), `the recording contains the path ${root}`)
  return `${text}\n`
}
