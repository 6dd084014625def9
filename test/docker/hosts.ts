/** The three Docker hosts of scripts/hosts.sh for a test: runs commands on them and returns the output. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { patience, until, WrongState } from './waiting.ts'

export { patience, until }

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))
export type HostName = 'host1' | 'host2' | 'host3'
/** The values of ROLLCALL_ENGINE in scripts/hosts.sh. */
export type EngineKind = 'system' | 'newest' | 'newest-containerd'
export const names: HostName[] = ['host1', 'host2', 'host3']
export const addresses: Record<HostName, string> = { host1: '10.0.77.22', host2: '10.0.77.16', host3: '10.0.77.17' }

/** Copies to a folder what a host that has the images needs of this repository. */
export function copyHostFiles(folder: string): void {
  const list = 'xargs cp -r --parents -t "$1" <scripts/host/files.txt'
  mkdirSync(folder, { recursive: true })
  const { status, stderr } = spawnSync('bash', ['-c', list, '_', folder], { cwd: root, encoding: 'utf8' })
  assert.equal(status, 0, stderr)
}

/** Absolute path of that release of Docker Compose: 1 is 1.29, 2 is 2.26, and `newest` is 5.5 where micromamba exists. */
export function composeProgram(release: 1 | 2 | 'newest'): string {
  const { status, stdout, stderr } = spawnSync('scripts/peer-compose.sh', [`${release}`], {
    cwd: root,
    encoding: 'utf8',
  })
  assert.equal(status, 0, stderr)
  return stdout.trim()
}

/** A folder for DOCKER_CONFIG with a plugin that makes `docker compose` Compose 2, whatever this machine has. */
export function composeConfig(): string {
  return dirname(dirname(composeProgram(2)))
}

export interface CommandResult {
  code: number | null
  /** Standard output followed by standard error. */
  output: string
  stdout: string
}

/**
 * Runs in an agent's container. A successful read does not prove that a server has saved an entry: a server applies the entries that a
 * majority has saved, even ahead of its own disk.
 */
const votingAndSavedProgram = `
  import { existsSync, readFileSync } from "node:fs"
  const tokenFile = "/data/security/tokens/agent"
  const headers = existsSync(tokenFile) ? { "X-Consul-Token": readFileSync(tokenFile, "utf8").trim() } : {}
  const get = async (path) => (await fetch("http://127.0.0.1:8500/v1/" + path, { headers })).json()
  let newest, state
  setTimeout(() => process.exit(console.error(state) ?? 1), ${patience * 1000})
  for (;; await new Promise((resolve) => setTimeout(resolve, 300))) {
    try {
      const members = (await get("agent/members")).filter(({ Status, Tags }) => Status === 1 && Tags.role === "consul")
      const servers = (state = await get("operator/autopilot/health")).Servers
      const shouldVote = (ID) => !members.some(({ Tags }) => Tags.id === ID && Tags.read_replica)
      if (servers.length < members.length || !servers.every(({ ID, Healthy, Voter }) => Healthy && Voter === shouldVote(ID))) continue
      newest ??= Math.max(...servers.map(({ LastIndex }) => LastIndex))
      if (servers.every(({ LastIndex }) => LastIndex >= newest)) process.exit(0)
    } catch (error) {
      state = error
    }
  }`

export class Hosts {
  /** Name of this set of hosts: differs between copies of the repository, and is stable within one. */
  readonly set: string
  /** The environment for a process that is started without the methods below. */
  readonly environment: NodeJS.ProcessEnv

  /**
   * @param purpose must differ between test files that run in parallel
   * @param engine unless `scripts/test.sh --engine` says otherwise
   */
  constructor(purpose: string, engine: EngineKind = 'system') {
    this.set = `${purpose}-${createHash('sha256').update(root).digest('hex').slice(0, 6)}`
    const { DOCKER_HOST: _, ...rest } = process.env
    this.environment = {
      ROLLCALL_ENGINE: engine,
      // Docker's programs need a tenth less processor time with one thread and fewer garbage collections.
      GOMAXPROCS: '1',
      GOGC: '400',
      ...rest,
      ROLLCALL_HOSTS: this.set,
      // Handing out files takes seconds; join-line.test.ts tests it.
      JOIN_FILES_PORT: 'none',
    }
  }

