/** The single executable where there is no Node: in a root with the C and C++ libraries of Debian, and emulated for arm64. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { freshAddresses, Process } from '../../registry/test/processes/cluster.ts'
import { buildExecutable } from '../../scripts/packages/executable.ts'
import { until } from '../until.ts'
import { explainSkip } from './debian-packages.ts'

function run(command: string, ...words: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(command, words, { encoding: 'utf8' })
  assert.equal(status, 0, `${command} ${words.join(' ')}: ${error?.message ?? ''}${stdout}${stderr}`)
  return stdout.trim()
}

/** A command that prints the address of the node from the agent at `ADDRESS:PORT`, or nothing. */
const lookUp = (agent: string): [string, ...string[]] => {
  const program = `const resolver = new (require('node:dns').promises.Resolver)()
    resolver.setServers(['${agent}'])
    resolver.resolve4('alone.node.consul').then((found) => console.log(found.join()), () => {})`
  return [process.execPath, '-e', program]
}

describe('the single executable', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-executable-test-'))
  let agent: Process | undefined
  afterEach(async () => {
    await agent?.signal('SIGKILL')
    agent = undefined
  })
  after(() => rmSync(folder, { recursive: true, force: true }))

  it('has the same bytes whenever it is made, and a checksum beside it', async () => {
    const sums = []
    for (const name of ['root', 'again']) {
      const path = await buildExecutable({ architecture: 'x64', folder: join(folder, name) })
      run('sh', '-c', 'cd "$1" && sha256sum --check --quiet registry-linux-x64.sha256', 'sh', dirname(path))
      sums.push(readFileSync(`${path}.sha256`, 'utf8'))
    }
    assert.equal(sums[1], sums[0])
    rmSync(join(folder, 'again'), { recursive: true })
  })

  it('serves on a host that has only the libraries of C and C++, and starts itself again when the network comes', async function () {
    const root = join(folder, 'root')
    if (spawnSync('unshare', ['--user', '--map-root-user', '--net', '--mount', 'true']).status !== 0) {
      explainSkip('this user cannot make namespaces with "unshare --user --net --mount"')
      return this.skip()
    }
    const libraries = run('ldd', join(root, 'registry-linux-x64')).matchAll(/\/\S+/g)
    for (const [library] of libraries) {
      assert.match(basename(library), /^(ld-linux-x86-64|lib(c|m|dl|pthread|stdc\+\+|gcc_s|atomic))\.so\.\d$/)
      // Without this machine's cache of libraries, the loader searches only the standard directories.
      const path = join(root, library.includes('ld-linux') ? library : `usr/lib/${basename(library)}`)
      mkdirSync(dirname(path), { recursive: true })
      copyFileSync(library, path)
    }
    for (const name of ['proc', 'data']) mkdirSync(join(root, name))
    for (const name of ['registry', 'consul', 'registrator', 'docker-rollcall'])
      symlinkSync('registry-linux-x64', join(root, name))

    const start = 'ip link set lo up && mount --rbind /proc "$0/proc" && exec env -i /usr/sbin/chroot "$0" "$@"'
    const words = ['/registry', 'agent', '-server', '-bootstrap', '-node=alone', '-data-dir=/data']
    agent = new Process(['--user', '--map-root-user', '--net', '--mount', 'sh', '-c', start, root, ...words], 'unshare')
    const target = ['--target', `${agent.child.pid}`, '--user', '--preserve-credentials', '--net', '--mount']
    const onHost = (...command: string[]) => run('nsenter', ...target, ...command)
    const inRoot = (...command: string[]) => onHost('env', '-i', '/usr/sbin/chroot', root, ...command)
    await agent.shows(/cluster leadership acquired/)
    assert.equal(inRoot('/registry', 'kv', 'put', 'color', 'blue'), 'Success! Data written to: color')

    onHost('ip', 'link', 'add', 'one', 'type', 'veth', 'peer', 'name', 'other')
    onHost('ip', 'address', 'add', '10.99.0.1/24', 'dev', 'one')
    onHost('sh', '-c', 'ip link set one up && ip link set other up')
    await agent.shows(/Cluster Addr: 10\.99\.0\.1 [\s\S]*cluster leadership acquired/)
    assert.equal(inRoot('/consul', 'kv', 'get', 'color'), 'blue')
    await until('DNS with the new address', () => onHost(...lookUp('127.0.0.1:8600')) === '10.99.0.1')
    assert.match(inRoot('/registry', 'snapshot', 'save', '/data/backup.snap'), /^Saved and verified snapshot/)
    assert.match(inRoot('/consul', 'version'), /^Consul v/)
    assert.match(inRoot('/registry', 'licenses'), /Apache License[\s\S]*Node\.js is licensed[\s\S]*\nhono \d/)
    assert.match(inRoot('/registrator', '--help'), /^Usage: registrator /)
    assert.match(inRoot('/registry', 'registrator', '--help'), /^Usage: registrator /)
    assert.equal(JSON.parse(inRoot('/docker-rollcall', 'docker-cli-plugin-metadata')).Vendor, 'Rollcall')
    assert.match(inRoot('/registry', 'rollcall', '--help'), /^Usage: +docker rollcall /)
    assert.deepEqual(await agent.signal('SIGTERM'), { code: 0, signal: null })
  })

  it('serves on arm64', async function () {
    const libraries = '/usr/aarch64-linux-gnu'
    const isEmulated = spawnSync('qemu-aarch64-static', ['-version']).status === 0
    if (!isEmulated || ['libstdc++.so.6', 'libatomic.so.1'].some((name) => !existsSync(join(libraries, 'lib', name)))) {
      explainSkip(
        'nothing emulates arm64 here: apt-get install qemu-user-static libstdc++6-arm64-cross libatomic1-arm64-cross',
      )
      return this.skip()
    }
    const path = await buildExecutable({ architecture: 'arm64', folder })
    const [address] = freshAddresses(1) as [string]
    const words = [path, 'agent', '-dev', '-node=alone', `-bind=${address}`, `-client=${address}`]
    agent = new Process(['-L', libraries, ...words], 'qemu-aarch64-static')
    await agent.shows(/cluster leadership acquired/)
    const key = `http://${address}:8500/v1/kv/color`
    assert.equal(await (await fetch(key, { method: 'PUT', body: 'blue' })).text(), 'true\n')
    assert.equal(await (await fetch(`${key}?raw`)).text(), 'blue')
    // The leader registers its own node a moment after its election.
    await until('DNS has it', () => run(...lookUp(`${address}:8600`)) === address)
  })
})
