/** Reads all that the plugin and the recovery processes have stored about a project on Docker hosts, and writes a recording. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, globSync, writeFileSync } from 'node:fs'
import { recoveryService } from 'registry/backup-reports'
import { privateNetworkService } from 'registry/model'
import type { ContainerSummary, InspectedVolume } from '../../compose/core/src/model/docker-shapes.ts'
import type { DeployCluster } from '../docker/deploy/cluster.ts'
import type { Project } from '../docker/deploy/project.ts'
import { type HostName, names, root } from '../docker/hosts.ts'
import { repositoriesOn } from './receiver-disk.ts'
import type {
  RecordedContainer,
  RecordedHost,
  RecordedProcesses,
  RecordedProject,
  RecordedRecoveryHost,
  RecordedService,
} from './recorded-deployment.ts'
import { recordFiles } from './recorded-files.ts'
import { previousRelease, recordedFile } from './releases.ts'

/** restic creates 256 of these directories, and needs none that is empty. */
export const packDirectory = /\/data\/[\da-f]{2}$/

export class ProjectRecorder {
  readonly #project: Project
  readonly #cluster: DeployCluster
  readonly #output: string

  /** @param fileName of the recording, in the release's directory */
  constructor(project: Project, commit: string, fileName: string) {
    if (commit !== previousRelease.commit)
      throw new Error(`expected the commit that record.ts has recorded last, received "${commit}"`)
    if (spawnSync('nft', ['--version']).error) throw new Error('the recording needs nft; install the package nftables')
    this.#project = project
    this.#cluster = project.cluster
    this.#output = recordedFile(commit, fileName)
    if (existsSync(this.#output)) throw new Error(`${this.#output} exists, and a recording must never change`)
  }

  async readProject(): Promise<RecordedProject> {
    const cluster = this.#cluster
    const pairs: { key: string; value: string }[] = JSON.parse(
      cluster.network.registry('host1', 'kv export rollcall/deploy/').stdout,
    )
    return {
      keys: Object.fromEntries(pairs.map(({ key, value }) => [key, Buffer.from(value, 'base64').toString()])),
      settings: await cluster.type(`cat "\${DOCKER_CONFIG:-$HOME/.docker}/rollcall/settings.json"`),
      checkout: recordFiles(cluster.pathOn('host1', this.#project.directory)),
      hosts: Object.fromEntries(names.map((host) => [host, this.#stateOf(host)])),
    }
  }

  /** @param images the names of the project's images */
  readProcesses(images: readonly string[]): RecordedProcesses {
    return {
      at: Date.now(),
      hosts: Object.fromEntries(names.map((host) => [host, this.#recoveryStateOf(host, images)])),
    }
  }

  /** Replaces the token, and gives the simulated hosts the paths of ordinary hosts. */
  write(recording: RecordedProject): void {
    const { hosts } = this.#cluster
    const { token } = JSON.parse(recording.settings)
    let text = JSON.stringify(recording, null, 1).replaceAll(token, '00000000-1111-4222-8333-444455556666')
    for (const disk of names.map((host) => hosts.disk(host)))
      text = text.replaceAll(`${disk}/data`, '/var/lib/docker').replaceAll(disk, '/var')
    for (const part of [root, hosts.set]) {
      const line = text.split('\n').find((each) => each.includes(part))
      assert.equal(line, undefined, `the recording contains a path of this machine: ${line}`)
    }
    writeFileSync(this.#output, `${text}\n`)
  }

  #stateOf(host: HostName): RecordedHost {
    const ofProject = { label: [`com.docker.compose.project=${this.#project.name}`] }
    return {
      containers: this.#containersOn(host, ofProject),
      volumes: this.#volumesOn(host),
      networks: this.#askEngine(host, '/networks', ofProject),
      files: recordFiles(this.#cluster.pathOn(host, '/var/lib/rollcall-projects'), {
        skipped: /^\.recovery\/cache\b/,
        // These are copies of the image's `sleep` and C library.
        withoutContent: /^\.placeholder\//,
      }),
    }
  }

  #recoveryStateOf(host: HostName, imageNames: readonly string[]): RecordedRecoveryHost {
    const { hosts, network } = this.#cluster
    const askAgent = `curl -fsS --noproxy '*' -H 'X-Consul-Token: ${network.managementToken}' http://127.0.0.1:8500`
    const services: Record<string, RecordedService> = JSON.parse(hosts.type(host, `${askAgent}/v1/agent/services`))
    const copies = globSync(`${hosts.disk(host)}/data/{,volumes/*/}.rollcall-*`)
    const images = this.#askEngine<{ Id: string }[]>(host, '/images/json', { reference: imageNames })
    return {
      containers: this.#containersOn(host, { name: [recoveryService, 'rollcall-standby-'] }),
      privateNetwork: this.#askEngine(host, '/networks/rollcall'),
      images: images.map(({ Id }) => this.#askEngine(host, `/images/${Id}/json?manifests=1`)),
      volumeFiles: Object.fromEntries(
        this.#volumesOn(host).map(({ Name, Mountpoint }) => [Name, recordFiles(Mountpoint)]),
      ),
      volumeCopies: Object.fromEntries(copies.map((path) => [path, recordFiles(path)])),
      repositories: recordFiles(repositoriesOn(hosts, host), { skipped: packDirectory }),
      permits: recordFiles(`${hosts.disk(host)}/run/rollcall-permits`),
      services: Object.values(services).filter(({ Service }) =>
        [recoveryService, privateNetworkService].includes(Service),
      ),
      fences: hosts.type(host, "set -o pipefail; nft list tables | sed '/rollcall_fence_/!d' | xargs -rL1 nft list"),
    }
  }

  #containersOn(host: HostName, filters: object): RecordedContainer[] {
    return this.#askEngine<ContainerSummary[]>(host, '/containers/json', filters).map((summary) => ({
      summary,
      inspection: this.#askEngine(host, `/containers/${summary.Id}/json`),
    }))
  }

  /** A filter for the project's label would miss the copy that a move has set aside. */
  #volumesOn(host: HostName): InspectedVolume[] {
    return this.#askEngine<{ Volumes: InspectedVolume[] }>(host, '/volumes').Volumes.filter(({ Name }) =>
      Name.includes(this.#project.name),
    )
  }

  #askEngine<T>(host: HostName, path: string, filters?: object): T {
    const query = filters ? `?all=1&filters=${encodeURIComponent(JSON.stringify(filters))}` : ''
    const curl = `curl -fsS --unix-socket "\${DOCKER_HOST#unix://}" 'http://localhost${path}${query}'`
    return JSON.parse(this.#cluster.hosts.type(host, curl))
  }
}
