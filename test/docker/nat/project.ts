/**
 * `docker compose up` in the context `rollcall`, from a laptop that reaches only the VPS's ssh port: nginx on the VPS, the application in
 * one home, and PostgreSQL in the other home.
 */
import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { installCliPlugins } from '../cli-plugins.ts'
import { root, until } from '../hosts.ts'
import { startSshServer, writeSshFiles } from '../ssh-servers.ts'
import { peerService, type TunnelCluster } from './cluster.ts'
import { type DockerMachine, publicAddresses } from './internet.ts'

const project = 'web-shop'
const addressOf = (cluster: TunnelCluster, machine: DockerMachine, container: string): Promise<string> =>
  cluster.type(
    machine,
    `docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${container}`,
  )

export const appAddress = (cluster: TunnelCluster): Promise<string> => addressOf(cluster, 'nas', `${project}-app-1`)

const on = (host: DockerMachine) => ({ labels: { 'rollcall.host': host } })
const app = { ...peerService, volumes: ['./peer.mts:/peer.mts:ro'] }
const environment = { POSTGRES_PASSWORD: 'secret', PGPASSWORD: 'secret', PGUSER: 'shop', PGDATABASE: 'postgres' }
const services = {
  proxy: {
    ...{ image: 'nginx', command: ['nginx', '-c', '/nginx.conf'], ports: ['80:80'], depends_on: ['app'] },
    ...{ volumes: ['./nginx.conf:/nginx.conf:ro'], ...on('vps') },
  },
  app: { ...app, depends_on: { db: { condition: 'service_healthy' } }, ...on('nas') },
  client: { image: 'postgres', init: true, command: 'sleep infinity', environment, ...on('nas') },
  db: {
    ...{ image: 'postgres', user: 'nobody', command: 'sh /postgres.sh', stop_signal: 'SIGINT', environment },
    volumes: ['data:/tmp', './postgres.sh:/postgres.sh:ro'],
    healthcheck: { test: '/usr/lib/postgresql/*/bin/pg_isready -h 127.0.0.1', interval: '1s', retries: 240 },
    ...on('pi'),
  },
}
const nginxConfiguration = `daemon off; pid /nginx.pid; error_log stderr; events {}
http { access_log off; proxy_buffering off; server { listen 80; location / { proxy_pass http://app:8000; } } }`

