/** The connection that the tabs of a browser share, with a clock that the test moves. */
import assert from 'node:assert/strict'
import { mock } from 'node:test'

// Its types are those of browsers, which tests do not have.
const { LiveSource } = await import(new URL('../../src/web/browser/live-source.ts', import.meta.url).href)

const second = 1_000
const hour = 3_600 * second

describe('the connection of a browser', () => {
  const original = globalThis.EventSource
  let streams: StreamDouble[] = []
  let wall = 0

  /** The stream of an agent that sends a sign of life every second. */
  class StreamDouble extends EventTarget {
    isOpen = true
    readonly #alive = setInterval(() => this.dispatchEvent(new MessageEvent('alive', { data: '0' })), second)
    constructor() {
      super()
      streams.push(this)
    }
    close() {
      clearInterval(this.#alive)
      this.isOpen = false
    }
  }

  beforeEach(() => {
    streams = []
    globalThis.EventSource = StreamDouble as unknown as typeof EventSource
    mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
    wall = 0
    mock.method(Date, 'now', () => wall)
  })
  afterEach(() => {
    mock.timers.reset()
    mock.restoreAll()
    globalThis.EventSource = original
  })

  const pass = (seconds: number) => {
    for (let passed = 0; passed < seconds; passed++) mock.timers.tick(second)
  }
  const openStreams = () => streams.filter(({ isOpen }) => isOpen).length

  it('comes back for a tab that is still open when the machine has slept', () => {
    const source = new LiveSource('http://127.0.0.1:8500/ui/')
    const types: string[] = []
    source.subscribe({}, { address: '', version: 'v1' }, ({ type }: { type: string }) => types.push(type))
    pass(2)
    assert.equal(openStreams(), 1)
    // Time passes, and no timer runs.
    wall += hour
    streams[0]?.dispatchEvent(new Event('error'))
    assert.equal(types.at(-1), 'lost')
    pass(4)
    assert.equal(types.at(-1), 'alive')
  })

  it('is opened anew for each page, which gets nothing that was meant for somebody who has signed out', () => {
    const source = new LiveSource('http://127.0.0.1:8500/ui/')
    const received: string[] = []
    const receive = ({ type }: { type: string }) => received.push(type)
    source.subscribe({}, { address: 'keys', version: '' }, () => {})
    pass(1)
    const [before] = streams
    source.subscribe({}, { address: 'keys', version: '' }, receive)
    assert.equal(before?.isOpen, false)
    pass(2)
    assert.deepEqual(
      streams.map(({ isOpen }) => isOpen),
      [false, true],
    )
    assert.ok(received.length > 0)
  })

  it('ends when the last tab crashed, which says nothing, and not while a tab is there', () => {
    const source = new LiveSource('http://127.0.0.1:8500/ui/')
    const [tab, crashed] = [{}, {}]
    for (const each of [tab, crashed]) source.subscribe(each, { address: '', version: 'v1' }, () => {})
    for (let times = 0; times < 10; times++) {
      pass(20)
      source.keep(tab)
    }
    assert.equal(openStreams(), 1)
    pass(200)
    assert.equal(openStreams(), 0)
  })
})
