/** Commands with values as people type and paste them. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { Command, Invocation } from '../../src/cli/command.ts'
import { parseArgs } from '../../src/cli/command-args.ts'
import { kvDelete } from '../../src/cli/commands/kv-delete.ts'
import { kvImport } from '../../src/cli/commands/kv-import.ts'
import { register } from '../../src/cli/commands/services-register.ts'
import { rulesGiven } from '../../src/cli/commands/shared/acl-rules-flags.ts'
import { openSnapshot } from '../../src/cli/commands/shared/snapshot-file.ts'
import { judgeAddresses } from '../../src/cli/doctor/services-check.ts'
import { tokenOrigin, tokenSource } from '../../src/client/node/agent-credentials.ts'
import { agentAddress } from '../../src/client/node/connect.ts'
import { agentPath } from '../../src/client/path.ts'
import { instanceReasons } from '../../src/dns/explain/instance-reasons.ts'
import { questionFrom } from '../../src/dns/explain/question.ts'
import { type Message, types } from '../../src/formats/dns/message.ts'
import { dnsWarnings } from '../../src/http/json/registration.ts'
import { parsedFlags } from './answered.ts'
import { lineWith, matchOutput } from './output.ts'

/** The advised address, without the quotes, prefix length, port or scheme of the typed one. */
const bareAddress = /(?<=\s)10\.0\.0\.9(?![/:\d])/

