/**
 * A QEMU machine in the place of host3 of scripts/hosts.sh. Its only network is a tap device on the hosts' switch. QEMU runs in the switch's
 * namespace, so `scripts/hosts.sh down` ends QEMU and deletes the disk.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { type CommandResult, type Hosts, until } from '../../docker/hosts.ts'
import { WrongState } from '../../docker/waiting.ts'

const kernelOptions = [
  // The kernel has NVMe built in, so it needs no initial RAM disk.
  'root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet systemd.ssh_auto=no',
  // These options only save time. For example, QEMU translates a program again for each address at which the program is loaded.
  'norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests tsc=reliable nowatchdog lsm=yama,apparmor',
  'transparent_hugepage=never SYSTEMD_SECCOMP=0 preempt=none rcupdate.rcu_expedited=1',
  'rcutree.jiffies_till_first_fqs=25 rcutree.jiffies_till_next_fqs=25',
].join(' ')

/** The machine needs most of the processor time to meet the product's timeouts. The simulated hosts need the rest. */
const niceness = -5

export class VirtualMachine {
  readonly #hosts: Hosts
  readonly #sshFolder: string
  readonly #inSwitch: string[]

  constructor(hosts: Hosts, sshFolder: string) {
    this.#hosts = hosts
    this.#sshFolder = sshFolder
    this.#inSwitch = ['nsenter', `--net=/run/netns/${hosts.set}-switch`]
  }

  get exists(): boolean {
    return existsSync(this.#path('disk.img'))
  }

  /** Powers off the simulated host3, and takes over its images and its port on the switch. */
  create(system: 'bare' | 'docker' = 'docker'): void {
    const hosts = this.#hosts
    hosts.must(['scripts/hosts.sh', 'kill', 'host3'])
    const dockerData = join(hosts.disk('host3'), 'data')
    hosts.must([
      'unshare',
      '--mount',
      '--net',
      'test/soak/real-host/disk.sh',
      this.#path(''),
      dockerData,
      this.#sshFolder,
      system,
    ])
    hosts.must([...this.#inSwitch, 'sh', '-c', 'ip tuntap add host3 mode tap && ip link set host3 master br0 up'])
  }

  async powerOn(): Promise<void> {
    const options = {
      accel: 'tcg,tb-size=2048',
      cpu: 'Westmere,+rdrand',
      // Under emulation, the background processes alone can take half of a processor.
      smp: `${Math.min(2, availableParallelism())}`,
      m: '2048',
      display: 'none',
      serial: `file:${this.#path('console.log')}`,
      pidfile: this.#path('pid'),
      kernel: this.#path('kernel'),
      append: kernelOptions,
      drive: `file=${this.#path('disk.img')},format=raw,if=none,id=disk,cache=unsafe`,
      nic: 'tap,ifname=host3,script=no,downscript=no,model=virtio-net-pci',
      device: 'nvme,drive=disk,serial=disk',
    }
    const args = Object.entries(options).flatMap(([name, value]) => [`-${name}`, value])
    const qemu = ['nice', `--adjustment=${niceness}`, 'qemu-system-x86_64', '-nodefaults', '-daemonize', ...args]
    if (!existsSync(options.pidfile)) this.#hosts.must([...this.#inSwitch, ...qemu])
    // Where Linux shares the processors among sessions, only the niceness of the session counts.
    const session = `/proc/${this.#pid}/autogroup`
    if (existsSync(session)) writeFileSync(session, `${niceness}`)
    await this.#untilBooted()
  }

  /** The machine loses whatever its kernel has not written to the disk. */
  async cutPower(): Promise<void> {
    const pid = this.#pid
    process.kill(pid, 'SIGKILL')
    await until('QEMU has ended', () => !existsSync(`/proc/${pid}/exe`))
    rmSync(this.#path('pid'))
    this.#logOut()
  }

  async reboot(): Promise<void> {
    this.run('touch /run/before-reboot && systemctl reboot')
    await until('the machine has rebooted', () => {
      this.#logOut()
      return this.run('test ! -e /run/before-reboot').code === 0
    })
    await this.#untilBooted()
  }

  /** Runs a shell command as root. */
  run(command: string): CommandResult {
    const { output, ...rest } = this.#ssh('root@host3', command)
    return { output: output.trim(), ...rest }
  }

  async #untilBooted(): Promise<void> {
    const log = this.#path('console.log')
    await until(`the machine has booted (see ${log})`, () => {
      const [panic] = /Kernel panic.*/.exec(readFileSync(log, 'utf8')) ?? []
      if (panic) throw new WrongState(panic)
      return /^(running|degraded)/.test(this.run('systemctl is-system-running --wait').stdout)
    })
  }

  #logOut(): void {
    this.#ssh('-O', 'exit', 'root@host3')
  }

  /** Commands share one login, because each login takes seconds. */
  #ssh(...args: string[]): CommandResult {
    const settings = ['ControlMaster=auto', 'ControlPersist=yes', 'ConnectTimeout=30', 'ServerAliveInterval=20']
    const options = ['-S', this.#path('ssh'), ...settings.flatMap((setting) => ['-o', setting])]
    return this.#hosts.script([...this.#inSwitch, `${this.#sshFolder}/bin/ssh`, ...options, ...args])
  }

  get #pid(): number {
    return Number(readFileSync(this.#path('pid'), 'utf8'))
  }

  #path(name: string): string {
    return join(this.#hosts.disk('host3'), 'vm', name)
  }
}
