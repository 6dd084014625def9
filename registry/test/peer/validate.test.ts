/** Every option with empty values: what `consul validate` accepts must load. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { configure } from '../../src/config/configure.ts'
import { type AgentOption, optionTable } from '../../src/config/option-table.ts'
import { fakeHost } from '../fake-host.ts'
import { consulBinary } from './consul.ts'

const emptyValues: Record<AgentOption['kind'], unknown[]> = {
  boolean: [null],
  text: [null, ''],
  number: [null, 0],
  port: [null, 0],
  duration: [null, '', '0s'],
  list: [null, '', [], [''], [null]],
  map: [null, {}, { a: '' }, { a: null }],
}

describe('empty values in a configuration, compared with Consul', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-validate-'))
  after(() => rmSync(folder, { recursive: true }))

  it('load if Consul accepts them', function () {
    const consul = consulBinary()
    if (consul === undefined) return this.skip()
    const file = join(folder, 'agent.json')
    const isOnlyOurError = (key: string, value: unknown) => {
      const option = key.split('.').reduceRight((inner, name) => ({ [name]: inner }), value) as object
      const text = JSON.stringify({ data_dir: folder, bind_addr: '127.0.0.1', server: true, ...option })
      if ('config' in configure([`-config-file=${file}`], fakeHost({ [file]: text }), false)) return false
      writeFileSync(file, text)
      return spawnSync(consul, ['validate', file]).status === 0
    }
    const rejected = optionTable.flatMap(({ key, kind }) =>
      emptyValues[kind].filter((value) => isOnlyOurError(key, value)).map((value) => [key, value]),
    )
    // Consul then serves no clients. The default would open ports that the user has not asked for.
    assert.deepEqual(rejected, [['client_addr', '']])
  })
})
