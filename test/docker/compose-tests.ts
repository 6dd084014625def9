/** Tests of scripts/join.sh and compose/compose.yml on three engines, which both Composes have to pass. */
import assert from 'node:assert/strict'
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  addresses,
  assertReport,
  composeProgram,
  copyHostFiles,
  type HostName,
  type Hosts,
  names,
  root,
  until,
} from './hosts.ts'

/** Starts the hosts before the tests of the calling suite. @returns a function that gives a folder for their files */
export function withHosts(hosts: Hosts): () => string {
  let folder = ''
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-join-'))
    hosts.up()
    hosts.images()
  })
  after(() => {
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })
  return () => folder
}

export function composeTests(hosts: Hosts, folder: () => string, version: '1.29' | '2'): void {
  let command = ''
  const home = (host: HostName) => join(folder(), host)
  const environmentFile = (host: HostName) => join(home(host), 'compose', '.env')
  const arguments_: Record<HostName, string> = {
    host1: '--with app',
    host2: '10.0.77.22 --with app',
    host3: '10.0.77.22 --with client',
  }
  const joinScript = (host: HostName, words = arguments_[host]) =>
    hosts.try(host, `COMPOSE='${command}' ${home(host)}/scripts/join.sh ${words}`)
  const compose = (host: HostName, words: string) =>
    hosts.type(host, `cd ${home(host)}/compose && ${command} -f compose.yml ${words} 2>&1`)
  const report = async () => {
    const container = compose('host3', 'ps -q distributed_client').split('\n').at(-1)
    await until('the report of four instances', () => {
      assertReport(hosts.type('host3', `docker logs --tail 40 ${container}`))
      return true
    })
  }
  const threeMembers = async () => {
    for (const host of names) {
      await until(`three members as ${host} sees them`, () =>
        names.every((other) => hosts.members(host)[other] === 'alive'),
      )
    }
  }

  describe(`under Compose ${version}`, () => {
    before(() => {
      command = version === '2' ? 'docker compose' : composeProgram(1)
      const found = hosts.type('host1', `${command} version --short`)
      assert.ok(found.startsWith(`${version}.`), found)
    })
    beforeEach(() => {
      hosts.removeContainers()
      // Every host has its own copy of the repository, as it would.
      for (const host of names) {
        rmSync(home(host), { recursive: true, force: true })
        copyHostFiles(home(host))
      }
    })

    /** Where this Compose cannot serve the engine, that is all that join.sh is expected to say. */
    const isRefused = () => {
      if (version === '2' || hosts.engineRelease() < 26) return false
      const { code, output } = joinScript('host1')
      assert.match(output, /docker-compose 1 cannot replace containers of Docker \d+\. Install "docker compose"/)
      assert.deepEqual([code, existsSync(environmentFile('host1'))], [1, false])
      return true
    }

    it('join.sh makes three members, and run again changes nothing; or it refuses this Compose', async () => {
      if (isRefused()) return
      const state = () =>
        names.map((host) => ({
          containers: hosts.type(host, "docker ps -a --no-trunc --format '{{.ID}} {{.Names}}' | sort"),
          started: hosts.type(host, "docker inspect --format '{{.State.StartedAt}}' $(docker ps -aq) | sort"),
          environment: readFileSync(environmentFile(host), 'utf8'),
        }))
      for (const host of names) {
        const { code, output } = joinScript(host)
        assert.equal(code, 0, output)
        assert.match(output, new RegExp(`public address ${addresses[host]}`))
        assert.match(output, /scripts\/join\.sh 10\.0\.77\.\d+/, 'says what to type on the next host')
      }
      await threeMembers()
      await report()
      const before = state()
      for (const host of names) {
        const { code, output } = joinScript(host)
        assert.equal(code, 0, output)
      }
      // Also without arguments: the settings in .env are kept.
      assert.equal(joinScript('host2', '').code, 0)
      assert.deepEqual(state(), before)
    })

    it('a three-line .env and --profile do the same by hand', async () => {
      const profiles: Record<HostName, string> = { host1: 'app', host2: 'app', host3: 'client' }
      for (const host of names) {
        const lines = [
          `NODE_NAME=${host}`,
          `PUBLIC_IP=${addresses[host]}`,
          `JOIN_IP=${host === 'host1' ? '' : addresses.host1}`,
        ]
        writeFileSync(environmentFile(host), `${lines.join('\n')}\n`)
        compose(host, `--profile ${profiles[host]} up -d`)
      }
      await threeMembers()
      await report()

      // The socket's group has a default. If it differs, the registrator's error message gives the fix, which must work.
      const gid = hosts.type('host1', 'stat -c %g /var/run/docker.sock')
      const registratorSays = (what: RegExp) =>
        until(`registrator says ${what}`, () => what.test(compose('host1', 'logs --no-color registrator')))
      if (gid !== '999') {
        await registratorSays(/EACCES .*DOCKER_GID in \.env/)
        appendFileSync(environmentFile('host1'), `DOCKER_GID=${gid}\n`)
        if (version === '1.29' && hosts.engineRelease() >= 26) compose('host1', 'rm -sf registrator starter')
        compose('host1', '--profile app up -d')
      }
      await registratorSays(/watching engine /)
    })

    // Tested under the older Compose, which reads less of .env.
    if (version === '1.29')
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
        writeFileSync(environmentFile('host1'), `${lines.join('\n')}\n`)
        compose('host1', 'up -d')
        hosts.type('host1', 'docker run -d -p 10000:6379 --name redis.0 rollcall/redis')
        await until('Redis is found', () => hosts.dig('host1', 'redis.service.consul').length === 1)
        const registrator = compose('host1', 'ps -q registrator').split('\n').at(-1)
        const explained = hosts.type('host1', `docker exec ${registrator} registrator explain redis.0`)
        assert.match(explained, /6379\/tcp {2}redis at 10\.0\.77\.22:10000, id host1:redis\.0:6379\n.*the option -ip/)
        const kill = `fetch("http://socket-proxy:2375/containers/redis.0/kill", { method: "POST" }).then((r) => console.log(r.status))`
        assert.equal(hosts.type('host1', `docker exec ${registrator} node -e '${kill}'`), '403')
        assert.match(compose('host1', 'logs --no-color socket-proxy'), /refused POST \/containers\/redis\.0\/kill/)
        assert.equal(
          hosts.type('host1', `docker exec ${registrator} test -S /var/run/docker.sock || echo none`),
          'none',
        )
      })

    it('each registrator sees the containers of its own engine only', async () => {
      if (isRefused()) return
      for (const host of names) assert.equal(joinScript(host, arguments_[host].replace(/--with.*/, '')).code, 0)
      await threeMembers()
      for (const host of names) hosts.type(host, `docker run -d -p 10000:6379 --name redis.${host} rollcall/redis`)
      await until('one Redis per host', () => hosts.dig('host1', 'redis.service.consul').length === 3)
      const found = hosts.get<{ Node: string; ServiceID: string }[]>('host2', '/v1/catalog/service/redis')
      assert.deepEqual(
        found.map(({ Node, ServiceID }) => `${Node} ${ServiceID}`).sort(),
        names.map((host) => `${host} ${host}:redis.${host}:6379`),
      )
    })
  })
}
