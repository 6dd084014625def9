/** A fresh clone on a host that has Docker and nothing else: Compose builds the images and starts them. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { address, DockerDaemon, type RunningProcess, untilServes } from '../docker-daemon.ts'
import { composeConfig, composeProgram, root, until } from '../hosts.ts'

const npmRegistry = 'http://172.17.0.1:4873'

describe('docker compose up in a fresh clone, with Docker alone', () => {
  const engine = new DockerDaemon('build')
  let folder = ''
  let clone = ''
  let packages: RunningProcess | undefined

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-build-'))
    clone = join(folder, 'clone')
    mkdirSync(clone)
    const copy = 'git ls-files -z --cached --others --exclude-standard | tar -c --null -T - | tar -x -C "$1"'
    execFileSync('bash', ['-o', 'pipefail', '-c', copy, 'copy', clone], { cwd: root })
    // The only folder on PATH there.
    mkdirSync(join(folder, 'bin'))
    symlinkSync(execFileSync('which', ['docker'], { encoding: 'utf8' }).trim(), join(folder, 'bin/docker'))

    const serve = join(root, 'test/docker/npm-registry.ts')
    execFileSync(process.execPath, [serve, '--fill'])
    await engine.up()
    const settings = `NODE_NAME=host1\nPUBLIC_IP=${address}\nSERVERS=1\nDOCKER_GID=${statSync(engine.socket).gid}\n`
    writeFileSync(join(clone, 'compose/.env'), settings)
    execFileSync('scripts/base-image.sh', { cwd: root, env: { ...process.env, DOCKER_HOST: engine.host } })
    const server = engine.run(process.execPath, [serve, '172.17.0.1', '4873'])
    packages = server
    await untilServes(server, 'the npm registry serves', () => server.output.includes('serves'))
  })
  after(async () => {
    packages?.child.kill()
    await engine.down()
    rmSync(folder, { recursive: true, force: true })
  })

  /** Starts a command in a folder of the clone, with nothing on PATH but Docker. */
  const start = (place: string, ...words: string[]) => {
    const environment = [`PATH=${folder}/bin`, `DOCKER_CONFIG=${composeConfig()}`, `NPM_REGISTRY=${npmRegistry}`]
    const host = 'DOCKER_HOST=unix:///run/docker.sock'
    return engine.run('env', ['-i', '-C', join(clone, place), host, ...environment, ...words])
  }
  const type = async (place: string, ...words: string[]) => {
    const typed = start(place, ...words)
    assert.equal(await typed.ended, 0, typed.output)
  }
  const containers = () => engine.docker('ps', '-q').split('\n')
  /** The host has a leader, and its images are the clone's. */
  const serves = async () => {
    const registry = engine.docker('ps', '-q', '--filter', 'ancestor=rollcall/registry')
    await until(
      'a key can be written',
      () => engine.try('exec', registry, 'registry', 'kv', 'put', 'a', 'b').code === 0,
    )
    const env = { ...process.env, DOCKER_HOST: engine.host }
    assert.equal(execFileSync(join(clone, 'scripts/images.sh'), ['--older'], { env, encoding: 'utf8' }), '')
  }

  it('builds with BuildKit; no image keeps zombies', async () => {
    await type('compose', 'docker', 'compose', '--profile', 'app', '--profile', 'client', 'up', '-d')
    await serves()
    for (const name of ['registry', 'registrator', 'distributed_app', 'distributed_client']) {
      const container = engine.docker('ps', '-q', '--filter', `name=-${name}-`)
      const orphan = engine.docker('exec', container, 'sh', '-c', 'sleep 0.1 >&- 2>&- & echo $!')
      await until(
        `nothing is left of an orphan in ${name}`,
        () => engine.try('exec', container, 'test', '-e', `/proc/${orphan}`).code === 1,
      )
    }
  })

  it('runs the demo from a clone made on Windows, beside that installation, which notices nothing', async () => {
    const cloneOnWindows = `git init -q && git add -A && git -c user.name=a -c user.email=a@a commit -qm all &&
      git clone -q -c core.autocrlf=true -c core.symlinks=false . ../windows && rm -rf .git && find ../windows -type f -exec chmod a-x {} +`
    execFileSync('bash', ['-c', cloneOnWindows], { cwd: clone })
    const demo = ['DEMO_PORT=8555', 'docker', 'compose', '-f', 'compose/demo/compose.yml']
    const get = async (url: string) => {
      const curl = engine.run('curl', ['-sSfm10', '--noproxy', '*', url])
      assert.equal(await curl.ended, 0, curl.output)
      return curl.output
    }
    const names = async (port: number, path: string) =>
      JSON.parse(await get(`http://127.0.0.1:${port}/v1/${path}`)).map(({ Node }: { Node: string }) => Node)
    const lists = [
      ['ps', '-a'],
      ['volume', 'ls'],
      ['network', 'ls'],
      ['images', 'rollcall/*'],
    ]
    const belongings = () =>
      lists.map((words) =>
        engine
          .docker(...words, '-q')
          .split('\n')
          .sort(),
      )
    const before = belongings()

    // The build of `up`, which may take longer than `until` waits.
    await type('../windows', ...demo, 'create')
    const up = start('../windows', ...demo, 'up')
    const report =
      /http:\/\/localhost:8555.*found on node host1.*found on node host2[^\n]*\n[^\n]*resolves to \S+ and /s
    await until('the client finds both hosts', () => report.test(up.output) || up.child.exitCode !== null)
    assert.match(up.output, report)
    assert.doesNotMatch(up.output, /(host\d|app\d|registrator)-1 +\|/)
    assert.match(await get('http://localhost:8555/ui/services/distributed_app'), /host2/)
    assert.equal(engine.docker('port', 'rollcall-demo-host3-1'), '8500/tcp -> 127.0.0.1:8555')
    const label = '{{index .Config.Labels "com.centurylinklabs.watchtower.enable"}}'
    for (const container of containers()) assert.equal(engine.docker('inspect', '-f', label, container), 'false')

    const settings = ['SERVICE_NAME=web', 'SERVICE_CHECK_TCP=true', 'SERVICE_CHECK_INTERVAL=1s'].map(
      (each) => `-e${each}`,
    )
    const listen = ['node:26-bookworm-slim', 'node', '-e', 'http.createServer().listen(80)']
    const web = engine.docker('run', '-d', '-p', '8080:80', ...settings, ...listen)
    await until(
      'the demo reaches a container',
      async () => (await names(8555, 'health/service/web?passing')).length === 1,
    )
    await until(
      'the installation has seen the newest container',
      async () => (await names(8500, 'catalog/service/web')).length === 1,
    )
    assert.deepEqual(await names(8555, 'catalog/nodes'), ['host1', 'host2', 'host3'])
    assert.deepEqual(await names(8500, 'catalog/nodes'), ['host1'])
    for (const port of [8500, 8555]) {
      const services = JSON.parse(await get(`http://127.0.0.1:${port}/v1/catalog/services`))
      assert.deepEqual(Object.keys(services).sort(), ['consul', 'distributed_app', 'web'])
    }

    engine.docker('rm', '-fv', web)
    await type('../windows', ...demo, 'down', '-v')
    await up.ended
    assert.deepEqual(belongings(), before)
  })

  it('builds with docker-compose 1.29 and the classic builder', async () => {
    engine.docker('rm', '-fv', ...containers())
    engine.docker('rmi', '-f', ...engine.docker('images', '-q', 'rollcall/*').split('\n'))
    await type('compose', composeProgram(1), 'up', '-d')
    await serves()
  })

  it('archives the images without npm, for hosts that build nothing', async () => {
    const tools = 'bash cat cut dirname find gzip mkdir mktemp mv rm sed sha256sum sort tar xargs'
    for (const name of tools.split(' ')) symlinkSync(join('/usr/bin', name), join(folder, 'bin', name))
    // The Dockerfile installs keepalived with apt, which this engine cannot reach.
    const packages = execFileSync('test/docker/debian-image.sh', ['keepalived', 'curl'], {
      cwd: root,
      encoding: 'utf8',
    })
    mkdirSync(join(folder, 'base'))
    copyFileSync(packages.trim(), join(folder, 'base/files.tar'))
    writeFileSync(join(folder, 'base/Dockerfile'), 'FROM node:26-bookworm-slim\nADD files.tar /\n')
    engine.docker('build', '-qt', 'node:26-bookworm-slim', join(folder, 'base'))
    await type('.', 'scripts/release.sh', '--images', join(folder, 'release'))
    const archive = execFileSync('sha256sum', ['-c', 'SHA256SUMS'], { cwd: join(folder, 'release'), encoding: 'utf8' })
    assert.match(archive, /^rollcall-images-[\d.]+\.tar\.gz: OK\nrollcall-docker-[\d.]+\.tar: OK\n$/)
    engine.docker('rmi', '-f', 'rollcall/distributed_client')
    engine.docker('load', '-qi', join(folder, 'release', archive.split(':')[0] ?? ''))
    assert.match(engine.docker('images', '-q', 'rollcall/distributed_client'), /^\w+$/)
  })
})
