/** Rollcall on this host: its directory, the settings in compose/.env, and the Compose project. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { withoutBrackets } from '../lib/addresses.ts'
import { type Command, command, docker } from '../lib/command.ts'
import { type EnvFile, featuresOf, parseEnv, parseProfiles, withValues } from '../lib/env-file.ts'
import { fail } from '../lib/errors.ts'
import { linesOf, wordsOf } from '../lib/text.ts'
import { imageId, inspect } from './engine.ts'
import { textOf, writeUserFile } from './files.ts'
import { failureOf } from './terminal.ts'

/** A variable of the user's shell would override compose/.env, and be lost with that shell. */
const fileOnlyKeys =
  wordsOf(`NODE_NAME PUBLIC_IP JOIN_IP SERVERS READ_REPLICA WITNESS DNS_BIND RECURSOR HTTP_BIND ALLOW_FROM DOCKER_GID
  DOCKER_SOCKET PROXIED_SOCKET REGISTRATOR_ENGINE COMPOSE_PROFILES COMPOSE_PROJECT_NAME COMPOSE_FILE NETWORK_PROJECTS NETWORK_PORT
  NETWORK_DNS_PORT NETWORK_LISTENER_PORT NETWORK_MTU NETWORK_TUNNEL NETWORK_ENDPOINT`)

export class Installation {
  readonly root: string
  readonly envPath: string
  readonly compose: Command
  file: EnvFile
  /** These fields start with the values of compose/.env. A join changes the fields before it writes the file. */
  project: string
  composeFile: string
  name: string
  publicIp: string
  dnsBind: string

  constructor(root: string, compose: Command) {
    for (const key of fileOnlyKeys) delete process.env[key]
    this.root = root
    this.envPath = `${root}/compose/.env`
    this.compose = compose
    this.file = this.#read()
    this.project = this.setting('COMPOSE_PROJECT_NAME') || 'compose'
    this.composeFile = this.setting('COMPOSE_FILE')
    this.name = this.setting('NODE_NAME')
    this.publicIp = withoutBrackets(this.setting('PUBLIC_IP'))
    this.dnsBind = this.setting('DNS_BIND') || '172.17.0.1'
  }

  get hasSettings(): boolean {
    return existsSync(this.envPath)
  }

  get hasSources(): boolean {
    return existsSync(`${this.root}/registry/src`)
  }

  get isSecure(): boolean {
    return featuresOf(this.composeFile).isSecure
  }

  get usesHostNetwork(): boolean {
    return featuresOf(this.composeFile).usesHostNetwork
  }

  get hasNetwork(): boolean {
    return featuresOf(this.composeFile).hasNetwork
  }

  get isInTunnel(): boolean {
    return this.setting('NETWORK_TUNNEL') === 'yes'
  }

  /** The plugin sets JOIN_WITNESS for a new host, which may still have the settings of an earlier role. */
  get isWitness(): boolean {
    return (process.env.JOIN_WITNESS ?? this.setting('WITNESS')) === 'yes'
  }

  /** The address of this host's end of the tunnel. Empty behind NAT. */
  get endpointAddress(): string {
    return this.setting('NETWORK_ENDPOINT').replace(/:[^:]*$/, '')
  }

  get isBehindNat(): boolean {
    return this.isInTunnel && this.endpointAddress === ''
  }

  /** Where machines outside the cluster reach this host. Behind NAT, only the host's name is known. */
  get outerAddress(): string {
    return this.isInTunnel ? this.endpointAddress || this.name : this.publicIp
  }

  get networkPorts(): { wireGuard: string; dns: string; listener: string } {
    return {
      wireGuard: this.setting('NETWORK_PORT') || '51820',
      dns: this.setting('NETWORK_DNS_PORT') || '8654',
      listener: this.setting('NETWORK_LISTENER_PORT') || '8656',
    }
  }

  setting(key: string): string {
    return this.file.values[key] ?? ''
  }

