/** The plugin's images and files on bare engines: host2 has the containerd store where Docker supports it, and host3 has userns-remap. */

import assert from 'node:assert/strict'
import { execSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Engine } from '../../../compose/core/src/engine/engine.ts'
import { Hosts as EngineHosts, type Host } from '../../../compose/core/src/engine/hosts.ts'
import { pathOnHost } from '../../../compose/core/src/model/host-paths.ts'
import { emptyProjectRecord } from '../../../compose/core/src/model/project-record.ts'
import { createHelper } from '../../../compose/core/src/protocol/helper-container.ts'
import type { Cluster } from '../../../compose/deploy/src/engine/cluster.ts'
import { mountAccessWarnings } from '../../../compose/deploy/src/operations/projects/mount-access.ts'
import { observeProject } from '../../../compose/deploy/src/operations/projects/project-state.ts'
import { ProjectFiles } from '../../../compose/deploy/src/resources/files/project-files.ts'
import { Images } from '../../../compose/deploy/src/resources/images/images.ts'
import type { Resources } from '../../../compose/deploy/src/resources/resources.ts'
import { memoryKeys } from '../../../compose/test/memory-keys.ts'
import { assertMentions } from '../../mentions.ts'
import { matchSnapshot } from '../../snapshot.ts'
import { addresses, type HostName, Hosts, names, root, until } from '../hosts.ts'

const registryAddress = `${addresses.host1}:5000`
const base = 'node:26-bookworm-slim'

