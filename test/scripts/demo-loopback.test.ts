/** The demo without Docker: `--loopback`, which the README's first command runs for every user without root, and the verdict of `--power-cut`. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { countVerdict } from '../../scripts/demo/visit-count.ts'
import { byEffort } from '../effort.ts'
import { assertMentions } from '../mentions.ts'
import { until } from '../until.ts'
import { assertRecovery } from './power-cut-output.ts'

const script = join(import.meta.dirname, '../../scripts/demo.sh')

/** Besides Node, the demo finds only these programs, which every Debian system has. So it can install nothing. */
const programs = 'awk bash cat dirname flock grep mkdir mktemp rm sed setsid sleep sort tail timeout wc'.split(' ')

/** No other test uses 127.121.0.0 to 127.129.255.255. */
const prefix = `127.${121 + ((process.pid >> 8) % 9)}.${process.pid % 256}`

describe('scripts/demo.sh --loopback', () => {
  let folder = ''
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-loopback-'))
    for (const name of ['bin', 'state']) mkdirSync(join(folder, name))
    const paths = execFileSync('bash', ['-c', 'type -P "$@"', 'bash', ...programs], { encoding: 'utf8' })
    for (const path of paths.trim().split('\n')) symlinkSync(path, join(folder, 'bin', basename(path)))
    symlinkSync(process.execPath, join(folder, 'bin/node'))
  })
  after(() => {
    for (const pid of demoProcesses()) process.kill(pid, 'SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  })

  /** The processes that have inherited the demo's environment. */
  const demoProcesses = () =>
    readdirSync('/proc')
      .map(Number)
      .filter((pid) => {
        try {
          return readFileSync(`/proc/${pid}/environ`, 'utf8').includes(`ROLLCALL_CACHE=${folder}/state\0`)
        } catch {
          return false
        }
      })

  async function demo(addressPrefix: string, options = ['--once']) {
    const env = {
      PATH: join(folder, 'bin'),
      TMPDIR: join(folder, 'state'),
      ROLLCALL_CACHE: join(folder, 'state'),
      ROLLCALL_HOSTS_DIR: join(folder, 'state'),
      ROLLCALL_DEMO_PREFIX: addressPrefix,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    }
    // After SIGTERM the demo stops its processes, and the failure shows how far it got.
    const child = spawn(script, ['--loopback', '--no-install', ...options], { env, timeout: 90_000 })
    const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
    return { code, stdout, stderr }
  }

  it("prints the client's report with --once, and leaves no process and no file", async () => {
    const { code, stdout, stderr } = await demo(prefix)
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' }, `${stdout}${stderr}`)
    const report = stdout.split('\n').filter((line) => /^(Application|We can)/.test(line))
    assert.deepEqual(report, [
      `Application distributed_app with element server1 on port 2001 found on node host1 (${prefix}.22).`,
      `Application distributed_app with element server1 on port 2001 found on node host2 (${prefix}.16).`,
      `Application distributed_app with element server2 on port 2002 found on node host1 (${prefix}.22).`,
      `Application distributed_app with element server2 on port 2002 found on node host2 (${prefix}.16).`,
      `We can also resolve DNS - distributed_app resolves to ${prefix}.22 and ${prefix}.16.`,
    ])
    const readme = readFileSync(join(import.meta.dirname, '../../README.md'), 'utf8')
    const excerpt = readme.replaceAll('10.0.77.', `${prefix}.`).match(/^Application .*/gm)
    assert.deepEqual(excerpt, report.slice(0, 2), 'the README shows the beginning of the report')
    await until('the end of all processes of the demo', () => demoProcesses().length === 0, 10_000)
    assert.deepEqual(readdirSync(join(folder, 'state')), [])
  })

  if (byEffort(false, true)) {
    it('recovers from --power-cut, and uses host1 again after --power-on', async () => {
      assertMentions((await demo(prefix, [])).stdout, 'scripts/demo.sh --power-cut')
      // The running demo remembers its prefix.
      const cut = await demo('', ['--power-cut'])
      assert.equal(cut.code, 0, cut.stdout + cut.stderr)
      assertRecovery(cut.stdout)
      await assert.rejects(fetch(`http://${prefix}.22:2001/`))
      assertMentions((await demo('', ['--power-cut'])).stderr, 'host1', '--power-on')
      assert.partialDeepStrictEqual(await demo('', ['--power-on']), { code: 0, stderr: '' })
      assert.equal((await fetch(`http://${prefix}.22:2001/`)).status, 200)
      await demo('', ['--down'])
      await until('the end of all processes of the demo', () => demoProcesses().length === 0, 10_000)
    })
  }

  it('refuses --power-cut without a running demo', async () => {
    const { code, stdout, stderr } = await demo(prefix, ['--power-cut'])
    assert.deepEqual({ code, stdout }, { code: 1, stdout: '' })
    assertMentions(stderr, '--power-cut', 'run scripts/demo.sh')
  })

  it('refuses a prefix that is not three numbers of a loopback address', async () => {
    const { code, stdout, stderr } = await demo(`${prefix}.22`)
    assert.deepEqual({ code, stdout }, { code: 1, stdout: '' })
    assert.match(stderr, /ROLLCALL_DEMO_PREFIX/)
  })
})

describe("the demo's verdict on the visit counter", () => {
  const visit = (host: string, count: number, time: number) => ({ host, count, time })
  const onHost1 = [visit('host1', 51, 0), visit('host1', 150, 9900), visit('host1', 149, 9800)]

  it('names the counts around the takeover, the lost visits and the time without a counter', () => {
    const { hasContinued, text } = countVerdict(
      [...onHost1, visit('host2', 139, 34_500), visit('host2', 138, 34_400)],
      'host1',
    )
    assert.equal(hasContinued, true)
    assert.match(text, /host1: +150\n.*host2: +138\n.*lost: +13\n.* 24\.5 seconds$/)
  })

  it('reports no loss if the new host is ahead', () => {
    assert.match(countVerdict([...onHost1, visit('host2', 153, 34_400)], 'host1').text, /lost: +0\n/)
  })

  for (const [title, visits] of Object.entries({
    'the count starts again': [...onHost1, visit('host2', 1, 34_400)],
    'all visits of this run are lost': [...onHost1, visit('host2', 51, 34_400)],
    'no other host counts': onHost1,
    'the lost host never had the counter': [visit('host2', 7, 0), visit('host2', 8, 100)],
  }))
    it(`is negative if ${title}`, () => {
      assert.equal(countVerdict(visits, 'host1').hasContinued, false)
    })
})
