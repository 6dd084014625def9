/**
 * The line that scripts/join.sh prints, given on hosts that have Docker and neither npm, Node, git nor this repository: they become
 * members, and with newer images they are upgraded. Then the same over ssh.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../mentions.ts'
import { assertReport, copyHostFiles, type HostName, Hosts, names, skipAfterFailure, until } from '../hosts.ts'
import { startSshServers } from '../ssh-servers.ts'

const hosts = new Hosts('line', 'newest')

/** The lines in which join.sh reports what a container found for the name of host1. Only a member prints them. */
const proofOfNames = (output: string) => output.split('\n').filter((line) => line.includes('host1.node.consul'))

describe('the line that join.sh prints', () => {
  skipAfterFailure()
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-line-'))
  let line = ''
  let management = ''
  const onFirst = (words: string) => {
    const { code, output } = hosts.try('host1', `JOIN_FILES_PORT= ${folder}/scripts/join.sh ${words}`)
    assert.equal(code, 0, output)
    line = /^ {2}(sh -c '.* http.*)$/m.exec(output)?.[1] ?? assert.fail(output)
    return output
  }
  /** host2 has curl and no wget, host3 the reverse. */
  const paste = (host: HostName, pasted: string) => hosts.try(host, `PATH=${folder}/bin-${host}; ${pasted}`)
  const joins = (host: HostName, words = '') => {
    const { code, output } = paste(host, `${line} ${words}`)
    assert.equal(code, 0, output)
    return output
  }
  const container = (host: HostName, service: string) =>
    hosts.type(host, `docker ps -q --no-trunc --filter label=com.docker.compose.service=${service}`)
  const voters = () => {
    const list = `docker exec -e CONSUL_HTTP_TOKEN=${management} ${container('host1', 'registry')} registry operator raft list-peers`
    return hosts
      .type('host1', list)
      .match(/^host\d(?=.* true )/gm)
      ?.sort()
  }
  const removeFolders = () => {
    for (const host of ['host2', 'host3'] as const) hosts.type(host, 'rm -rf /opt/rollcall')
  }

  before(() => {
    // The same image has another id there.
    hosts.configure('host2', { features: { 'containerd-snapshotter': true } })
    hosts.up()
    hosts.images(['host1'])
    copyHostFiles(folder)
    for (const [host, absent] of [
      ['host2', 'wget'],
      ['host3', 'curl'],
    ] as const) {
      const bin = `${folder}/bin-${host}`
      hosts.type(
        host,
        `mkdir ${bin}; ln -sf /usr/sbin/* /usr/bin/* ${bin}; ln -sf $(command -v docker) ${bin}; rm -f ${bin}/{node,npm,npx,git,${absent}}`,
      )
      // The hosts share this machine's files.
      hosts.type(host, 'mount -t tmpfs none /opt')
    }
  })
  after(() => {
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  it('starts nothing when the hash is another one, or a file', () => {
    assertMentions(onFirst('--insecure --with app --servers 2'), 'host1 has no vote', 'list-peers')
    const nothing = () => assert.equal(hosts.type('host2', 'docker ps -aq; docker images -q; find /opt -type f'), '')
    const other = line.replace(/([0-9a-f])$/, (digit) => (digit === '0' ? '1' : '0'))
    const refused = paste('host2', other)
    assert.equal(refused.code, 1)
    assertMentions(refused.output, 8510, '10.0.77.22', 'scripts/join.sh --hand-out')
    nothing()

    const inFiles = (words: string) =>
      hosts.type(
        'host1',
        `docker run --rm -u 0 --volumes-from rollcall-join-files --entrypoint sh rollcall/registry -c '${words}'`,
      )
    inFiles('echo >>/files/images.tar.gz')
    const changed = paste('host2', line)
    assert.equal(changed.code, 1)
    // A failed download would name the URL.
    assert.doesNotMatch(changed.output, /http:/)
    assertMentions(changed.output, 'images.tar.gz', '10.0.77.22', 'scripts/join.sh --hand-out')
    nothing()
    inFiles('truncate -s -1 /files/images.tar.gz')
  })

  it('makes members of hosts with Docker alone, and the demo runs', async () => {
    joins('host2', '--with app')
    assert.deepEqual(voters(), ['host1', 'host2'])
    const output = joins('host3', '--with client')
    assert.deepEqual(voters(), names)
    assertMentions(proofOfNames(output), 'host3', '10.0.77.22')
    await until('the report of four instances', () => {
      assertReport(hosts.type('host3', `docker logs --tail 40 ${container('host3', 'distributed_client')}`))
      return true
    })
  })

  it('given again it changes nothing, and with newer images it upgrades the host', () => {
    const state = () => hosts.type('host2', 'docker ps -aq --no-trunc; find /opt -type f -exec sha256sum {} +')
    const before = state()
    const downloads = () => hosts.type('host1', 'docker logs rollcall-join-files').match(/images\.tar\.gz/g)?.length
    const downloaded = downloads() ?? assert.fail('expected the earlier downloads in the log')
    joins('host2')
    assert.deepEqual([state(), downloads()], [before, downloaded])

    hosts.type('host2', 'echo "# mine" >>/opt/rollcall/compose/.env; touch /opt/rollcall/compose/mine.yml')
    hosts.type(
      'host1',
      `printf 'FROM rollcall/registry\\nLABEL release=next\\n' | docker build -q -t rollcall/registry -`,
    )
    onFirst('--hand-out')
    hosts.untilVotingAndSaved()
    assertMentions(proofOfNames(joins('host2')), 'host2', '10.0.77.22')
    const label = `docker inspect --format '{{.Config.Labels.release}}' ${container('host2', 'registry')}`
    assert.equal(hosts.type('host2', label), 'next')
    assert.match(hosts.type('host2', 'cat /opt/rollcall/compose/{.env,mine.yml}'), /# mine$/)
  })

  it('carries the join token of a protected cluster', () => {
    hosts.removeContainers()
    removeFolders()
    rmSync(`${folder}/compose/.env`)
    const output = onFirst('--servers 2')
    management = /^Management token.*: (\S+)$/m.exec(output)?.[1] ?? assert.fail()
    assert.match(line, / --secure \S+$/)
    assertMentions(proofOfNames(joins('host2')), 'host2', '10.0.77.22')

    const advised = (command: RegExp) => command.exec(output)?.[0] ?? assert.fail(output)
    const listPeers = advised(/^ .* members -token-file.*/m).replace('members', 'operator raft list-peers')
    assert.match(hosts.type('host1', listPeers), /^host2 .* true /m)
    // Status 2 reports a problem of the cluster, and status 1 a missing token.
    const status = hosts.try('host1', `{ ${advised(/^ .* CONSUL_HTTP_TOKEN .*/m)}; } <<<${management}`)
    assert.ok(status.code === 0 || status.code === 2, status.output)
    assertMentions(output, 'docker rollcall ui')
    assert.doesNotMatch(output, /http:\S+\/ui\//)
  })

  describe('and the same over ssh', () => {
    let bin = ''
    const overSsh = (words: string, token = management) =>
      hosts.try('host1', `PATH=${bin}:$PATH CONSUL_HTTP_TOKEN=${token} ${folder}/scripts/join.sh ${words}`)
    const fails = (words: string, token?: string) => {
      const { code, output } = overSsh(words, token)
      assert.equal(code, 1, output)
      assert.equal(hosts.type('host3', 'docker ps -aq; find /opt -type f'), '')
      return output
    }

    before(() => {
      bin = startSshServers(hosts, `${folder}/ssh`, (host) => `${folder}/bin-${host}`)
    })

    it('names all hosts that are not ready, and changes none', () => {
      const formerImage = hosts.type('host3', 'docker images -q rollcall/registry')
      const output = fails('root@host3 ssh://host2:23 root@10.0.77.17')
      assert.match(output, /\n {2}ssh:\/\/host2:23: .*Connection refused/)
      assertMentions(/\n {2}root@10\.0\.77\.17: (.*)/.exec(output)?.[1], '10.0.77.17', 'root@host3')
      const lastLine = (token: string) => fails('root@host3', token).split('\n').at(-1)
      const [missing, refused] = [lastLine(''), lastLine('00000000-0000-4000-8000-000000000001')]
      assertMentions(missing, 'CONSUL_HTTP_TOKEN')
      assertMentions(refused, /token/i)
      assert.notEqual(refused, missing)
      // The token is checked before anything is copied.
      assert.equal(hosts.type('host3', 'docker images -q rollcall/registry'), formerImage)
    })

    it('lists all closed ports at once', () => {
      const firewalls = (verb: string) => {
        hosts.type('host3', `iptables ${verb} DOCKER-USER -p udp --dport 8301 -s 10.0.77.16 -j DROP`)
        hosts.type('host1', `iptables ${verb} DOCKER-USER -p tcp -m multiport --dports 8300,8501 -s 10.0.77.17 -j DROP`)
      }
      firewalls('-I')
      const closed = fails('root@host2 root@host3').match(/^.*\d+\/(tcp|udp).*/gm)
      assert.deepEqual(
        closed?.map((line) => line.match(/host\d|10\.0\.77\.\d+|\d+\/(tcp|udp)/g)?.join(' ')),
        ['host2 10.0.77.16 host3 10.0.77.17 8301/udp', 'host3 10.0.77.17 host1 10.0.77.22 8300/tcp 8501/tcp'],
      )
      firewalls('-D')
    })

    it('makes a member with one login, gives Traefik a token that only reads, and run again changes nothing', () => {
      // In place of Traefik, which Debian lacks: it sends each request to the agent, with its token. quickstart.ts has the real one.
      writeFileSync(
        `${folder}/proxy.cjs`,
        `const agent = process.argv.join(' ').match(/endpoint.address=(\\S+)/)[1]
        const headers = { 'X-Consul-Token': require('fs').readFileSync(process.env.CONSUL_HTTP_TOKEN_FILE, 'utf8').trim() }
        require('http').createServer(async ({ method, url }, reply) =>
          reply.end(await (await fetch('http://' + agent + url, { method, headers })).text())).listen(80)`,
      )
      hosts.type(
        'host1',
        `cd ${folder}; printf 'FROM rollcall/registrator\\nUSER 0\\nCOPY proxy.cjs /\\nENTRYPOINT ["node", "/proxy.cjs"]\\n' >Dockerfile
         tar -c Dockerfile proxy.cjs | docker build -q -t traefik:v3 -`,
      )
      const logins = () => readFileSync(`${folder}/ssh/host3.log`, 'utf8').split('Accepted publickey').length
      const former = logins()
      const { code, output } = overSsh('--with traefik root@host2 root@host3')
      assert.equal(code, 0, output)
      assert.equal(logins(), former + 1)
      assert.deepEqual(voters(), names)
      assertMentions(
        proofOfNames(output).filter((line) => line.includes('host3')),
        '10.0.77.22',
      )
      const through = (words: string) => hosts.type('host3', `curl -sS --noproxy '*' ${words}`)
      assert.match(through('10.0.77.22/v1/catalog/nodes'), /"Node": ?"host3"/)
      assert.match(through('-X PUT 10.0.77.22/v1/kv/color'), /Permission denied/)

      const state = () =>
        names.map((host) => hosts.type(host, 'docker ps -q --no-trunc; ls -lRi /opt/rollcall/* 2>&1 || true'))
      const before = state()
      const again = overSsh('root@host2 root@host3', '')
      assert.equal(again.code, 0, again.output)
      assert.deepEqual(state(), before)
    })

    it('leave.sh removes hosts, asks on a terminal, and undoes --docker-dns', () => {
      const daemonFile = '/etc/docker/daemon.json'
      const leave = `PATH=${bin}:$PATH ${folder}/scripts/leave.sh`
      // The stand-in for systemctl finds its host by its own path, so a link would not work.
      hosts.type('host3', `rm -f ${folder}/bin-host3/systemctl`)
      const systemctl = `#!/bin/sh\nexec ${hosts.type('host3', 'command -v systemctl')} "$@"`
      writeFileSync(`${folder}/bin-host3/systemctl`, systemctl, { mode: 0o755 })
      hosts.type('host3', `chmod 600 ${daemonFile}; /opt/rollcall/scripts/join.sh --docker-dns`)
      hosts.type('host3', `sed -i '1a "log-level": "warn",' ${daemonFile}`)
      hosts.type('host3', 'docker run -d --name mine --entrypoint sleep rollcall/registry 1000')
      hosts.untilVotingAndSaved()
      const declined = hosts.try('host1', `echo n | script -qec '${leave} root@host3' /dev/null`)
      assertMentions(declined.output, 'y/N', 'cancelled')
      assert.deepEqual([declined.code, voters()], [1, names])

      hosts.type('host1', `${leave} --purge --restore-docker-dns root@host3 ssh://host2`)
      assert.deepEqual(voters(), ['host1'])
      assert.equal(hosts.type('host2', 'docker ps -aq; docker volume ls -q --filter name=rollcall'), '')
      assert.equal(hosts.type('host3', `docker ps --format '{{.Names}}'; stat -c %a ${daemonFile}*`), 'mine\n600')
      assert.deepEqual(JSON.parse(hosts.type('host3', `cat ${daemonFile}`)), { 'log-level': 'warn' })
    })

    it('leave.sh removes Traefik', () => {
      hosts.untilVotingAndSaved()
      hosts.type('host1', `${folder}/scripts/leave.sh --yes`)
      assert.equal(hosts.type('host1', 'docker ps -aq'), '')
    })
  })
})
