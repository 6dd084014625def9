/** Completion in the shells themselves, at a terminal: what a command gets whose last word was begun and ended with the tab key. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Cluster, type Host, run, until } from '../processes/cluster.ts'
import { requireProgram } from './require-program.ts'

const program = join(import.meta.dirname, 'completion-program.ts')

/** Each shell's start-up file, and the lines there that make the prompt. */
const shells = {
  bash: ['.bashrc', "PS1='ready> '"],
  zsh: ['.zshrc', "PS1='ready> '"],
  fish: ['.config/fish/config.fish', "function fish_prompt; echo 'ready> '; end"],
} as const

describe('completion at a terminal', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const environment = () => ({
    ...process.env,
    HOME: cluster.folder,
    PATH: `${cluster.folder}:${process.env.PATH}`,
    CONSUL_HTTP_ADDR: `${host.address}:8500`,
    TERM: 'xterm',
    LC_ALL: 'C.UTF-8',
    NODE_COMPILE_CACHE: join(cluster.folder, 'compiled'),
  })
  const got = join(cluster.folder, 'got')
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
    for (const key of ['app/with space', 'app/co:lon', "app/it's", 'app/quo"te', 'app/$HOME']) {
      await host.put(encodeURIComponent(key), 'v')
    }
    await host.http('PUT', '/v1/agent/service/register', '{"Name": "my web"}')
    // Completes as the program does; of other calls it keeps the last word.
    const stand = join(cluster.folder, 'registry')
    writeFileSync(
      stand,
      `#!/bin/bash\n[ "$1" = completion ] && exec '${process.execPath}' '${program}' "$@"\nprintf '%s\\n' "\${@: -1}" >>'${got}'\n`,
    )
    chmodSync(stand, 0o755)
    // Without it fish reads all manual pages first, for completions of its own.
    mkdirSync(join(cluster.folder, '.local/share/fish/generated_completions'), { recursive: true })
    await until('the service', async () => 'my web' in (await host.json<object>('/v1/catalog/services')))
  })
  after(() => cluster.end())

  /** Types each line, then tab and return, and compares the last word that the command gets. */
  async function expectCompleted(shell: keyof typeof shells, cases: Readonly<Record<string, string>>): Promise<void> {
    const [startFile, prompt] = shells[shell]
    const path = join(cluster.folder, startFile)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, `${prompt}\n${(await run(['completion', shell])).output}`)
    writeFileSync(got, '')
    const terminal = spawn('script', ['-qec', `stty cols 200; exec ${shell} -i`, '/dev/null'], { env: environment() })
    const closed = once(terminal, 'close')
    let output = ''
    terminal.stdout.on('data', (bytes) => {
      output += String(bytes)
    })
    const words = () => readFileSync(got, 'utf8').split('\n').slice(0, -1)
    try {
      let typed = 0
      for (const [line, expected] of Object.entries(cases)) {
        typed++
        await until(`prompt ${typed}`, () => output.split('ready> ').length > typed)
        terminal.stdin.write(`${line}\t\r`)
        await until(`the end of ${line}`, () => words().length === typed)
        assert.equal(words().at(-1), expected, line)
      }
    } catch (error) {
      throw new Error(`${(error as Error).message}; the terminal:\n${output}`)
    } finally {
      terminal.kill('SIGKILL')
      await closed
    }
  }

  const cases = {
    'registry memb': 'members',
    'registry members -format=j': '-format=json',
    'registry kv get app/w': 'app/with space',
    'registry kv get "app/w': 'app/with space',
    'registry kv get app/co:': 'app/co:lon',
    'registry kv get app/i': "app/it's",
    'registry kv get app/q': 'app/quo"te',
    "registry kv get 'app/$": 'app/$HOME',
    'registry events -service=my': '-service=my web',
  }
  for (const shell of Object.keys(shells) as (keyof typeof shells)[]) {
    it(`in ${shell}, knows commands, values and names of the cluster, with spaces, colons and quotes`, async function () {
      requireProgram(this, 'script')
      requireProgram(this, shell)
      await expectCompleted(shell, cases)
    })
  }
})
