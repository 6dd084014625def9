/** Revisions of a built application behind nginx: plan, rollback, and a lost host. The tests depend on their order. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { assertMentions } from '../../mentions.ts'
import { type HostName, names, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { healthcheck, ProxiedSite, program, withoutFailedRequests } from './proxied-site.ts'

/** Responds with its image, its variable and its mounted file. */
const server = `
const read = (path) => fs.readFileSync(path, 'utf8')
if (read('/site/page') === 'broken') throw new Error('the page is invalid')
http.createServer((_, response) => response.end([read('/build'), process.env.VERSION, read('/site/page')].join())).listen(8000)`

export function revisionTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const directory = '/var/lib/rollcall-projects/.revisions/wiki'
  const password = randomUUID()
  const outputs: string[] = []
  let site: ProxiedSite

  function edit(version: number, page = `page${version}`): void {
    site.write('build', `image${version}`)
    site.write('.env', `VERSION=v${version}\nPASSWORD=${password}-${version}\n`)
    site.write('site/page', page)
  }
  async function type(words: string): Promise<string> {
    outputs.push(await cluster.type(`${words} 2>&1`))
    return outputs.at(-1)!
  }
  const up = () => type(site.command('up -d --build'))
  const plan = (options = '') => type(`cd ${site.directory} && docker rollcall plan ${options}`)
  /** Another configuration directory, and no access to the project's directory. */
  const asTeammate = (words: string) =>
    `export USER=teammate; mv ${site.directory} /var/local/away; trap 'mv /var/local/away ${site.directory}' EXIT
     mkdir -p teammate && cp -a $DOCKER_CONFIG/cli-plugins teammate/ && export DOCKER_CONFIG=/var/local/teammate
     { test -e teammate/connected || docker rollcall connect --no-context >teammate/connected; } && docker rollcall ${words}`
  const holders = () => names.filter((host) => hosts.try(host, `grep -rq ${password} ${directory}`).code === 0)
  const inWeb = (host: HostName, words: string) => hosts.type(host, `docker exec wiki-web-1 ${words}`)

  before(() => {
    site = new ProxiedSite(cluster, 'wiki', 8090, {
      web: {
        ...program(server),
        image: 'wiki',
        build: '.',
        healthcheck,
        environment: { VERSION: null, PASSWORD: null },
        volumes: ['./site:/site:ro'],
        secrets: ['token'],
        labels: { 'rollcall.host': 'host2,host3' },
        deploy: { update_config: { order: 'start-first' } },
      },
    })
    site.write('compose.override.yml', { secrets: { token: { environment: 'PASSWORD' } } })
    site.write('Dockerfile', 'FROM node:26-bookworm-slim\nCOPY build /\n')
  })
  after(() => site.compose('down -t 0'))

  it('keeps a revision that only root can read on two hosts', async () => {
    edit(1)
    assertMentions(await up(), 'Stored revision 1')
    await until('the site responds', async () => (await site.get()) === 'image1,v1,page1')
    assert.deepEqual(site.layout(), { nginx: 'host1', web: 'host2' })
    assert.deepEqual(holders(), ['host1', 'host2'])
    assert.equal(hosts.type('host2', `find ${directory} -perm /077`), '')
    assert.doesNotMatch(await up(), /Stored|Warning/)
    assertMentions(await plan(), 'revision 1', 'Nothing would change')
  })

  it('shows what the next up would change', async () => {
    edit(2)
    await type(site.command('build'))
    const { services, revision } = JSON.parse(
      await cluster.type(`cd ${site.directory} && docker rollcall plan --format json`),
    )
    assert.equal(revision.number, 1)
    assert.partialDeepStrictEqual(services, [
      { service: 'nginx', containers: [{ action: 'keep' }] },
      {
        containers: [{ name: 'wiki-web-1', host: 'host2', action: 'recreate' }],
        images: [{ from: 'wiki', to: 'wiki' }],
        variables: { changed: ['PASSWORD', 'VERSION'] },
        files: { changed: ['site/page'] },
      },
    ])
    assertMentions(await plan(), 'recreate', 'PASSWORD changed', 'site/page changed')
  })

  it('fails no request in two more deployments and a rollback without the directory', async () => {
    await withoutFailedRequests(cluster, [site.url], async () => {
      assert.match(await up(), /Copied wiki.* to host2: \d+ kB, 1 of \d+ layers, directly from host1/)
      edit(3)
      await up()
      assert.equal(await site.get(), 'image3,v3,page3')
      for (const host of names) hosts.type(host, 'docker image prune -f')
      assertMentions(await type(asTeammate('rollback --yes wiki')), 'revision 2', 'does not change data')
    })
    assert.equal(await site.get(), 'image2,v2,page2')
    assert.equal(inWeb('host2', 'cat /run/secrets/token'), `${password}-2`)
    assert.match(await type(asTeammate('history wiki')), /^4 .* teammate@.* rollback to 2$/m)
  })

  it('keeps the restored image with the next up', async () => {
    edit(2)
    const before = site.containers()
    await type(site.command('up -d'))
    assert.deepEqual(site.containers(), before)
  })

  it('restores the files after a failed update', async () => {
    edit(4, 'broken')
    outputs.push(await site.refused('up -d --build'))
    assert.equal(await site.get(), 'image2,v2,page2')
  })

  it('refuses a revision whose image is gone, and a revision that was altered', async () => {
    const before = site.containers()
    const ofBuild = (build: string) =>
      `for id in $(docker images -aq --filter label=com.docker.compose.project=wiki | sort -u); do
         test "$(docker run --rm --network none --entrypoint cat $id /build)" != ${build} || docker rmi -f $id; done`
    for (const host of names) hosts.type(host, ofBuild('image3'))
    assertMentions(await cluster.refused('docker rollcall rollback --yes wiki 3'), 'image wiki', 'Nothing was changed')
    for (const host of holders()) hosts.type(host, `sed -i s/VERSION=v1/VERSION=v9/ ${directory}/services/*`)
    assertMentions(await cluster.refused('docker rollcall rollback --yes wiki 1'), 'host1', 'host2', 'altered')
    assert.deepEqual(site.containers(), before)
  })

  it('has put no secret into the registry, a log or a message', () => {
    const search = (words: string) => `set -o pipefail; ${words} | { grep -ac ${password} || true; }`
    const { stdout: keys } = cluster.network.registry('host1', 'kv get -recurse rollcall/')
    assertMentions(keys, 'rollcall/deploy/revisions/wiki')
    assert.deepEqual(
      [keys, ...outputs].filter((text) => text.includes(password)),
      [],
    )
    const ids = 'docker ps -q --filter label=com.docker.compose.project=rollcall'
    for (const host of names) {
      assert.equal(hosts.type(host, search(`${ids} | xargs -n1 docker logs 2>&1`)), '0')
      assert.equal(
        hosts.type(host, search(`docker cp $(${ids} --filter label=com.docker.compose.service=registry):/data -`)),
        '0',
      )
    }
  })

  it('recreates the container of a host that is off on another host, without the directory', async () => {
    // The host that has built an image keeps it only as long as the image has its name.
    edit(2)
    await type(site.command('build'))
    hosts.hosts('kill', 'host2')
    await until('host2 is abandoned', () => cluster.type('docker rollcall abandon --yes host2'))
    try {
      await type(asTeammate('rollback --yes wiki'))
      assert.deepEqual(
        site.containers(['host3']).map(({ name, state }) => `${name} ${state}`),
        ['wiki-web-1 running'],
      )
      assert.equal(inWeb('host3', 'cat /run/secrets/token'), `${password}-2`)
      // Only an update forwards the former address.
      hosts.type('host1', 'docker restart -t 0 wiki-nginx-1')
      await until('the site responds', async () => (await site.get()) === 'image2,v2,page2')
    } finally {
      cluster.boot('host2')
      await until('host2 is readmitted', () => cluster.type('docker rollcall readmit --yes host2'))
    }
  })

  it('removes the revisions and their tags with down', async () => {
    await site.compose('down -t 0')
    assert.deepEqual(holders(), [])
    for (const host of names) assert.doesNotMatch(hosts.type(host, 'docker images wiki'), /rollcall-revision/)
  })
}
