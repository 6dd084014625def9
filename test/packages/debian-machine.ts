/**
 * A Debian with systemd of its own, to install packages in: this system's files, with changes that only the machine sees and that are gone
 * with it, and no network but loopback. Needs root and systemd-nspawn.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, readlinkSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '../until.ts'

const marker = '/etc/rollcall-machine'

/** Commands for a process that is not inside yet would change this system. */
const isMachine = (pid: string) =>
  existsSync(`/proc/${pid}/root${marker}`) && readlinkSync(`/proc/${pid}/ns/pid`) !== readlinkSync('/proc/self/ns/pid')

/**
 * Arguments: a folder to mount the machine's files at, its name, a folder that it sees as /packages, and a file to make in it. Its cgroups
 * are below one of its own, in each hierarchy there is. It starts none of the services of this system.
 */
const boot = `
set -e
folder=$1 name=$2 packages=$3 marker=$4
for top in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
  [ -e $top/cgroup.procs ] || continue
  mkdir $top/$name
  echo $$ >$top/$name/cgroup.procs
done
mount -t tmpfs machine $folder
mkdir $folder/changes $folder/work $folder/root
mount -t overlay machine -o lowerdir=/,upperdir=$folder/changes,workdir=$folder/work $folder/root
rm -rf $folder/root/etc/systemd/system/*.wants $folder/root/usr/sbin/policy-rc.d $folder/root/usr/bin/node
: >$folder/root/etc/machine-id
: >$folder/root$marker
# Each installation would index all manual pages of this system.
rm -f $folder/root/var/lib/man-db/auto-update
# The files of systemd-nspawn in /run/systemd are gone with this process.
mkdir -p /run/systemd
mount -t tmpfs machine /run/systemd
exec systemd-nspawn --quiet --directory=$folder/root --machine=$name --bind-ro=$packages:/packages --private-network \\
  --register=no --keep-unit --link-journal=no --console=pipe --boot -- --unit=basic.target
`

export class DebianMachine {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rollcall-machine-'))
  readonly #process: ChildProcess
  readonly #ended: Promise<unknown>
  readonly #name = `rollcall-${process.pid}`
  #output = ''
  /** Process 1 of the machine, as seen from here. */
  #init = ''

  /** @param packages a folder that the machine sees as /packages */
  constructor(packages: string) {
    const words = ['--mount', 'sh', '-c', boot, 'boot', this.#folder, this.#name, packages, marker]
    this.#process = spawn('unshare', words, { stdio: ['ignore', 'pipe', 'pipe'] })
    for (const stream of [this.#process.stdout, this.#process.stderr]) {
      stream?.on('data', (bytes: Buffer) => {
        this.#output += bytes
      })
    }
    this.#ended = new Promise((resolve) => this.#process.once('close', resolve))
  }

  /** Resolves to true, or to the reason why systemd cannot run here. */
  async booted(): Promise<true | string> {
    return until<true | string | undefined>('a booted machine', async () => {
      if (this.#process.exitCode !== null) return this.#output || 'systemd-nspawn ended'
      const child = this.#child()
      if (child === '' || !isMachine(child)) return undefined
      this.#init = child
      const isThere = (await this.run('systemctl', 'is-active', 'basic.target')).code === 0
      return isThere || undefined
    })
  }

  #child(): string {
    const { pid } = this.#process
    return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ')[0] as string
  }

  run(...words: string[]): Promise<{ code: number; output: string }> {
    const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C.UTF-8' }
    return new Promise((resolve) => {
      execFile('nsenter', ['--target', this.#init, '--all', ...words], { env }, (error, out, err) =>
        resolve({ code: error === null ? 0 : Number(error.code ?? -1), output: out + err }),
      )
    })
  }

  /** @returns the output. @throws Error with it if the program fails */
  async do(...words: string[]): Promise<string> {
    const { code, output } = await this.run(...words)
    if (code !== 0) throw new Error(`${words.join(' ')} ended with ${code}:\n${output}`)
    return output
  }

  /** Ends the machine like a power failure: nothing of it is left. */
  async end(): Promise<void> {
    // systemd-nspawn ends with its child.
    if (this.#process.exitCode === null) process.kill(Number(this.#child() || this.#process.pid), 'SIGKILL')
    await this.#ended
    const groups = ['/sys/fs/cgroup', '/sys/fs/cgroup/systemd', '/sys/fs/cgroup/unified'].map((top) =>
      join(top, this.#name),
    )
    // Killed processes leave their groups a moment later.
    await until('the end of its cgroups', async () => {
      await new Promise((done) =>
        execFile('find', [...groups, '-depth', '-type', 'd', '-exec', 'rmdir', '{}', '+'], done),
      )
      return new Promise<boolean>((resolve) => execFile('ls', ['-d', ...groups], (_, found) => resolve(found === '')))
    })
    rmSync(this.#folder, { recursive: true })
  }
}
