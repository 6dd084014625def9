import assert from 'node:assert/strict'
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { openSyslog } from './syslog.ts'

describe('the log for syslog', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-syslog-'))
  const path = process.env.PATH
  afterEach(() => {
    process.env.PATH = path
  })
  after(() => rmSync(folder, { recursive: true }))

  // Few test machines have a /dev/log, so the test looks at the input of `logger`.
  it('has facility and severity of each line as numbers before it', async () => {
    const script = `#!/bin/sh\necho "$@" > ${folder}/words\ncat > ${folder}/lines.new\nmv ${folder}/lines.new ${folder}/lines\n`
    writeFileSync(join(folder, 'logger'), script)
    chmodSync(join(folder, 'logger'), 0o755)
    process.env.PATH = `${folder}:${path}`
    const syslog = openSyslog('LOCAL0', 'consul', (reason) => assert.fail(reason))
    syslog.write('    2026/12/18 02:00:00 [INFO] agent: one', 'info')
    syslog.write('two', 'error')
    syslog.close()
    await until('the lines', () => existsSync(join(folder, 'lines')))
    assert.equal(readFileSync(join(folder, 'words'), 'utf8'), '--tag consul --prio-prefix\n')
    assert.equal(readFileSync(join(folder, 'lines'), 'utf8'), '<134>2026/12/18 02:00:00 [INFO] agent: one\n<131>two\n')
  })

  it('reports a missing "logger"', async () => {
    process.env.PATH = '/nowhere'
    const reason = await new Promise<string>((resolve) => openSyslog('DAEMON', 'consul', resolve))
    assertMentions(reason, 'logger', 'ENOENT')
    matchSnapshot(reason)
  })
})
