/** `docker rollcall move` with each kind of mount, and what remains of the old copy. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { HostName } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

export function moveDataTests(cluster: DeployCluster, name = 'wiki'): void {
  const { hosts } = cluster
  const wiki = new Project(cluster, name)
  const common = { image: 'rollcall/redis', user: 'root', init: true, command: 'sleep 1d' }
  const healthcheck = { test: 'test ! -e /shared/broken', interval: '1s', retries: 1 }
  const move = (host: HostName, project = name) => `docker rollcall move --yes ${project} app ${host}`
  const inApp = (host: HostName, words: string, project = name) =>
    hosts.type(host, `docker exec ${project}-app-1 sh -ec '${words}'`)
  const listing = (host: HostName) =>
    inApp(
      host,
      'find /shared /anonymous /code /state /motd -printf "%p %y %m %U %G %n %l\\n" -type f -exec cksum {} + | sort',
    )

  before(async () => {
    const volumes = [
      'shared:/shared',
      '/anonymous',
      './code:/code',
      './state:/state',
      './motd:/motd:ro',
      '/etc/passwd:/users',
    ]
    const app = { ...common, healthcheck, volumes }
    const sidecar = { ...common, healthcheck, network_mode: 'service:app', volumes: ['shared:/shared:ro'] }
    wiki.write('compose.yml', { services: { app, sidecar }, volumes: { shared: {} } })
    for (const file of ['code/app.js', 'state', 'motd']) wiki.write(file, 'one')
    wiki.place({ app: 'host2' })
    await wiki.compose('up -d')
    inApp(
      'host2',
      'for each in /shared/a /anonymous/a /code/cache /state; do echo $each >$each; chown 70:71 $each; done',
    )
    inApp('host2', 'cd /shared; ln a b; ln -s /nowhere c; mknod null c 1 3; chmod 4750 a; chown 72 .')
  })

  it('moves volumes, directories and files together with the service that shares them, also past a firewall', async () => {
    const before = listing('host2')
    const firewall = 'INPUT -p tcp --syn --dport 32768:60999 -j DROP'
    hosts.type('host3', `iptables -I ${firewall}`)
    const output = await cluster.type(`${move('host3')} 2>&1`)
    hosts.type('host3', `iptables -D ${firewall}`)
    assertMentions(output, 'sidecar', '/etc/passwd', 'rollcall.host', 'this machine')
    assert.deepEqual(wiki.layout(), { app: 'host3', sidecar: 'host3' })
    assert.equal(listing('host3'), before)
  })

  it('keeps refreshing the code, and nothing that the service has written', async () => {
    wiki.place({ app: 'host3' })
    for (const file of ['code/app.js', 'state', 'motd']) wiki.write(file, 'two')
    await wiki.compose('up -d')
    assert.equal(inApp('host3', 'cat /code/app.js /motd /state /anonymous/a'), 'twotwo/state\n/anonymous/a')
  })

  it('never starts the old copy, even after down and forget', async () => {
    await wiki.compose('down')
    wiki.place({ app: 'host2' })
    assertMentions(await wiki.refused('up -d'), `${name}_shared`, 'host3')
    await cluster.type(`docker rollcall forget ${name}`)
    assertMentions(await wiki.refused('up -d'), `${name}_shared`, 'host3')
    wiki.place({})
    await wiki.compose('up -d')
    assert.equal(inApp('host3', 'cat /shared/a'), '/shared/a')
  })

  it('leaves a service that is unhealthy after the move on the target, with its data', async () => {
    inApp('host3', 'touch /shared/broken')
    assertMentions(await cluster.refused(move('host2')), 'unhealthy', `docker rollcall move ${name} app host3`)
    assert.equal(inApp('host2', 'cat /shared/a'), '/shared/a')
    await wiki.compose('down --volumes')
  })

  it('moves an adopted project with a disk of its own, and leaves its settings in place', async () => {
    const old = new Project(cluster, `old-${name}`)
    const disk = `/var/local/${name}-disk`
    const volumes = [
      './data:/data',
      './app.yml:/app.yml',
      { type: 'bind', source: disk, target: '/disk' },
      'bound:/bound',
    ]
    const bound = { driver_opts: { type: 'none', o: 'bind', device: `${disk}-bound` } }
    for (const host of ['host1', 'host2'] as const) {
      const app = { ...common, network_mode: 'none', healthcheck, volumes }
      old.write('compose.yml', { services: { app }, volumes: { bound } }, host)
      old.write('app.yml', 'settings', host)
    }
    for (const host of ['host2', 'host3'] as const) hosts.type(host, `mkdir ${disk}; mount -t tmpfs none ${disk}`)
    await cluster.network.type('host2', `mkdir ${disk}-bound; cd ${old.directory} && docker compose up -d`)
    inApp('host2', 'echo row | tee /data/rows /disk/rows /bound/rows', old.name)
    await cluster.type(move('host3', old.name))
    assert.match(hosts.type('host2', `echo $(ls ${old.directory})`), /^app.yml compose.yml data.rollcall-moved-\S+$/)
    assert.match(hosts.type('host2', `ls -A ${disk}`), /^.rollcall-moved-\S+$/)
    await old.compose('up -d')
    assert.equal(inApp('host3', 'cat /data/rows /disk/* /bound/rows /app.yml', old.name), 'row\nrow\nrow\nsettings')
    assertMentions(await cluster.refused(move('host2', old.name)), `find ${disk} `)
    await old.compose('down')
  })

  it('moves a service without data, and keeps the files of the other services on the target', async () => {
    const site = new Project(cluster, `site-${name}`)
    const service = (file: string) => ({ ...common, healthcheck, volumes: [`./${file}:/file:ro`] })
    site.write('compose.yml', { services: { app: service('a'), other: service('b') } })
    for (const file of ['a', 'b']) site.write(file, file)
    site.place({ app: 'host2', other: 'host3' })
    await site.compose('up -d')
    await cluster.type(move('host3', site.name))
    assert.deepEqual(site.layout(), { app: 'host3', other: 'host3' })
    assert.equal(hosts.type('host3', `cat /var/lib/rollcall-projects/${site.name}/files/*`), 'ab')
    await site.compose('down')
    assert.equal(hosts.type('host3', `find /var/lib/rollcall-projects -name ${site.name}`), '')
  })
}
