/** The page Events: its headline, its filters, days in the reader's time zone, and the way to a moment. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { plainText } from '../../../../test/web/page-words.ts'
import { startingOutput } from '../../../api/container-meta.ts'
import { eventGroups } from './event-selection.ts'

const minute = 60_000
/** A Sunday, 02:30 in UTC. */
const begin = Date.UTC(2026, 10, 22, 2, 30)

class EventReader extends PageReader {
  /** Registers the host with this check of its own at that time. */
  turn(name: string, at: number, status: string, output = ''): void {
    const clock = this.node.options.clock as { wall(): number }
    clock.wall = () => at
    this.register({ name, checks: [{ id: 'disk', status, output }] })
  }
}

/** host1 fails at 02:40 and is well at 02:50. */
function night(): EventReader {
  const reader = new EventReader()
  reader.turn('host1', begin, 'passing')
  reader.turn('host1', begin + 10 * minute, 'critical', 'no room')
  reader.turn('host1', begin + 20 * minute, 'passing')
  return reader
}

describe('the page Events', () => {
  it('begins with the last failure, of what it is asked about', async () => {
    const reader = night()
    reader.turn('host2', begin + 30 * minute, 'passing')
    matchSnapshot((await reader.open('events')).lead)
    matchSnapshot((await reader.open('events?host=host1')).heading)
    matchSnapshot((await reader.open('events?host=host2')).heading)
  })

  it('counts no start of a container as a failure, however many there are', async () => {
    const reader = new EventReader()
    for (const at of [0, 1, 2, 3].map((number) => begin + number * minute)) {
      reader.turn('host1', at, 'critical', startingOutput)
      reader.turn('host1', at + 1000, 'passing')
    }
    const { heading, text } = await reader.open('events')
    assert.doesNotMatch(text, /✕/)
    matchSnapshot(heading)
  })

  it('shows what was around a moment, the nearest failure first', async () => {
    const { text, lines } = await night().open('events?at=2026-11-22T02:45:00Z')
    assert.match(text, /02:45:00 UTC.*02:40:00 UTC.*02:50.*02:45.*02:40.*02:30/)
    matchSnapshot(lines)
    matchSnapshot((await night().open('events?at=2026-11-21T02:45:00Z')).lead)
  })

  it('groups events by the day of the reader, whose times it understands', async () => {
    const reader = night()
    matchSnapshot((await reader.open('events')).lines)
    reader.client.timeZone = 'America/New_York'
    matchSnapshot((await reader.open('events')).lines)
    assertMentions((await reader.open('events?at=2026-11-21T21:45')).heading, '2026-11-22 02:45:00 UTC')
  })

  it('shows failures, a service or host, a kind and a period, and the command for the same', async () => {
    const reader = night()
    const rows = async (query: string) => {
      const html = String((await reader.render(`events?${query}`)).body)
      return (html.match(/<li [^>]*id="event-.*?<\/li>/gs) ?? []).map((row) =>
        plainText(row)
          .match(/\d\d:\d\d|[✓✕]/g)
          ?.join(' '),
      )
    }
    assert.deepEqual(await rows('what=failures'), ['02:40 ✕'])
    assert.deepEqual(await rows('what=hosts&host=HOST1'), ['02:30 ✓'])
    assert.deepEqual(await rows('since=5m'), ['02:50 ✓'])
    assert.deepEqual(await rows("service=it's"), [])
    assertMentions(
      await reader.read('events?what=hosts&host=HOST1'),
      'registry events -node=HOST1 -kind=member-joined,',
    )
    const { text, lines } = await reader.open("events?service=it's")
    assertMentions(text, `registry events '-service=it'\\''s'`)
    matchSnapshot(lines)
  })

  it('offers the same events as JSON', async () => {
    const reader = night()
    const end = (id: string, cause: string) => {
      reader.register({ name: 'host1', services: [{ name: id }] })
      reader.node.apply({ type: 'catalog.deregister', node: 'host1', serviceId: id, cause })
    }
    for (const status of ['critical', 'passing', 'critical', 'passing', 'critical', 'passing'])
      reader.turn('host2', begin + 30 * minute, status, status === 'critical' ? startingOutput : '')
    end('crashed', 'container a exited with code 1')
    end('killed', 'container b exited with code 137 (SIGKILL)')
    end('stopped', 'container c exited with code 143 (SIGTERM)')
    end('done', 'container d exited with code 0')
    for (const group of Object.keys(eventGroups)) {
      const html = String((await reader.render(`events?what=${group}`)).body)
      const shown = [...html.matchAll(/id="event-(\d+)"/g)].map(([, id]) => Number(id))
      const address = /href="(\/v1[^"]*)"/.exec(html)?.[1]?.replaceAll('&amp;', '&') ?? ''
      const events = (await reader.node.request('GET', address)).json() as { ID: number }[]
      assert.deepEqual(events.map(({ ID }) => ID).reverse(), shown, group)
      if (group === 'failures') assert.equal(shown.length, 3)
    }
  })

  it('leads from page to page when there are many', async () => {
    const reader = new EventReader()
    for (let number = 0; number < 450; number++) reader.turn(`host${number}`, begin + number * 1000, 'passing')
    const page = async (address: string) => {
      const { body } = (await reader.render(address)) as { body: unknown }
      const html: string = String(body).replaceAll('&amp;', '&')
      const link = (parameter: string) =>
        new RegExp(`class="pages"><a href="(events\\?${parameter}=[^"]*)"`).exec(html)?.[1]
      const hosts: string[] = html.match(/host\d+(?=<\/a>)/g) ?? []
      return { hosts, earlier: link('before'), later: link('at') }
    }
    const first = await page('events')
    const second = await page(first.earlier ?? '')
    const third = await page(second.earlier ?? '')
    const hosts = [first, second, third].flatMap((each) => each.hosts)
    assert.equal(new Set(hosts).size, 450)
    assert.equal(third.earlier, undefined)
    assert.ok((await page(second.later ?? '')).hosts.includes(first.hosts.at(-1) ?? ''))
  })
})
