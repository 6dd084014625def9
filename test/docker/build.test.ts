/** A fresh clone on a host that has Docker and nothing else: Compose builds the images and starts them. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { address, DockerDaemon, type RunningProcess, untilServes } from './docker-daemon.ts'
import { composeConfig, composeProgram, root, until } from './hosts.ts'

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
    writeFileSync(join(clone, 'compose/.env'), `NODE_NAME=host1\nPUBLIC_IP=${address}\nSERVERS=1\n`)
    // All that is on PATH there.
    mkdirSync(join(folder, 'bin'))
    symlinkSync(execFileSync('which', ['docker'], { encoding: 'utf8' }).trim(), join(folder, 'bin/docker'))

    const serve = join(root, 'test/docker/npm-registry.ts')
    execFileSync(process.execPath, [serve, '--fill'])
    await engine.up()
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

  /** Runs a command in a folder of the clone, with nothing on PATH but Docker. */
  const type = async (place: string, ...words: string[]) => {
    const environment = [`PATH=${folder}/bin`, `DOCKER_CONFIG=${composeConfig()}`, `NPM_REGISTRY=${npmRegistry}`]
    const host = 'DOCKER_HOST=unix:///run/docker.sock'
    const typed = engine.run('env', ['-i', '-C', join(clone, place), host, ...environment, ...words])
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

  it('builds with docker-compose 1.29 and the classic builder', async () => {
    engine.docker('rm', '-fv', ...containers())
    engine.docker('rmi', '-f', ...engine.docker('images', '-q', 'rollcall/*').split('\n'))
    await type('compose', composeProgram(1), 'up', '-d')
    await serves()
  })

  it('archives the images without npm, for hosts that build nothing', async () => {
    const tools = 'bash cat cut dirname find gzip mkdir mktemp mv rm sed sha256sum sort tar xargs'
    for (const name of tools.split(' ')) symlinkSync(join('/usr/bin', name), join(folder, 'bin', name))
    await type('.', 'scripts/release.sh', '--images', join(folder, 'release'))
    const archive = execFileSync('sha256sum', ['-c', 'SHA256SUMS'], { cwd: join(folder, 'release'), encoding: 'utf8' })
    assert.match(archive, /^rollcall-images-[\d.]+\.tar\.gz: OK\nrollcall-docker-[\d.]+\.tar: OK\n$/)
    engine.docker('rmi', '-f', 'rollcall/distributed_client')
    engine.docker('load', '-qi', join(folder, 'release', archive.split(':')[0] ?? ''))
    assert.match(engine.docker('images', '-q', 'rollcall/distributed_client'), /^\w+$/)
  })
})
