/** A Compose project in the user's directory. What exists of the project is read from the engines, never through the plugin. */
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { type HostName, names } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'

interface Container {
  host: HostName
  service: string
  name: string
  state: string
  id: string
  image: string
  startedAt: string
}

export class Project {
  readonly cluster: DeployCluster
  readonly name: string
  readonly directory: string

  constructor(cluster: DeployCluster, name: string) {
    this.cluster = cluster
    this.name = name
    this.directory = `/var/local/${name}`
  }

  /** An object is written as JSON, which is also YAML. */
  write(file: string, content: string | object, host: HostName = 'host1'): void {
    const path = this.cluster.pathOn(host, `${this.directory}/${file}`)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content))
  }

  /** Writes the override file. */
  place(hosts: Record<string, HostName>): void {
    const services = Object.entries(hosts).map(([service, host]) => [service, { labels: { 'rollcall.host': host } }])
    this.write('compose.override.yml', { services: Object.fromEntries(services) })
  }

  /** The shell command for `docker rollcall compose WORDS`. */
  command(words: string, variables = ''): string {
    return `cd ${this.directory} && ${variables} exec docker rollcall compose ${words}`
  }

  compose(words: string, variables = ''): Promise<string> {
    return this.cluster.type(this.command(words, variables))
  }

  refused(words: string, variables = ''): Promise<string> {
    return this.cluster.refused(this.command(words, variables))
  }

  /** Sorted by name. */
  containers(hosts: readonly HostName[] = names): Container[] {
    const format = `{{index .Config.Labels "com.docker.compose.service"}} {{.Name}} {{.State.Status}} {{.Id}} {{.Image}} {{.State.StartedAt}}`
    return hosts
      .flatMap((host) => this.#inspectContainers(host, format).map((line) => ({ host, line })))
      .map(({ host, line }) => {
        const [service = '', name = '', state = '', id = '', image = '', startedAt = ''] = line.split(' ')
        return { host, service, name: name.slice(1), state, id, image, startedAt }
      })
      .sort((a, b) => a.name.localeCompare(b.name))
  }

  /** The sorted hosts of each service's running containers, such as `{ web: 'host1 host2' }`. */
  layout(): Record<string, string> {
    const running = this.containers().filter(({ state }) => state === 'running')
    const hostsOf = (name: string) => running.flatMap(({ service, host }) => (service === name ? host : [])).sort()
    return Object.fromEntries(running.map(({ service }) => [service, hostsOf(service).join(' ')]))
  }

  /** As "HOST NAME". */
  resources(kind: 'volume' | 'network', hosts: readonly HostName[] = names): string[] {
    const list = `docker ${kind} ls --filter ${this.#filter} --format '{{.Name}}'`
    return this.#lines(hosts, list).map(({ host, line }) => `${host} ${line}`)
  }

  get #filter(): string {
    return `label=com.docker.compose.project=${this.name}`
  }

  /** Leaves out a container that disappears between `docker ps` and `docker inspect`, such as the container of a scheduled job. */
  #inspectContainers(host: HostName, format: string): string[] {
    const command = `docker ps -aq --filter ${this.#filter} | xargs -r docker inspect --format '${format}'`
    const { code, output, stdout } = this.cluster.hosts.try(host, command)
    const isMissingContainer = (line: string): boolean => /no such (object|container)/i.test(line)
    const errors = output.slice(stdout.trim().length).match(/.+/g) ?? []
    const lacksOnlyContainers = errors.length > 0 && errors.every(isMissingContainer)
    assert.ok(code === 0 || lacksOnlyContainers, `${host}$ ${command}\nexit ${code}: ${output}`)
    return output.match(/.+/g)?.filter((line) => !isMissingContainer(line)) ?? []
  }

  #lines(hosts: readonly HostName[], words: string): { host: HostName; line: string }[] {
    return hosts.flatMap((host) =>
      (this.cluster.hosts.type(host, words).match(/.+/g) ?? []).map((line) => ({ host, line })),
    )
  }
}
