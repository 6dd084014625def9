import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { parseCommandLine } from './command-line.ts'

const parse = (line: string) => parseCommandLine(line.split(' '))

function run(...words: string[]) {
  const { PATH, NODE_COMPILE_CACHE } = process.env
  const env = {
    PATH,
    NODE_COMPILE_CACHE,
    DOCKER_CONFIG: '/nonexistent',
    DOCKER_HOST: 'unix:///nonexistent/docker.sock',
  }
  return spawnSync(process.execPath, [join(import.meta.dirname, '../main.ts'), ...words], { env, encoding: 'utf8' })
}

describe("the plugin's command line", () => {
  it("skips Docker's own options, also when a value is the plugin's name", () => {
    for (const options of ['--config /c -D -c rollcall', '--config=/c --tlsverify -Hunix:///x -l=debug'])
      assert.deepEqual(parse(`${options} rollcall compose -f a up`), {
        command: 'compose',
        args: ['-f', 'a', 'up'],
        help: false,
        config: '/c',
      })
  })

  it("leaves Compose's help to Compose", () => {
    assert.equal(parse('compose --help').help, false)
    for (const line of ['rollcall', 'help rollcall connect', 'connect host1 -h']) assert.equal(parse(line).help, true)
  })

  it('has the metadata that Docker requires', () => {
    const { SchemaVersion, Vendor } = JSON.parse(run('docker-cli-plugin-metadata').stdout)
    assert.deepEqual([SchemaVersion, Vendor], ['0.1.0', 'Rollcall'])
  })

  it('shows its help', () => matchSnapshot(run('rollcall', '--help').stdout))

  for (const line of ['deploy', '--fast plan', 'serve now', 'forget', 'connect a b', 'connect a=-oProxyCommand=x'])
    it(`exits with status 2 for "${line}"`, () => {
      const { status, stderr } = run(...line.split(' '))
      assert.equal(status, 2)
      matchSnapshot(stderr)
    })

  it('says how to connect, without a stack trace', () => {
    const { status, stderr } = run('plan')
    assert.equal(status, 1)
    matchSnapshot(stderr)
  })
})
