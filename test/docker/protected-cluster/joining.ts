/** Forms the cluster, with the demo's application on host1 and host2 and its client on host3. */
import assert from 'node:assert/strict'
import { fullEffort } from '../../effort.ts'
import { assertMentions, mentions } from '../../mentions.ts'
import { names, until } from '../hosts.ts'
import { hosts, lookUp, network, networkStatus, projects, runScript, secrets, untilDemoRuns } from './cluster.ts'
import { generatedProject } from './differential.ts'

export function joiningTests(): void {
  it('makes a protected cluster of three hosts, with one line for the next ones', async () => {
    // A route of a company's VPN: broader than all addresses of the network.
    hosts.type('host2', 'ip route add 10.0.0.0/8 via 10.0.77.1')
    const listed = [...projects.projects, 'store'].join(' ')
    const app = `--with app --projects "${listed} ${generatedProject.name}"`
    const programs = { host1: app, host2: app, host3: '--with client' }
    const output = await network.join(`--projects "${listed}"`, programs)
    assert.match(network.managementToken, /^[0-9a-f-]{36}$/)
    const [, joinSecret = ''] = /join\.sh --secure 10\.0\.77\.22 [^.\s]+\.([^.\s]+)/.exec(output) ?? assert.fail(output)
    secrets.push(network.managementToken, joinSecret)
    const read =
      'cd /data/security/tokens; for each in agent registrator distributed_app distributed_client; do echo $(cat $each); done'
    for (const host of names)
      secrets.push(...hosts.type(host, `docker exec -u 10001 rollcall-registry-1 sh -c '${read}'`).split('\n'))
    assert.equal(new Set(secrets).size, 14)
    assertMentions(output, 'scripts/join.sh --docker-dns')
  })

  it("leaves Docker's settings alone, and the cluster advises --docker-dns", async () => {
    assert.equal(hosts.type('host1', 'cat /etc/docker/daemon.json'), '{"log-level":"warn"}')
    await until('the advice', () => mentions(networkStatus('host2').output, '--docker-dns'))
  })

  it('--docker-dns has the engine ask the registry, and starts again what ran', async () => {
    hosts.type(
      'host1',
      'docker run -d --name plain --no-healthcheck -e SERVICE_IGNORE=1 --network rollcall rollcall/redis',
    )
    const engine = () => hosts.type('host1', 'pidof dockerd')
    const former = engine()
    assertMentions(runScript('host1', 'join.sh --docker-dns'), /host1 +10\.0\.77\.22:8301 +alive/)
    assert.notEqual(engine(), former)
    assert.deepEqual(JSON.parse(hosts.type('host1', 'cat /etc/docker/daemon.json')), {
      'log-level': 'warn',
      dns: ['172.17.0.1', '10.0.77.2'],
    })
    // systemd-resolved, on loopback of the host, asks that one.
    await until('names outside', () => hosts.dig('host1', 'server.example').join() === '10.0.77.2')
    assert.deepEqual(lookUp('host1', 'plain', 'server.example'), ['10.0.77.2'])
    hosts.untilVotingAndSaved()
  })

  it('the demo runs', untilDemoRuns)

  fullEffort.it('run again it changes nothing, and prints no token', () => {
    const containers = () =>
      hosts.type('host1', "docker inspect --format '{{.Id}} {{.State.StartedAt}}' $(docker ps -aq)")
    const before = containers()
    const output = runScript('host1', 'join.sh --secure --docker-dns')
    for (const secret of secrets) assert.ok(!output.includes(secret))
    assert.equal(containers(), before)
  })
}
