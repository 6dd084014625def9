/**
 * Hosts on which `registry doctor` is tried: each has its own network, processes, /run and /etc/resolv.conf, so that its default
 * addresses and its resolver are its own and lead to nothing else. A switch connects them. No Docker engine runs there. Needs root.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type RunningProcess, Switch } from '../../../test/docker/docker-daemon.ts'
import { program } from '../processes/program.ts'

const root = join(import.meta.dirname, '../../..')
/** Where the hosts have this clone: other users than root may not read it in the home of root. */
const clone = '/run/clone'
const inClone = (path: string) => path.replace(root, clone)

const programs = [program, process.execPath].map((path) => inClone(dirname(path)))

/** The host's process 1: prints its PID as seen from this machine, and exits when the test closes its input. */
const init = `
  read -r outer _ </proc/self/stat
  mount --make-rprivate / && mount -t proc proc /proc && mount -t tmpfs tmpfs /run && hostname "$2"
  mkdir ${clone} && mount --rbind ${root} ${clone}
  mount --bind "$1/resolv.conf" /etc/resolv.conf
  ip link set lo up
  ip link add ens160 type bridge && ip address add "$3/24" dev ens160 && ip link set ens160 up
  echo "$outer"
  cat >/dev/null
  exit`

/** Programs that the commands of a test find on PATH. */
const scripts = {
  // Replaces the agent that runs. Ends when it answers, or has ended. The variable AS may hold a command that changes the user.
  'start-agent': `#!/bin/bash
    cd "$folder" && stop-agent
    $AS setsid registry agent -config-dir=conf "$@" >agent.log 2>&1 & echo $! >agent.pid
    until curl -sf http://127.0.0.1:8500/v1/status/leader >/dev/null; do kill -0 "$(cat agent.pid)" 2>/dev/null || exit 1; sleep 0.05; done`,
  'stop-agent': `#!/bin/bash
    cd "$folder"; [ -e agent.pid ] || exit 0
    kill "$(cat agent.pid)" 2>/dev/null; while kill -0 "$(cat agent.pid)" 2>/dev/null; do sleep 0.02; done; rm agent.pid`,
  // As start-agent, for a registrator which uses the engine of DOCKER_HOST. Ends when it logs the engine's id, or is refused.
  'start-registrator': `#!/bin/bash
    cd "$folder" && stop-registrator
    $AS setsid node ${clone}/registrator/src/main.ts -hostname="$(hostname)" consul://127.0.0.1:8500 >registrator.log 2>&1 &
    echo $! >registrator.pid
    until grep -Eq 'ENGINE|permission denied|EACCES' registrator.log; do sleep 0.05; done`,
  'stop-registrator': `#!/bin/bash
    cd "$folder"; [ -e registrator.pid ] || exit 0
    kill -KILL "$(cat registrator.pid)"; while kill -0 "$(cat registrator.pid)" 2>/dev/null; do sleep 0.02; done; rm registrator.pid`,
  // listen-as NAME PORT: another program, which has that port over TCP and UDP.
  'listen-as': `#!/bin/bash
    cd "$folder"
    (exec -a "$1" node -e '
      const [port, ready] = process.argv.slice(1)
      require("dgram").createSocket("udp4").bind(port, () =>
        require("http").createServer((_, response) => response.writeHead(404).end("not here")).listen(port, "0.0.0.0", () =>
          require("fs").writeFileSync(ready, String(process.pid))))' "$2" "$1.pid") >/dev/null 2>&1 &
    until [ -s "$1.pid" ]; do sleep 0.02; done`,
}

export class TrialHost {
  readonly name: string
  readonly address: string
  readonly folder = mkdtempSync(join(tmpdir(), 'doctor-'))
  readonly #options: Record<string, unknown>
  #init: ChildProcess | undefined
  #pid = ''

  constructor(name: string, address: string, options: Record<string, unknown>) {
    this.#options = options
    this.name = name
    this.address = address
  }

  /** PID of process 1, as seen from this machine. */
  get pid(): string {
    return this.#pid
  }

  async up(): Promise<void> {
    writeFileSync(join(this.folder, 'resolv.conf'), '')
    for (const name of ['bin', 'conf', 'data']) mkdirSync(join(this.folder, name))
    // Agents of other users need access.
    chmodSync(this.folder, 0o755)
    const options = { node_name: this.name, bind_addr: this.address, data_dir: join(this.folder, 'data'), server: true }
    this.write('conf/agent.json', JSON.stringify({ ...options, ...this.#options }))
    for (const [name, text] of Object.entries(scripts)) {
      writeFileSync(join(this.folder, 'bin', name), text, { mode: 0o755 })
    }
    const words = ['--net', '--mount', '--uts', '--pid', '--fork', '--kill-child', 'bash', '-ec', init, 'init']
    const child = spawn('unshare', [...words, this.folder, this.name, this.address], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    this.#init = child
    this.#pid = await new Promise((resolve, reject) => {
      child.stdout.once('data', (text: Buffer) => resolve(text.toString().trim()))
      child.once('exit', (code) => reject(new Error(`the host did not start: exit ${code}`)))
    })
  }

  /** Starts a program there, with `$folder` as the folder of this host, which is also its working folder. */
  start(command: string): RunningProcess {
    const inside = ['--target', this.#pid, '--net', '--mount', '--uts', '--pid', '--', 'env', '-C', this.folder]
    const child = spawn('nsenter', [...inside, 'setpriv', '--pdeathsig', 'KILL', 'bash', '-c', command], {
      env: {
        PATH: [join(this.folder, 'bin'), ...programs, '/usr/sbin:/usr/bin:/sbin:/bin'].join(':'),
        HOME: this.folder,
        folder: this.folder,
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

  /** Runs a command to its end. */
  async run(command: string): Promise<{ code: number | null; output: string }> {
    const running = this.start(command)
    return { code: await running.ended, output: running.output }
  }

  async down(): Promise<void> {
    // With its process 1 all others end.
    const ended = new Promise((resolve) => this.#init?.once('exit', resolve))
    this.#init?.stdin?.end()
    await ended
    rmSync(this.folder, { recursive: true, force: true })
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text)
  }
}

/**
 * Starts hosts on one switch, host1 at 10.0.81.1 and so on.
 * @param options the options of each agent, besides name, address and folder; default: a server that is alone
 */
export async function trialHosts(
  count: number,
  options: Record<string, unknown> = { bootstrap_expect: 1 },
): Promise<{ hosts: TrialHost[]; down: () => Promise<void> }> {
  const between = new Switch()
  const hosts = Array.from({ length: count }, (_, at) => new TrialHost(`host${at + 1}`, `10.0.81.${at + 1}`, options))
  const down = async () => {
    await Promise.all(hosts.map((host) => host.down()))
    between.down()
  }
  await between.up()
  await Promise.all(hosts.map((host) => host.up()))
  for (const host of hosts) between.connect(host)
  return { hosts, down }
}
