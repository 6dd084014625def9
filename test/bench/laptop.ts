/** A user's machine in its own network namespace, with the npm package of the plugin, and an adjustable delay on its way to the hosts. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { installCliPlugins } from '../docker/cli-plugins.ts'
import { addresses, type Hosts, names, root } from '../docker/hosts.ts'
import { startSshServer, writeSshFiles } from '../docker/ssh-servers.ts'
import { delayCable } from './cable-delay.ts'

/** The arguments of each script are the namespaces of the laptop and of the switch. */
const scripts = {
  connect: `ip netns add "$1"
    ip -n "$2" link add laptop type veth peer name cable netns "$1"
    ip -n "$2" link set laptop master br0 up
    ip -n "$1" address add 10.0.77.40/24 dev cable
    ip -n "$1" link set cable up`,
  remove: '{ ip netns pids "$1"; ip netns pids "$2"; } | xargs -r kill -KILL || true; ip netns delete "$1" || true',
}

export class Laptop {
  readonly folder: string
  readonly #hosts: Hosts
  readonly #namespace: string

  constructor(hosts: Hosts) {
    this.#hosts = hosts
    this.#namespace = `${hosts.set}-laptop`
    this.folder = join(hosts.disk('host1'), 'laptop')
  }

  start(): void {
    const [hosts, { folder }] = [this.#hosts, this]
    hosts.must([process.execPath, 'scripts/packages/npm-package.ts', '--unpacked'])
    if (existsSync(folder)) return
    writeSshFiles(hosts, folder, addresses)
    for (const host of names) startSshServer(hosts, folder, host)
    installCliPlugins(join(folder, 'docker'))
    symlinkSync(
      join(root, 'scripts/packages/bin/docker-rollcall.cjs'),
      join(folder, 'docker/cli-plugins/docker-rollcall'),
    )
    symlinkSync(hosts.type('host1', 'command -v docker'), join(folder, 'bin/docker'))
    this.#run(scripts.connect)
    this.time('docker rollcall connect --no-context root@host2')
  }

  setDelay(roundTrip: number): void {
    delayCable(this.#hosts, 'laptop', roundTrip)
    assert.ok(this.time(`: </dev/tcp/${addresses.host2}/22`) >= roundTrip / 1000, 'the delay has no effect')
  }

  /** Runs a command line that must succeed. @returns seconds */
  time(line: string): number {
    const { folder } = this
    const PATH = `${folder}/bin:${dirname(process.execPath)}:${process.env.PATH}`
    const env = { PATH, HOME: folder, DOCKER_CONFIG: join(folder, 'docker') }
    const start = performance.now()
    const { status, stderr } = spawnSync('nsenter', [`--net=/run/netns/${this.#namespace}`, 'bash', '-c', line], {
      cwd: folder,
      env,
    })
    assert.equal(status, 0, `${line}: ${stderr}`)
    return (performance.now() - start) / 1000
  }

  stop(): void {
    this.#run(scripts.remove)
  }

  #run(script: string): void {
    this.#hosts.must(['bash', '-ec', script, 'laptop', this.#namespace, `${this.#hosts.set}-switch`])
  }
}
