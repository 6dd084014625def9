/** What a backup keeps of files, and that no fault leaves a service frozen. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, root, until } from '../hosts.ts'

export function fileTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const wiki = new Project(cluster, 'wiki')
  const inApp = (host: HostName, words: string) => hosts.type(host, `docker exec wiki-app-1 sh -ec '${words}'`)
  const listing = (host: HostName) =>
    inApp(
      host,
      'find /shared /anonymous /code /state /srv -name ".rollcall-*" -prune -o -printf "%p %y %m %U %G %n %l %T@\\n" -type f -exec cksum {} + | sort',
      // A mount point also holds the previous data, which changes its time and its number of links.
    ).replace(/^(\/srv d \d+ \d+ \d+) .*/m, '$1')
  const define = (labels: object) => {
    const common = { image: 'rollcall/redis', user: 'root', init: true, restart: 'always', command: 'sleep 1d' }
    const healthcheck = { test: 'true', interval: '2s' }
    const volumes = [
      'shared:/shared',
      '/anonymous',
      './code:/code',
      './state:/state',
      '/var/local/wiki data:/srv',
      './motd:/motd:ro',
    ]
    const sidecar = { ...common, healthcheck, network_mode: 'service:app', volumes: ['shared:/shared:ro'] }
    wiki.write('compose.yml', {
      services: { app: { ...common, healthcheck, volumes, labels }, sidecar },
      volumes: { shared: {} },
    })
  }
  let original: string

  it('are made on schedule, and appear in the status', async () => {
    for (const file of ['code/app.js', 'state', 'motd']) wiki.write(file, 'one')
    define({ 'rollcall.backup': '1m' })
    hosts.type('host2', 'mkdir "/var/local/wiki data" && mount -t tmpfs data "/var/local/wiki data"')
    wiki.place({ app: 'host2' })
    await wiki.compose('up -d')
    wiki.place({})
    inApp(
      'host2',
      'for each in /shared/a /anonymous/a /code/cache /state /srv/a; do echo $each >$each; chown 70:71 $each; done',
    )
    inApp(
      'host2',
      'cd /shared; mkdir -m 2750 d; ln a d/b; ln -s /nowhere c; mknod null c 1 3; mkfifo pipe; chmod 4750 a; chown 72 .',
    )
    inApp('host2', 'cd /shared; truncate -s 200M sparse; echo end >>sparse; echo odd >"$(printf "caf\\351 \\n-x")"')
    await until('the plan shows a backup', async () =>
      / old$/m.test(await cluster.type('cd wiki && docker rollcall plan')),
    )
    assertMentions(cluster.network.registry('host1', 'what-if host2').output, 'docker rollcall restore', 'wiki-app')
    assert.equal(cluster.network.registry('host1', 'status').code, 0)
    define({ 'rollcall.backup': '1d', 'rollcall.backup.max-pause': '3s' })
    await wiki.compose('up -d')
    original = listing('host2')
    await cluster.type('docker rollcall backup now wiki')
  })

  it('restore owners, modes, times, links and sparse files, and keep the present data', async () => {
    inApp(
      'host2',
      'rm -r /shared/d /code/cache; for each in /shared/a /anonymous/new /state /srv/a; do echo later >$each; done',
    )
    await cluster.type('docker rollcall restore --yes wiki app')
    assert.equal(listing('host2'), original)
    assert.ok(Number.parseInt(inApp('host2', 'du -k /shared/sparse'), 10) < 10_000)
    assert.equal(hosts.type('host2', 'docker exec wiki-sidecar-1 cat /shared/d/b'), '/shared/a')
    const old = hosts.type('host2', 'docker volume ls -q --filter name=wiki_shared.rollcall-moved-')
    assert.equal(hosts.type('host2', `docker run --rm -u 0 -v ${old}:/old rollcall/redis cat /old/a`), 'later')
  })

  it('restore the service with its sidecar on another host, where `up` leaves it running', async () => {
    const output = await cluster.type('docker rollcall restore --yes wiki app --host host3 2>&1')
    assertMentions(output, 'previous data on host2', 'docker rollcall prune wiki')
    assert.deepEqual([wiki.layout(), listing('host3')], [{ app: 'host3', sidecar: 'host3' }, original])
    // Compose recreates the sidecar, because its configuration hash covers the ID of the app's container.
    const app = () => wiki.containers().filter(({ name }) => name === 'wiki-app-1')
    const before = app()
    await wiki.compose('up -d')
    assert.deepEqual([before.length, app(), inApp('host3', 'cat /motd /state')], [1, before, 'one/state'])
  })

  it('let `up` deploy the current code again after a restore', async () => {
    await cluster.type('docker rollcall backup now wiki')
    wiki.write('code/app.js', 'two')
    const versions = []
    for (const command of [wiki.command('up -d'), 'docker rollcall restore --yes wiki app', wiki.command('up -d')]) {
      await cluster.type(command)
      versions.push(inApp('host3', 'cat /code/app.js'))
    }
    assert.deepEqual(versions, ['two', 'one', 'two'])
  })

  it('fetch only the files with --to', async () => {
    await cluster.type('docker rollcall restore wiki app --to fetched')
    for (const [file, content] of Object.entries({ 'shared/_data/d/b': '/shared/a\n', 'state/state': '/state\n' }))
      assert.equal(readFileSync(cluster.pathOn('host1', `/var/local/fetched/${file}`), 'utf8'), content)
  })

  it('fetch one file with --path', async () => {
    await cluster.type('docker rollcall restore wiki app --path /shared/d/b --to fetched-file')
    assert.equal(readFileSync(cluster.pathOn('host1', '/var/local/fetched-file'), 'utf8'), '/shared/a\n')
  })

  for (const fault of ['process', 'hang', 'both', 'container'])
    it(`never leave the service frozen: ${fault}`, async () => {
      inApp('host3', 'head -c 300M /dev/zero >/shared/busy')
      hosts.type(
        'host3',
        `docker exec -d wiki-app-1 sh -c 'while [ -e /shared/busy ] && sleep 0.2; do touch -c /shared/busy; done'`,
      )
      const script = `${root}/test/docker/backups/freeze-faults.sh wiki-app-1 ${fault}`
      const [, output] = await Promise.all([
        cluster.network.type('host3', script),
        cluster.refused('docker rollcall backup now wiki'),
      ])
      assertMentions(output, fault === 'hang' ? 'max-pause' : 'rollcall-recovery')
      inApp('host3', 'rm /shared/busy')
      await cluster.type('docker rollcall backup now wiki')
      // An interrupted copy would still have the removed file, or the files of its pass.
      const leftovers = "-path '*/.rollcall-backup-*' '(' -name busy -o -name .rollcall-pass ')'"
      assert.equal(
        hosts.type('host3', `find ${hosts.disk('host3')}/data/volumes /var/lib/rollcall-projects ${leftovers}`),
        '',
      )
    })

  it('survive `down --volumes`, and are not mistaken for the backups of the empty data', async () => {
    await wiki.compose('down --volumes')
    await wiki.compose('up -d')
    await cluster.type('docker rollcall backup now wiki')
    const output = await cluster.refused('docker rollcall restore --yes wiki app')
    await cluster.type(`docker rollcall restore --yes wiki app ${/--at \S+/.exec(output)?.[0] ?? assert.fail(output)}`)
    assert.equal(inApp(wiki.layout().app as HostName, 'cat /shared/d/b /anonymous/a'), '/shared/a\n/anonymous/a')
    await wiki.compose('down --volumes')
  })

  it('freeze and stop a container whose only volume its image declares', async () => {
    const store = new Project(cluster, 'store')
    const inDb = (words: string) => hosts.type('host1', `docker exec store-db-1 sh -ec '${words}'`)
    const labels = { 'rollcall.backup': '1d', 'rollcall.host': 'host1' }
    store.write('Dockerfile', 'FROM node:26-bookworm-slim\nVOLUME /rows\n')
    store.write('compose.yml', { services: { db: { build: '.', init: true, command: 'sleep 1d', labels } } })
    await store.compose('up -d')
    inDb('echo orders >/rows/file')
    await cluster.type('docker rollcall backup now store')
    const log = hosts.type('host1', 'docker logs rollcall-recovery')
    inDb('echo damaged >/rows/file')
    const output = await cluster.type('docker rollcall restore --yes store db 2>&1')
    const removal = /docker rollcall prune store/.exec(output)?.[0] ?? assert.fail(output)
    assert.equal(inDb('cat /rows/file'), 'orders')
    await cluster.type(`${removal} --yes --allow-data-loss`)
    assert.equal(hosts.type('host1', 'docker volume ls -q --filter name=.rollcall-moved-store-'), '')
    assert.equal(inDb('cat /rows/file'), 'orders')
    assert.match(log, /backed up store\.db .* with a pause of [1-9]/)
    await store.compose('down --volumes')
  })
}
