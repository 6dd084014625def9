/** A second person, a second directory and a second name do not damage a deployed project. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

export function checkoutTests(cluster: DeployCluster): void {
  const shop = new Project(cluster, 'shop')
  const clone = new Project(cluster, 'clone/shop')
  const common = {
    image: 'rollcall/redis',
    init: true,
    command: 'sleep 1d',
    network_mode: 'none',
    healthcheck: { disable: true },
    labels: { 'rollcall.host': 'host2' },
  }
  const develop = { watch: [{ action: 'sync', path: './uploads', target: '/tmp/uploads' }] }
  const file = {
    services: {
      app: { ...common, user: '1000', secrets: ['pw'], volumes: ['./certs:/certs:ro', './uploads:/uploads'] },
      web: { ...common, image: 'shop-web', build: '.', develop, volumes: ['./conf:/conf:ro'] },
    },
    secrets: { pw: { file: './pw.txt' } },
  }
  const inside = (service: string, words: string) =>
    cluster.hosts.type('host2', `docker exec shop-${service}-1 sh -c '${words}'`)
  const seenByApp = () => inside('app', 'touch /uploads/new && echo $(cat /run/secrets/pw) /certs/* /uploads/*')
  const production = 'swordfish /certs/key /uploads/a.jpg /uploads/new'

  it('lists the files that it copies', async () => {
    const committed = {
      'compose.yml': file,
      Dockerfile: 'FROM rollcall/redis',
      'conf/a': '1',
      'conf/old': '',
      'uploads/.gitkeep': '',
    }
    for (const [name, content] of Object.entries(committed)) shop.write(name, content)
    await cluster.type(
      'cd shop && git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm one && git clone -q . ../clone/shop',
    )
    for (const name of ['pw.txt', 'certs/key', 'uploads/a.jpg']) shop.write(name, 'swordfish')
    await cluster.type('chmod 600 shop/pw.txt && chown -R 1000 shop/pw.txt shop/uploads')
    assertMentions(await shop.compose('up -d 2>&1'), 'host2: certs, conf, pw.txt, uploads')
    assert.equal(seenByApp(), production)
  })

  it('leaves another service alone when a fresh clone deploys web, and removes what a commit has deleted', async () => {
    await cluster.type(
      'cd clone/shop && git rm -q conf/old && git -c user.name=a -c user.email=a@example.com commit -qm two',
    )
    assertMentions(await clone.compose('up -d --no-deps web 2>&1'), 'conf/old')
    assert.equal(inside('web', 'ls /conf'), 'a')
    cluster.hosts.type('host2', 'docker restart shop-app-1')
    assert.equal(seenByApp(), production)
  })

  it('changes nothing if a secret is missing', async () => {
    const before = shop.containers()
    assertMentions(await clone.refused('up -d'), 'clone/shop/pw.txt')
    assert.deepEqual(shop.containers(), before)
  })

  it('keeps the secret when the clone restarts or runs the service, or fails to build', async () => {
    clone.write('pw.txt', 'marlin')
    await clone.compose('restart app')
    assertMentions(await clone.compose('run --rm -T -v $PWD/out:/out app true 2>&1'), '/shop/files/out on host2')
    clone.write('Dockerfile', 'FROM rollcall/redis\nCOPY missing /')
    await clone.refused('up -d --build')
    assert.equal(seenByApp(), production)
  })

  it('names the secret that another user replaces, and keeps the other files and their owners', async () => {
    await cluster.type(
      'mv clone first-clone && cp -r first-clone clone && chmod 600 clone/shop/pw.txt && chown -R 1001 clone',
    )
    const output = await clone.compose('--project-directory . -f <(cat compose.yml) up -d 2>&1')
    assertMentions(output, 'changed on host2: pw.txt', 'certs', 'uploads/a.jpg')
    assert.doesNotMatch(output, /marlin|swordfish/)
    assert.equal(seenByApp(), production.replace('swordfish', 'marlin'))
  })

  it('copies an edit when an attached up changes no container, and while it watches', async () => {
    for (const command of ['up', 'watch']) {
      clone.write('conf/a', command)
      if (command === 'watch') clone.write('Dockerfile', 'FROM rollcall/redis')
      const running = await cluster.background(`(${clone.command(`${command} web`)})`)
      try {
        await until(`${command} copies the file`, () => inside('web', 'cat /conf/a') === command)
        if (command === 'up') continue
        await until('Compose watches', () => /watch (enabled|configuration)/i.test(running.output()))
        clone.write('conf/a', 'edited')
        await until('the edit arrives', () => inside('web', 'cat /conf/a') === 'edited')
      } finally {
        await running.stop()
      }
    }
  })

  it('removes the secret with its service', async () => {
    await clone.compose('rm -sf app')
    assert.equal(cluster.hosts.type('host2', 'cd /var/lib/rollcall-projects/shop/files && echo *'), 'conf out uploads')
  })

  it('refuses to start without the data after a rename, and finds the data under the old name', async () => {
    const store = new Project(cluster, 'clone/store')
    await clone.compose('down')
    await cluster.type('mv clone/shop clone/store')
    assertMentions(await store.refused('up -d'), '/var/lib/rollcall-projects/shop/files/uploads on host2', 'name: shop')
    store.write('compose.yml', { name: 'shop', ...file })
    await store.compose('up -d app')
    assert.equal(inside('app', 'ls /uploads'), 'a.jpg\nnew')
    await store.compose('down')
  })
}
