/** The log stream of `docker rollcall ui`, over HTTP. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import type { LogMessage } from 'registry/container-logs'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { until } from '../../test/until.ts'
import { LogBench } from './log-bench.ts'

describe('the log stream of the web UI', () => {
  const ownPage = { 'sec-fetch-site': 'same-origin' }
  const responses: IncomingMessage[] = []
  let bench: LogBench
  let url: string

  beforeEach(async () => {
    bench = new LogBench()
    url = `${await bench.serve()}container-logs?project=blog&tail=2`
  })
  afterEach(() => {
    for (const response of responses.splice(0)) response.destroy()
    bench.close()
  })

  async function request(address: string, headers: Record<string, string> = ownPage): Promise<IncomingMessage> {
    const [response] = await once(get(address, { headers }), 'response')
    responses.push(response)
    return response
  }

  async function follow(query = '') {
    const response = await request(url + query)
    const lines: string[] = []
    const warnings = new Map<string, string>()
    createInterface(response)
      .on('error', () => {})
      .on('line', (line) => {
        const message: LogMessage = JSON.parse(line)
        if (message.type === 'warning') warnings.set(message.subject, message.text)
        else lines.push(...message.entries.map(([, text]) => text))
      })
    const receive = (line: string) => bench.advanceUntil(line, () => lines.includes(line))
    return { response, lines, warnings, receive }
  }

  it("follows only the service's containers, on all hosts, until the page closes", async () => {
    const own = bench.host1.run('web')
    own.labels['org.opencontainers.image.title'] = 'rollcall/registry'
    const [first, second] = [bench.host1.run('web'), bench.host2.run('web')]
    for (const other of [own, bench.host1.run('db'), bench.host1.run('web', 'shop')]) other.print('other')
    second.hasTty = true
    first.print(['too old', 'a', 'b'])
    const { response, lines, receive } = await follow('&service=web')
    await receive('b')
    second.print('c')
    await receive('c')
    assert.deepEqual(lines, ['a', 'b', 'c'])
    response.destroy()
    await until('the end of the requests', () => first.followers.size + second.followers.size === 0)
  })

  it('sends each line once through a short restart and a replacement', async () => {
    const web = bench.host1.run('web')
    web.print('a')
    web.stop()
    const { lines, receive } = await follow()
    await receive('a')
    web.starts++
    web.print(['b', 'c', 'd'])
    await receive('d')
    bench.host1.containers = []
    bench.host1.run('web').print(['e', 'f', 'g'])
    await receive('g')
    assert.deepEqual(lines, [...'abcdefg'])
  })

  it('names a silent host, goes on with the other host, and fills the gap later', async () => {
    const [first, second] = [bench.host1.run('web'), bench.host2.run('web')]
    first.print('a')
    const { lines, warnings, receive } = await follow()
    await receive('a')
    bench.host1.isSilent = true
    first.followers.clear()
    first.print(['c', 'd', 'e'])
    await bench.advanceUntil('a warning', () => Boolean(warnings.get('host1')))
    matchSnapshot(warnings.get('host1'))
    second.print('b')
    await receive('b')
    bench.host1.isSilent = false
    await receive('e')
    assert.deepEqual(lines, [...'abcde'])
    await until('the end of the warning', () => warnings.get('host1') === '')
  })

  it('warns of an unreadable log, too many containers and changed hosts', async () => {
    bench.host1.run('web').isReadable = false
    for (let count = 0; count < 51; count++) bench.host2.run('job')
    bench.isOutdated = async () => true
    const { warnings } = await follow()
    await until('the warnings', () => warnings.size === 3)
    matchSnapshot([...warnings.values()].sort())
  })

  it('refuses requests without the secret path, from other pages, and for other host names', async () => {
    const statusOf = async (...args: Parameters<typeof request>) => (await request(...args)).statusCode
    assert.equal(await statusOf(url), 200)
    for (const prefix of ['', `/${'0'.repeat(32)}`])
      assert.equal(await statusOf(url.replace(/\/\w{32}/, prefix), { ...ownPage, referer: url }), 403)
    for (const site of ['same-site', 'cross-site', 'none'])
      assert.equal(await statusOf(url, { 'sec-fetch-site': site }), 403)
    assert.equal(await statusOf(url, {}), 403)
    assert.equal(await statusOf(url, { ...ownPage, host: 'example.com' }), 403)
  })

  it('names an invalid parameter', async () => {
    const addresses = { '"2x"': `${url}x`, '"now"': `${url}&after=now`, project: url.replace('blog', '') }
    for (const [value, address] of Object.entries(addresses)) {
      const response = await request(address)
      assert.equal(response.statusCode, 400)
      assertMentions(await text(response), value)
    }
  })
})
