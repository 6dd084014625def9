import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { NotificationMessage, ProblemChange } from './notification-state.ts'
import { webhookPayload } from './webhook-formats.ts'

const minute = 60_000
const at = Date.UTC(2026, 10, 22, 10)
const sender = { node: 'host1', datacenter: 'dc1' }
const news = (more: Partial<ProblemChange> = {}): ProblemChange => ({
  ...{ id: 'dead/services/redis', state: 'new', status: 'critical', title: 'redis does not answer' },
  ...{ detail: 'Its only instance, on host1, fails its check "docker".', since: at - minute, times: 1 },
  ...more,
})
const message = (...all: ProblemChange[]): NotificationMessage => ({ id: '7c9e', at, by: 'host1', news: all })
const over = news({ state: 'over', until: at + 13 * minute, times: 3 })

describe('formats of messages', () => {
  it('JSON has everything', () => {
    const { headers, body } = webhookPayload('json', message(over), sender)
    assert.deepEqual(headers, { 'Content-Type': 'application/json' })
    const { Title, Text, ...fields } = JSON.parse(body)
    assertMentions(Title, over.title)
    assertMentions(Text, 14, 3)
    matchSnapshot({ Title, Text })
    assert.deepEqual(fields, {
      ID: '7c9e',
      Time: '2026-11-22T10:00:00Z',
      Datacenter: 'dc1',
      Agent: 'host1',
      Test: false,
      Status: 'passing',
      Problems: [
        {
          ID: 'dead/services/redis',
          State: 'over',
          Status: 'critical',
          Title: 'redis does not answer',
          Detail: 'Its only instance, on host1, fails its check "docker".',
          Since: '2026-11-22T09:59:00Z',
          Until: '2026-11-22T10:13:00Z',
          Seconds: 840,
          Times: 3,
        },
      ],
      More: 0,
    })
  })

  it('ntfy has title, priority and tags in headers, which stay ASCII', () => {
    const { headers, body } = webhookPayload('ntfy', message(news({ title: 'Café antwortet nicht' })), sender)
    assert.deepEqual(headers, {
      'Content-Type': 'text/plain; charset=utf-8',
      Title: '=?UTF-8?B?Q2Fmw6kgYW50d29ydGV0IG5pY2h0?=',
      Priority: 'high',
      Tags: 'rotating_light',
      'X-Sequence-ID': '7c9e',
    })
    matchSnapshot(body)
    const long = webhookPayload('ntfy', message(...Array(40).fill(news({ detail: 'ä'.repeat(900) }))), sender)
    assert.ok(Buffer.byteLength(long.body) <= 4_096)
    assert.match(long.body, /ä…\n[^\n]*host1[^\n]*$/)
  })

  it('Slack and its relatives get a short text where they refuse a long one', () => {
    const long = message(...Array(40).fill(news({ detail: '<&>'.repeat(300) })))
    const { text } = JSON.parse(webhookPayload('slack', long, sender, { isShort: true }).body) as { text: string }
    assert.ok(text.length <= 2_000 && text.length > 1_000, `${text.length}`)
    assert.match(text, /^🔴 [^\n]*40[^\n]*\n.*…\n[^\n]*host1[^\n]*$/s)
  })

  it('Slack and its relatives get text that makes no links and mentions', () => {
    const output = '<!channel> @all see https://x.example/a or x.example at 10.0.0.1, [here](/login) & <https://y|z>'
    const { body } = webhookPayload('slack', message(news({ detail: output }), over), sender)
    const { text } = JSON.parse(body) as { text: string }
    const visible = text.replaceAll('\u200b', '|')
    assertMentions(
      visible,
      '&lt;!channel&gt; @|all see https:|//x|.example/a or x|.example at 10.0.0.1, [here]|(/login) &amp; &lt;https:|//y|z&gt;',
    )
    matchSnapshot(visible)
  })
})