  /** Runs a script of this repository. Does not throw when it fails. */
  script(words: string[], environment: NodeJS.ProcessEnv = {}): CommandResult {
    const { status, stdout, stderr, error } = spawnSync(words[0] as string, words.slice(1), {
      cwd: root,
      env: { ...this.environment, ...environment },
      encoding: 'utf8',
      maxBuffer: 64 * 1024 * 1024,
    })
    if (error !== undefined) throw error
    // Whether a script prints progress lines depends on the speed of the machine.
    return { code: status, output: stdout + stderr.replaceAll(/^ {2}… .*\n/gm, ''), stdout }
  }

  /** Runs a script that must succeed. @returns its standard output */
  must(words: string[], environment: NodeJS.ProcessEnv = {}): string {
    const { code, output, stdout } = this.script(words, environment)
    assert.equal(code, 0, `${words.join(' ')}: exit ${code}\n${output}`)
    return stdout
  }

  /** The folder with the files of that host. */
  disk(host: HostName): string {
    return join(process.env.ROLLCALL_HOSTS_DIR ?? '/var/tmp/rollcall-hosts', this.set, host)
  }

  /** Writes /etc/docker/daemon.json of that host, for the next start of its engine. */
  configure(host: HostName, settings: object): void {
    const folder = join(this.disk(host), 'etc-docker')
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'daemon.json'), JSON.stringify(settings))
  }

  /** The major version of the engines. */
  engineRelease(): number {
    return Number.parseInt(this.type('host1', "docker version --format '{{.Server.Version}}'"), 10)
  }

  /** Starts the hosts, with Compose 2. */
  up(environment: NodeJS.ProcessEnv = {}): void {
    this.environment.DOCKER_CONFIG = composeConfig()
    this.must(['scripts/hosts.sh', 'up'], environment)
  }

  /**
   * Runs scripts/hosts.sh with these arguments. `kill`, `cut` and `restart` first wait until the cluster can lose a server, and accept
   * several hosts, which then fail together.
   */
  hosts(verb: string, ...words: string[]): string {
    if (!['kill', 'cut', 'restart'].includes(verb)) return this.must(['scripts/hosts.sh', verb, ...words])
    this.untilVotingAndSaved()
    return words.map((host) => this.must(['scripts/hosts.sh', verb, host])).join('')
  }

  /**
   * Waits until every server is healthy, has saved the log, and votes unless it is a read replica. A new server gets its vote after
   * ten healthy seconds; until then the other servers depend on each other. Returns at once if no host runs an agent in a container.
   */
  untilVotingAndSaved(): void {
    for (const host of names) {
      const list = 'docker ps -q --filter label=com.docker.compose.service=registry; docker ps -q --filter name=_agent$'
      const [agent] = this.try(host, list).stdout.split('\n')
      if (!agent) continue
      const wait = `docker exec -u 10001 ${agent} node --input-type=module -e '${votingAndSavedProgram}'`
      const { code, output } = this.try(host, wait)
      assert.equal(code, 0, `expected every server to vote and to have saved the log; ${host} reports:\n${output}`)
      return
    }
  }

  /** Runs a shell command on that host, which must succeed. @returns its trimmed output */
  type(host: HostName, words: string): string {
    const { code, output } = this.try(host, words)
    assert.equal(code, 0, `${host}$ ${words}\nexit ${code}: ${output}`)
    return output
  }

  try(host: HostName, words: string): CommandResult {
    const { output, ...rest } = this.script(['scripts/hosts.sh', 'run', host, '--', 'bash', '-c', words])
    return { output: output.trim(), ...rest }
  }

  /** Waits for a line in a container's log. Fails at once if the container has exited without that line. */
  async untilLogged(host: HostName, container: string, line: RegExp): Promise<void> {
    await until(`${container} on ${host} logs ${line}`, () => {
      const output = this.type(
        host,
        `docker inspect --format '{{.State.Status}}' ${container} && docker logs ${container}`,
      )
      if (line.test(output)) return true
      throw new (/^(exited|dead)\b/.test(output) ? WrongState : Error)(output)
    })
  }

  /** Sends an HTTP request from that host to its own agent. Status 0: no response within the timeout. */
  ask(host: HostName, method: string, path: string, body?: string, timeout = 10_000): { status: number; text: string } {
    const curl = ['curl', '-sS', '--noproxy', '*', '--max-time', `${timeout / 1000}`, '--write-out', '\n%{http_code}']
    const request = ['-X', method, ...(body === undefined ? [] : ['--data-raw', body]), `http://127.0.0.1:8500${path}`]
    const { code, output, stdout } = this.script(['scripts/hosts.sh', 'run', host, '--', ...curl, ...request])
    const [, text = '', status] =
      /^(.*)\n(\d{3})$/s.exec(stdout) ?? assert.fail(`${method} ${path} on ${host}: ${output}`)
    return code === 0 ? { status: Number(status), text } : { status: 0, text: output }
  }

  /** Parsed response of a GET that must succeed. */
  get<T>(host: HostName, path: string): T {
    const { status, text } = this.ask(host, 'GET', path)
    assert.equal(status, 200, `GET ${path} on ${host}: ${status} ${text}`)
    return JSON.parse(text) as T
  }

  /** Sorted output of `dig +short` on that host, which queries docker0's address like its containers do. */
  dig(host: HostName, name: string, type = 'A'): string[] {
    const { output } = this.try(host, `dig +short +time=2 +tries=1 @172.17.0.1 ${name} ${type} | grep -v '^;'`)
    return output === '' ? [] : output.split('\n').sort()
  }

  /** Name → status ("alive", "failed" …) as the agent of `host` sees it. */
  members(host: HostName): Record<string, string> {
    const states = ['none', 'alive', 'leaving', 'left', 'failed']
    const members = this.get<{ Name: string; Status: number }[]>(host, '/v1/agent/members')
    return Object.fromEntries(members.map(({ Name, Status }) => [Name, states[Status] ?? `${Status}`]))
  }

  /** Name of the leader's host, as `host` knows it. */
  leader(host: HostName): HostName | undefined {
    const text = this.get<string>(host, '/v1/status/leader')
    return names.find((name) => text === `${addresses[name]}:8300`)
  }

  /** Removes all containers, volumes and networks of all hosts. */
  removeContainers(): void {
    for (const host of names) {
      this.type(
        host,
        'ids=$(docker ps -aq); [ -z "$ids" ] || docker rm -fv $ids >/dev/null; docker volume prune -f >/dev/null',
      )
      this.type(
        host,
        'v=$(docker volume ls -q); [ -z "$v" ] || docker volume rm $v >/dev/null; docker network prune -f >/dev/null',
      )
    }
  }

  /** Brings our images to these hosts, which have done nothing yet. */
  images(hosts: readonly HostName[] = names): void {
    this.must(['test/docker/images.sh', ...hosts])
  }

  /** Copies images of ours, with or without a tag, from the first engine to the others. */
  copyImages(...images: string[]): void {
    const list = images.map((name) => `rollcall/${name}`).join(' ')
    for (const host of ['host2', 'host3'] as const) {
      const copy = `docker -H ${this.#engine('host1')} save ${list} | docker -H ${this.#engine(host)} load -q`
      this.must(['bash', '-c', `set -o pipefail; ${copy}`])
    }
  }

  #engine(host: HostName): string {
    return this.hosts('status').match(new RegExp(`^${host} .* (unix:\\S+)$`, 'm'))?.[1] as string
  }
}

