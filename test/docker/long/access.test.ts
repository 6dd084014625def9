/** Who can reach a cluster that `init` has made, and who stays out after a rotation and a removal. The tests build on each other. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { secretsOnHost } from '../cluster-secrets.ts'
import { ProxiedSite } from '../deploy/proxied-site.ts'
import { untilMirrored } from '../failover/mirror.ts'
import { Gallery } from '../host-loss/gallery.ts'
import { addresses, type HostName, names, skipAfterFailure, until } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'

/** Exists only in the laptop's namespace. */
const publicAddress = '203.0.113.9'
const agent = 'rollcall-registry-1'

describe('the access to a cluster with a site', () => {
  const cluster = new LaptopCluster('access')
  const { hosts, network } = cluster
  const site = new Gallery(cluster)
  const onAllHosts = (words: string) => names.map((host) => hosts.type(host, words))
  const statusOf = (host: HostName, path: string, token: string) =>
    hosts.type(
      host,
      `curl -s --noproxy '*' -o /dev/null -w '%{http_code}' -H 'X-Consul-Token: ${token}' http://127.0.0.1:8500${path}`,
    )
  const fromInternet = (url: string) =>
    cluster.type(`curl -sk --noproxy '*' --interface ${publicAddress} -o /dev/null -w '%{http_code}' ${url}`)
  const untilHealthy = () =>
    until('the status has no problem', async () => {
      assertMentions(await cluster.type('docker rollcall status'), 'Recovers from the loss of any host')
      return true
    })
  let formerTokens: string[] = []

  skipAfterFailure()
  before(() => cluster.setUpWithAcme())
  after(() => cluster.stop())

  it('begins with init, and a site with failover', async () => {
    await cluster.install()
    await cluster.operate(cluster.httpsInit)
    ProxiedSite.importNginx(cluster)
    cluster.buildRedis()
    site.write('compose.override.yml', { 'x-rollcall': { failover: true } })
    await site.deploy(1)
    await untilHealthy()
  })

  it('is refused to a public source, until the user allows that source', async () => {
    hosts.must(['ip', '-n', cluster.laptopNamespace, 'address', 'replace', `${publicAddress}/32`, 'dev', 'cable'])
    onAllHosts(`ip route replace ${publicAddress} via ${cluster.layout.laptopAddress}`)
    for (const base of [`http://${addresses.host1}:8500`, `https://${addresses.host2}:8501`])
      for (const path of ['/v1/status/leader', '/ui/'])
        assert.equal(await fromInternet(base + path), '403', base + path)
    await cluster.operate(`${cluster.httpsInit} --allow-from ${publicAddress}`)
    for (const host of names)
      assert.equal(await fromInternet(`https://${addresses[host]}:8501/v1/status/leader`), '200')
  })

  it('is given to a colleague for reading, and revoked', async () => {
    const output = await cluster.type('docker rollcall access add --read-only colleague')
    const token = /[\da-f]{8}-[\da-f-]{27}/.exec(output)?.[0] ?? assert.fail(output)
    assertMentions(await cluster.type('docker rollcall access ls'), /^colleague +read-only/m, 'laptop')
    assert.equal(statusOf('host2', '/v1/rollcall/status', token), '200')
    assert.equal(statusOf('host2', '/v1/kv/rollcall/deploy/projects/gallery', token), '403')
    await cluster.type('docker rollcall access revoke colleague')
    await until('the token has ended', () => statusOf('host2', '/v1/rollcall/status', token) === '403')
  })

  it('gets new secrets without a failed request, a restart or a takeover', async () => {
    await site.untilArmed()
    hosts.type('host3', `docker cp -a ${agent}:/data /var/local/former-disk`)
    const hostTokens = onAllHosts(`docker exec ${agent} sh -c 'cat /data/security/tokens/*'`)
    const laptopToken = await cluster.type('jq -r .token .docker/rollcall/settings.json')
    const proxyTokens = onAllHosts(`docker exec ${agent} cat /data/security/tokens/proxy`)
    formerTokens = [network.managementToken, laptopToken.trim(), ...hostTokens.flatMap((each) => each.split('\n'))]
    formerTokens = formerTokens.filter((token) => !proxyTokens.includes(token))
    for (const token of formerTokens) assert.equal(statusOf('host1', '/v1/acl/token/self', token), '200')
    const starts = () =>
      onAllHosts(
        `docker inspect -f '{{.Name}} {{.State.StartedAt}}' $(docker ps -q) | grep 'gallery-\\|traefik\\|registry' | grep -v standby | sort`,
      )
    const before = starts()

    const { failed, lostWrites } = await site.measure(async () => {
      const output = await cluster.operate('docker rollcall access rotate --yes --token-file token')
      assertMentions(output, 'backup password', "CA's certificate")
    })
    assert.deepEqual(failed, [])
    assert.equal(lostWrites, 0)
    assert.deepEqual(starts(), before)
    assert.deepEqual(site.ownership().takeovers, [])
    for (const token of formerTokens) assert.equal(statusOf('host1', '/v1/acl/token/self', token), '403')
  })

  it('keeps working with the new secrets', async () => {
    await site.untilArmed()
    await untilMirrored(site, site.roles().standby)
    await cluster.type('docker rollcall backup now gallery')
    site.write('.env', 'VERSION=2\n')
    const { failed } = await site.measure(() => site.compose('up -d'))
    assert.deepEqual(failed, [])
    assert.equal(cluster.visit('/').stdout, '2')
    await untilHealthy()
  })

  it('gets a new backup password, and still restores an earlier backup', async () => {
    const former = await cluster.type('docker rollcall backup password')
    const earlier = await cluster.type('docker rollcall backup now gallery')
    const time = /\d{4}-\S+Z/.exec(earlier)?.[0] ?? assert.fail(earlier)
    const { rows } = site.inventory()
    await cluster.operate('docker rollcall backup password --replace --yes')
    assert.notEqual(await cluster.type('docker rollcall backup password'), former)
    await cluster.operate(`docker rollcall restore --yes --at ${time} gallery`)
    assert.deepEqual((await until('the site responds', () => site.inventory())).rows.toSorted(), rows.toSorted())
  })

  it('keeps its images in an upgrade without a registry', async () => {
    await site.untilArmed()
    const { failed } = await site.measure(() => cluster.operate('docker rollcall host upgrade --yes'))
    assert.deepEqual(failed, [])
    assert.deepEqual(site.ownership().takeovers, [])
  })

  it('leaves no secret on a removed host', async () => {
    const search = secretsOnHost(hosts, 'host3', { members: names, managementToken: network.managementToken })
    await cluster.operate('docker rollcall host remove --yes host3')
    assert.deepEqual(search(), [])
  })

  it("does not admit a copy of that host's disk from before the rotation", async () => {
    const secret = 'written-after-the-removal'
    assert.equal(network.registry('host1', `kv put later ${secret}`).code, 0)
    const flags = `-server -node=host3 -advertise=${addresses.host3} -data-dir=/data -retry-join=${addresses.host1}`
    const ports = [8300, 8301, '8301/udp'].map(
      (port) => `-p ${addresses.host3}:${Number.parseInt(`${port}`, 10)}:${port}`,
    )
    hosts.type('host3', 'chown -R 10001 /var/local/former-disk')
    const id = hosts.type(
      'host3',
      `docker run -d ${ports.join(' ')} -v /var/local/former-disk:/data --entrypoint registry rollcall/registry agent ${flags}`,
    )
    await hosts.untilLogged('host3', id, /Join failed/)
    assert.doesNotMatch(network.registry('host1', 'members').stdout, /host3.* alive/)
    assert.doesNotMatch(network.registry('host1', 'operator raft list-peers').stdout, /host3/)
    assert.equal(hosts.try('host3', `grep -r ${secret} /var/local/former-disk`).code, 1)
  })
})
