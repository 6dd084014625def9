/**
 * A Docker engine for a test, on a simulated host: a process tree with its own network, mount and PID namespaces, which ends with
 * the test in any case. The engine can be stopped, killed and started while the containers stay. The host has its own address,
 * 10.0.79.10 by default, and shares a folder with this machine; `Switch` connects several hosts. Needs root.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, execFile, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { until } from '../until.ts'
import { type EngineKind, root } from './hosts.ts'

export const address = '10.0.79.10'

/** The host's process 1: prints its PID as seen from this machine, adopts orphans, and exits when the test closes its input. */
const init = `
  read -r outer _ </proc/self/stat
  mount --make-rprivate / && mount -t proc proc /proc && mount --bind "$1/run" /run && hostname "$2"
  mkdir -p "$1/etc" /etc/docker && mount --bind "$1/etc" /etc/docker      # an engine's id is a file there
  ip link set lo up
  ip link add ens160 type bridge && ip address add "$3/24" dev ens160 && ip link set ens160 up
  ip route add default via "\${3%.*}.1"
  echo "$outer"
  # cat must not be the last command: the shell would replace itself with it, and no process would reap orphans.
  cat >/dev/null
  exit`

export interface RunningProcess {
  child: ChildProcess
  /** Standard output and standard error. */
  output: string
  ended: Promise<number | null>
}

export class DockerDaemon {
  readonly folder = mkdtempSync(join(tmpdir(), 'engine-'))
  readonly socket = join(this.folder, 'run', 'docker.sock')
  readonly host = `unix://${this.socket}`
  readonly address: string
  readonly #name: string
  readonly #kind: string
  #path = `${process.env.PATH}:/usr/sbin:/sbin`
  #init: ChildProcess | undefined
  #pid = ''
  #engine: RunningProcess | undefined

  /**
   * @param name the name of the host and of its control group
   * @param engine unless `scripts/test.sh --engine` says otherwise
   */
  constructor(name: string, hostAddress = address, engine: EngineKind = 'system') {
    this.#kind = process.env.ROLLCALL_ENGINE ?? engine
    this.#name = name
    this.address = hostAddress
  }

  /** PID of the host's process 1, as seen from this machine. */
  get pid(): string {
    return this.#pid
  }