describe('values as people type them', () => {
  const folder = mkdtempSync(join(tmpdir(), 'typed-'))
  after(() => rmSync(folder, { recursive: true }))
  const file = (content: string | Uint8Array) => {
    writeFileSync(join(folder, 'file'), content)
    return join(folder, 'file')
  }
  const run = async (command: Command, words: string[], more: object = {}) => {
    const { args } = parseArgs(command, words)
    const lines: string[] = []
    const code = await command.run({
      calledAs: 'registry',
      args,
      ...parsedFlags(command, words),
      out: (line: string) => lines.push(line),
      err: (line: string) => lines.push(line),
      ...more,
    } as unknown as Invocation)
    return { code, said: lines.join('\n') }
  }

  it('services register sends an address without quotes, and refuses one that is none', async () => {
    const sent: object[] = []
    const client = { agent: { registerService: async (service: object) => sent.push(service) } }
    await run(register, ['-name=db', '-address="10.0.0.9" '], { client })
    for (const address of ['10.0.0.9/24', '10.0.0.9:5432', 'http://10.0.0.9']) {
      await assert.rejects(
        run(register, ['-name=db', `-address=${address}`], { client }),
        mentioning('-address', bareAddress),
      )
    }
    assert.deepEqual(sent, [{ Name: 'db', Address: '10.0.0.9' }])
    const asConsul = await run(register, ['-name=db', '-address=10.0.0.9/24'], { client, calledAs: 'consul' })
    assert.match(asConsul.said, /^Warning: .*-address.*\nRegistered service: db$/)
    matchSnapshot(asConsul.said)
    const { said } = await run(register, ['-name=db', '-tag=a,b', '-tag=rule=Host(`a`,`b`)', '-meta=a=1,b=2'], {
      client,
    })
    assert.match(said, /^Warning: .*"a,b".*\nWarning: .*"a=1,b=2".*\nRegistered/)
    matchSnapshot(said)
  })

  it('the log, registry dns and doctor say that an address is none', () => {
    for (const address of ['10.0.0.9/24', '"10.0.0.9"', '10.0.0.9 ']) {
      const service = { id: 'db', name: 'db', address, port: 1, tags: [] }
      const message = { answers: [{ data: { type: 'CNAME' } }], additional: [] } as unknown as Message
      const instance = { node: { name: 'n', address: '10.0.0.1' }, service, checks: [] }
      const [reason] = instanceReasons([instance], { type: types.A, tag: undefined, onlyPassing: false }, message)
      assert.equal(reason?.answered, false)
      const [finding] = judgeAddresses([{ ID: 'db', Address: address }])
      for (const text of [reason?.why, dnsWarnings(service)[0], finding?.text]) {
        assertMentions(text, JSON.stringify(address), bareAddress)
      }
    }
  })

  it('a service whose id has a control character is named in the query', () => {
    assert.deepEqual(agentPath('/deregister/', 'web\r'), { path: '/deregister/', query: { id: 'web\r' } })
  })

  it('a question to DNS may be a URL', () => {
    for (const text of ['http://web.service.consul:80/', '"web"']) {
      assert.deepEqual(questionFrom(text, 'A', 'consul'), questionFrom('web', 'A', 'consul'))
    }
  })

  it('kv import refuses JSON below a comment, and writes nothing', async () => {
    for (const comment of ['# exported', '// exported', '```json']) {
      const readBytes = async () => Buffer.from(`${comment}\n[{"key":"a","flags":0,"value":"Zg=="}]\n`)
      const { code, said } = await run(kvImport, ['-'], { readBytes })
      assertMentions(said, 1)
      matchOutput({ code, output: said }, 1)
    }
  })

  it('kv delete says that * is no wildcard, unless keys have it', async () => {
    const client = (keys: string[]) => ({ kv: { keys: async () => ({ value: keys }), delete: async () => true } })
    const { code, said } = await run(kvDelete, ['-recurse', 'site/*'], { client: client([]) })
    assertMentions(said, /kv delete -recurse site\/(?!\*)/)
    matchOutput({ code, output: said }, 1)
    assert.equal((await run(kvDelete, ['-recurse', 'site/*'], { client: client(['site/*']) })).code, 0)
  })

  it('a flag with a typographic dash is no argument, except behind --', () => {
    matchSnapshot(lineWith(parseArgs(kvDelete, ['a', '—recurse']).errors, '-recurse'))
    assert.deepEqual(parseArgs(kvDelete, ['--', '–recurse']).args, ['–recurse'])
    assert.deepEqual(parseArgs(kvDelete, ['–other']).args, ['–other'])
  })

  it('a token is found among quotes, line ends, comments, and the output of acl token create', () => {
    const secret = '6eeb2086-4ebf-46fb-ba99-62e689855188'
    assert.equal(tokenSource({}, { CONSUL_HTTP_TOKEN: `"${secret}"\r` })(), secret)
    const inFile = (text: string) => tokenSource({ tokenFile: file(text) }, {})()
    for (const text of [`${secret}\n# host1\n`, `# host1\r\n"${secret}"`, `AccessorID:  a\nSecretID:    ${secret}\n`]) {
      assert.equal(inFile(text), secret, text)
    }
    assert.equal(inFile('#secret\n'), '#secret')
    assert.throws(() => inFile('one\ntwo\n'), mentioning(folder, 2))
    matchSnapshot(tokenOrigin({ tokenFile: file('\n') }, {})?.replace(folder, '<folder>'))
  })

  it('the address of the agent may have blanks, capitals, or be that of the web page', () => {
    for (const address of ['a:8500 \r', '"a:8500"', 'HTTP://a:8500', 'http://a:8500/ui/', 'a:8500/ui/services?q=b']) {
      assert.equal(agentAddress({}, { CONSUL_HTTP_ADDR: address }).base, 'http://a:8500', address)
    }
  })

  it('rules that are the name of a file are told of @', async () => {
    const call = { flags: { rules: 'web.hcl' } } as Parameters<typeof rulesGiven>[0]
    await assert.rejects(rulesGiven(call), mentioning('-rules=@web.hcl'))
  })

  it('a file that is no snapshot is called what it is', async () => {
    for (const content of ['[\n {"key": "a"}]', 'PK\x03\x04', 'meta.json\0']) {
      let said = ''
      const opened = await openSnapshot(file(content), (line) => (said = line))
      opened?.destroy()
      assert.notEqual(said, '')
      matchSnapshot(said.replaceAll(folder, '<folder>'))
    }
  })
})
