import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import type { ConfigureResult } from '../config/configure.ts'
import { BadRequest, Refused } from '../errors.ts'
import { ConfigReload } from './config-reload.ts'
import { logger } from './logger.ts'

const config = { logLevel: 'info', nodeName: 'n1', dns: { onlyPassing: false }, warnings: [] } as unknown as AgentConfig

const serviceManager = { duringReload: <T>(work: () => Promise<T>) => work() }

function reloading(configured: ConfigureResult) {
  const lines: string[] = []
  const logs = logger({ level: 'info', json: false, wall: () => 0, write: (line) => lines.push(line) })
  logs.startWriting()
  return { logs, lines, reload: new ConfigReload({ configure: () => configured, config, logs, serviceManager }) }
}

describe('reading the options again', () => {
  it('changes the log level', async () => {
    const { logs, lines, reload } = reloading({ config: { ...config, logLevel: 'debug' } })
    logs.log('debug', 'agent', 'before')
    await reload.run()
    logs.log('debug', 'agent', 'after')
    assert.deepEqual(
      lines.map((line) => line.replace(/^.*?\] /, '')),
      ['agent: Reloading configuration...', 'agent: after'],
    )
  })

  it('names what counts at the next start only, each time until then', async () => {
    const dns = { onlyPassing: true } as AgentConfig['dns']
    const { lines, reload } = reloading({ config: { ...config, dns, nodeName: 'n2' } })
    for (let time = 1; time <= 2; time++) {
      await reload.run()
      assertMentions(lines.at(-1), '[WARN] agent: ', 'node_name, dns')
    }
  })

  it('names changed ports by their option, also when they were defaults before', async () => {
    const ports = { dns: 5353 } as AgentConfig['ports']
    const explicitPorts = { dns: true, https: false, rpc: false }
    const { lines, reload } = reloading({ config: { ...config, ports, explicitPorts } })
    await reload.run()
    assertMentions(lines.at(-1), '[WARN] agent: ', /\bports\b/)
    matchSnapshot(lines.at(-1)?.replace(/^.*?\] /, ''))
  })

  it('with mistakes changes nothing and reports all of them', async () => {
    const { logs, lines, reload } = reloading({ errors: ['one', 'two'], warnings: [] })
    await assert.rejects(() => reload.run(), new Refused('one\ntwo'))
    logs.log('debug', 'agent', 'not at this level')
    assert.match(lines.at(-1) ?? '', /\[ERR\] agent: Failed to reload configs: one \| two$/)
  })

  it('passes on the services and checks of files, and reports mistakes in them', async () => {
    const definitions = { services: [], checks: [] }
    const { logs, lines, reload } = reloading({ config: { ...config, logLevel: 'debug', definitions } })
    const applied: unknown[] = []
    reload.apply(async ({ definitions }) => void applied.push(definitions))
    await reload.run()
    assert.deepEqual(applied, [definitions])
    assert.deepEqual(lines.length, 1, 'they are no change that waits for the next start')
    reload.apply(() => Promise.reject(new BadRequest('no such service')))
    await assert.rejects(reload.run(), new Refused('no such service'))
    logs.log('debug', 'agent', 'end')
    assert.match(lines.at(-2) ?? '', /\[ERR\] agent: Failed to reload configs: no such service$/)
  })
})
