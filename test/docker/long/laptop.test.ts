/** The three commands on a laptop, and the later life of the hosts under a visitor's uploads. The tests build on each other. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { assertMentions } from '../../mentions.ts'
import { ProxiedSite } from '../deploy/proxied-site.ts'
import { floatingAddress } from '../host-loss/entry-cluster.ts'
import { Gallery } from '../host-loss/gallery.ts'
import { names, skipAfterFailure, until } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'

describe('three hosts that a laptop looks after', () => {
  const cluster = new LaptopCluster('laptop')
  const [{ hosts }, site] = [cluster, new Gallery(cluster)]
  const init = `${cluster.pebble.variables} docker-rollcall init --yes --https you@example.com --floating-ip ${floatingAddress} root@host1 root@host2 root@host3`
  const onAll = (words: string) => names.map((host) => hosts.type(host, words))
  async function lostWrites(work: () => Promise<unknown>): Promise<number> {
    await site.untilArmed()
    const { requests, failed, outage, lostWrites } = await site.measure(work)
    console.log(
      `      ${failed.length} of ${requests} uploads failed, and ${lostWrites} were lost. Longest outage: ${outage} s`,
    )
    return lostWrites
  }
  skipAfterFailure()
  before(async () => {
    if (cluster.setUp()) await cluster.pebble.start(floatingAddress)
    await cluster.type('npm install --global ./rollcall-*.tgz')
  })
  after(() => cluster.stop())

  it('become a cluster with init, although they cannot log in to each other', async () => {
    assertMentions(hosts.try('host1', `${cluster.folder}/bin/ssh host2 true`).output, 'Permission denied')
    const output = await cluster.operate(init)
    assertMentions(output, await cluster.type('docker rollcall backup password'))
    assert.equal(cluster.network.registry('host1', 'operator raft list-peers').stdout.match(/ true /g)?.length, 3)
  })

  it('keep their containers in a second init, which shows no secret', async () => {
    const containers = () =>
      onAll('docker ps -q --filter label=com.docker.compose.project; docker ps -q --filter label=rollcall.settings')
    const before = containers()
    assert.doesNotMatch(await cluster.operate(init), /Management token/)
    assert.deepEqual(containers(), before)
  })

  it('serve a deployed site', async () => {
    ProxiedSite.importNginx(cluster)
    hosts.type(
      'host1',
      'tar -cC compose/redis Dockerfile -C "$(scripts/base-image.sh --files)" redis.tar.gz | DOCKER_BUILDKIT=0 docker build -q -t rollcall/redis -',
    )
    site.write('compose.override.yml', { 'x-rollcall': { failover: true } })
    await site.deploy(1)
    assert.ok(cluster.serves())
  })

  it('are not rebooted during a deployment', async () => {
    const lock = (): string =>
      cluster.network.registry('host1', `kv get -detailed rollcall/deploy/locks/${site.name}`).stdout
    const { result } = cluster.start(site.command('up -d --force-recreate'))
    await until('the project is locked', () => /Session +\w/.test(lock()))
    assertMentions(await cluster.refused('docker rollcall host reboot --dry-run --all'), `project ${site.name}`)
    assert.equal((await result).code, 0)
  })

  it('lose no write when all are rebooted', async () => {
    const starts = () => onAll('cut -d " " -f 22 /proc/1/stat')
    const before = starts()
    assert.equal(await lostWrites(() => cluster.operate('docker rollcall host reboot --yes --all')), 0)
    assert.ok(starts().every((start, index) => start !== before[index]))
  })

  it('lose no write in an upgrade', async () => {
    writeFileSync(`${cluster.folder}/lib/node_modules/rollcall/hosts/context/dist/sources`, 'next\n')
    assert.equal(await lostWrites(() => cluster.operate('docker rollcall host upgrade --yes')), 0)
    const containers = 'rollcall-{registry-1,registrator-1,network-1,entry,floating-ip}'
    assert.deepEqual(onAll(`docker inspect -f '{{index .Config.Labels "rollcall.sources"}}' ${containers} | uniq`), [
      'next',
      'next',
      'next',
    ])
  })

  it('survive any host again after the wiped owner of the data is replaced', async () => {
    const { owner, third } = site.roles()
    await lostWrites(async () => {
      cluster.wipe(owner)
      await until(`${owner} has failed`, () => cluster.network.registry(third, 'members').stdout.includes(' failed '))
      const replace = `docker rollcall host replace --yes ${owner} root@${owner}`
      assertMentions(await cluster.refused(replace), 'management token', '--token-file')
      assertMentions(await cluster.operate(`${replace} --token-file - <token`), 'the loss of any host')
    })
    assert.ok(site.ownership().isArmed)
    await cluster.untilProxiesReady()
  })

  it('are not rebooted after a host that does not return', async () => {
    const { third, standby } = site.roles()
    const output = await cluster.operate(`docker rollcall host reboot --yes --timeout 20 ${third} ${standby}`, {
      status: 1,
      boots: false,
    })
    assertMentions(output, 'No further host was rebooted')
    assert.equal(hosts.hosts('status').match(/ running /g)?.length, 2)
  })
})
