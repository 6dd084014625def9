/** The rules of the fence, with the real nftables in a network namespace. The container db is fenced, and web is its neighbour. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { checkCommands, fenceCommands, kernelFences } from 'rollcall-recovery/failover/fence'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { NftHost } from './nft-host.ts'

const hour = 3_600_000
const db = { mac: '02:00:00:00:00:02', ipv4: '0a090002', id: '2' }
const web = { mac: '02:00:00:00:00:03', ipv4: '0a090003', id: '3' }
const everyone = { mac: 'ff:ff:ff:ff:ff:ff', ipv4: '0a0900ff', id: 'f' }

/** In hexadecimal. */
function framesOf(from: typeof db, to: typeof db) {
  const header = (to.mac + from.mac).replaceAll(':', '')
  const ipv6 = (prefix: string) =>
    `${header}86dd6000000000003b40${[from, to].map(({ id }) => prefix.padEnd(31, '0') + id).join('')}`
  const ipv4 = (checksum: string) => `450000140000000040fd${checksum}${from.ipv4}${to.ipv4}`
  const sum = ipv4('0000')
    .match(/..../g)!
    .reduce((total, word) => total + Number.parseInt(word, 16), 0)
  return {
    ipv4: `${header}0800${ipv4((0xffff - (sum % 0xffff)).toString(16).padStart(4, '0'))}`,
    global: ipv6('20010db8'),
    linkLocal: ipv6('fe80'),
    other: `${header}88b5${'00'.repeat(46)}`,
    arp: `${header}08060001080006040001${header.slice(12)}${from.ipv4}000000000000${to.ipv4}`,
  }
}
const all = Object.keys(framesOf(db, web))

/**
 * Prints the frames that arrive. One processor keeps frames in order, so the bridge has handled all frames when a marker has crossed the
 * bridge. A second marker, which bypasses the bridge, ends the receiver's queue.
 */
const probe = `
import os, socket, sys
os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
def attach(device):
    port = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    port.bind((device, 3))
    return port
sender, receiver = map(attach, sys.argv[1:3])
for frame in sys.argv[3:]:
    sender.send(bytes.fromhex(frame))
marker = bytes.fromhex('ffffffffffff02000000009988b6') + bytes(46)
witness = attach('witness')
attach('marker').send(marker)
while witness.recv(2000) != marker: pass
attach('veth-' + sys.argv[2]).send(marker[::-1])
while (frame := receiver.recv(2000)) != marker[::-1]: print(frame.hex())`

describe('the fence', () => {
  const host = new NftHost()
  const set = (duration: number, { from = Date.now(), address = '10.9.0.2', macs = [db.mac] } = {}) =>
    host.nft('image', ...fenceCommands('shop.db', [address], duration, from, macs))

  /** The names of the frames that get from one device to the other. */
  function passing(sender: string, receiver: string, frames: Record<string, string>): string[] {
    const arrived = host.run(['python3', '-c', probe, sender, receiver, ...Object.values(frames)])
    return Object.keys(frames).filter((name) => arrived.includes(frames[name]!))
  }
  const sent = () => passing('db', 'web', framesOf(db, web))
  const received = () => ['web', 'bridge0'].map((sender) => passing(sender, 'db', framesOf(web, db)))

  it('passes frames of any protocol only while it is open', () => {
    for (const duration of [0, hour, 0, Infinity, 0]) {
      set(duration)
      const expected = duration > 0 ? all : []
      assert.deepEqual([...received(), sent()], [expected, expected, expected], `${duration} ms`)
    }
  })

  it('closes by itself', async () => {
    set(100, { from: Date.now() + hour })
    await until('the fence is closed', () => sent().length === 0)
  })

  it('stays closed if nft was held up until after the end of the promise', () => {
    set(hour, { from: Date.now() - hour - 1000 })
    assert.deepEqual(sent(), [])
  })

  it('stops IPv4 before the MAC address is known', () => {
    set(0, { macs: [] })
    const [{ ipv4: inbound }, { ipv4: outbound }] = [framesOf(web, db), framesOf(db, web)]
    assert.deepEqual([passing('web', 'db', { inbound }), passing('db', 'web', { outbound })], [[], []])
  })

  it('stops broadcasts to the container, and frames that the container sends with other addresses', () => {
    const probes = () => [
      passing('db', 'web', framesOf({ mac: '02:00:00:00:00:07', ipv4: '0a090007', id: '7' }, web)),
      ...['web', 'bridge0'].map((sender) => passing(sender, 'db', framesOf(web, everyone))),
    ]
    set(hour)
    sent()
    assert.deepEqual(probes(), [all, all, all])
    set(0)
    assert.deepEqual(probes(), [[], [], []])
  })

  it('follows a container that Docker restarts with a new port and MAC address', () => {
    set(0)
    host.connect('restarted')
    const { arp, ...others } = framesOf({ ...db, mac: '02:00:00:00:00:08' }, everyone)
    assert.deepEqual(passing('restarted', 'web', { arp, ...others }), [])
  })

  it('passes the frames of other containers', () => {
    set(0)
    sent()
    for (const sender of ['marker', 'bridge0']) assert.deepEqual(passing(sender, 'web', framesOf(web, everyone)), all)
    assert.deepEqual(passing('web', 'marker', framesOf(web, everyone)), all)
  })

  it('passes the frames of a container that has a former address of the service', () => {
    set(hour)
    sent()
    set(0, { address: '10.9.0.4', macs: [] })
    assert.deepEqual(sent(), all)
  })

  it("never takes the host's own network card for the container", () => {
    host.run(['sh', '-c', 'ip link set veth-web down && ip link set veth-web name eth0 up'])
    host.run(['sh', '-c', 'until bridge link show dev eth0 | grep -q forwarding; do :; done'])
    set(0)
    passing('web', 'marker', framesOf(db, everyone))
    assert.deepEqual(passing('web', 'marker', framesOf(web, everyone)), all)
  })

  it('does not keep a saved ruleset from loading after the container is gone', () => {
    set(hour)
    sent()
    const saved = (['bookworm', 'trixie'] as const).map((nft) => [nft, host.nft(nft, 'list ruleset')] as const)
    host.run(['ip', 'link', 'delete', 'db'])
    for (const [nft, rules] of saved) {
      assert.match(rules, /veth-db/)
      host.nft(nft, 'flush ruleset', rules)
    }
  })

  it('checks the kernel without leaving a table', () => {
    host.nft('image', ...checkCommands)
    assert.equal(host.nft('image', 'list tables'), '')
  })
})

describe('a failed check of the fence', () => {
  const { PATH } = process.env
  let folder: string
  beforeEach(() => {
    folder = fs.mkdtempSync(`${tmpdir()}/fence-`)
    process.env.PATH = folder
  })
  afterEach(() => {
    process.env.PATH = PATH
    fs.rmSync(folder, { recursive: true })
  })

  function checkWith(script: string): Promise<void> {
    fs.writeFileSync(`${folder}/nsenter`, `#!/bin/sh\n${script}`, { mode: 0o755 })
    return kernelFences.check()
  }

  it('names the requirements if nft reports an error', () =>
    assert.rejects(checkWith('printf "Error: Operation not supported\\nadd table\\n" >&2; exit 1'), matchSnapshot))

  it('does not blame the kernel if nft dies from a signal', () =>
    assert.rejects(checkWith('ulimit -c 0; echo BUG >&2; kill -SEGV $$'), matchSnapshot))
})
