import assert from 'node:assert/strict'
import { Wires } from '../../../test/gossip/wires.ts'
import { SimulatedDisk } from '../../../test/sim/disk.ts'
import type { Io } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import { EncryptedChannel } from './encrypted-channel.ts'
import { GossipEncryption } from './gossip-encryption.ts'
import type { Keyrings } from './keyring-file.ts'

const [key, another] = [1, 2].map((fill) => Buffer.alloc(32, fill).toString('base64')) as [string, string]

describe('encryption of gossip that begins while agents run', () => {
  const open = { verifyIncoming: false, verifyOutgoing: false }
  const agents = () => {
    const wires = new Wires()
    const both = ['10.0.0.1', '10.0.0.2'].map((host) => {
      const io: Io = { ...wires.station(host).io, disk: new SimulatedDisk(new Random(1)).open() }
      const lan = new EncryptedChannel(io, 'lan', undefined, { verifyIncoming: true, verifyOutgoing: true })
      const keyrings: Keyrings = { lan: undefined, wan: undefined }
      const heard: string[] = []
      lan.onDatagram('lan', (bytes) => heard.push(Buffer.from(bytes).toString()))
      const protection = new GossipEncryption(io, { server: false }, keyrings, { lan, wan: undefined })
      return { io, lan, keyrings, heard, protection }
    })
    const exchange = () => {
      for (const [at, { lan }] of both.entries()) {
        lan.datagram('lan', { host: `10.0.0.${2 - at}`, port: 8301 }, Buffer.from('news'))
      }
      wires.deliver()
      const heard = both.map((each) => each.heard.splice(0).join())
      const sealed = wires.sent.splice(0).every(({ bytes }) => !Buffer.from(bytes).includes('news'))
      return [...heard, sealed ? 'sealed' : 'readable'].join(' ')
    }
    return { both, exchange }
  }

  it('loses nothing in any order, if each step is done everywhere before the next', async () => {
    const { both, exchange } = agents()
    assert.equal(exchange(), 'news news readable')
    for (const rules of [open, { ...open, verifyOutgoing: true }, { verifyIncoming: true, verifyOutgoing: true }]) {
      for (const { protection } of both) {
        await protection.change(key, rules)
        assert.match(exchange(), /^news news /)
      }
    }
    assert.equal(exchange(), 'news news sealed')
  })

  it('keeps the key on the disk, and a keyring that is there as it is', async () => {
    const { both } = agents()
    const [{ io, keyrings, protection }] = both as [(typeof both)[number]]
    await assert.rejects(protection.change('x', open), { name: 'BadRequest' })
    assert.deepEqual(Object.values(keyrings), [undefined, undefined])
    await protection.change(key, open)
    await protection.change(another, open)
    assert.deepEqual(keyrings.lan?.keyring.texts, [key])
    assert.deepEqual(JSON.parse(Buffer.from((await io.disk.read('serf/local.keyring'))!).toString()), [key])
  })
})
