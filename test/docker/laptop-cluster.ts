/**
 * Three hosts that have only Docker and the base images, and a laptop with the npm package. The laptop sees no clone, and only the laptop
 * can log in to the hosts. With KEEP=1, the hosts stay for a later run of single tests.
 */
import assert from 'node:assert/strict'
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { installCliPlugins } from './cli-plugins.ts'
import { EntryCluster, floatingAddress, mountOwnOpt } from './host-loss/entry-cluster.ts'
import { addresses, type CommandResult, type HostName, root } from './hosts.ts'
import { startSshServer, writeSshFiles } from './ssh-servers.ts'
import { buildEntryBase, importTraefik } from './traefik.ts'

/** Which hosts of scripts/hosts.sh take part, and where the laptop is. */
export interface Layout {
  addresses: Readonly<Record<string, string>>
  laptopAddress: string
  /** The namespace whose bridge has the laptop's cable. */
  laptopSwitch: string
  /** For a laptop behind a router. */
  router?: { address: string; publicAddress: string }
}

export const oneNetwork: Layout = { addresses, laptopAddress: '10.0.77.40', laptopSwitch: 'switch' }

export class LaptopCluster extends EntryCluster {
  readonly folder = join(dirname(this.hosts.disk('host1')), 'laptop')
  /** Creates the quickstart's final cluster with one command. */
  readonly httpsInit: string =
    `${this.pebble.variables} docker-rollcall init --yes --https you@example.com --floating-ip ${floatingAddress} root@host1 root@host2 root@host3`
  readonly laptopNamespace: string = `${this.hosts.set}-desk`
  /** Set before `setUp`. */
  layout: Layout = oneNetwork

