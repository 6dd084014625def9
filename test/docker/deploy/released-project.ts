/**
 * A project that the plugin of the previous release deploys to hosts of that release. `db` has a volume, ./data and a secret.
 * `web` runs on each host, with a read-only directory. `recoverable-project.ts` adds backups and a standby.
 */
import assert from 'node:assert/strict'
import { copyHostFiles, type HostName, names } from '../hosts.ts'
import { buildReleasedImages, copyReleasedComposeFiles } from '../released-images.ts'
import { Project } from './project.ts'

/** The tag of a build's images. */
type Build = 'released' | 'built'

const images = ['registry', 'registrator', 'network']

export abstract class ReleasedProject extends Project {
  /** The rows that the database must have. */
  rows: readonly string[] = []

  /** Starts the cluster, and deploys the project. */
  async setUp(): Promise<void> {
    const { cluster } = this
    await cluster.startHosts()
    buildReleasedImages(cluster.hosts, images)
    for (const host of names) {
      this.#tagImages(host, 'latest', 'built')
      this.#tagImages(host, 'released', 'latest')
      copyReleasedComposeFiles(cluster.hosts, cluster.network.script(host, '..'))
    }
    await cluster.network.join()
    await this.usePlugin('released')
    await cluster.type('docker rollcall connect')
    this.#writeFiles()
    await this.deploy()
  }

  protected abstract deploy(): Promise<void>

  /** Installs a plugin in the user's directory, which Docker prefers to the plugin that join.sh installs. */
  async usePlugin(build: Build): Promise<void> {
    const directory = `/var/local/plugin-${build}`
    const launcher = '$DOCKER_CONFIG/cli-plugins/docker-rollcall'
    await this.cluster.type(`set -eo pipefail; mkdir -p ${directory}
      docker run --rm --network none --entrypoint tar rollcall/registrator:${build} -cC /usr/local/lib/rollcall . | tar -xC ${directory}
      printf '#!/bin/sh\\nexec %q %q "$@"\\n' '${process.execPath}' ${directory}/docker-rollcall.mjs >${launcher}
      chmod +x ${launcher}`)
  }

  upgradeHost(host: HostName): void {
    const { hosts, network } = this.cluster
    copyHostFiles(network.script(host, '..'))
    this.#tagImages(host, 'built', 'latest')
    hosts.type(host, network.script(host, 'join.sh'))
    for (const image of images)
      assert.equal(
        hosts.type(host, `docker inspect --format '{{.Image}}' rollcall-${image}-1`),
        hosts.type(host, `docker image inspect --format '{{.Id}}' rollcall/${image}:built`),
      )
  }

  async moveDatabase(host: HostName): Promise<void> {
    await this.cluster.type(`docker rollcall move --yes ${this.name} db ${host}`)
    assert.equal(this.layout().db, host)
  }

  /** Writes a row to the volume and to ./data. */
  addRow(): void {
    const row = `row${this.rows.length}`
    this.rows = [...this.rows, row]
    this.run('db', `redis-cli rpush rows ${row} && echo ${row} >>/files/rows`)
  }

  /** Asserts that ./data has all rows, and that each `web` reads them from the database. */
  assertRows(): void {
    const rows = this.rows.join('\n')
    assert.deepEqual(this.run('db', 'cat /files/rows'), [rows])
    assert.deepEqual(this.run('web', 'timeout 20 redis-cli -h db lrange rows 0 -1'), [rows, rows, rows])
  }

  /** @returns the output of a shell command in each container of the service */
  run(service: 'db' | 'web', words: string): string[] {
    return this.containers()
      .filter((container) => container.service === service)
      .map(({ host, id }) => this.cluster.hosts.type(host, `docker exec ${id} sh -c '${words}'`))
  }

  /** The variable VERSION changes both services. */
  #writeFiles(): void {
    const common = { image: 'rollcall/redis', restart: 'unless-stopped', init: true, environment: ['VERSION'] }
    const db = {
      ...common,
      user: 'root',
      command: 'redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always',
      volumes: ['rows:/data', './data:/files'],
      secrets: ['password'],
    }
    const web = {
      ...common,
      command: 'sleep 1d',
      healthcheck: { test: 'test -d /site', interval: '5s' },
      volumes: ['./site:/site:ro'],
      deploy: { replicas: 3 },
    }
    const secrets = { password: { file: './password.txt' } }
    this.write('compose.yml', { services: { db, web }, volumes: { rows: {} }, secrets })
    this.write('data/seed.txt', 'seed')
    this.write('password.txt', 'password 1')
    this.write('site/index.html', 'page 1')
  }

  #tagImages(host: HostName, from: string, to: string): void {
    const commands = images.map((image) => `docker tag rollcall/${image}:${from} rollcall/${image}:${to}`)
    this.cluster.hosts.type(host, commands.join(' && '))
  }
}
