/** A large upload reaches the mirror over a slow link that keeps failing. */
import assert from 'node:assert/strict'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { assertMentions } from '../../mentions.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { mirrorOn, untilMirrored } from '../failover/mirror.ts'
import { ownershipOf, untilOwnership } from '../failover/worker.ts'
import { skipAfterFailure } from '../hosts.ts'

const photoCount = 500
const photoSize = 4e6
/** At this rate, the photos need more than five of the intervals between two cuts. */
const linkRate = '130mbit'
const cutInterval: Millis = 30_000
/** The owner cancels a round after 4 seconds without a reply to its heartbeats. The fence closes after 9 seconds at the earliest. */
const cutLength: Millis = 6000
/** Ends the test if the transfer makes no progress. */
const cutsMax = 25

describe('2 GB of photos, with the link to the standby cut every 30 seconds', () => {
  const cluster = new DeployCluster('failover-photos')
  const { hosts } = cluster
  const gallery = new Project(cluster, 'gallery')
  const inSwitch = (program: 'ip' | 'tc', words: string): string =>
    hosts.must([program, '-n', `${hosts.set}-switch`, ...words.split(' ')])
  /** All that the standby's cable has carried to the standby since the limit was set, with the headers of all protocols. */
  const travelledBytes = (): number => JSON.parse(inSwitch('tc', '-s -j qdisc show dev host3'))[0].bytes
  const containerState = (): string =>
    hosts.type('host2', "docker inspect --format '{{.State.Status}} {{.State.StartedAt}}' gallery-app-1")
  const statusOutputs: string[] = []
  let stateBefore: string
  let cuts = 0
  skipAfterFailure()
  before(() => cluster.startConnected())
  after(() => cluster.stop())

  async function deploy(): Promise<void> {
    const app = {
      image: 'rollcall/redis',
      user: 'root',
      healthcheck: { disable: true },
      command: 'redis-server --dir /rows --appendonly yes --appendfsync always',
      restart: 'always',
      labels: { 'rollcall.host': 'host2,host3' },
      volumes: ['rows:/rows', 'photos:/photos'],
    }
    const protection = { failover: true, backup: '1h', data: { photos: 'write-once' } }
    gallery.write('compose.yml', { services: { app }, volumes: { rows: {}, photos: {} }, 'x-rollcall': protection })
    await gallery.compose('up -d')
    await untilOwnership(cluster, 'gallery/_data', { owner: 'host2', isArmed: true })
    // The first backup must not have the photos, because its bytes would count too.
    await cluster.type('docker rollcall backup now gallery')
    await untilMirrored(gallery, 'host3')
    hosts.untilVotingAndSaved()
  }

  async function uploadPhotos(): Promise<void> {
    const store = `head -c ${photoSize} /dev/urandom >/photos/$n.jpg; redis-cli sadd photos $n >/dev/null`
    await gallery.compose(`exec -T app sh -ec 'for n in $(seq ${photoCount}); do ${store}; done'`)
  }

  async function cutLink(): Promise<void> {
    inSwitch('ip', 'link set host3 down')
    await pause(cutLength)
    inSwitch('ip', 'link set host3 up')
    cuts++
  }

  it('arrive', async () => {
    await deploy()
    stateBefore = containerState()
    inSwitch('tc', `qdisc add dev host3 root tbf rate ${linkRate} burst 256k latency 200ms`)
    const start = performance.now()
    const untilNextCut = (): Promise<void> => pause(cutInterval - ((performance.now() - start) % cutInterval))
    let uploadedAt = Infinity
    const uploading = uploadPhotos().then(() => {
      uploadedAt = Date.now()
    })
    for (await untilNextCut(); (mirrorOn(gallery, 'host3').moment?.at ?? 0) < uploadedAt; await untilNextCut()) {
      assert.ok(cuts < cutsMax, `the photos have not arrived after ${cuts} cuts and ${travelledBytes()} bytes`)
      await cutLink()
      await pause(cutInterval / 2)
      statusOutputs.push(cluster.network.registry('host1', 'status').output)
    }
    await uploading
    assert.ok(cuts >= 5, `only ${cuts} cuts have interrupted the transfer`)
  })

  it('travel with at most 2.4 GB', () => {
    const bytes = travelledBytes()
    console.log(`      ${bytes} bytes have travelled, with ${cuts} cuts`)
    assert.ok(bytes >= photoCount * photoSize, `the link has counted only ${bytes} bytes`)
    assert.ok(bytes <= 2.4e9, `${bytes} bytes have travelled`)
  })

  it('are in the mirror with their content and their rows', async () => {
    // The standby applies a round after confirming it, and before the next round.
    await untilMirrored(gallery, 'host3')
    const sums = 'find . -type f | LC_ALL=C sort | xargs sha256sum'
    const copies = Object.entries(mirrorOn(gallery, 'host3').copies)
    for (const volume of ['photos', 'rows']) {
      const [, copy] = copies.find(([path]) => path.includes(`/gallery_${volume}/`)) ?? []
      const original = hosts.type('host2', `docker exec -w /${volume} gallery-app-1 sh -c '${sums}'`)
      assert.equal(hosts.type('host3', `cd ${copy?.directory}/tree && ${sums}`), original)
      if (volume === 'photos') assert.equal(original.split('\n').length, photoCount)
    }
  })

  it('were named by status while they were waiting', () =>
    assertMentions(statusOutputs.join('\n'), /host3 \([\d.]+ [MG]B to send, about \d+ (second|minute)s?\)/))

  it('have left the service running on its owner', () => {
    assert.equal(ownershipOf(cluster, 'gallery/_data').owner, 'host2')
    assert.equal(containerState(), stateBefore)
  })
})
