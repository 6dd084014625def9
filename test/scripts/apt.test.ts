/**
 * How `init` and the set-up of the tests install packages, with the real apt and dpkg. Both run in namespaces without a network, in which
 * their directories are empty, and the repository has packages without files.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hostTexts } from '../../scripts/installer/lib/scripts.ts'
import { root } from '../architecture/source.ts'
import { assertMentions } from '../mentions.ts'
import { explainSkip } from '../packages/debian-packages.ts'
import { matchSnapshot } from '../snapshot.ts'

const ownDirectories = ['/etc/apt', '/var/lib/apt', '/var/cache/apt', '/var/lib/dpkg', '/var/log', '/run']
const debian12 = ['apparmor', 'ca-certificates', 'docker-compose', 'docker.io', 'iproute2']

class System {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'rollcall-apt-'))
  #lockHolder: ChildProcess | undefined

  constructor() {
    const more = [
      '/var/lib/apt/lists',
      '/var/lib/dpkg/updates',
      '/var/log/apt',
      '/etc/apt/apt.conf.d',
      '/etc/apt/preferences.d',
    ]
    for (const path of [...ownDirectories, ...more, '/bin', '/repository', '/upper', '/work'])
      mkdirSync(this.folder + path, { recursive: true })
    this.write('var/lib/dpkg/status', '')
    this.write('etc/apt/apt.conf', 'APT::Sandbox::User "root"; Acquire::Retries "0";\n')
    this.write('etc/apt/sources.list', `deb [trusted=yes] copy:${this.folder}/repository ./\n`)
    this.write('bin/systemctl', '#!/bin/sh\n')
    this.write('bin/cloud-init', '#!/bin/sh\necho "status: done"\n')
    this.after(0, ':')
  }

  write(path: string, text: string): void {
    writeFileSync(join(this.folder, path), text, { mode: 0o755 })
  }

  /** Replaces `sleep` with a simulated clock, which runs the script once that time has passed. */
  after(seconds: number, script: string): void {
    this.write('clock', '0')
    this.write(
      'bin/sleep',
      `#!/bin/bash\ncd ${this.folder}; now=$(($(<clock) + $1)); echo $now >clock; ((now < ${seconds})) || { ${script}; }\n`,
    )
  }

  get secondsWaited(): number {
    return Number(readFileSync(`${this.folder}/clock`, 'utf8'))
  }

  publish(name: string, { fields = '', postinst = '' } = {}): void {
    const control = `Package: ${name}\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n${fields}`
    const file = `${this.folder}/repository/${name}.deb`
    mkdirSync(`${this.folder}/${name}/DEBIAN`, { recursive: true, mode: 0o755 })
    this.write(`${name}/DEBIAN/control`, control)
    if (postinst) this.write(`${name}/DEBIAN/postinst`, `#!/bin/sh\n${postinst}\n`)
    execFileSync('dpkg-deb', ['-Znone', '--build', `${this.folder}/${name}`, file], { stdio: 'pipe' })
    const hash = execFileSync('sha256sum', [file], { encoding: 'utf8' }).slice(0, 64)
    const entry = `${control}Filename: ${name}.deb\nSize: ${readFileSync(file).length}\nSHA256: ${hash}\n\n`
    appendFileSync(`${this.folder}/repository/Packages`, entry)
  }

  async holdLock(path: string, seconds: number): Promise<void> {
    const program =
      'import fcntl, sys; file = open(sys.argv[1], "w"); fcntl.lockf(file, fcntl.LOCK_EX); print(flush=True); input()'
    const holder = spawn('python3', ['-c', program, this.folder + path])
    this.#lockHolder = holder
    await once(holder.stdout, 'data')
    // apt locks the next file of that name.
    this.after(seconds, `rm -f .${path}`)
  }

  /** The output has neither paths of this run nor process IDs. */
  run(script: string, ...args: string[]): { status: number | null; stdout: string; stderr: string } {
    const mounts = `for each in ${ownDirectories.join(' ')}; do mount --bind "$0$each" "$each"; done
      mount -t overlay none -o "lowerdir=/usr/sbin,upperdir=$0/upper,workdir=$0/work" /usr/sbin
      exec "$@"`
    const command = [
      '--mount',
      '--net',
      'sh',
      '-ec',
      mounts,
      this.folder,
      'bash',
      '--norc',
      '-c',
      script,
      'bash',
      ...args,
    ]
    const env = { PATH: `${this.folder}/bin:/usr/sbin:/usr/bin:/sbin:/bin`, TMPDIR: this.folder }
    const { status, stdout, stderr } = spawnSync('unshare', command, { encoding: 'utf8', env, timeout: 120_000 })
    const stable = (text: string): string =>
      text
        .replaceAll(this.folder, '')
        .replaceAll(/process \d+/g, 'process PID')
        .replaceAll(/\/rollcall-install\.\w+/g, 'LOG')
    return { status, stdout: stable(stdout), stderr: stable(stderr) }
  }

  get installed(): string[] {
    const status = readFileSync(`${this.folder}/var/lib/dpkg/status`, 'utf8')
    return status.match(/(?<=^Package: )\S+(?=\nStatus: install ok installed)/gm) ?? []
  }

  remove(): void {
    this.#lockHolder?.kill()
    rmSync(this.folder, { recursive: true, force: true })
  }
}

