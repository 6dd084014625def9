/** Fails each test during which the switch has seen a private address, which belongs only inside the tunnel. */
import assert from 'node:assert/strict'
import { until } from '../../docker/hosts.ts'
import { PacketCapture } from '../../docker/packet-capture.ts'
import { hosts, run } from './cluster.ts'

const privateRanges = ['10.210.0.0/15', '10.212.0.0/14', '10.216.0.0/13']
/** An address of the switch. A packet to this address proves that the capture sees what the machine sends through its default route. */
const controlAddress = '10.0.78.1'

export function forbidUnencryptedPackets(): void {
  let capture: PacketCapture
  let controlPort = 0

  before(async () => {
    hosts.must(['ip', '-n', `${hosts.set}-switch`, 'address', 'replace', controlAddress, 'dev', 'lo'])
    capture = await PacketCapture.startForRanges(hosts.set, [...privateRanges, controlAddress])
  })
  after(() => capture?.stop())

  afterEach('no unencrypted packets', async function () {
    if (this.currentTest?.state !== 'passed') return
    run('host3', `echo control >/dev/udp/${controlAddress}/${++controlPort}`)
    await until('the capture has the control packet', () =>
      capture.text().includes(`> ${controlAddress}:${controlPort}\n`),
    )
    const packets = capture.text().match(/.+/g) ?? []
    assert.deepEqual(packets.filter((packet) => !packet.includes(controlAddress)).slice(0, 20), [])
  })
}