/**
 * After a failure, skips the rest of a suite whose tests build on each other, as each test would wait in vain. mocha's
 * own `bail` would skip it after a failure in another file, too.
 */
export function skipAfterFailure(): void {
  let hasFailed = false
  afterEach(function () {
    hasFailed ||= this.currentTest?.state === 'failed'
  })
  beforeEach(function () {
    if (hasFailed) this.skip()
  })
}

/** Asserts that the client's newest report has two lines per instance, with the sentences of demo.md. */
export function assertReport(log: string): void {
  const lines = log.split('\n').filter((line) => /^(Application|We can also)/.test(line))
  for (const [host, element, port] of [
    ['host1', 'server1', 2001],
    ['host1', 'server2', 2002],
    ['host2', 'server1', 2001],
    ['host2', 'server2', 2002],
  ] as const) {
    const sentence = `Application distributed_app with element ${element} on port ${port} found on node ${host} (${addresses[host]}).`
    const at = lines.lastIndexOf(sentence)
    assert.notEqual(at, -1, `expected "${sentence}" in:\n${log}`)
    assert.match(
      lines[at + 1] ?? '',
      /^We can also resolve DNS - distributed_app resolves to (10\.0\.77\.22 and 10\.0\.77\.16|10\.0\.77\.16 and 10\.0\.77\.22)\.$/,
    )
  }
}
