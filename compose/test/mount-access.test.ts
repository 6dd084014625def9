/**
 * What `up` says about mounted paths that a container's user cannot use. The files are really copied, and the engines give all of them
 * one owner. `test/docker/long/deploy-transfers.test.ts` has real owners.
 */
import assert from 'node:assert/strict'
import { execFileSync, execSync } from 'node:child_process'
import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { pendingSteps } from '../deploy/src/operations/projects/pending-work.ts'
import type { ProjectFile } from './project-file.ts'
import { addStarter } from './starter-double.ts'
import { UnitBench } from './unit-bench.ts'

const app = (user: string, ...volumes: string[]): ProjectFile => ({ app: { volumes, keys: { user } } })

describe("a mounted path and the container's user", function () {
  this.timeout(60_000)
  let bench: UnitBench
  let owner: { uid: number; gid: number }

  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = undefined
    owner = { uid: 501, gid: 20 }
    const passwdFile = join(bench.rootOf('image'), 'passwd')
    fs.writeFileSync(passwdFile, 'node:x:1000:1000::/home/node:/bin/sh\n')
    for (const engine of bench.engines) {
      addStarter(bench, engine)
      engine.archiveOf = ({ Mounts }, path) => {
        const mount = Mounts.find(({ Destination }) => Destination === path)
        if (mount === undefined && path !== '/etc/passwd') return undefined
        const file = mount ? bench.rootOf(engine.name) + mount.Source : passwdFile
        const options = [`--owner=:${owner.uid}`, `--group=:${owner.gid}`, '-cC', dirname(file), basename(file)]
        return Readable.from([execFileSync('tar', options)])
      }
    }
  })
  afterEach(() => bench.close())

  function write(path: string, mode = 0o644): void {
    const file = join(bench.directory, path)
    fs.mkdirSync(dirname(file), { recursive: true, mode: 0o755 })
    fs.writeFileSync(file, 'content', { mode })
  }

  async function warningsOf(file: ProjectFile, status = 0): Promise<string[]> {
    const output = (await bench.apply(file, status)).replaceAll(bench.directory, '/home/me/shop')
    return output.match(/^Warning: .*runs as user.*/gm) ?? []
  }

  it("warns of a Mac's data directory, until the owner has changed on the host", async () => {
    write('data/rows')
    const warnings = await warningsOf(app('node', './data:/data'))
    matchSnapshot(warnings)
    assert.deepEqual(await warningsOf(bench.file), warnings)
    assert.deepEqual(pendingSteps(bench.pending!), [])
    // Only root could change the real owner.
    fs.chmodSync(bench.pathOf('app', '/data'), 0o700)
    owner = { uid: 1000, gid: 1000 }
    assert.deepEqual(await warningsOf(bench.file), [])
  })

  it('warns of a missing directory, which belongs to root', async () => {
    owner = { uid: 0, gid: 0 }
    assertMentions(await warningsOf(app('1000', './output:/output')), 'write to ./output', 'owner 0:0')
  })

  for (const volume of ['./conf/app.yml:/app.yml:ro', './conf:/conf:ro', './conf/app.yml:/app.yml', './conf:/conf'])
    it(`warns of a file with the mode 600 in ${volume}, with a remedy that works`, async () => {
      write('conf/app.yml', 0o600)
      const warnings = await warningsOf(app('node', volume))
      assertMentions(warnings, 'read ./conf/app.yml', 'mode 600')
      execSync(/"(chmod [^"]+)"/.exec(`${warnings}`)![1]!.replace('/home/me/shop', bench.directory))
      assert.deepEqual(await warningsOf(bench.file), [])
    })

  it('quotes the path in the remedy', async () => {
    write("it's $HOME/key", 0o600)
    matchSnapshot(await warningsOf(app('node', "./it's $HOME:/keys:ro")))
  })

  it('says nothing of code, settings, certificates and read-only data', async () => {
    for (const path of ['src/main.py', 'conf/app.yml', 'nginx.conf', 'certs/site.pem', 'data/rows']) write(path)
    write('src/.env', 0o600)
    const volumes = ['./src:/src', './conf:/conf', './nginx.conf:/nginx.conf', './certs:/certs', './data:/data:ro']
    assert.deepEqual(await warningsOf(app('node', ...volumes)), [])
  })

  it('says nothing of a container that starts as root, or as the owner', async () => {
    write('data/rows', 0o600)
    for (const user of ['', 'root', '0:1000', '501'])
      assert.deepEqual(await warningsOf(app(user, './data:/data')), [], user)
  })

  it('counts the group', async () => {
    write('key', 0o640)
    assert.deepEqual(await warningsOf(app('1000:20', './key:/key:ro')), [])
    assertMentions(await warningsOf(app('1000:21', './key:/key:ro')), 'read ./key')
  })

  it('deploys although a host refuses to show the files', async () => {
    for (const engine of bench.engines) engine.failing = /^GET .*\/archive$/
    assert.deepEqual(await warningsOf(app('node', './data:/data')), [])
  })

  it('repeats the warning without a look at the files when up only runs a migration again', async () => {
    const file = { ...app('node', './data:/data'), migrate: { exitStatus: 0 } }
    const warnings = await warningsOf(file)
    assert.equal(warnings.length, 1)
    const requests: string[] = []
    for (const engine of bench.engines) engine.intercept = (request) => void requests.push(request)
    assert.deepEqual(await warningsOf(file), warnings)
    assert.deepEqual(pendingSteps(bench.pending!), ['containers (migrate)'])
    assert.doesNotMatch(`${requests}`, /archive/)
  })
})