  write(changes: Record<string, string>): void {
    if (!writeUserFile(this.envPath, '644', withValues(this.#read(), changes))) fail('cannot write compose/.env')
    this.file = this.#read()
  }

  /** Writes only the settings that differ. Missing and empty mean the same. */
  update(settings: Record<string, string>): void {
    this.file = this.#read()
    const changes = Object.entries(settings).filter(([key, value]) => this.setting(key) !== value)
    if (changes.length > 0) this.write(Object.fromEntries(changes))
  }

  /** Describes the settings that Compose would ignore. */
  ignoredSettings(): string[] {
    const folder = `${this.root}/compose`
    const known: string[] = textOf(`${folder}/.env.example`).match(/(?<=^#?)\w+(?==)/gm) ?? []
    const misspelled = Object.keys(this.file.values).filter(
      (key) => !known.includes(key) && known.includes(key.toUpperCase()),
    )
    const texts = readdirSync(folder).flatMap((name) => (/\.ya?ml$/.test(name) ? textOf(`${folder}/${name}`) : []))
    const defined = `${texts.join('\n').match(/profiles:.*(\r?\n.*){0,3}/g)}`.split(/[^\w.-]+/)
    const unknown = parseProfiles(this.setting('COMPOSE_PROFILES')).filter((name) => !defined.includes(name))
    return [
      ...misspelled.map((key) => `${key} has no effect; did you mean ${key.toUpperCase()}?`),
      ...unknown.map(
        (name) =>
          `COMPOSE_PROFILES contains "${name}", which no Compose file defines; expected app, client or socket-proxy`,
      ),
    ]
  }

  /** The ID of the agent's container, or else empty. Compose may replace the container, so each use asks Docker. */
  get agent(): string {
    return this.container('registry')
  }

  /** The ID of the service's newest container, running or not. Empty without a container. */
  container(service: string, project = this.project): string {
    const ids = docker`ps -aq --no-trunc --filter label=com.docker.compose.project=${project}
      --filter label=com.docker.compose.service=${service} --filter label=com.docker.compose.oneoff=False`.must()
    return linesOf(ids)[0] ?? ''
  }

  containerName(service: string): string {
    const container = this.container(service)
    return container && docker`inspect --format {{.Name}} ${container}`.must().replace(/^\//, '')
  }

  /** A Docker registry may have a volume and a service of the same names. Without a container, the name of the project decides. */
  projectsWithData(): string[] {
    const names =
      docker`volume ls --filter label=com.docker.compose.volume=registry-data --format '{{.Label "com.docker.compose.project"}}'`.must()
    return linesOf(names).filter((project) => {
      const container = this.container('registry', project)
      if (container) return inspect(container, '{{.Config.Image}}').includes('rollcall/registry')
      return ['compose', 'rollcall', this.setting('COMPOSE_PROJECT_NAME')].includes(project)
    })
  }

  /** Compose, in the directory of its files. */
  get inProject(): Command {
    return command`sh -c 'cd "$0" && exec "$@"' ${this.root}/compose ${this.compose}`
  }

  /** @returns the output of a failure, whose end has been shown */
  up(...args: string[]): Promise<string | undefined> {
    return failureOf('starting containers', command`${this.inProject} up ${args}`)
  }

  /** Whether Compose would replace or start the service's container. */
  isOutdated(service: string, image = `rollcall/${service}`): boolean {
    const state = inspect(
      this.container(service),
      '{{.State.Running}} {{.Image}} {{index .Config.Labels "com.docker.compose.config-hash"}}',
    )
    if (state === '') return true
    const wanted = imageId(image)
    return (
      wanted !== '' &&
      state !== `true ${wanted} ${wordsOf(command`${this.inProject} config --hash ${service}`.text())[1]}`
    )
  }

  #read(): EnvFile {
    return parseEnv(this.hasSettings ? readFileSync(this.envPath) : Buffer.alloc(0), this.envPath, process.env)
  }
}
