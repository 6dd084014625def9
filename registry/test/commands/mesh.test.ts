/** `config` and `intention`: the output of Consul's commands, and a warning that nothing has an effect. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { runCommandLine } from '../../src/cli/command-line.ts'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { SingleNode } from '../api/single-node.ts'
import { lineWith } from './output.ts'

describe('the commands for configuration entries and intentions', () => {
  let listener: HttpListener
  beforeEach(async () => {
    listener = await serve(new SingleNode().dispatcher, { host: '127.0.0.1', port: 0 })
  })
  afterEach(() => listener.close())

  /** @param file the content of any file */
  async function type(line: string, file: string | Uint8Array = '', err: string[] = []) {
    const out: string[] = []
    const code = await runCommandLine(line.split(' '), {
      calledAs: 'consul',
      environment: { CONSUL_HTTP_ADDR: `127.0.0.1:${listener.port}` },
      out: (text) => out.push(text),
      err: (text) => err.push(text),
      readBytes: async () => Buffer.from(file),
      writeBytes: () => {},
    })
    return [code, out.join('\n'), err[0] ?? ''] as const
  }

  it('HCL and JSON give the same entry, also as Windows saves them', async () => {
    const entry = {
      ...{ Kind: 'service-resolver', Name: 'web', Subsets: { v_1: { OnlyPassing: true }, v2: { Filter: 'ü' } } },
      ...{ LoadBalancer: { HashPolicies: [{ SourceIP: true }] }, NewerBlock: { A: 1 } },
    }
    const hcl = `kind = "service-resolver"
      name = "web" # the shop
      subsets "v_1" { only_passing = true }
      subsets "v2" { filter = "ü" }
      load_balancer = { hash_policies { source_ip = true } }
      newer_block { a = 1 }`
    const files = [hcl, JSON.stringify(entry, undefined, 2)].flatMap((text) => {
      const saved = `\ufeff${text.replaceAll('\n', '\r\n')}`
      return [text, saved, Buffer.from(saved, 'utf16le')]
    })
    const warnings = new Set<string>()
    for (const file of files) {
      const [code, out, warning] = await type('config write -cas f', file)
      assert.deepEqual([code, out], [0, 'Config entry written: service-resolver/web'])
      warnings.add(warning)
      const { CreateIndex, ModifyIndex, ...found } = JSON.parse(
        (await type('config read -kind service-resolver -name web'))[1],
      )
      assert.deepEqual(found, entry)
      assert.deepEqual(await type('config list -kind service-resolver'), [0, 'web', ''])
      assert.deepEqual(await type('config delete -filename f', file), [
        0,
        'Config entry deleted: service-resolver/web',
        '',
      ])
    }
    assert.equal(warnings.size, 1)
    matchSnapshot(lineWith([...warnings], /^Warning: /))
  })

  it('a write warns about unknown keys', async () => {
    const err: string[] = []
    const file = 'kind = "service-defaults" name = "web" protocl = "http" colour = 1 external_sni = "a"'
    assert.equal((await type('config write f', file, err))[0], 0)
    matchSnapshot(err.slice(1))
  })

  it('JSON that is nested too deeply is rejected with its line', async () => {
    for (const line of ['config write f', 'intention create -file f', 'kv import @f']) {
      const err: string[] = []
      const [code] = await type(line, `[\n${'['.repeat(5000)}${']'.repeat(5001)}`, err)
      assert.equal(code, 1, line)
      assertMentions(err, 'line 2', '64 levels')
    }
  })

  it('an entry or key whose name a path cannot carry is read and deleted', async () => {
    for (const name of ['web\u00a0', 'web\r', 'a//b']) {
      await type('config write f', JSON.stringify({ Kind: 'service-defaults', Name: name }))
      await type('kv import @f', JSON.stringify([{ key: name, value: '' }]))
      const entry = `-kind service-defaults -name ${name}`
      const codes: unknown[] = []
      for (const line of [`config read ${entry}`, `config delete ${entry}`, `config read ${entry}`])
        codes.push((await type(line))[0])
      for (const verb of ['get', 'delete', 'get']) codes.push((await type(`kv ${verb} ${name}`))[0])
      assert.deepEqual(codes, [0, 0, 1, 0, 0, 1], name)
    }
  })

  it('a write that was not done says so', async () => {
    await type('config write f', 'Kind = "mesh"')
    const failures = [
      ['config write -cas f', 'Kind = "mesh"\nMeta { a = "b" }', 'Config entry not updated: mesh/mesh'],
      ['config delete -kind mesh -name mesh -cas -modify-index=1', '', 'Config entry not deleted: mesh/mesh'],
      ['config write -modify-index=1 f', 'Kind = "mesh"', 'Cannot specify -modify-index without -cas'],
      [
        'config write f',
        '',
        'Failed to decode config entry input: Payload does not contain a kind/Kind key at the top level',
      ],
    ] as const
    for (const [line, file, error] of failures) assert.deepEqual(await type(line, file), [1, '', error])
  })

  it('each that makes or shows an intention says that it stops nothing', async () => {
    assert.deepEqual(await type('intention list'), [2, '', 'There are no intentions.'])
    const entry = 'Kind = "service-intentions"\nName = "db"\nSources { Name = "a"\nPermissions { Action = "allow" } }'
    const steps = [
      ['config write f', 0, 'Config entry written: service-intentions/db', entry],
      ['intention list', 0, 'ID  Source  Action  Destination  Precedence\n    a               db           9'],
      ['intention create -deny -meta k=v web db', 0, 'Created: web => db (deny)'],
      ['intention check web db', 1, 'Denied'],
      ['intention create -replace -file f', 0, '', '{"SourceName":"web","DestinationName":"db","Action":"allow"}'],
      ['intention check web db', 0, 'Allowed'],
      ['intention match db', 0, 'a => db (1 permission)\nweb => db (allow)'],
      ['intention create -replace -deny a db', 0, ''],
      [
        'intention get a db',
        0,
        'Source:       a\nDestination:  db\nAction:       deny\nCreated At:   Monday, 01-Jan-01 00:00:00 UTC',
      ],
    ] as const
    const warnings = new Set<string>()
    for (const [line, code, out, file] of steps) {
      const result = await type(line, file)
      assert.deepEqual(result.slice(0, 2), [code, out], line)
      warnings.add(result[2])
    }
    assert.equal(warnings.size, 1)
    matchSnapshot(lineWith([...warnings], /^Warning: /))
    assert.deepEqual(await type('intention delete web db'), [0, 'Intention deleted.', ''])
    assert.deepEqual(await type('intention get web db'), [
      1,
      '',
      'Intention not found with source "web" and destination "db"',
    ])
    assert.equal((await type('intention check web'))[0], 2)
  })
})