export function projectTests(cluster: TunnelCluster): void {
  const { hosts } = cluster
  const home = `${cluster.folder}/laptop`
  const asUser = (words: string) =>
    `unset DOCKER_HOST; export DOCKER_CONFIG=${home}/docker PATH=${home}/ssh/bin:${hosts.disk('host1')}/../programs:$PATH; cd ${home}/${project} && ${words}`
  const type = (words: string) => cluster.type('laptop', asUser(words))
  const query = (sql: string) =>
    cluster.type('nas', `docker exec ${project}-client-1 sh -c '/usr/lib/postgresql/*/bin/psql -h db -qAtc "${sql}"'`)
  let server: ChildProcess | undefined

  before(async () => {
    const importImage = (machine: DockerMachine, name: string, ...packages: string[]) =>
      cluster.type(
        machine,
        `docker import - ${name} <${hosts.must(['test/docker/debian-image.sh', ...packages]).trim()}`,
      )
    await importImage('vps', 'nginx', 'nginx', 'busybox')
    for (const machine of ['nas', 'pi'] as const)
      await importImage(machine, 'postgres', 'postgresql', 'dash', 'coreutils')
    writeSshFiles(hosts, `${home}/ssh`, { vps: publicAddresses.vps })
    for (const machine of cluster.members) startSshServer(hosts, `${home}/ssh`, cluster.id(machine))
    for (const folder of ['docker/cli-plugins', project]) mkdirSync(`${home}/${folder}`, { recursive: true })
    installCliPlugins(`${home}/docker`)
    // The laptop runs the plugin that join.sh has installed on the VPS.
    const installed = `${hosts.disk('host1')}/disk/usr/local/lib/docker`
    const launcher = readFileSync(`${installed}/cli-plugins/docker-rollcall`, 'utf8')
    writeFileSync(
      `${home}/docker/cli-plugins/docker-rollcall`,
      launcher
        .replaceAll('/usr/local/lib/docker/cli-plugins', `${home}/docker/cli-plugins`)
        .replaceAll(/(?<= )\/usr\/local\/lib\/docker/g, installed),
      { mode: 0o755 },
    )
    writeFileSync(`${home}/${project}/compose.yml`, JSON.stringify({ services, volumes: { data: {} } }))
    writeFileSync(`${home}/${project}/nginx.conf`, nginxConfiguration)
    writeFileSync(
      `${home}/${project}/other.yml`,
      JSON.stringify({ name: 'accounts', services: { app: { ...app, ...on('nas') } } }),
    )
    copyFileSync(`${root}/test/docker/day-two/postgres.sh`, `${home}/${project}/postgres.sh`)
    copyFileSync(`${root}/test/docker/nat/peer.ts`, `${home}/${project}/peer.mts`)
  })
  after(() => server?.kill('SIGINT'))

  it('reaches the hosts behind NAT with the VPS as a jump host', async () => {
    const output = await type('docker rollcall connect root@vps')
    assert.deepEqual(output.match(/^(vps|nas|pi|mini)\b/gm)?.sort(), ['mini', 'nas', 'pi', 'vps'], output)
    server = cluster.spawn('laptop', asUser('exec $DOCKER_CONFIG/cli-plugins/docker-rollcall rollcall serve'))
    await until('the context responds', () => type('docker --context rollcall version'))
  })

  it('deploys a proxy on the VPS and a database behind NAT, and delivers large responses', async () => {
    await type('docker --context rollcall compose up -d --wait')
    const running = (machine: DockerMachine) =>
      cluster.type(machine, `docker ps --filter name=${project} --format '{{.Names}}' | sort | xargs`)
    // The context keeps its helper containers for a few seconds.
    await until(
      'the helpers have ended',
      async () => !`${await running('vps')}${await running('nas')}`.includes('rollcall-files'),
    )
    assert.deepEqual(await Promise.all((['vps', 'nas', 'pi'] as const).map(running)), [
      `${project}-proxy-1`,
      `${project}-app-1 ${project}-client-1`,
      `${project}-db-1`,
    ])
    const download = `curl -fsS --noproxy '*' --max-time 120 http://${publicAddresses.vps}/abcd/1000000 | wc -c`
    await until('the site delivers 4 MB', async () => (await cluster.type('outsider', download)) === '4000000')
    await query('create table rows as select md5(n::text) from generate_series(1, 25000) n')
    assert.equal((await query('select * from rows')).split('\n').length, 25_000)
    assert.equal((await cluster.path('nas', 'pi'))?.kind, 'relay')
  })

  it('keeps another project away from the relayed database', async () => {
    await type('docker --context rollcall compose -f other.yml up -d --wait')
    const address = await addressOf(cluster, 'pi', `${project}-db-1`)
    const connect = (container: string) =>
      cluster.try('nas', `docker exec ${container} timeout 4 bash -c ': >/dev/tcp/${address}/5432'`)
    assert.equal((await connect(`${project}-app-1`)).code, 0)
    assert.notEqual((await connect('accounts-app-1')).code, 0)
  })

  it('moves the database to the other home with its data', async () => {
    await cluster.type('laptop', `sed -i 's/"rollcall.host":"pi"//' ${home}/${project}/compose.yml`)
    await type('docker rollcall compose up -d --wait')
    await type(`docker rollcall move --yes ${project} db nas`)
    assert.equal(
      await cluster.type('nas', `docker ps --filter name=${project}-db --format '{{.Names}}'`),
      `${project}-db-1`,
    )
    assert.equal(await until('the database responds', () => query('select count(*) from rows')), '25000')
  })
}
