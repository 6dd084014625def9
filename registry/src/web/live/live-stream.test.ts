import assert from 'node:assert/strict'
import { SingleNode } from '../../../test/api/single-node.ts'
import { samplePageClient } from '../../../test/web/page-reader.ts'
import type { PageRenderer } from '../page-renderer.ts'
import { liveEvents, versionOf } from './live-stream.ts'
import type { PageUpdate } from './page-update.ts'

describe('the live stream', () => {
  /** A browser shows `all`, and the agent renders what `page` gives. */
  function follow(page: () => object) {
    const node = new SingleNode()
    const render = async () => ({ title: '', topics: [], status: 200, ...page() })
    const renderer = { frameStateFor: () => ({}), render } as unknown as PageRenderer
    const clock = { ...node.options.clock, wall: () => node.now }
    const options = { api: node.api, renderer, client: samplePageClient, clock, isStopping: () => false }
    const gone = new AbortController()
    const sent: string[] = []
    const stream = (async () => {
      const subscription = { address: 'cluster', version: versionOf('all') }
      for await (const { event, data } of liveEvents([subscription], options, gone.signal))
        if (event === 'page') sent.push((JSON.parse(data) as PageUpdate).body)
    })()
    const pass = async (seconds: number) => {
      for (let passed = 0; passed < 5 * seconds; passed++) await node.advance(200)
    }
    const end = async () => {
      gone.abort()
      await pass(2)
      await stream
    }
    return { node, sent, pass, end }
  }

  it('renders a page again when it is outdated, and not before', async () => {
    let present = { body: 'all', outdatedAt: 10_000 }
    const { node, sent, pass, end } = follow(() => present)
    await pass(1)
    present = { body: 'later', outdatedAt: 20_000 }
    await pass((9_000 - node.now) / 1000)
    assert.deepEqual(sent, [])
    await pass(3)
    assert.deepEqual(sent, ['later'])
    await end()
  })

  it('does not replace a page by one that lacks late answers, unless they stay away', async () => {
    let present = { body: 'all', isIncomplete: false }
    const { sent, pass, end } = follow(() => ({ ...present, polled: true }))
    await pass(2)
    present = { body: 'some', isIncomplete: true }
    await pass(3)
    present = { body: 'all again', isIncomplete: false }
    await pass(2)
    assert.deepEqual(sent, ['all again'])
    present = { body: 'some', isIncomplete: true }
    await pass(10)
    assert.deepEqual(sent, ['all again', 'some'])
    await end()
  })
})