  get #names(): HostName[] {
    return Object.keys(this.layout.addresses) as HostName[]
  }

  /** @returns false if an earlier run has kept the hosts */
  setUp(): boolean {
    const { hosts, folder } = this
    const { laptopAddress, laptopSwitch, router } = this.layout
    const isKept = existsSync(`${folder}/bin/docker`)
    hosts.up()
    if (router) for (const host of this.#names) hosts.hosts('start', host)
    hosts.must([process.execPath, 'scripts/packages/npm-package.ts', folder])
    if (existsSync(`${folder}/token`)) this.network.managementToken = readFileSync(`${folder}/token`, 'utf8')
    if (isKept) return false
    writeSshFiles(hosts, folder, this.layout.addresses)
    const sources = [laptopAddress, router?.publicAddress ?? []].flat()
    writeFileSync(`${folder}/user.pub`, `from="${sources}" ${readFileSync(`${folder}/user.pub`)}`)
    mkdirSync(`${folder}/host-bin`)
    writeFileSync(`${folder}/host-bin/systemctl`, '#!/bin/sh\n[ "$1" = reboot ] && touch /run/reboot\n', {
      mode: 0o755,
    })
    // The hosts may have no route to Debian's packages.
    hosts.must(['scripts/base-image.sh', '--files'])
    hosts.type('host1', 'scripts/base-image.sh')
    buildEntryBase(hosts, 'node:26-bookworm-slim')
    importTraefik(hosts, ['host1'])
    hosts.type('host1', `docker save -o ${folder}/base.tar node:26-bookworm-slim traefik:v3`)
    for (const host of this.#names) this.#provision(host)
    const cable = `ip netns add "$0"; ip -n "$1" link add laptop type veth peer name cable netns "$0"; ip -n "$1" link set laptop master br0 up
      ip -n "$0" address add ${laptopAddress}/24 dev cable; ip -n "$0" link set cable up; ip -n "$0" link set lo up`
    hosts.must(['sh', '-ec', cable, this.laptopNamespace, `${hosts.set}-${laptopSwitch}`])
    if (router) hosts.must(['ip', '-n', this.laptopNamespace, 'route', 'add', 'default', 'via', router.address])
    installCliPlugins(`${folder}/.docker`)
    symlinkSync(hosts.type('host1', 'command -v docker'), `${folder}/bin/docker`)
    return true
  }

  /** Also starts the ACME server for `httpsInit`. */
  async setUpWithAcme(): Promise<void> {
    if (this.setUp()) await this.pebble.start(floatingAddress)
  }

  /** Installs a package on the laptop. @param tarball a path on this machine. Default: the package that `setUp` has built */
  async install(tarball?: string): Promise<void> {
    if (tarball !== undefined) copyFileSync(tarball, `${this.folder}/other.tgz`)
    await this.type(`npm install --global ${tarball === undefined ? './rollcall-*.tgz' : './other.tgz'}`)
  }

  /** Gives host1 the image rollcall/redis. */
  buildRedis(): void {
    const context = 'tar -cC compose/redis Dockerfile -C "$(scripts/base-image.sh --files)" redis.tar.gz'
    this.hosts.type('host1', `${context} | DOCKER_BUILDKIT=0 docker build -q -t rollcall/redis -`)
  }

  override stop(): void {
    if (process.env.KEEP) return
    this.endConnections('')
    this.hosts.script(['ip', 'netns', 'delete', this.laptopNamespace])
    super.stop()
  }

  protected override shell(words: string): [string, string[]] {
    const { folder } = this
    const setup = `for each in compose scripts registry registrator node_modules; do mount -t tmpfs none "${root}/$each"; done
      mount --bind ${folder} /var/local; cd /var/local; export ${this.variables} npm_config_prefix=${folder} npm_config_offline=true`
    const variables = [`HOME=${folder}`, `PATH=${folder}/bin:${dirname(process.execPath)}:${process.env.PATH}`]
    return [
      'nsenter',
      [
        `--net=/run/netns/${this.laptopNamespace}`,
        'unshare',
        '--mount',
        'env',
        '-i',
        ...variables,
        'bash',
        '-c',
        `${setup}\n${words}`,
      ],
    ]
  }

  /** The projects are on the laptop. */
  override pathOn(host: HostName, path: string): string {
    return path.startsWith('/var/local') ? path.replace('/var/local', this.folder) : super.pathOn(host, path)
  }

  override boot(host: HostName): void {
    this.hosts.hosts('start', host)
    // Without the Node of the tests, and without the startup files of this machine's shell.
    startSshServer(
      this.hosts,
      this.folder,
      host,
      `${this.folder}/host-bin:${this.folder}/../programs:/usr/local/bin:/usr/sbin:/usr/bin HOME=/var/local`,
    )
  }

  /** Cuts the power, and brings the host back with an empty disk. */
  wipe(host: HostName): void {
    this.hosts.must(['scripts/hosts.sh', 'kill', host])
    rmSync(this.hosts.disk(host), { recursive: true })
    this.hosts.hosts('start', host)
    this.#provision(host)
  }

  /** Runs a command of the user, and shows its output. Reboots the hosts that ask for it, and saves a printed token in the file `token`. */
  async operate(words: string, { status = 0, boots = true } = {}): Promise<string> {
    const { child, result } = this.start(words)
    const start = Date.now()
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) =>
        process.stdout.write(`${text}`.replaceAll(/^(?=.)/gm, `      ${Math.round((Date.now() - start) / 1000)} s | `)),
      )
    let outcome: CommandResult | undefined
    while (!outcome) {
      outcome = await Promise.race([result, setTimeout(300, undefined)])
      for (const host of this.#names) if (existsSync(`${this.hosts.disk(host)}/run/reboot`)) this.#reboot(host, boots)
    }
    assert.equal(outcome.code, status, `$ ${words}\n${outcome.output}`)
    this.network.managementToken =
      /Management token.*: +(\S+)/.exec(outcome.stdout)?.[1] ?? this.network.managementToken
    writeFileSync(`${this.folder}/token`, this.network.managementToken)
    return outcome.output
  }

  /** Kills the processes in the laptop's namespace that run this program. */
  endConnections(program = '/usr/bin/ssh'): void {
    const script =
      'for id in $(ip netns pids "$0"); do if [ -z "$1" ] || [ "/proc/$id/exe" -ef "$1" ]; then kill -KILL "$id"; fi; done'
    this.hosts.script(['sh', '-c', script, this.laptopNamespace, program])
  }

  /** Lets this process log in to the hosts as the laptop does. @returns a function that undoes the change */
  lendSsh(): () => void {
    const { PATH } = process.env
    const folder = `${this.folder}/lent`
    mkdirSync(folder, { recursive: true })
    const script = `#!/bin/sh\nexec nsenter --net=/run/netns/${this.laptopNamespace} ${this.folder}/bin/ssh "$@"\n`
    writeFileSync(`${folder}/ssh`, script, { mode: 0o755 })
    process.env.PATH = `${folder}:${PATH}`
    return () => {
      process.env.PATH = PATH
    }
  }

  setCable(state: 'up' | 'down'): void {
    this.hosts.must(['ip', '-n', this.laptopNamespace, 'link', 'set', 'cable', state])
  }

  #provision(host: HostName): void {
    this.writeBootScript(host, mountOwnOpt)
    this.hosts.type(host, `docker load -q -i ${this.folder}/base.tar`)
    this.boot(host)
  }

  /** These hosts have no systemd, so only the plugin hands the work over. */
  #reboot(host: HostName, boots: boolean): void {
    rmSync(`${this.hosts.disk(host)}/run/reboot`)
    this.hosts.hosts('shut-down', host)
    if (boots) this.boot(host)
  }
}
