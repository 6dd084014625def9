import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { parsedFlags } from '../../../test/commands/answered.ts'
import type { Invocation } from '../command.ts'
import { validate } from './validate.ts'

describe('validate', () => {
  const folder = mkdtempSync(join(tmpdir(), 'validate-'))
  after(() => rmSync(folder, { recursive: true }))

  const validated = async (text: string) => {
    const path = join(folder, 'agent.json')
    writeFileSync(path, text)
    const [said, complained]: [string[], string[]] = [[], []]
    const call: Partial<Invocation> = {
      ...parsedFlags(validate),
      args: [path],
      out: (line) => said.push(...[line].flat()),
      err: (line) => complained.push(...[line].flat()),
    }
    const code = await validate.run(call as Invocation)
    return { code, said: said.join('\n'), complained: complained.join('\n') }
  }
  const server = '"data_dir": "/d", "bind_addr": "127.0.0.1", "server": true'

  it('reports what the agent will ignore', async () => {
    const { code, said, complained } = await validated(`{${server}, "service": {"name": "consul"}}`)
    assert.deepEqual([code, said], [0, 'Configuration is valid!'])
    assertMentions(complained, '"consul"')
  })

  it('warns of a check whose service no file defines: the agent may refuse to start', async () => {
    const { code, complained } = await validated(
      `{${server}, "service": {"name": "web"}, "checks": [
        {"name": "one", "service_id": "web", "ttl": "1s"}, {"name": "two", "service_id": "db", "ttl": "1s"}]}`,
    )
    assert.equal(code, 0)
    assertMentions(complained, 'two', 'db')
    matchSnapshot(complained)
  })

  it('reads certificates: an unusable file is a mistake, a missing one may be on the host of the agent', async () => {
    const withAuthority = (path: string) => validated(`{${server}, "verify_outgoing": true, "ca_file": "${path}"}`)
    const unusable = await withAuthority(join(folder, 'agent.json'))
    assert.equal(unusable.code, 1)
    assertMentions(unusable.complained, /^Config validation failed: /, 'PEM', join(folder, 'agent.json'))
    const missing = await withAuthority('/nowhere/ca.pem')
    assert.equal(missing.code, 0)
    assertMentions(missing.complained, '/nowhere/ca.pem')
    matchSnapshot(missing.complained)
  })

  it('ends with 1 and every mistake', async () => {
    const { code, complained } = await validated('{"server": "yes"}')
    assert.equal(code, 1)
    assert.match(complained, /^Config validation failed: (?=.*\bserver\b).*"yes".*\ndata_dir cannot be empty$/)
  })
})
