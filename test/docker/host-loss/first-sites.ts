/**
 * Three unchanged projects become sites through the lines that `up` prints. Their ports, and the ports that their images expose, are those
 * of WordPress, Gitea and a Django site behind nginx. Their programs are stand-ins, because no image can be pulled.
 */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { Project } from '../deploy/project.ts'
import { program } from '../deploy/proxied-site.ts'
import { addresses, until } from '../hosts.ts'
import { behindSwitch } from '../traefik.ts'
import { type EntryCluster, floatingAddress, nginxConfiguration } from './entry-cluster.ts'

const pageAt = (port: number, text: string): string =>
  `http.createServer((_, response) => response.end('${text}')).listen(${port});`
const bannerAt = (port: number, text: string): string =>
  `net.createServer((socket) => socket.on('error', () => {}).end('${text}')).listen(${port});`

export function firstSiteTests(cluster: EntryCluster): void {
  const { hosts } = cluster
  const wordpress = new Project(cluster, 'wordpress')
  const gitea = new Project(cluster, 'gitea')
  const django = new Project(cluster, 'django')
  const siteOf = ({ name }: Project): string => `${name}.example.com`

  /** A service whose image exposes these ports. */
  function serviceOf(project: Project, image: string, ports: string, source: string) {
    const service = program(source)
    project.write(`${image}/Dockerfile`, `FROM ${service.image}\nUSER root\nEXPOSE ${ports}\n`)
    return { ...service, build: image, image, restart: 'unless-stopped' }
  }

  /** Does what the output asks for, and nothing else. @returns the file that the output names */
  function paste(project: Project, output: string): string {
    const [, file = '', example = '', lines = ''] =
      /^Save these lines as (\S+), replace (\S+) with .*\n\n(services:\n(?: .*\n?)+)/m.exec(output) ??
      assert.fail(output)
    project.write(file, lines.replace(example, siteOf(project)))
    return file
  }

  async function untilServed(project: Project, page: string): Promise<void> {
    const curl = ['curl', '-fsS', '--noproxy', '*', '--max-time', '5', '--cacert', cluster.pebble.rootFile]
    const request = ['--connect-to', `::${floatingAddress}:`, `https://${siteOf(project)}/`]
    await until(`${siteOf(project)} is served with a valid certificate`, () => {
      assert.equal(behindSwitch(hosts, ...curl, ...request).output.trim(), page)
      return true
    })
  }

  it('works for a project like WordPress, whose port 80 is refused at first', async () => {
    const services = {
      db: serviceOf(wordpress, 'mariadb', '3306', bannerAt(3306, 'rows')),
      wordpress: {
        ...serviceOf(wordpress, 'wordpress', '80', pageAt(80, 'posts')),
        ports: ['80:80'],
        volumes: ['html:/var/www/html'],
      },
    }
    wordpress.write('compose.yaml', { services, volumes: { html: {} } })
    const refusal = await wordpress.refused('up -d 2>&1')
    assertMentions(refusal, 'Traefik uses port 80', 'ports: !reset []')
    assert.equal(paste(wordpress, refusal), 'compose.override.yaml')
    assert.doesNotMatch(await wordpress.compose('up -d 2>&1'), /has no site/)
    await untilServed(wordpress, 'posts')
  })

  it('works for a project like Gitea, which keeps its port for SSH', async () => {
    const server = {
      ...serviceOf(gitea, 'gitea', '22 3000', bannerAt(22, 'SSH-2.0') + pageAt(3000, 'repositories')),
      ports: ['3000:3000', '2222:22'],
      volumes: ['data:/data'],
    }
    gitea.write('docker-compose.yml', { services: { server }, volumes: { data: {} } })
    assert.equal(paste(gitea, await gitea.compose('up -d 2>&1')), 'docker-compose.override.yml')
    await gitea.compose('up -d')
    await untilServed(gitea, 'repositories')
    assert.deepEqual(gitea.layout(), { server: 'host1' })
    assert.equal(
      behindSwitch(hosts, 'timeout', '5', 'bash', '-c', `cat </dev/tcp/${addresses.host1}/2222`).stdout,
      'SSH-2.0',
    )
    assert.doesNotMatch(hosts.type('host1', 'docker port gitea-server-1'), /3000/)
  })

  it('works for a project like a Django site behind nginx, in a file that -f names', async () => {
    const services = {
      db: serviceOf(django, 'postgres', '5432', bannerAt(5432, 'rows')),
      web: { ...serviceOf(django, 'django', '8000', pageAt(8000, 'polls')), depends_on: ['db'] },
      nginx: {
        image: 'nginx',
        command: ['nginx', '-c', '/nginx.conf'],
        stop_signal: 'SIGQUIT',
        restart: 'unless-stopped',
        ports: ['1337:80'],
        volumes: ['./nginx.conf:/nginx.conf:ro'],
        depends_on: ['web'],
      },
    }
    django.write('nginx.conf', nginxConfiguration)
    django.write('production.yml', { services })
    const output = await django.compose('-f production.yml up -d 2>&1')
    assertMentions(output, 'one more -f option')
    await django.compose(`-f production.yml -f ${paste(django, output)} up -d`)
    await untilServed(django, 'polls')
  })

  it('leaves the cluster without a problem after down', async () => {
    await wordpress.compose('down --volumes')
    await gitea.compose('down --volumes')
    await django.compose('-f production.yml down')
    await cluster.untilServing()
  })
}
