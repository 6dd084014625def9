/** On the engine of the system: docker-compose 1.29 serves none from 26 on. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../mentions.ts'
import { ComposeHosts } from '../compose-tests.ts'
import { addresses, Hosts, root, until } from '../hosts.ts'

const hosts = new Hosts('compose-1')

describe('the compose project under Compose 1.29', () => {
  const project = new ComposeHosts(hosts, '1.29')

  it('join.sh makes three members, and run again changes nothing', function () {
    if (hosts.engineRelease() < 26) return project.assertJoinsOnce()
    console.log('      skipped: join.sh refuses Compose 1.29 on Docker 26 and newer')
    return this.skip()
  })

  // Tested under the older Compose, which reads less of .env.
  it('a registrator without the socket asks one that only shows', async () => {
    const lines = [
      ...['NODE_NAME=host1', `PUBLIC_IP=${addresses.host1}`, 'SERVERS=1'],
      `DOCKER_GID=${hosts.type('host1', 'stat -c %g /var/run/docker.sock')}`,
      // As .env.example has it.
      ...readFileSync(join(root, 'compose/.env.example'), 'utf8')
        .split('\n')
        .filter((line) => /^#(?:\w+=.*socket-proxy|DOCKER_SOCKET=\/dev\/null|PROXIED_SOCKET=)/.test(line))
        .map((line) => line.slice(1)),
    ]
    assert.equal(lines.length, 8)
    writeFileSync(project.environmentFile('host1'), `${lines.join('\n')}\n`)
    project.compose('host1', 'up -d')
    hosts.type('host1', 'docker run -d -p 10000:6379 --name redis.0 rollcall/redis')
    await until('Redis is found', () => hosts.dig('host1', 'redis.service.consul').length === 1)
    const registrator = project.compose('host1', 'ps -q registrator').split('\n').at(-1)
    const explained = hosts.type('host1', `docker exec ${registrator} registrator explain redis.0`)
    assertMentions(explained, '6379/tcp', '10.0.77.22:10000', 'host1:redis.0:6379', / -ip\b/)
    const kill = `fetch("http://socket-proxy:2375/containers/redis.0/kill", { method: "POST" }).then((r) => console.log(r.status))`
    assert.equal(hosts.type('host1', `docker exec ${registrator} node -e '${kill}'`), '403')
    assertMentions(project.compose('host1', 'logs --no-color socket-proxy'), 'POST /containers/redis.0/kill')
    assert.equal(hosts.type('host1', `docker exec ${registrator} test -S /var/run/docker.sock || echo none`), 'none')
  })
})