describe('installing packages with apt', () => {
  let system: System
  before(function () {
    if (process.getuid?.() === 0 && existsSync('/usr/bin/apt-get')) return
    explainSkip('installing packages needs root and apt')
    this.skip()
  })
  beforeEach(() => {
    system = new System()
    for (const name of debian12) system.publish(name)
  })
  afterEach(() => system.remove())

  const prepareHost = (part = 'docker') => system.run(hostTexts.prepare, part)
  const installers = {
    init: prepareHost,
    'scripts/test.sh': () => system.run(`source ${root}/scripts/tools/debian.sh; debian_install "$@"`, ...debian12),
  }

  for (const [name, install] of Object.entries(installers))
    describe(name, () => {
      it('waits four minutes for the lock of the package lists', async () => {
        await system.holdLock('/var/lib/apt/lists/lock', 240)
        const { status, stdout, stderr } = install()
        assert.equal(status, 0, stderr)
        assert.deepEqual(system.installed, debian12)
        assert.equal((stdout + stderr).match(/^waiting: .*python3/gm)?.length, 1)
      })

      it('names an unreachable mirror instead of each package', () => {
        system.write('etc/apt/sources.list', 'deb http://mirror.example/debian stable main\n')
        const { status, stdout, stderr } = install()
        assert.equal(status, 1)
        assertMentions(stderr, "resolving 'mirror.example'", 'apt-get update')
        assert.equal((stdout + stderr).match(/Unable to locate package/g)?.length, 1, stdout + stderr)
      })

      it('shows only the first package that cannot be downloaded', () => {
        for (const each of debian12) rmSync(`${system.folder}/repository/${each}.deb`)
        const { status, stdout, stderr } = install()
        assert.equal(status, 1)
        assertMentions(stderr, 'apt-get update')
        assert.equal((stdout + stderr).match(/^.*\.deb.*/gm)?.length, 1, stdout + stderr)
      })

      it('installs although another source is broken', () => {
        appendFileSync(`${system.folder}/etc/apt/sources.list`, `deb copy:${system.folder}/gone stable main\n`)
        const { status, stderr } = install()
        assert.equal(status, 0, stderr)
        assert.deepEqual(system.installed, debian12)
      })
    })

  describe('on a host', () => {
    it('installs Buildx with Docker where the distribution has Buildx', () => {
      system.publish('docker-buildx')
      assert.equal(prepareHost().status, 0)
      assert.deepEqual(system.installed, [...debian12, 'docker-buildx'].sort())
    })

    it('adds no Buildx to a Docker that is there', () => {
      system.publish('docker-buildx')
      assert.equal(prepareHost('compose').status, 0)
      assert.deepEqual(system.installed, ['docker-compose', 'iproute2'])
    })

    it("waits for dpkg's lock, and says so on standard output", async () => {
      await system.holdLock('/var/lib/dpkg/lock-frontend', 20)
      const { status, stdout } = prepareHost()
      assert.equal(status, 0)
      matchSnapshot(stdout)
    })

    it('gives up after five minutes, and names the holder of the lock', async () => {
      await system.holdLock('/var/lib/apt/lists/lock', 3600)
      const { status, stderr } = prepareHost()
      assert.equal(status, 1)
      assert.equal(system.secondsWaited, 300)
      matchSnapshot(stderr)
    })

    it('waits for cloud-init, which writes the sources', () => {
      system.write(
        'bin/cloud-init',
        `#!/bin/sh\n[ -e /etc/apt/sources.list ] && echo 'status: done' || echo 'status: running'\n`,
      )
      execFileSync('mv', ['etc/apt/sources.list', '.'], { cwd: system.folder })
      system.after(60, 'cp sources.list etc/apt')
      const { status, stdout, stderr } = prepareHost()
      assert.equal(status, 0, stderr)
      matchSnapshot(stdout)
    })

    it('continues after five minutes if cloud-init still runs', () => {
      system.write('bin/cloud-init', "#!/bin/sh\necho 'status: running'\n")
      assert.equal(prepareHost().status, 0)
      assert.equal(system.secondsWaited, 300)
    })

    it('names the missing dependency of a package', () => {
      system.publish('docker-cli', { fields: 'Depends: containerd\n' })
      const { status, stderr } = prepareHost()
      assert.equal(status, 1)
      assertMentions(stderr, 'docker-cli : Depends: containerd', 'apt-get install')
    })

    it('names the package whose script fails', () => {
      system.publish('docker-cli', { postinst: 'exit 1' })
      const { status, stderr } = prepareHost()
      assert.equal(status, 1)
      assertMentions(stderr, 'processing package docker-cli', 'exit status 1', 'apt-get --fix-broken install')
    })
  })
})
