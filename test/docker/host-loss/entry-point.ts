/** Certificates, status, and the settings of the entry hosts. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { addresses, type HostName, names, until } from '../hosts.ts'
import { type EntryCluster, floatingAddress, siteName } from './entry-cluster.ts'

const statusMatches = (cluster: EntryCluster, pattern: RegExp): Promise<string> =>
  until(`status matches ${pattern}`, () => {
    const output = cluster.network.registry('host1', 'status').output.replace(/\s+/g, ' ')
    assert.match(output, pattern)
    return output
  })

export function certificateTests(cluster: EntryCluster): void {
  const { hosts } = cluster

  it('are issued to every proxy', () => {
    assert.equal(new Set(names.map((host) => cluster.certificateOn(host))).size, 3)
  })

  it('are renewed by two proxies while the third is off', async () => {
    hosts.hosts('kill', 'host3')
    for (const host of ['host1', 'host2'] as const) {
      const before = cluster.certificateOn(host)
      await cluster.moveAddressTo(host === 'host1' ? 'host2' : 'host1', ['host1', 'host2'])
      hosts.type(host, 'docker restart rollcall-traefik')
      await until(
        `${host} has a new certificate`,
        () => cluster.certificateOn(host) !== before && cluster.serves(addresses[host]),
      )
    }
  })

  it('keep being served without a quorum, also by a proxy that starts then', async () => {
    const visits = await cluster.withVisitors(async (untilServed) => {
      hosts.type('host2', 'docker pause $(docker ps -qf label=com.docker.compose.service=registry)')
      await until('the quorum is lost', () => hosts.leader('host1') === undefined)
      await untilServed()
    })
    assert.deepEqual(
      visits.filter(({ failure }) => failure !== ''),
      [],
    )
    hosts.type('host1', 'docker restart rollcall-traefik')
    await until('host1 serves the site', () => cluster.serves(addresses.host1) && cluster.serves())
    hosts.type('host2', 'docker unpause $(docker ps -qf label=com.docker.compose.service=registry)')
    cluster.boot('host3')
    await cluster.untilRecovered()
    await cluster.untilServing()
  })
}

export function statusTests(cluster: EntryCluster): void {
  it('begins with the site that is down, and then names the cause', async () => {
    await cluster.blog.compose('kill web')
    const output = await statusMatches(cluster, /^blog\.example\.com is down.*responds with status 502/s)
    assertMentions(output, 'blog-web')
    await cluster.blog.compose('start web')
    await cluster.untilServing()
  })

  it('says that the site is up, and survives the loss of any host', () =>
    statusMatches(cluster, /The site is up .* 3 proxies Host loss Survives the loss of any one host/))

  it('includes the entry point in what-if', () => {
    assertMentions(cluster.network.registry('host1', 'what-if host1').output, 'Traefik on host2 and host3')
    assertMentions(cluster.network.registry('host1', 'what-if host1 host2 host3').output, siteName)
  })
}

export function settingTests(cluster: EntryCluster): void {
  const { hosts, network } = cluster
  const join = (words: string) => `${network.script('host1', 'join.sh')} ${words}`

  it('survive a killed keepalived with one holder', async () => {
    const [holder] = cluster.holders() as [HostName]
    const pids = () =>
      hosts.type(holder, "docker top rollcall-floating-ip -o pid,comm | awk '/keepalived/ { print $1 }'")
    const killed = pids()
    hosts.type(holder, `kill -KILL ${killed.replace('\n', ' ')}`)
    await until('keepalived runs again', () => ![killed, ''].includes(pids()))
    await until('one host serves the address', () => cluster.holders().length === 1 && cluster.serves())
  })

  it('refuse an address that is occupied or outside the network', async () => {
    assertMentions(await cluster.refused(join('--floating-ip 10.0.77.1')), '10.0.77.1', 'in use')
    assertMentions(await cluster.refused(join('--floating-ip 10.0.78.50')), '10.0.78.50', '10.0.77.0/24')
    assertMentions(
      hosts.type('host1', `cat ${network.script('host1', '../compose/.env')}`),
      `FLOATING_IP=${floatingAddress}`,
    )
  })

  it('report a hook that hangs', async () => {
    cluster.blog.write('hook', '#!/bin/sh\nsleep 1000\n')
    assertMentions(await cluster.refused(join('--entry-hook blog/hook')), 'entry hook', '30 seconds')
    await statusMatches(cluster, /entry hook fails on host1/)
  })

  it('run the hook on one host, and on another host after a failure', async () => {
    cluster.blog.write('hook', '#!/bin/sh\necho "moved to $ROLLCALL_HOST at $ROLLCALL_ADDRESS"\n')
    await cluster.type(join('--entry-hook blog/hook root@host2 root@host3'))
    const hasRun = (host: HostName) =>
      hosts.type(host, 'docker logs rollcall-entry').includes(`moved to ${host} at ${addresses[host]}`)
    assert.deepEqual([names.filter(hasRun), cluster.holders()], [['host1'], []])
    hosts.hosts('cut', 'host1')
    await until('host2 runs the hook', () => hasRun('host2'))
    hosts.hosts('heal', 'host1')
    await cluster.untilRecovered()
    assert.equal(hasRun('host3'), false)
    cluster.blog.write('hook', '#!/bin/sh\necho "wrong token" >&2; exit 3\n')
    assertMentions(
      await cluster.refused(join('--entry-hook blog/hook root@host2 root@host3')),
      'wrong token',
      'status 3',
    )
    assertMentions(hosts.type('host2', 'cat /opt/rollcall/compose/entry-hook'), 'moved to')
    await cluster.type(join(`--floating-ip ${floatingAddress} root@host2 root@host3`))
    await cluster.untilServing()
  })
}