describe('images and files on different engines', () => {
  const lab = new Hosts('deploy-transfers', 'newest')
  const hosts = Object.fromEntries(names.map((name) => [name, hostNamed(name)])) as Record<HostName, Host>
  const log: string[] = []
  const agentAddresses: Record<HostName, string> = { ...addresses }
  const cluster = {
    hosts: new EngineHosts(Object.values(hosts)),
    registry: {
      ...memoryKeys(),
      catalog: { node: async (name: HostName) => ({ value: { Node: { Address: agentAddresses[name] } } }) },
    },
    log: (line: string) => void log.push(line),
  } as unknown as Cluster
  const images = new Images(cluster, { write() {} })
  const files = new ProjectFiles(cluster)
  let directory: string

  function hostNamed(name: HostName): Host {
    const dial = async () => {
      const socket = net.connect({ path: join(lab.disk(name), 'run/docker.sock'), allowHalfOpen: true })
      await once(socket, 'connect')
      return socket
    }
    return { name, address: addresses[name], engine: new Engine(name, dial) }
  }

  function build(host: HostName, name: string, version: string): void {
    const dockerfile = `FROM ${base}\\nRUN echo ${version} >/version`
    const command = `docker build -q --network none --label com.docker.compose.service=app -t ${name} -`
    lab.type(host, `printf '${dockerfile}' | DOCKER_BUILDKIT=0 ${command}`)
  }

  async function providedVersion(host: HostName, name: string): Promise<string> {
    await images.provide(hosts[host], name, { project: 'blog' })
    return lab.type(host, `docker run --rm --pull never --network none ${name} cat /version`)
  }

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'transfers-'))
    const insecure = { 'insecure-registries': [registryAddress] }
    lab.hosts('down')
    const hasContainerdStore = lab.environment.ROLLCALL_ENGINE !== 'system'
    lab.configure('host1', insecure)
    lab.configure('host2', { ...insecure, features: { 'containerd-snapshotter': hasContainerdStore } })
    lab.configure('host3', { ...insecure, 'userns-remap': 'daemon' })
    lab.up()
    lab.images()
  })
  beforeEach(() => log.splice(0))
  after(() => {
    cluster.hosts.close()
    lab.hosts('down')
    rmSync(directory, { recursive: true })
  })

  for (const name of names)
    it(`names the mounts that the image's user cannot use on ${name}, with a remedy that works`, async () => {
      const source = mkdtempSync(join(directory, 'mac-'))
      mkdirSync(join(source, 'data'))
      writeFileSync(join(source, 'key'), 'secret', { mode: 0o600 })
      // The listing of this directory ends early.
      writeFileSync(join(source, 'data/rows'), Buffer.alloc(20e6))
      for (const path of ['data', 'key']) chownSync(join(source, path), 501, 20)
      const mounts = [
        { path: 'data', isData: true },
        { path: 'key', isData: false },
      ]
      const place = { project: 'mac', adoptedDirectory: undefined }
      const copy = () => files.synchronize(hosts[name], { ...place, directory: source, mounts })
      await copy()
      const dockerfile = `FROM ${base}\\nRUN echo app:x:1234:1234::/:/bin/sh >>/etc/passwd\\nUSER app`
      lab.type(name, `printf '${dockerfile}' | DOCKER_BUILDKIT=0 docker build -q --network none -t mac -`)
      const labels = ['project=mac', 'service=app', 'oneoff=False', 'container-number=1']
      const options = [
        ...labels.map((label) => `-l com.docker.compose.${label}`),
        ...mounts.map((mount) => `-v ${pathOnHost(place, mount)}:/${mount.path}${mount.isData ? '' : ':ro'}`),
      ]
      lab.type(name, `docker create --name mac --network none ${options.join(' ')} mac sleep 1d`)
      const volumes = mounts.map(({ path, isData }) => ({
        type: 'bind',
        source: join(source, path),
        target: `/${path}`,
        read_only: !isData,
      }))
      const model = { project: { name: 'mac', services: { app: { volumes } } }, directory: source, services: ['app'] }
      const warnings = async () =>
        mountAccessWarnings(cluster, await observeProject(cluster as Resources, 'mac', emptyProjectRecord()), model)
      const ofStopped = await warnings()
      assertMentions(ofStopped, 'user 1234', 'owner 501:20 ', 'write to ./data', 'read ./key')
      lab.type(name, 'docker start mac')
      assert.deepEqual(await warnings(), ofStopped)
      const use = 'docker exec mac sh -c "touch /data/new && echo written; cat /key" 2>/dev/null || true'
      assert.equal(lab.type(name, use), '')
      lab.type(name, /"sudo (chown [^"]+)"/.exec(`${ofStopped}`)![1]!)
      execSync(/"(chmod [^"]+)"/.exec(`${ofStopped}`)![1]!)
      await copy()
      assert.deepEqual(await warnings(), [])
      assert.equal(lab.type(name, use), 'written\nsecret')
      lab.type(name, 'docker rm -f mac')
    })

  it('copies each version of a built image once, and follows a rebuild from the cache', async () => {
    for (const version of ['1', '2', '1']) {
      build('host1', 'app', version)
      for (const host of ['host2', 'host2'] as const) assert.equal(await providedVersion(host, 'app'), version)
      assert.equal((await images.inspect('app'))?.host.name, 'host1')
    }
    assert.equal(log.filter((line) => line.startsWith('Copied')).length, 3)
    build('host2', 'app', '3')
    assert.equal(await providedVersion('host1', 'app'), '3')
  })

  // The image has 500 MB with IMAGE_MEGABYTES=500.
  for (const [source, target, way] of [
    ['host1', 'host2', 'directly from host1'],
    ['host2', 'host1', 'directly from host2'],
    ['host1', 'host3', 'through this machine'],
  ] as const)
    it(`sends less than 1 % of an image from ${source} to ${target} after a change of one line, ${way}`, async () => {
      const [name, size] = [`large-${target}`, Number(process.env.IMAGE_MEGABYTES ?? 20) * 1e6]
      const received = () =>
        Number(lab.type(target, 'awk \'$1 != "lo:" { sum += $2 } END { print sum }\' /proc/net/dev'))
      const provide = async (version: string) => {
        const dockerfile = `FROM ${base}\\nRUN head -c ${size} /dev/urandom >/${name}\\nRUN echo ${version} >/version`
        lab.type(
          source,
          `printf '${dockerfile}' | DOCKER_BUILDKIT=0 docker build -q --network none --label com.docker.compose.service=app -t ${name} -`,
        )
        await images.versions.assign(name, [hosts[source]], '')
        const before = received() + hosts[target].engine.traffic
        log.length = 0
        assert.equal(await providedVersion(target, name), version)
        return received() + hosts[target].engine.traffic - before
      }
      // The target has no such address, and so cannot listen.
      agentAddresses.host3 = addresses.host1
      await provide('1')
      const bytes = await provide('2')
      console.log(`      ${log.at(-1)}; ${bytes} bytes with all requests`)
      assertMentions(log, way)
      assert.ok(Number(/: (\d+) kB/.exec(log.at(-1)!)?.[1]) * 1000 < size / 100, `${log}`)
      if (way !== 'through this machine') assert.ok(bytes < size / 100, `${bytes} bytes`)
      // The copy is complete, so the target can pass it on.
      lab.type(target, `docker save ${name} | wc -c | xargs test ${size} -lt`)
    })

  it("lets hosts pull the same version from a registry with the user's password", async () => {
    const program = join(root, '.cache/docker-registry/usr/bin/docker-registry')
    const unpack =
      'source scripts/tools/debian.sh && debian_unpack docker-registry bookworm "$PWD/.cache/docker-registry"'
    lab.must(['bash', '-c', `[ -x ${program} ] || { ${unpack}; }`])
    const configuration = {
      version: '0.1',
      storage: { inmemory: {} },
      http: { addr: registryAddress },
      auth: { htpasswd: { realm: 'test', path: join(directory, 'htpasswd') } },
    }
    writeFileSync(join(directory, 'registry.yml'), JSON.stringify(configuration))
    // The password is "secret".
    writeFileSync(join(directory, 'htpasswd'), 'ann:$2b$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a\n')
    // The registry ends with its host.
    spawn('scripts/hosts.sh', ['run', 'host1', '--', program, 'serve', join(directory, 'registry.yml')], {
      cwd: root,
      env: lab.environment,
      stdio: 'ignore',
    })
    const docker = `docker --config ${directory}/docker`
    await until('a login', () => lab.type('host1', `${docker} login -u ann -p secret ${registryAddress}`))
    const name = `${registryAddress}/web`
    const publish = (version: string) => {
      build('host1', name, version)
      lab.type('host1', `${docker} push -q ${name} && docker rmi ${name}`)
    }
    const pull = async (password: string) => {
      const auth = btoa(JSON.stringify({ username: 'ann', password }))
      const request = { path: `/images/create?fromImage=${name}&tag=latest`, headers: { 'x-registry-auth': auth } }
      await images.delivery.pull([hosts.host3], name, request, () => {})
    }
    publish('4')
    await assert.rejects(pull('wrong'), /host3: .*unauthorized/i)
    await pull('secret')
    publish('5')
    for (const host of names) assert.equal(await providedVersion(host, name), '4')
    assert.deepEqual(log, [])
  })

  for (const host of names) {
    it(`keeps the files of a running container on ${host} current, and only its data after the clean-up`, async () => {
      const mounts = [
        { path: '../secret', isData: false },
        { path: 'data', isData: true },
      ]
      const set = { project: 'blog', directory: join(directory, host), mounts, adoptedDirectory: undefined }
      mkdirSync(set.directory)
      writeFileSync(join(directory, 'secret'), 'old', { mode: 0o600 })
      chownSync(join(directory, 'secret'), 1000, 1001)
      await files.synchronize(hosts[host], set)
      const [secret, data] = mounts.map((mount) => pathOnHost(set, mount)) as [string, string]
      lab.type(
        host,
        `docker run -d --name blog --network none -v ${secret}:/secret:ro -v ${data}:/data ${base} sleep 1d`,
      )
      lab.type(host, 'docker exec blog touch /data/rows')
      writeFileSync(join(directory, 'secret'), 'new')
      mkdirSync(join(set.directory, 'data'))
      writeFileSync(join(set.directory, 'data/local'), '')
      await files.synchronize(hosts[host], set)
      const seen = lab.type(host, `docker exec blog sh -c 'stat -c %a:%u:%g /secret; ls /data; cat /secret'`)
      assert.equal(seen, '600:1000:1001\nrows\nnew')
      if (host === 'host1') matchSnapshot(log)
      assert.match(lab.try(host, `setpriv --reuid 1000 --regid 1001 --clear-groups cat ${secret}`).output, /denied/)
      lab.type(host, 'docker rm -f blog')
      await files.cleanUp(hosts[host], 'blog')
      assert.deepEqual(await files.examine(hosts[host], [secret, data, set.directory]), [
        { exists: false, hasData: false, isLocal: false },
        { exists: true, hasData: true, isLocal: false },
        { exists: true, hasData: true, isLocal: true },
      ])
      assert.equal(lab.type(host, 'docker ps -aq'), '')
    })
  }

  it('replaces a helper container that a killed plugin has left, and lets concurrent calls take turns', async () => {
    await createHelper(hosts.host1, { name: 'rollcall-examine' })
    const facts = await Promise.all(['/etc', '/nothing'].map((path) => files.examine(hosts.host1, [path])))
    assert.deepEqual(
      facts.flat().map(({ exists }) => exists),
      [true, false],
    )
    assert.equal(lab.type('host1', 'docker ps -aq'), '')
  })

  it('needs no image for a project without files, and otherwise asks for an upgrade', async () => {
    lab.type('host1', 'docker rmi rollcall/registrator')
    await files.synchronize(hosts.host1, { project: 'plain', directory, mounts: [], adoptedDirectory: undefined })
    await assert.rejects(files.examine(hosts.host1, ['/']), matchSnapshot)
  })
})
