import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { config, fakeHost, hostAddresses } from '../../test/fake-host.ts'
import { configure } from '../config/configure.ts'
import type { HostSystem } from '../config/host-system.ts'
import { untilOnline } from './until-online.ts'

type Addresses = [name: string, address: string][]

/** @param stages which addresses the host has besides loopback, for three looks each; the last stay */
function online(words: string, ...stages: Addresses[]) {
  const said: string[] = []
  let looks = 0
  let now: Addresses = []
  const addresses = () => {
    now = stages[Math.floor(looks++ / 3)] ?? stages.at(-1) ?? []
    return hostAddresses(now)
  }
  const host: HostSystem = { ...fakeHost({}, []), addresses: () => hostAddresses(now) }
  const begun = config(words, host)
  const log = (_level: string, _area: string, message: string) => said.push(message)
  const again = () => configure(words.split(' '), host, false)
  return { said, ends: untilOnline(begun, { host: { addresses }, configure: again, log, every: 1 }) }
}

describe('an agent on a host without a network', () => {
  it('knows that it is on one', () => {
    const offline = (words: string, ...addresses: string[]) => config(words, fakeHost({}, addresses)).offline
    assert.equal(offline('-data-dir=/d'), true)
    assert.equal(offline('-data-dir=/d', '169.254.7.7'), true)
    assert.equal(offline('-data-dir=/d', '10.0.0.2'), false)
    assert.equal(offline('-data-dir=/d -bind=127.0.0.1'), false)
    assert.equal(offline('-data-dir=/d -advertise=127.0.0.1'), false)
  })

  it('starts again when the network comes, alone or not, for services would be looked for on loopback', async () => {
    for (const words of ['-data-dir=/d -retry-join=10.0.0.1', '-data-dir=/d -server -bootstrap']) {
      const { ends, said } = online(words, [], [['eth0', '10.0.0.2']])
      assert.equal(await ends, 'restart')
      assertMentions(said, '10.0.0.2', '127.0.0.1')
      matchSnapshot(said)
    }
  })

  it('goes on while a start would fail: IPv6 is often there first', async () => {
    const wide: Addresses = [['eth0', '2001:db8::2']]
    const { ends, said } = online('-data-dir=/d', [], wide, [...wide, ['eth0', '10.0.0.2']])
    assert.equal(await ends, 'restart')
    assert.equal(said.length, 2)
    assertMentions(said[0], '127.0.0.1', 'No private IPv4 address found')
    matchSnapshot(said[0])
  })

  it('goes on when it was told what to advertise, or would forget everything', () => {
    assert.equal(online('-data-dir=/d -retry-join=10.0.0.1 -advertise=127.0.0.1').ends, undefined)
    assert.equal(online('-dev -bind=0.0.0.0 -retry-join=10.0.0.1').ends, undefined)
  })
})
