/** `docker rollcall notify` with doubles of the agents. No request leaves the process. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { ProjectBench } from './project-bench.ts'

describe('docker rollcall notify', () => {
  let bench: ProjectBench
  /** `FORMAT URL HEARTBEAT` of each host. */
  const settings = (): string[] =>
    bench.engines.map((engine) => {
      const { webhookFormat, url, heartbeatUrl } = JSON.parse(
        engine.find('agent')!.files.get('/data/notify.json') ?? '{}',
      )
      return [webhookFormat, url, heartbeatUrl].join(' ').trim()
    })

  beforeEach(() => {
    bench = new ProjectBench()
    for (const engine of bench.engines) {
      const { files } = engine.create('agent', {
        Image: 'rollcall/registry',
        Labels: { 'com.docker.compose.service': 'registry' },
        Env: [`NODE_NAME=${engine.name}`, 'PUBLIC_IP=192.0.2.1'],
        HostConfig: {},
      })
      engine.onChange = () => {
        const { version, trial } = JSON.parse(files.get('/data/notify.json') ?? '{}')
        files.set(
          '/data/notify-result.json',
          JSON.stringify({ format: 1, version, failure: /wrong/.test(trial?.url) ? 'status 404' : '' }),
        )
      }
    }
  })
  afterEach(() => bench.close())

  it('configures all hosts, changes only what is given, and never shows a URL', async () => {
    const outputs = [
      await bench.expect('notify https://ntfy.invalid/s3cr3t'),
      await bench.expect('notify --heartbeat=http://ping.invalid/s3cr3t'),
    ]
    for (const words of [
      'https://wrong.invalid/s3cr3t',
      'ntfy.invalid/s3cr3t',
      '--hartbeat=http://a.invalid/s3cr3t',
      '--format http://a.invalid/s3cr3t',
      'a s3cr3t',
    ])
      outputs.push(await bench.expect(`notify ${words}`, 1))
    outputs.push(await bench.expect('notify'))
    assert.deepEqual(settings(), Array(3).fill('ntfy https://ntfy.invalid/s3cr3t http://ping.invalid/s3cr3t'))
    assertMentions(outputs[2]!, 'status 404', 'unchanged')
    assert.doesNotMatch(outputs.join(), /s3cr3t/)
    await bench.expect('notify off --heartbeat off')
    assert.deepEqual(settings(), ['json', 'json', 'json'])
  })

  it('names the format that it has guessed if the test fails', async () => {
    assertMentions(await bench.expect('notify https://wrong.invalid/hook', 1), 'format json', '--format', 'slack')
    assert.doesNotMatch(await bench.expect('notify --format slack https://wrong.invalid/hook', 1), /guessed/)
  })

  it('names an unreachable host, which gets the settings from `protect`', async () => {
    bench.cutPower('host1')
    assertMentions(await bench.expect('notify --format slack http://chat.invalid/a', 1), 'host1')
    bench.engineOf('host1').isDown = false
    await bench.expect('protect')
    assert.deepEqual(settings(), Array(3).fill('slack http://chat.invalid/a'))
  })

  it('names an agent that ignores the file', async () => {
    bench.engineOf('host2').onChange = () => {}
    assertMentions(await bench.expect('notify http://chat.invalid/a', 1), 'host2', 'has not confirmed')
  })
})