  async up(...flags: string[]): Promise<void> {
    mkdirSync(join(this.folder, 'run'))
    if (this.#kind !== 'system')
      this.#path = `${`${execFileSync(join(root, 'scripts/tools/peer-docker.sh'))}`.trim()}:${this.#path}`
    const words = ['--net', '--mount', '--uts', '--pid', '--fork', '--kill-child', 'bash', '-c', init, 'init']
    const child = spawn('unshare', [...words, this.folder, this.#name, this.address], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    this.#init = child
    this.#pid = await new Promise((resolve, reject) => {
      child.stdout.once('data', (text: Buffer) => resolve(text.toString().trim()))
      child.once('exit', (code) => reject(new Error(`the host did not start: exit ${code}`)))
    })
    await this.start(...flags)
  }

  /** Starts a process on the host. The paths of the repository and of `folder` are the same there. */
  run(command: string, words: readonly string[], env: NodeJS.ProcessEnv = {}): RunningProcess {
    const inside = ['--target', this.#pid, '--net', '--mount', '--uts', '--pid', '--', 'env', '-C', root]
    const child = spawn('nsenter', [...inside, 'setpriv', '--pdeathsig', 'KILL', command, ...words], {
      env: {
        ...process.env,
        PATH: this.#path,
        DOCKER_HOST: 'unix:///run/docker.sock',
        ...env,
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    const running: RunningProcess = { child, output: '', ended: new Promise((resolve) => child.on('close', resolve)) }
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        running.output += text
      })
    }
    return running
  }

  /** Starts the engine, and waits until it answers. */
  async start(...flags: string[]): Promise<void> {
    const { folder } = this
    const own = [
      '--data-root',
      join(folder, 'data'),
      '--exec-root',
      join(folder, 'exec'),
      '--pidfile',
      join(folder, 'pid'),
    ]
    const cgroup = ['--cgroup-parent', `/${this.#name}`, '--exec-opt', 'native.cgroupdriver=cgroupfs']
    const containerd = ['--containerd-namespace', this.#name, '--containerd-plugins-namespace', `${this.#name}-plugins`]
    const settings = this.#kind.endsWith('-containerd') ? { features: { 'containerd-snapshotter': true } } : {}
    writeFileSync(join(folder, 'daemon.json'), JSON.stringify(settings))
    const configuration = ['--config-file', join(folder, 'daemon.json'), '-H', 'unix:///run/docker.sock']
    const engine = this.run('dockerd', [...own, ...cgroup, ...containerd, ...configuration, ...flags], {
      DOCKER_HOST: '',
      // The host reaches no image registry.
      DOCKER_SERVICE_PREFER_OFFLINE_IMAGE: '1',
    })
    this.#engine = engine
    await untilServes(engine, 'the engine answers', async () => {
      // Asynchronously: an engine that restores many containers is slow to answer, and would block this process.
      await promisify(execFile)('docker', ['-H', this.host, 'version'], { timeout: 60_000 })
      return true
    })
  }

  /** Resumes paused containers: a killed one exits only then, and an engine that finds one at its start hangs. */
  thaw(): void {
    const words = ['/sys/fs/cgroup', '-path', `*/${this.#name}/*`, '-name']
    const { stdout } = spawnSync('find', [...words, 'freezer.state', '-o', ...words.slice(1), 'cgroup.freeze'], {
      encoding: 'utf8',
    })
    for (const file of stdout.split('\n').filter((each) => each !== '')) {
      try {
        writeFileSync(file, file.endsWith('freezer.state') ? 'THAWED' : '0')
      } catch {
        // The container has exited meanwhile.
      }
    }
  }

  /** Stops the engine. Its containers stop too, except with --live-restore or after a SIGKILL. */
  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    this.signal(signal)
    await this.#engine?.ended
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#engine !== undefined) sendSignal(this.#engine, signal)
  }

  /** Runs the docker command, which must succeed. @returns its trimmed output */
  docker(...words: string[]): string {
    const { code, output } = this.try(...words)
    assert.equal(code, 0, `docker ${words.join(' ')}: exit ${code}\n${output}`)
    return output
  }

  try(...words: string[]): { code: number | null; output: string } {
    const { status, stdout, stderr } = spawnSync('docker', ['-H', this.host, ...words], {
      encoding: 'utf8',
      timeout: 60_000,
    })
    return { code: status, output: `${stdout}${stderr}`.trim() }
  }

  /** Builds the image `small`: a shell with the usual commands, which sleeps by default. */
  image(): void {
    const made = spawnSync('bash', ['-ec', image, 'image', root, this.folder, this.host], { encoding: 'utf8' })
    assert.equal(made.status, 0, made.stderr)
  }

  async down(): Promise<void> {
    const child = this.#init
    if (child?.pid !== undefined && child.exitCode === null) {
      const ended = new Promise((resolve) => child.once('exit', resolve))
      child.stdin?.end()
      this.thaw()
      await ended
    }
    await until('its processes are gone', () => this.#pid === '' || !existsSync(`/proc/${this.#pid}`))
    rmSync(this.folder, { recursive: true, force: true })
    const words = ['/sys/fs/cgroup', '-depth', '-type', 'd', '-path', `*/${this.#name}*`, '-exec', 'rmdir', '{}', ';']
    spawnSync('find', words)
  }
}

/** Like `until`, for a process that was just started; fails at once if the process exits. */
export async function untilServes(
  running: RunningProcess,
  what: string,
  probe: () => Promise<boolean> | boolean,
): Promise<void> {
  const ended = running.ended.then((code) =>
    assert.fail(`${what}: it ended with ${code}\n${running.output.slice(-2000)}`),
  )
  const served = until(what, probe, 180_000).catch((error: Error) =>
    assert.fail(`${error.message}\n${running.output.slice(-2000)}`),
  )
  await Promise.race([served, ended])
}

/** Signals the process on the host, not the `nsenter` that started it. False: there is none. */
export function sendSignal({ child: { pid } }: RunningProcess, signal: NodeJS.Signals): boolean {
  const inner = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim()
  // The process has ended, or not begun yet. 0 would mean the group of this process.
  if (inner === '') return false
  process.kill(Number(inner), signal)
  // nsenter stops itself together with its child, and would not notice the child's exit.
  if (signal === 'SIGCONT') process.kill(Number(pid), signal)
  return true
}

/** Sends the signal if the process still runs, and waits for its exit. */
export async function stopProcess(running: RunningProcess, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  const { child } = running
  const hasEnded = () => child.exitCode !== null || child.signalCode !== null
  await until('the process is there to be stopped', () => hasEnded() || sendSignal(running, signal))
  await running.ended
}

/** Connects hosts with a bridge in its own network namespace, so that frames bypass this machine's firewall. */
export class Switch {
  #child: ChildProcess | undefined

  async up(): Promise<void> {
    const script =
      'ip link add br0 type bridge forward_delay 0 && ip link set br0 up && echo up && cat >/dev/null; exit'
    const child = spawn('unshare', ['--net', 'bash', '-c', script], { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#child = child
    await once(child.stdout, 'data')
  }

  connect({ pid }: Pick<DockerDaemon, 'pid'>): void {
    const own = String(this.#child?.pid)
    const cable = `
      ip link add "cable$1" netns "$2" type veth peer name cable netns "$1"
      nsenter --target "$1" --net ip link set cable master ens160 up
      nsenter --target "$2" --net ip link set "cable$1" master br0 up`
    const { status, stderr } = spawnSync('bash', ['-ec', cable, 'cable', pid, own], { encoding: 'utf8' })
    assert.equal(status, 0, stderr)
  }

  down(): void {
    this.#child?.stdin?.end()
  }
}

/** Arguments: the repository, a folder to make it in, the engine. Its only program is Debian's busybox-static. */
const image = `
  source "$1/scripts/tools/debian.sh"
  cache=\${ROLLCALL_CACHE:-$1/.cache}
  [ -x "$cache/busybox/bin/busybox" ] || debian_unpack busybox-static bookworm "$cache/busybox"
  mkdir -p "$2/image/bin" "$2/image/tmp" && cp "$cache/busybox/bin/busybox" "$2/image/bin"
  for name in sh sleep true false cat touch rm test httpd nc kill echo mkdir; do ln -sf busybox "$2/image/bin/$name"; done
  tar -C "$2/image" -c . | docker -H "$3" import -c 'CMD ["sleep","1000"]' - small`
