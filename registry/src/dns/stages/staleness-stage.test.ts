import assert from 'node:assert/strict'
import { storeWithCatalog } from '../../../test/api/catalog-store.ts'
import { digQuery } from '../../../test/api/dig.ts'
import { responderOf } from '../../../test/api/dns-responder.ts'
import { NoLeader } from '../../errors.ts'
import { decode, encode } from '../../formats/dns/codec.ts'
import { rcodes } from '../../formats/dns/message.ts'
import { Store } from '../../store/store.ts'
import { dnsDefaults } from '../dns-options.ts'
import type { LeaderContact } from './staleness-stage.ts'

const store = storeWithCatalog([{ Node: 'a', Address: '10.0.0.1', Service: { Service: 'web', Port: 80 } }])

/** An agent that heard the leader `lastContact` ago; now the leader replies, does not reply, or does not exist. */
function agent(lastContact: number, leader: 'there' | 'silent' | 'none') {
  const asked = { times: 0 }
  const api: LeaderContact = {
    lastContactAtTick: lastContact,
    read: async () => {
      asked.times++
      if (leader === 'silent') await new Promise(() => {})
      if (leader === 'none') throw new NoLeader('no leader')
      return { view: store, knownLeader: true, lastContact: 0 }
    },
    // No time passes here: the wait ends after all other callbacks of this turn.
    waitForChange: () => new Promise((over) => setImmediate(over)),
  }
  return { api, asked }
}

async function ask({ api }: { api: LeaderContact }, maxStale: number, dig = 'web.service.consul', view = store) {
  const responder = responderOf(view, { maxStale }, { leader: api })
  const reply = await responder.respond(encode(digQuery(dig).query), 'udp')
  const message = decode(reply as Uint8Array)
  return [message?.rcode, message?.answers.length]
}

describe('an agent that has not heard of the leader for a while', () => {
  it('answers from what it has for as long as it may', async () => {
    const cutOff = agent(60_000, 'none')
    assert.deepEqual(await ask(cutOff, 60_000), [rcodes.NOERROR, 1])
    assert.equal(cutOff.asked.times, 0)
  })

  it('asks the leader after that, and says nothing without an answer', async () => {
    assert.deepEqual(await ask(agent(60_001, 'there'), 60_000), [rcodes.NOERROR, 1])
    for (const leader of ['none', 'silent'] as const) {
      assert.deepEqual(await ask(agent(60_001, leader), 60_000), [rcodes.SERVFAIL, 0])
      assert.deepEqual(await ask(agent(60_001, leader), 60_000, 'nope.service.consul'), [rcodes.SERVFAIL, 0])
    }
  })

  it('refuses names that are not ours as ever', async () => {
    assert.deepEqual(await ask(agent(60_001, 'none'), 60_000, 'example.com'), [rcodes.REFUSED, 0])
  })

  it('asks the leader each time when nothing may be stale', async () => {
    const leading = agent(0, 'there')
    assert.deepEqual(await ask(leading, -1), [rcodes.NOERROR, 1])
    assert.equal(leading.asked.times, 1)
  })

  it('answers from its disk when it never heard of one since it began, unless a limit was set', async () => {
    const anew = agent(Number.POSITIVE_INFINITY, 'none')
    assert.deepEqual(await ask(anew, dnsDefaults.maxStale), [rcodes.NOERROR, 1])
    assert.deepEqual(await ask(anew, 3_600_000), [rcodes.SERVFAIL, 0])
  })

  it('does not say that a name does not exist when it never had data', async () => {
    const empty = new Store()
    assert.deepEqual(await ask(agent(0, 'none'), dnsDefaults.maxStale, undefined, empty), [rcodes.SERVFAIL, 0])
  })
})
