import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { createApp } from './app.ts'
import type { Count } from './hit-counter.ts'

const appWith = (count: Count, greeting = () => 'Hello World!') =>
  createApp({ greeting, count: () => Promise.resolve(count) })

describe('the application', () => {
  it('greets with what the configuration says at the moment', async () => {
    let greeting = 'Hello World!'
    const app = appWith({ reason: '' }, () => greeting)
    assert.equal(await (await app.request('/')).text(), 'Hello World!')
    greeting = 'Guten Tag'
    assert.equal(await (await app.request('/')).text(), 'Guten Tag')
  })

  it('is healthy when it answers', async () => {
    assert.equal((await appWith({ reason: '' }).request('/health')).status, 200)
  })

  it('says how often it was hit, and where that is kept', async () => {
    const answer = await appWith({ hits: 3, redis: '10.0.77.17:10000' }).request('/hits')
    assert.equal(answer.status, 200)
    const text = await answer.text()
    assertMentions(text, 3, '10.0.77.17:10000')
    matchSnapshot(text)
    const first = await appWith({ hits: 1, redis: 'r:1' }).request('/hits')
    matchSnapshot(await first.text())
  })

  it('says why nothing is counted, with a status that says so too', async () => {
    const answer = await appWith({ reason: 'REASON' }).request('/hits')
    assert.equal(answer.status, 503)
    matchSnapshot(await answer.text())
  })
})
