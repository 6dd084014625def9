/**
 * Which version of an image a service runs, with real Compose, Buildx and an image registry. The engines are bare, and their agents run on loopback.
 * host2 has the classic image store, and the other hosts have the containerd store.
 */
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { openCluster } from '../../../compose/deploy/src/cli/access/open-cluster.ts'
import { createProxy } from '../../../compose/deploy/src/proxy/proxy.ts'
import { Cluster } from '../../../registry/test/processes/cluster.ts'
import { assertMentions } from '../../mentions.ts'
import { installCliPlugins } from '../cli-plugins.ts'
import { addresses, type HostName, Hosts, names, root, until } from '../hosts.ts'

const registry = `${addresses.host1}:5000`

describe('versions of images on different engines', () => {
  const lab = new Hosts('deploy-images', 'newest')
  const agents = new Cluster(3)
  const urlOf = (host: HostName): string => `unix://${join(lab.disk(host), 'run/docker.sock')}`
  let directory: string
  let programs: string
  let project = 'setup'
  let toolset: 'current' | 'oldest' = 'current'
  let connected: HostName = 'host1'
  let closeContext = async (): Promise<void> => {}
  let count = 0

  const environment = (): NodeJS.ProcessEnv => ({
    ...lab.environment,
    PATH: `${programs}:${process.env.PATH}`,
    DOCKER_CONFIG: join(directory, toolset),
    // With attestations, Compose 2.26 recreates containers in every `up --build`, also on one engine.
    ...(toolset === 'oldest' && { BUILDX_NO_DEFAULT_ATTESTATIONS: '1' }),
    CONSUL_HTTP_ADDR: `${agents.host(1).address}:8500`,
    ROLLCALL_ENGINES: [...new Set([connected, ...names])].map((host) => `${host}=${urlOf(host)}`).join(),
  })

  /** Runs commands in the project's directory. `host1` and `context` stand for `docker` with that engine. */
  async function type(commands: string): Promise<string> {
    const functions = [
      ...names.map((host) => `${host}() { docker -H ${urlOf(host)} "$@"; }`),
      `context() { docker -H unix://${directory}/context.sock "$@"; }`,
      `rollcall() { ${process.execPath} ${root}/compose/deploy/src/main.ts rollcall "$@"; }`,
    ]
    const cwd = join(directory, project)
    mkdirSync(cwd, { recursive: true })
    const { stdout, stderr } = await promisify(execFile)('bash', ['-ec', [...functions, commands].join('\n')], {
      cwd,
      env: environment(),
    })
    return (stdout + stderr).trim()
  }

  function write(file: string, text: string): void {
    mkdirSync(join(directory, project), { recursive: true })
    writeFileSync(join(directory, project, file), text)
  }

  function define(services: Record<string, object>, rest = {}): void {
    const entries = Object.entries(services).map(([name, service]) => [
      name,
      { network_mode: 'none', stop_signal: 'SIGKILL', ...service },
    ])
    write('compose.yaml', JSON.stringify({ services: Object.fromEntries(entries), ...rest }))
  }

  function setSource(version: string): void {
    write('Dockerfile', `FROM small\nLABEL test=${project}\nCOPY version /version\n`)
    write('version', version)
  }

  async function publish(version: string): Promise<string> {
    const image = `${registry}/${project}`
    setSource(version)
    await type(`DOCKER_BUILDKIT=0 host1 build -qt ${image} .; host1 push -q ${image}; host1 rmi ${image}`)
    return image
  }

  /** Moving a running container would need Rollcall's images on the hosts. */
  const move = (service: string, host: HostName) =>
    `rollcall compose stop; rollcall move --yes ${project} ${service} ${host}; ${host} start ${project}-${service}-1`
  const on = (host: HostName) => ({ labels: { 'rollcall.host': host } })
  const read = (host: HostName, service: string, file = '/version') =>
    type(`${host} exec ${project}-${service}-1 cat ${file}`)

  const importBaseImage = () =>
    type(`cd ${directory}/setup
      for host in host1 host2 host3; do tar c bin | $host import -c 'CMD ["sleep","1d"]' - small; done`)

  async function assertKept(commands: string): Promise<void> {
    const ids = () => type('host1 ps -q; host2 ps -q; host3 ps -q')
    const before = await ids()
    const output = await type(commands)
    assert.equal(await ids(), before, `${commands}\n${output}`)
  }

  before(async function () {
    if (lab.environment.ROLLCALL_ENGINE === 'system') this.skip()
    directory = mkdtempSync(join(tmpdir(), 'images-'))
    programs = lab.must(['scripts/tools/peer-docker.sh']).trim()
    for (const each of ['current', 'oldest'] as const) installCliPlugins(join(directory, each), each)
    lab.hosts('down')
    for (const host of names)
      lab.configure(host, {
        'insecure-registries': [registry],
        features: { 'containerd-snapshotter': host !== 'host2' },
      })
    lab.up()
    await agents.begin()
    write(
      'registry.yml',
      JSON.stringify({
        version: '0.1',
        storage: { inmemory: {}, delete: { enabled: true } },
        http: { addr: registry },
      }),
    )
    // The registry ends with its host.
    const serve = ['run', 'host1', '--', 'docker-registry', 'serve', join(directory, project, 'registry.yml')]
    spawn('scripts/hosts.sh', serve, { cwd: root, env: lab.environment, stdio: 'ignore' })
    await type(`source ${root}/scripts/tools/debian.sh
      [ -x ${root}/.cache/busybox/bin/busybox ] || debian_unpack busybox-static bookworm ${root}/.cache/busybox
      mkdir bin; cp ${root}/.cache/busybox/bin/busybox bin; for name in sh cat sleep; do ln -s busybox bin/$name; done`)
    await importBaseImage()
    await until('the registry responds', () => publish('0'))
    const cluster = await openCluster(environment())
    const proxy = createProxy({ ...cluster, log() {} })
    await once(proxy.server.listen(join(directory, 'context.sock')), 'listening')
    closeContext = async () => {
      await proxy.close()
      proxy.server.close().closeAllConnections()
      cluster.close()
    }
  })
  beforeEach(() => {
    project = `shop${++count}`
    connected = 'host1'
    toolset = 'current'
  })
  after(async () => {
    if (directory === undefined) return
    await closeContext()
    await agents.end()
    lab.hosts('down')
    rmSync(directory, { recursive: true })
  })

  it("explains how to send an image that only the user's machine has", async () => {
    // host3 stands for the user's machine. The registry has no such image.
    const image = `${registry}/${project}:local`
    const engines = `ROLLCALL_ENGINES=host1=${urlOf('host1')},host2=${urlOf('host2')},host3=none`
    const up = `DOCKER_HOST=${urlOf('host3')} ${engines} rollcall compose up -d 2>&1`
    define({ app: { image, ...on('host2') } })
    assert.doesNotMatch(await type(`! ${up}`), /To send the image/)
    setSource('1')
    await type(`DOCKER_BUILDKIT=0 host3 build -qt ${image} .`)
    const output = await type(`! ${up}`)
    const command = /To send the image, run: (.*)/.exec(output)?.[1] ?? assert.fail(output)
    await type(`DOCKER_HOST=${urlOf('host3')} ${command}; ${up}`)
    assert.equal(await read('host2', 'app'), '1')
    setSource('2')
    await type(`DOCKER_BUILDKIT=0 host3 build -qt ${image} .; host3 save ${image} | context load; ${up}`)
    assert.equal(await read('host2', 'app'), '2')
  })

  it('pulls again instead of using a leftover of a move', async () => {
    const image = await publish('1')
    define({ db: { image } })
    await type(`host2 compose up -d; ${move('db', 'host3')}`)
    await assertKept('rollcall compose up -d')
    await publish('2')
    await type(
      `rollcall compose pull; rollcall compose up -d; rollcall compose down; host3 rmi ${image}; rollcall compose up -d`,
    )
    assert.equal(await read('host3', 'db'), '2')
  })

  it("follows a pull on one of the project's hosts, even of an image that was built before the deployment", async () => {
    const image = await publish('1')
    setSource('2')
    await type(`DOCKER_BUILDKIT=0 host1 build -qt ${project}-tested .`)
    define({ app: { image, ...on('host2') }, worker: { image, ...on('host3') } })
    await type('rollcall compose up -d')
    await type(`host1 tag ${project}-tested ${image}; host1 push -q ${image}; host1 rmi ${image}`)
    await type(`host2 pull -q ${image}; rollcall compose up -d`)
    assert.deepEqual([await read('host2', 'app'), await read('host3', 'worker')], ['2', '2'])
  })

  it('does not downgrade a project of plain Compose by a move to its host', async () => {
    define({ db: { image: await publish('15') } })
    await type('host2 compose up -d')
    await publish('17')
    const plain = `host3 compose -p ${project}b`
    await type(`${plain} up -d; ${move('db', 'host3')}`)
    await assertKept(`${plain} up -d; rollcall compose up -d`)
    assert.deepEqual(
      [await read('host3', 'db'), await type(`${plain} exec -T db cat /version </dev/null`)],
      ['15', '17'],
    )
  })

  it("removes the volume of another host's project only after up has adopted the project", async () => {
    define({ db: { image: await publish('1'), volumes: ['data:/data'] } }, { volumes: { data: {} } })
    await type('host3 compose up -d')
    assertMentions(await type('! rollcall compose down -v'), `${project}_data on host3`)
    await assertKept('rollcall compose up -d')
    await type('rollcall compose down -v')
    assert.equal(await type(`host3 volume ls -q --filter name=${project}_data`), '')
  })

  it('runs the new build after up --build --pull always', async () => {
    define({ web: { image: await publish('1'), build: '.', ...on('host3') } })
    setSource('2')
    await type('rollcall compose up -d --build --pull always')
    assert.equal(await read('host3', 'web'), '2')
  })

  for (const tools of ['current', 'oldest'] as const) {
    it(`adopts two projects with different versions of one name, with the ${tools} Compose`, async () => {
      toolset = tools
      const image = await publish('15')
      define({ db: { image } })
      await type('host2 compose up -d')
      await publish('17')
      await type(`host3 compose -p ${project}b up -d`)
      for (const client of ['context', 'rollcall'])
        await assertKept(`${client} compose up -d; ${client} compose -p ${project}b up -d`)
      const id = (await type(`host2 images -q ${image}`)).trim()
      for (const command of ['plan', 'compose up -d'])
        assertMentions(await type(`rollcall ${command}`), `uses ${id} on host2`)
      await type('rollcall compose down; context compose up -d')
      assert.equal(await read('host2', 'db'), '15')
      await type(`host3 compose -p ${project}b down; rollcall compose down --rmi all; host3 image inspect ${image}`)
      assert.equal(await type(`host2 images -q ${image}`), '')
    })

    it(`follows builds in both directions, and keeps unchanged containers, with the ${tools} Compose`, async () => {
      toolset = tools
      const image = `${project}-web`
      define({ web: { build: '.', ...on('host2') }, worker: { build: '.', ...on('host3') } })
      setSource('1')
      assert.doesNotMatch(await type('rollcall compose up -d --build'), /pull failed/)
      await assertKept('rollcall compose up -d --build; context compose up -d --build')
      connected = 'host2'
      await assertKept('rollcall compose up -d')
      setSource('2')
      await type('rollcall compose up -d --build')
      assert.equal(await read('host3', 'worker'), '2')
      // host1 still has version 1 under the name, so this build changes nothing there.
      setSource('1')
      await type('context compose build; rollcall compose up -d')
      assert.deepEqual([await read('host2', 'web'), await read('host3', 'worker')], ['1', '1'])
      await assertKept(`host1 rmi ${image} ${project}-worker; rollcall compose up -d; context compose up -d`)
    })
  }

  it('follows a classic build, a tag and a load through the context', async () => {
    define({ web: { image: project, ...on('host3') } })
    const steps = [
      ['1', `DOCKER_BUILDKIT=0 context build -qt ${project} -t ${project}:old .`],
      ['2', `context build -qt ${project} .; context save -o new.tar ${project}`],
      ['1', `context tag ${project}:old ${project}`],
      ['2', 'context load -i new.tar'],
    ] as const
    connected = 'host2'
    for (const [version, command] of steps) {
      setSource(version)
      assert.doesNotMatch(await type(`${command}; rollcall compose up -d`), /pull failed/)
      assert.equal(await read('host3', 'web'), version, command)
    }
  })

  it('moves a container whose image ID a rebuild has removed, with its image volume', async () => {
    const volumes = [{ type: 'image', source: await publish('assets'), target: '/assets' }]
    define({ web: { build: '.', volumes } })
    setSource('1')
    await type('host1 compose up -d --build')
    await assertKept('rollcall compose up -d --build')
    await type(move('web', 'host2'))
    assert.equal(await read('host2', 'web', '/assets/version'), 'assets')
    connected = 'host2'
    await assertKept(`host1 rmi ${volumes[0]?.source}; rollcall compose up -d`)
    await publish('new assets')
    await type(`context pull -q ${volumes[0]?.source}; rollcall compose up -d`)
    assert.equal(await read('host2', 'web', '/assets/version'), 'new assets')
  })

  it('copies an image that is pinned by a digest if the pull fails', async () => {
    const name = await publish('1')
    const digest = /sha256:\w+/.exec(await type(`host2 pull ${name}`))?.[0]
    define({ db: { image: `${name}@${digest}` } })
    await type('host2 compose up -d')
    lab.type('host1', `curl --noproxy '*' -fsX DELETE http://${registry}/v2/${project}/manifests/${digest}`)
    assertMentions(await type(move('db', 'host3')), `docker login ${registry}`)
    assert.equal(await read('host3', 'db'), '1')
    await assertKept('rollcall compose up -d')
  })

  it('runs a pre_start hook only after the previous container has stopped writing', async () => {
    const pre_start = [
      { command: ['sh', '-c', 'cat /version >/data/migrated; test -f /data/stopped -o ! -f /data/started'] },
    ]
    const command = ['sh', '-c', 'trap ": >/data/stopped; exit" TERM; : >/data/started; sleep 1d & wait']
    define(
      { db: { build: '.', command, stop_signal: 'SIGTERM', pre_start, volumes: ['data:/data'], ...on('host3') } },
      { volumes: { data: {} } },
    )
    for (const version of ['1', '2']) {
      setSource(version)
      await type('ROLLCALL_ROLLING=1 rollcall compose up -d --build')
      assert.equal(await read('host3', 'db', '/data/migrated'), version)
    }
  })

  describe("with Rollcall's images, which revisions need", () => {
    before(async () => {
      // This removes all other images.
      lab.images()
      await importBaseImage()
    })

    /** Deploys seven versions, and rolls back. @returns the versions that the builder has kept, and those that `up` has reported as removed */
    async function releaseSevenTimes(builder: HostName, runner: HostName): Promise<{ kept: string; removed: string }> {
      connected = builder
      define({ web: { build: '.', ...on(runner) } }, { 'x-rollcall': { 'prune-images': true } })
      const builtIds: string[] = []
      let output = ''
      for (const version of ['1', '2', '3', '4', '5', '6', '7']) {
        setSource(version)
        output += await type('rollcall compose up -d --build')
        builtIds.push(await type(`${builder} images -q ${project}-web:latest`))
      }
      assert.doesNotMatch(output, /Warning: cannot/)
      const versionsIn = (text: string): string => builtIds.map((id, at) => (text.includes(id) ? at + 1 : '')).join('')
      const kept = versionsIn(await type(`${builder} images -aq`))
      await type(`rollcall rollback --yes ${project}`)
      assert.equal(await read(runner, 'web'), '6')
      return { kept, removed: versionsIn(`${output.match(/Removed the old image.*/g)}`) }
    }

    it('removes the old builds from a host that does not run them', async () => {
      assert.deepEqual(await releaseSevenTimes('host2', 'host3'), { kept: '34567', removed: '12' })
    })

    it("leaves the old builds to containerd's store, which drops an image with its name", async () => {
      assert.deepEqual(await releaseSevenTimes('host1', 'host2'), { kept: '7', removed: '' })
    })

    it('warns of misplaced settings in plan, and in an up that changes nothing', async () => {
      const web = { image: 'small', 'x-rollcall': { backup: '1h' }, labels: { 'rollcall.schedule.cron': '@daily' } }
      define({ web })
      const facts = ['services.web.x-rollcall', 'rollcall.schedule.cron'] as const
      for (const command of ['plan', 'compose up -d']) assertMentions(await type(`rollcall ${command}`), ...facts)
      assertMentions(await type('rollcall compose up -d'), 'up to date', ...facts)
      define({ web: { ...web, 'x-rollcall': undefined } })
      assert.doesNotMatch(await type('rollcall compose up -d'), /x-rollcall/)
    })
  })
})
