/** scripts/join.sh and compose/compose.yml on three engines, under Compose 2. */
import { appendFileSync, writeFileSync } from 'node:fs'
import { mentions } from '../../mentions.ts'
import { ComposeHosts } from '../compose-tests.ts'
import { addresses, Hosts, names, until } from '../hosts.ts'

const hosts = new Hosts('join', 'newest')

describe('the compose project under Compose 2', () => {
  const project = new ComposeHosts(hosts, '2')

  it('join.sh makes three members, and run again changes nothing', () => project.assertJoinsOnce())

  it('a three-line .env and --profile do the same by hand', async () => {
    for (const host of names) {
      const lines = [
        `NODE_NAME=${host}`,
        `PUBLIC_IP=${addresses[host]}`,
        `JOIN_IP=${host === 'host1' ? '' : addresses.host1}`,
      ]
      writeFileSync(project.environmentFile(host), `${lines.join('\n')}\n`)
      project.compose(host, `--profile ${host === 'host3' ? 'client' : 'app'} up -d`)
    }
    await project.untilDemoRuns()

    // The socket's group has a default. If it differs, the registrator's error message gives the fix, which must work.
    const gid = hosts.type('host1', 'stat -c %g /var/run/docker.sock')
    const untilLogged = (...facts: [string, ...string[]]) =>
      until(`the registrator logs ${facts.join(' and ')}`, () =>
        mentions(project.compose('host1', 'logs --no-color registrator'), ...facts),
      )
    if (gid !== '999') {
      await untilLogged('EACCES', 'DOCKER_GID')
      appendFileSync(project.environmentFile('host1'), `DOCKER_GID=${gid}\n`)
      project.compose('host1', '--profile app up -d')
    }
    await untilLogged(hosts.type('host1', "docker info --format '{{.ID}}'"))
  })
})
