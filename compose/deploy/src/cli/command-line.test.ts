import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { parseCommandLine } from './command-line.ts'
import { commands, setupOptions, subcommands } from './command-table.ts'
import { usageOf } from './help.ts'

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

  it('lists each command once, and "hosts" only as "host ls"', () => {
    const listed = usageOf(undefined).match(/(?<=^ {2})[a-z]+/gm) ?? []
    assert.deepEqual([...listed, 'hosts'].sort(), Object.keys(commands).sort())
  })

  for (const line of ['backup --help', 'host --help', 'host add --help'])
    it(`shows the help for "${line}"`, () => matchSnapshot(run(...line.split(' ')).stdout))

  it('shows the page of a subcommand wherever the help is requested', () => {
    for (const line of ['help host reboot', 'host -h reboot', 'host reboot host1 --help']) {
      const { command, args } = parse(line)
      assert.match(usageOf(command, args), /^Usage: {2}docker rollcall host reboot /, line)
    }
  })

  it('explains exactly the options that a subcommand accepts', () => {
    for (const [command, pages] of subcommands)
      for (const [name, [usage]] of pages) {
        const accepted = usage.replace('[OPTIONS]', setupOptions).match(/--[a-z-]+/g)
        const explained = usageOf(command, [name]).match(/(?<=^ {2}(-\w, )?)--[a-z-]+/gm)
        assert.deepEqual(new Set(explained), new Set(accepted), `${command} ${name}`)
      }
  })

  it('lists the hosts for "host ls" as for "hosts"', () => assert.deepEqual(parse('host ls'), parse('hosts')))

  const wrongLines = [
    'deploy',
    '--fast plan',
    'serve now',
    'forget',
    'connect a b',
    'connect a=-oProxyCommand=x',
    'host init',
    'host ls host1',
    'access',
    'access add bob',
    'access add --read-only a/b',
    'access revoke',
    'access ls --format yaml',
  ]
  for (const line of wrongLines)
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
