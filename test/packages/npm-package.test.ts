/**
 * The npm package as its users have it: installed by npm in a folder of its own, without this repository around it. Installation from git
 * needs git, and npm's cache as `npm ci` leaves it, or a network.
 */

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { transform } from 'esbuild'
import { DaemonDouble } from '../../registrator/test/daemon-double.ts'
import { freshAddresses, Process } from '../../registry/test/processes/cluster.ts'
import { root } from '../architecture/source.ts'
import { byEffort } from '../effort.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'

/** An npm that runs this test passes its options on. */
const inherited = Object.entries(process.env).filter(([name]) => !/^(npm|consul|rollcall)_/i.test(name))
const environment = {
  ...(Object.fromEntries(inherited) as Record<string, string>),
  PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
  npm_config_prefer_offline: 'true',
  // Only the tests of the cache use one, in their own directories.
  NODE_DISABLE_COMPILE_CACHE: '1',
}

function run(folder: string, command: string, ...words: string[]): string {
  const { status, stdout, stderr } = spawnSync(command, words, { cwd: folder, env: environment, encoding: 'utf8' })
  assert.equal(status, 0, `${command} ${words.join(' ')}: ${stdout}${stderr}`)
  return stdout + stderr
}

describe('the npm package', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-npm-'))
  const [address] = freshAddresses(1) as [string]
  const url = `http://${address}:8500`
  const pidFile = join(folder, 'agent.pid')
  const daemon = new DaemonDouble()
  const started: Process[] = []
  let archive = ''
  let installation = ''

  const project = (name: string) => {
    mkdirSync(join(folder, name), { recursive: true })
    writeFileSync(join(folder, name, 'package.json'), '{ "type": "module" }')
    return join(folder, name)
  }
  const installed = project('installed')
  const command = (name: string) => join(installed, 'node_modules/.bin', name)
  const start = (words: string[], program: string, cwd = installed) => {
    const own = { ...environment, CONSUL_HTTP_ADDR: url, DOCKER_HOST: daemon.host }
    const process = new Process(words, program, own, cwd)
    started.push(process)
    return process
  }

  before(async () => {
    await daemon.start()
    archive = run(root, process.execPath, 'scripts/packages/npm-package.ts', folder).trim()
    installation = run(installed, 'npm', 'install', '--offline', '--no-audit', archive)
  })
  after(async () => {
    if (existsSync(pidFile)) process.kill(Number(readFileSync(pidFile, 'utf8')), 'SIGKILL')
    await Promise.all(started.map((process) => process.signal('SIGKILL')))
    await daemon.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  it('is installed without a network, scripts and warnings', () => {
    assert.match(basename(archive), /^rollcall-\d+\.\d+\.\d+\.tgz$/)
    assert.match(installation, /^\s*added 1 package in \w+\s*$/)
    const commands = ['distributed_app', 'distributed_client', 'docker-rollcall', 'registrator', 'registry']
    assert.deepEqual(readdirSync(join(installed, 'node_modules/.bin')), commands)
  })

  it('npx registry agent -dev serves, with the options of Node that it has elsewhere', async () => {
    const words = ['registry', 'agent', '-dev', `-bind=${address}`, `-client=${address}`, `-pid-file=${pidFile}`]
    await start(words, 'npx').shows(/cluster leadership acquired/)
    const commandLine = readFileSync(`/proc/${readFileSync(pidFile, 'utf8').trim()}/cmdline`, 'utf8').split('\0')
    const program = join(installed, 'node_modules/rollcall/programs/registry.js')
    assert.ok(commandLine.includes('--max-semi-space-size=32') && commandLine.includes(program), commandLine.join(' '))
    run(installed, command('registry'), 'kv', 'put', `-http-addr=${url}`, 'color', 'blue')
    assert.equal(await (await fetch(`${url}/v1/kv/color?raw`)).text(), 'blue')
  })

  describe('the start of a command', () => {
    let home = ''
    let cache = ''
    beforeEach(() => {
      home = mkdtempSync(join(folder, 'home '))
      cache = join(home, '.cache/rollcall/registry.cache')
    })

    /** Runs `kv get`. The numbers are bytes of the program's text. */
    function kvGet(variables: NodeJS.ProcessEnv = {}, ...options: string[]) {
      const { NODE_DISABLE_COMPILE_CACHE: _, ...rest } = environment
      const env = { ...rest, HOME: home, XDG_CACHE_HOME: undefined, CONSUL_HTTP_ADDR: url, ...variables }
      const words = [...options, '--require', join(import.meta.dirname, 'start-report.cjs'), command('registry')]
      const { status, stdout, stderr } = spawnSync(process.execPath, [...words, 'kv', 'get', 'color'], {
        cwd: home,
        env,
        encoding: 'utf8',
      })
      assert.deepEqual({ status, stdout }, { status: 0, stdout: 'blue\n' }, stderr)
      return JSON.parse(stderr) as { loaded: number; compiled: number; modules: string[] }
    }

    it('loads a small share of the program, and no large module of Node', () => {
      const { loaded, modules } = kvGet()
      assert.ok(loaded > 0 && loaded < 140_000, `${loaded} bytes loaded`)
      assert.ok(modules.includes('NativeModule http'))
      const large = / (tls|https|crypto|child_process|perf_hooks|.*undici|.*esm\/(module_job|initialize_import_meta))$/
      const bare = run(home, process.execPath, '-p', 'JSON.stringify(process.moduleLoadList)')
      assert.deepEqual(
        modules.filter((name) => large.test(name) && !bare.includes(`"${name}"`)),
        [],
      )
    })

    it('compiles nothing the second time, and leaves the cache unchanged', () => {
      kvGet()
      const { ino, mode } = statSync(cache)
      assert.equal(kvGet().compiled, 0)
      assert.equal(statSync(cache).ino, ino)
      assert.equal(mode & 0o777, 0o600)
    })

    it('replaces a cache that is incomplete, of another build or Node, or that others can write', () => {
      const rewrite = (change: (text: string) => string) =>
        writeFileSync(cache, change(readFileSync(cache, 'latin1')), 'latin1')
      const changes = [
        () => rewrite(() => ''),
        () => rewrite((text) => text.slice(0, -1)),
        () => rewrite((text) => text.replace(/parts-\w{8}/, 'parts-00000000')),
        () => rewrite((text) => text.replace(process.version, 'v20.1.0')),
        () => kvGet({}, '--optimize-for-size'),
        () => chmodSync(cache, 0o620),
        ...(process.geteuid?.() === 0 ? [() => chownSync(cache, 4321, 4321)] : []),
      ]
      kvGet()
      for (const change of changes) {
        change()
        writeFileSync(`${cache}.killed.tmp`, '')
        const { loaded, compiled } = kvGet()
        assert.equal(compiled, loaded, `${change}`)
        assert.equal(kvGet().compiled, 0, `${change}`)
        assert.deepEqual(readdirSync(dirname(cache)), ['registry.cache'])
      }
    })

    it('writes nothing without a private home, or if caches are turned off', () => {
      for (const HOME of [undefined, '', '.', join(home, 'missing'), '/dev/null']) kvGet({ HOME })
      kvGet({ NODE_DISABLE_COMPILE_CACHE: '1' })
      chmodSync(home, 0o1777)
      kvGet()
      if (process.geteuid?.() === 0) {
        chmodSync(home, 0o755)
        chownSync(home, 4321, 4321)
        kvGet()
      }
      assert.deepEqual(readdirSync(home), [])
    })

    it('uses XDG_CACHE_HOME, but no directory that others can write', () => {
      kvGet({ XDG_CACHE_HOME: home })
      assert.deepEqual(readdirSync(home), ['rollcall'])
      assert.equal(kvGet({ XDG_CACHE_HOME: home }).compiled, 0)
      chmodSync(join(home, 'rollcall'), 0o777)
      const { loaded, compiled } = kvGet({ XDG_CACHE_HOME: home })
      assert.equal(compiled, loaded)
    })
  })

  it('the agent goes on when its files are replaced, and says that it has to be restarted', async () => {
    const top = join(installed, 'node_modules/rollcall')
    const parts = join(top, readdirSync(top).find((name) => /^parts-[\da-f]{8}$/.test(name))!)
    const page = async () => {
      const response = await fetch(`${url}/ui/`)
      return { status: response.status, text: await response.text() }
    }
    renameSync(parts, `${parts}-away`)
    const { status, text } = await page()
    assert.equal(status, 500, text)
    matchSnapshot(text)
    assert.equal(await (await fetch(url)).text(), 'Consul Agent')
    renameSync(`${parts}-away`, parts)
    assert.equal(await (await fetch(`${url}/v1/kv/color?raw`)).text(), 'blue')
  })

  it('the other programs run, and end at a signal with their own exit code', async () => {
    const app = start(['--bind', address, '--address', address, '--dns', `${address}:8600`], command('distributed_app'))
    const client = start(['--dns', `${address}:8600`], command('distributed_client'))
    const registrator = start(['-hostname=host1', `-ip=${address}`, `consul://${address}:8500`], command('registrator'))
    await client.shows(/Application distributed_app with element server2 on port 2002/)
    await registrator.shows(/\bENGINE\b/)
    for (const each of [app, client, registrator]) assert.equal((await each.signal('SIGTERM')).code, 0, each.output)
    assert.equal(spawnSync(command('registry'), ['nonsense'], { env: environment }).status, 127)
  })

  it('has a Docker CLI plugin that also runs through a link', () => {
    const link = join(folder, 'docker-rollcall')
    run(folder, 'ln', '-s', command('docker-rollcall'), link)
    assert.equal(JSON.parse(run(folder, link, 'docker-cli-plugin-metadata')).SchemaVersion, '0.1.0')
    const env = { ...environment, ROLLCALL_ENGINES: `host1=${daemon.host}`, CONSUL_HTTP_ADDR: `unix://${folder}/none` }
    assertMentions(spawnSync(link, ['rollcall', 'plan'], { env, encoding: 'utf8' }).stderr, 'list of hosts')
  })

  it('is called consul if there is a link of that name, and says what it was made from', () => {
    const link = join(folder, 'consul')
    run(folder, 'ln', '-s', command('registry'), link)
    const output = run(folder, link, 'version')
    assert.match(output, /^Consul v1\.14\.11\n/)
    assertMentions(output, run(root, 'scripts/source-hash.sh').trim())
  })

  it('contains every file that its pages link to', () => {
    const top = join(installed, 'node_modules/rollcall')
    const pages = readdirSync(top, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.md'))
    const targets = pages.flatMap((page) =>
      [...readFileSync(join(top, page), 'utf8').matchAll(/\]\((?!\w+:)([^)#\s]+)/g)].map(([, link = '']) =>
        join(dirname(page), link),
      ),
    )
    assert.ok(targets.includes('docs/guides/locks.md'), targets.join())
    assert.deepEqual(
      targets.filter((path) => !existsSync(join(top, path))),
      [],
    )
  })

  it('each program of docs/reference/library.md compiles, runs and prints what it says', async () => {
    const page = readFileSync(join(root, 'docs/reference/library.md'), 'utf8')
    const programs = [...page.matchAll(/^```ts\n(.*?)^```/gms)].map(([, text]) => text as string)
    const files = programs.map((_, at) => `example${at}.ts`)
    for (const [at, file] of files.entries()) writeFileSync(join(installed, file), programs[at] as string)
    const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules/@types')]
    const options = ['--ignoreConfig', '--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2024', ...types]
    run(installed, join(root, 'node_modules/.bin/tsc'), ...options, ...files)
    // `tsc --init` leaves the types of Node out.
    run(installed, join(root, 'node_modules/.bin/tsc'), ...options.slice(0, -types.length), 'example0.ts')
    for (const [at, file] of files.entries()) {
      const expected = [...(programs[at] as string).matchAll(/console\.log\(.*\) \/\/ (.*)$/gm)].map(([, line]) => line)
      const example = start([file], process.execPath)
      assert.equal((await example.ended).code, 0, example.output)
      assert.deepEqual(example.output.trim().split('\n'), expected, file)
    }
  })

  it('names the Node that it needs, to each older one', async () => {
    for (const name of ['launcher.cjs', 'bin/registry.cjs']) {
      const text = readFileSync(join(root, 'scripts/packages', name), 'utf8')
      const [old, present] = await Promise.all(['node12', 'esnext'].map((target) => transform(text, { target })))
      assert.equal(old?.code, present?.code, `${name}: Node 12 has to understand it`)
    }
    const system = '/usr/bin/node'
    const version = existsSync(system) ? spawnSync(system, ['--version'], { encoding: 'utf8' }).stdout.trim() : ''
    if (!/^v(1\d|2[0-5])\./.test(version)) return
    const { status, stderr } = spawnSync(system, [command('registry'), 'agent', '-dev'], { encoding: 'utf8' })
    assert.equal(status, 1, stderr)
    assertMentions(stderr, /^registry: .*\n$/, 'Node 26', system, version.slice(1))
  })

  describe('from a clone', () => {
    const clone = join(folder, 'clone')
    const program = (user: string, name: string, ...words: string[]) =>
      run(user, join(user, 'node_modules/.bin', name), ...words)
    /** The four programs run, and the library has its types. */
    const isWhole = (user: string) => {
      assert.match(program(user, 'registry', 'version'), /rollcall\/dist\/package\/programs/)
      for (const name of ['registrator', 'distributed_app', 'distributed_client']) {
        assert.match(program(user, name, '--help'), new RegExp(`^Usage: ${name}`))
      }
      writeFileSync(
        join(user, 'a.ts'),
        "import { connect } from 'rollcall/client'\nconsole.log(typeof connect().kv.put)\n",
      )
      run(user, join(root, 'node_modules/.bin/tsc'), '--ignoreConfig', '--noEmit', '--module', 'nodenext', 'a.ts')
      assert.equal(run(user, process.execPath, 'a.ts'), 'function\n')
    }

    before(() => {
      const left = ['node_modules', 'dist', 'coverage', '.git', '.node', '.cache', '.peers', 'test']
      cpSync(root, clone, { recursive: true, filter: (path) => !left.includes(basename(path)) })
      run(clone, 'git', 'init', '-q')
      run(clone, 'git', 'add', '-A')
      run(clone, 'git', '-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '-qm', 'test')
    })

    it('says what it lacks, to each command', () => {
      const fails = (command: string, ...words: string[]) => {
        const { status, stderr } = spawnSync(command, words, { cwd: clone, env: environment, encoding: 'utf8' })
        assert.notEqual(status, 0)
        return stderr
      }
      assertMentions(fails('npm', 'pack'), 'scripts/node.sh npm ci')
      assertMentions(fails('scripts/packages/bin/registry.cjs'), 'npm run prepack', clone)
    })

    it('npm ci runs no script of a dependency, and builds nothing', () => {
      const cure = 'remove "hasInstallScript" of this package in package-lock.json, or add "gypfile": false'
      assert.doesNotMatch(run(clone, 'npm', 'ci', '--loglevel=info'), /info run .*/, cure)
      assert.ok(!existsSync(join(clone, 'dist')))
    })

    // Each of the other tests builds the package again.
    if (byEffort(true, false)) return

    it('npm pack makes a whole package', () => {
      const user = project('from-pack')
      run(clone, 'npm', 'pack', '--pack-destination', user)
      run(user, 'npm', 'install', '--offline', join(user, basename(archive)))
      isWhole(user)
    })

    it('npm installs it from git, with the same bytes', () => {
      const user = project('from-git')
      // npm 12 wants to be asked.
      run(user, 'npm', 'install', '--allow-git=all', `git+file://${clone}`)
      isWhole(user)
      run(user, 'npm', 'pack', './node_modules/rollcall/dist/package')
      const tarOf = (path: string) => gunzipSync(readFileSync(path))
      assert.ok(tarOf(join(user, basename(archive))).equals(tarOf(archive)))
    })
  })
})
