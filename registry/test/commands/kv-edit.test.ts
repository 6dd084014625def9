/** `kv edit` at one agent. The editor is a shell script, which changes the file that it is given. */
import assert from 'node:assert/strict'
import { chmodSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, program, run, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { matchOutput } from './output.ts'
import { requireProgram } from './require-program.ts'

describe('kv edit', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const agent = `${host.address}:8500`
  const { VISUAL, EDITOR } = process.env
  const editor = (script: string) => {
    const path = join(cluster.folder, 'my editor')
    writeFileSync(path, `#!/bin/sh\n${script}\n`)
    chmodSync(path, 0o755)
    return `'${path}' --wait`
  }
  /** @param script gets the file as $2 @param answers to questions, in order */
  const edit = async (key: string, script: string, ...answers: string[]) => {
    process.env.VISUAL = editor(script)
    const asked: string[] = []
    const prompt = async (question: string) => {
      asked.push(question)
      return answers.shift() ?? 'no'
    }
    return { ...(await typed(['kv', 'edit', key], agent, '', { prompt })), asked }
  }
  const keptFile = (output: string) => /\/\S*registry-edit-\w+\/[\w.-]*\w/.exec(output)?.[0] ?? assert.fail(output)
  const folders = () => readdirSync(tmpdir()).filter((name) => name.startsWith('registry-edit-'))
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
  })
  beforeEach(async () => {
    await host.http('DELETE', '/v1/kv/?recurse')
    await host.put('app/color?flags=42', 'red')
    await host.put('app/motd', 'Hello\n')
    await host.put('other', '1')
  })
  after(async () => {
    for (const [name, value] of Object.entries({ VISUAL, EDITOR })) {
      if (value === undefined) delete process.env[name]
      else process.env[name] = value
    }
    await cluster.end()
  })

  it('writes a value as it was saved, without the line end that editors add', async () => {
    const before = folders()
    matchOutput(await edit('app/color', 'sed -i s/red/blue/ "$2"; echo >>"$2"'), 0)
    const [{ Flags, Value }] = await host.json<[{ Flags: number; Value: string }]>('/v1/kv/app/color')
    assert.deepEqual([Flags, Value], [42, Buffer.from('blue').toString('base64')])
    await edit('/app/motd', 'echo World >>"$2"')
    assert.equal(await host.get('app/motd'), 'Hello\nWorld\n')
    await edit('new', 'echo value >"$2"')
    assert.equal(await host.get('new'), 'value')
    const unchanged = await edit('other', 'echo >>"$2"')
    assert.deepEqual([unchanged.asked, await host.get('other')], [[], '1'])
    matchOutput(unchanged, 0)
    assert.deepEqual(folders(), before)
  })

  it('writes what changed in a tree, and asks before it deletes', async () => {
    const script = 'sed -i "s/= red/= blue/; /motd = /,/^END/d" "$2"; echo "app/new = <<END\na\nb\nEND" >>"$2"'
    const kept = await edit('app/', script, 'no')
    const changes = /^~ app\/color = blue.*red\n- app\/motd.*"Hello\\n"\n\+ app\/new = "a\\nb"\n/
    const file = keptFile(kept.output)
    assert.match(kept.output, changes)
    matchOutput(kept, 1, { file })
    assert.equal(kept.asked.length, 1)
    matchSnapshot(kept.asked)
    assert.equal(await host.get('app/color'), 'red')
    assert.equal(statSync(file).mode & 0o077, 0)
    assert.equal(statSync(dirname(file)).mode & 0o077, 0)
    assert.match(
      (await typed(['kv', 'import', '-dry-run', `@${file}`], agent)).output,
      /^~ app\/color .*\n\+ app\/new /,
    )
    rmSync(dirname(file), { recursive: true })

    const { code, output } = await edit('app/', script, 'yes')
    assert.equal(code, 0, output)
    assert.match(output, changes)
    assertMentions(output, 3)
    assert.deepEqual(await host.json('/v1/kv/?keys'), ['app/color', 'app/new', 'other'])
    assert.equal(await host.get('app/new'), 'a\nb')
  })

  it('opens the text again after a mistake, and keeps it when that is not wanted', async () => {
    const script = 'if grep -q oops "$2"; then sed -i "s/^oops/app\\/fixed = 1/" "$2"; else echo oops >>"$2"; fi'
    const { code, output } = await edit('app/', script, 'yes')
    assert.equal(code, 0, output)
    assert.match(output, /^.*"oops".*\n\+ app\/fixed = 1\n/)
    const kept = await edit('app/', 'echo "elsewhere = 1" >>"$2"', 'no')
    matchOutput(kept, 1, { file: keptFile(kept.output) })
    assert.match(readFileSync(keptFile(kept.output), 'utf8'), /^elsewhere = 1$/m)
    rmSync(dirname(keptFile(kept.output)), { recursive: true })
    assert.equal(await host.get('elsewhere'), undefined)
  })

  it('does not write over what somebody else has written meanwhile, and keeps the text', async () => {
    const other = `CONSUL_HTTP_ADDR=${agent} ${program} kv put app/color green >/dev/null`
    for (const key of ['app/color', 'app/']) {
      await host.put('app/color', 'red')
      const { code, output } = await edit(key, `${other}; sed -i s/red/blue/ "$2"`)
      matchOutput({ code, output }, 1, { file: keptFile(output) })
      assert.match(readFileSync(keptFile(output), 'utf8'), /blue/)
      assert.equal(await host.get('app/color'), 'green')
      rmSync(dirname(keptFile(output)), { recursive: true })
    }
  })

  it('runs nothing that stands in a key, and says when the editor fails', async () => {
    const key = `$(touch ${cluster.folder}/ran);"\`touch ${cluster.folder}/ran\``
    assert.equal((await edit(key, 'printf x >"$2"')).code, 0)
    assert.equal(existsSync(join(cluster.folder, 'ran')), false)
    assert.equal(await host.get(encodeURIComponent(key)), 'x')
    const failed = await edit('app/color', 'exit 3')
    assert.deepEqual(failed.asked, [])
    assertMentions(failed.output, 3)
    matchOutput(failed, 1, { folder: cluster.folder })
  })

  it('needs a terminal', async () => {
    matchOutput(await run(['kv', 'edit', `-http-addr=${agent}`, 'app/color']), 1)
  })

  it('takes a folder without its slash for a mistake', async () => {
    assert.deepEqual(await edit('app', 'printf x >"$2"'), {
      code: 1,
      output: 'Error! No key exists at: app\n',
      asked: [],
    })
    assert.equal(await host.get('app'), undefined)
  })

  it('gives the terminal to the editor', async function () {
    requireProgram(this, 'script')
    const line = `stty cols 80; ${program} kv edit -http-addr=${agent} app/color`
    const command = editor('test -t 0 && test -t 1 && printf blue >"$2"')
    const shown = await run(['-qec', line, '/dev/null'], 'script', { VISUAL: '', EDITOR: command })
    assert.equal(shown.code, 0, shown.output)
    assert.equal(await host.get('app/color'), 'blue')
  })
})
