/** An unedited web site on three hosts, and the commands of its everyday life. The tests depend on their order. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { assertMentions } from '../../mentions.ts'
import { addresses, type HostName, names, root, until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

const layout = { db: 'host2', nginx: 'host1', redis: 'host1', web: 'host1 host2 host3' }

export function siteTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const site = new Project(cluster, 'my-book_shop')
  const password = randomUUID()
  let visits = 0

  /** Sends requests from host3. @returns the addresses of the replicas that responded */
  function visit(count = 6): string[] {
    const certificate = cluster.pathOn('host1', `${site.directory}/tls/certificate.pem`)
    const options = `--noproxy '*' --cacert ${certificate} --resolve shop.example:443:${addresses.host1} --max-time 60`
    const headers = hosts.type('host3', `curl -fsS ${options} -D - 'https://shop.example/[1-${count}]'`)
    visits += count
    return [...new Set(headers.match(/(?<=^X-Replica: ).*/gm))].sort()
  }
  async function assertAllVisitsSaved(): Promise<void> {
    const psql = `psql -h 127.0.0.1 -U shop -d postgres -Atc "SELECT count(*) FROM visits"`
    const count = await site.compose(`exec -T -e PGPASSWORD=${password} db sh -c '/usr/lib/postgresql/*/bin/${psql}'`)
    assert.equal(Number(count), visits)
  }
  const hostsWithPassword = () =>
    names.filter((host) => hosts.try(host, `grep -rq ${password} /var/lib/rollcall-projects`).code === 0)
  const webOn = (host: HostName) =>
    site.containers([host]).find(({ service }) => service === 'web') ?? assert.fail(host)
  const indexOn = (host: HostName) => `--index ${webOn(host).name.at(-1)}`

  before(async () => {
    // No image registry is reachable. The plugin has to copy nginx, and the images that it builds from python.
    for (const [host, name, ...packages] of [
      ['host3', 'nginx', 'nginx', 'busybox'],
      ['host1', 'python', 'python3-psycopg2', 'python3-redis', 'busybox'],
      ['host2', 'postgres', 'postgresql', 'dash', 'coreutils'],
    ] as const)
      hosts.type(host, `docker import - ${name} <${hosts.must(['test/docker/debian-image.sh', ...packages]).trim()}`)
    site.place({ db: 'host2' })
    await cluster.type(
      `set -e; cd ${site.directory}; install -m 644 ${root}/test/docker/{deploy/site/*,day-two/{app.py,postgres.sh}} .
       echo 1 >version; echo ${password} >password.txt; chmod 444 password.txt; mkdir -p tls
       openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls/key.pem -out tls/certificate.pem \\
         -subj /CN=shop.example -addext subjectAltName=DNS:shop.example`,
    )
  })

  it('serves HTTPS from three replicas after one up, with one login for each host', async () => {
    const logins = () =>
      ['host2', 'host3'].map(
        (host) => readFileSync(`${cluster.sshFolder}/${host}.log`, 'utf8').split('Accepted publickey').length,
      )
    // Earlier commands have left their logins open.
    await cluster.type('rm -f "$DOCKER_CONFIG"/rollcall/login-*')
    const expectedLogins = logins().map((count) => count + 1)
    const output = await site.compose('up -d 2>&1')
    await site.compose('ps')
    assert.deepEqual(logins(), expectedLogins)
    assert.deepEqual(site.layout(), layout)
    assert.notDeepEqual(linesMentioning(output, 'nginx', 'host1', 'https://'), [], output)
    await until(
      'nginx listens',
      () => hosts.try('host1', `docker exec ${site.name}-nginx-1 busybox nc 127.0.0.1 443 -e busybox true`).code === 0,
    )
    assert.equal(visit().length, 3)
    await assertAllVisitsSaved()
    assert.deepEqual(site.resources('volume'), [`host2 ${site.name}_data`])
  })

  it('changes nothing with a second up', async () => {
    const servers = () => site.containers().filter(({ service }) => service !== 'migrate')
    const before = servers()
    await site.compose('up -d')
    assert.deepEqual(servers(), before)
  })

  it('shows the plan, the containers and the logs of all hosts', async () => {
    const plan = await cluster.type(`cd ${site.directory} && docker rollcall plan`)
    assert.equal(linesMentioning(plan, /^db\b/, 'host2', 'rollcall.host').length, 1, plan)
    const listed = await site.compose(`ps -a --format '{{.Name}} {{.State}}'`)
    assert.deepEqual(
      listed.split('\n').sort(),
      site.containers().map(({ name, state }) => `${name} ${state}`),
    )
    const logs = await cluster.background(`(${site.command('logs -f')})`)
    try {
      await until('the log of db appears', () => /db-1 .*ready to accept connections/.test(logs.output()))
      for (const host of names) {
        const { id, name } = webOn(host)
        hosts.type(host, `docker exec ${id} busybox sh -c 'echo hello from ${host} >/proc/1/fd/1'`)
        await until(`the line from ${host} appears`, () =>
          new RegExp(`${name.slice(-5)} .*hello from ${host}`).test(logs.output()),
        )
      }
    } finally {
      await logs.stop()
    }
  })

  it('reports the project in the status', async () => {
    await until(
      'the project is healthy',
      () => cluster.network.registry('host3', `wait -timeout=5s ${site.name}-db ${site.name}-web`).code === 0,
    )
    await until('the cluster has no problem', () => {
      const { code, output } = cluster.network.registry('host3', 'status')
      assert.equal(code, 0, output)
      return true
    })
  })

  it('passes input and the exit status through exec and run', async () => {
    for (const words of [
      `exec -T ${indexOn('host3')} web busybox sh -c 'busybox rev; exit 7'`,
      `run --rm -T --no-deps --entrypoint sh db -c 'test -d /tmp/postgres && tac -rs .; exit 7'`,
    ]) {
      const { code, stdout, output } = await cluster.start(`printf abc | (${site.command(words)})`).result
      assert.deepEqual({ code, stdout }, { code: 7, stdout: 'cba' }, output)
    }
    assert.equal(site.containers().length, 7)
  })

  it('copies a file to all replicas, and back from one', async () => {
    await site.compose('cp version web:/tmp/copy')
    for (const host of names) assert.equal(hosts.type(host, `docker exec ${webOn(host).id} busybox cat /tmp/copy`), '1')
    await site.compose(`cp ${indexOn('host3')} web:/etc/hostname /var/local/hostname`)
    assert.equal(await cluster.type('cat hostname'), webOn('host3').id.slice(0, 12))
  })

  it('mounts the secret with its mode', async () => {
    assert.equal(await site.compose('exec -T db stat -c %a /run/secrets/password'), '444')
    assertMentions(hostsWithPassword(), 'host2', 'host3')
  })

  it('rebuilds the application, whose replicas keep their addresses', async () => {
    const replicas = visit()
    const nginx = () => site.containers(['host1']).filter(({ service }) => service === 'nginx')
    const before = nginx()
    site.write('version', '2')
    await site.compose('up -d --build --wait --no-deps web')
    for (const host of names) assert.equal(hosts.type(host, `docker exec ${webOn(host).id} busybox cat /version`), '2')
    assert.deepEqual(nginx(), before)
    assert.deepEqual(visit(), replicas)
  })

  it('refreshes a mounted file on another host', async () => {
    await cluster.type(`echo '# edited' >>${site.directory}/postgres.sh`)
    await site.compose('up -d')
    assert.equal(await site.compose('exec -T db tail -n 1 /postgres.sh'), '# edited')
  })

  it('keeps the data and its host after down, and removes the copies of the secret', async () => {
    site.place({})
    await site.compose('down')
    assert.deepEqual([site.containers(), site.resources('network'), hostsWithPassword()], [[], [], []])
    await site.compose('up -d')
    assert.deepEqual(site.layout(), layout)
    await assertAllVisitsSaved()
  })

  it('removes the data with down --volumes', async () => {
    await site.compose('down --volumes')
    assert.deepEqual([site.containers(), site.resources('volume')], [[], []])
  })
}
