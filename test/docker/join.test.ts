/** scripts/join.sh and compose/compose.yml on three engines, under Compose 2. */
import assert from 'node:assert/strict'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { composeTests, withHosts } from './compose-tests.ts'
import { copyHostFiles, Hosts } from './hosts.ts'

const hosts = new Hosts('join', 'newest')

describe('the compose project, one file on every host', () => {
  const folder = withHosts(hosts)
  composeTests(hosts, folder, '2')

  describe('join.sh says plainly what is wrong', () => {
    const home = () => join(folder(), 'mistakes')
    const run = (words: string, before = '') => hosts.try('host1', `${before} ${home()}/scripts/join.sh ${words}`)
    before(() => {
      hosts.removeContainers()
      copyHostFiles(home())
    })
    const table: [string, string, string, RegExp][] = [
      [
        'a name instead of an address',
        'host2',
        '',
        /expected the address of a host to join, or a name that has one, received "host2"/,
      ],
      ['its own address', '10.0.77.22', '', /10\.0\.77\.22 is this host itself/],
      ['an unknown program', '--with database', '', /--with: expected app, client or traefik, received "database"/],
      ['an unknown option', '--join 10.0.77.22', '', /unknown option "--join"/],
      ['an address of another host', '--public-ip 10.0.77.16', '', /10\.0\.77\.16 .* is no address of this host/],
      ['a name that cannot be a node', '--name host_1', '', /"host_1" cannot be a node's name/],
      ['no engine', '', 'DOCKER_HOST=unix:///nowhere.sock', /cannot use the Docker engine at unix:\/\/\/nowhere\.sock/],
      ['no such Compose', '', 'COMPOSE=no-such-compose', /COMPOSE="no-such-compose" does not run/],
    ]
    for (const [title, words, before, message] of table) {
      it(title, () => {
        const { code, output } = run(words, before)
        assert.equal(code, 1, output)
        assert.match(output, message)
        assert.equal(existsSync(join(home(), 'compose', '.env')), false, 'nothing was written')
      })
    }

    it('what .env says stays, its last line without an end, too', () => {
      writeFileSync(join(home(), 'compose', '.env'), 'NODE_NAME=first\nPUBLIC_IP=10.0.77.22\nJOIN_IP=10.0.77.16')
      try {
        run('', 'COMPOSE=true')
        assert.match(
          readFileSync(join(home(), 'compose', '.env'), 'utf8'),
          /^NODE_NAME=first\nPUBLIC_IP=10\.0\.77\.22\nJOIN_IP=10\.0\.77\.16\n/,
        )
      } finally {
        rmSync(join(home(), 'compose', '.env'))
      }
    })

    it('several addresses: it says which it took, and how to choose', () => {
      hosts.type(
        'host1',
        'ip link add second type bridge && ip addr add 192.168.77.1/24 dev second && ip link set second up',
      )
      try {
        const { output } = run('', 'COMPOSE=true')
        assert.match(
          output,
          /public address 10\.0\.77\.22: it is on ens160, where the default route goes\. Also here: 192\.168\.77\.1 on second\. To choose another: --public-ip ADDRESS/,
        )
      } finally {
        hosts.type('host1', 'ip link delete second')
      }
    })
  })
})
