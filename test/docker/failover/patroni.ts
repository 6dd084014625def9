/** compose/examples/patroni/cluster.yml, deployed with the plugin. Each host has a client, so a primary that is cut off still gets writes. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, names, root, until } from '../hosts.ts'

const example = (file: string) => readFileSync(`${root}/compose/examples/${file}`, 'utf8')
const psql = '/usr/lib/postgresql/15/bin/psql -qAt'

/** The hosts cannot pull Debian's image, so the same packages come from this machine's release. */
const dockerfile = `FROM patroni-packages
RUN echo postgres:x:999:999::/data:/bin/sh >>/etc/passwd && install -d -o 999 -m 700 /data && cd /usr/lib/postgresql && { [ -d 15 ] || ln -s * 15; }
${/^COPY.*/ms.exec(example('patroni/Dockerfile'))}`

export function patroniTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const project = new Project(cluster, 'patroni')
  const files = '-f cluster.yml -f clients.yml'
  const writer = '$(docker ps -aqf name=patroni-writer)'
  const query = (host: HostName, sql: string) =>
    hosts.type(host, `docker exec ${writer} sh -c 'timeout 20 ${psql} "$URL" -c "${sql}"'`).split('\n')
  const acknowledged = (host: HostName) => hosts.type(host, `docker logs ${writer}`).match(/^\w+$/gm) ?? []
  const key = (name: string) => cluster.network.registry('host1', `kv get service/pg/${name}`).stdout.trim()
  const untilReplicated = () =>
    until('two replicas follow, and Patroni has stored the synchronous replica', () => {
      const replicas = query('host1', 'select state, sync_state from pg_stat_replication order by 2')
      return `${replicas}` === 'streaming|async,streaming|sync' && JSON.parse(key('sync')).sync_standby
    })
  async function untilWriting(host: HostName): Promise<void> {
    const count = acknowledged(host).length
    await until(`the client on ${host} writes`, () => acknowledged(host).length > count + 1)
  }

  it('runs a server on each host', async () => {
    const packages = ['patroni', 'python3-consul', 'postgresql', 'dash', 'coreutils']
    hosts.type('host1', `docker import - patroni-packages <${hosts.must(['test/docker/debian-image.sh', ...packages])}`)
    cluster.network.registry('host1', `${/acl policy create -name=patroni -rules='[^']+'/.exec(example('README.md'))}`)
    const { output } = cluster.network.registry('host1', 'acl token create -policy-name=patroni')
    const token = /SecretID: +(\S+)/.exec(output)?.[1] ?? assert.fail(output)
    project.write('.env', `POSTGRES_PASSWORD=secret\nPATRONI_TOKEN=${token}\n`)
    project.write('Dockerfile', dockerfile)
    for (const file of ['cluster.yml', 'patroni.yml']) project.write(file, example(`patroni/${file}`))
    const insert = `timeout 8 ${psql} "$$URL" -c "insert into rows values ($$n)" 2>/dev/null && echo $$n`
    const client = {
      ...{ image: 'patroni-packages', init: true, restart: 'always', deploy: { mode: 'global' } },
      command: ['sh', '-c', `while sleep 0.5; do n=$$(date +%s%N); ${insert}; done`],
      environment: { PGPASSWORD: 'secret', URL: `${/postgresql:\/\/.*/.exec(example('patroni/cluster.yml'))}` },
    }
    project.write('clients.yml', { services: { writer: client } })
    await project.compose(`${files} up -d`)
    assert.deepEqual(project.layout(), { pg1: 'host1', pg2: 'host2', pg3: 'host3', writer: 'host1 host2 host3' })
    await untilReplicated()
    query('host1', 'create table rows (n bigint)')
  })

  for (const [fault, verb] of Object.entries({ 'is cut off': 'cut', 'loses power': 'kill' }))
    it(`loses no acknowledged row when the primary's host ${fault}`, async () => {
      const primary = key('leader').replace('pg', 'host') as HostName
      await untilWriting(primary)
      hosts.hosts(verb, primary)
      await untilWriting(primary === 'host1' ? 'host2' : 'host1')
      if (verb === 'cut') hosts.hosts('heal', primary)
      else cluster.boot(primary)
      await cluster.untilRecovered()
      await untilReplicated()
      const expected = names.flatMap(acknowledged)
      const rows = new Set(query('host1', 'select n from rows'))
      console.log(`      ${expected.length} acknowledged rows`)
      assert.deepEqual(
        expected.filter((row) => !rows.has(row)),
        [],
      )
    })
}
