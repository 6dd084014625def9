/** What the plugin learns from real releases of Compose about a command line. Needs no engine. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { dataSettingsOf } from '../../deploy/src/model/data-settings.ts'
import { put } from '../file-site.ts'
import { composeReleases, readCommand as read, useComposeFolder } from './compose-folder.ts'

const file = (services: Record<string, object>) =>
  JSON.stringify({
    services: Object.fromEntries(Object.entries(services).map(([name, keys]) => [name, { image: 'app', ...keys }])),
  })
const shop = file({
  db: {},
  web: { depends_on: ['db'] },
  front: { depends_on: { web: { condition: 'service_started', restart: true } } },
  debug: { profiles: ['tools'] },
})

for (const release of composeReleases)
  describe(`the project of a command, with Compose ${release}`, () => {
    let folder: string
    const selected = async (line: string) => (await read(line)).services.sort().join(' ')

    useComposeFolder(release)
    beforeEach(() => {
      folder = process.cwd()
      put(folder, { 'compose.yaml': shop })
    })
    afterEach(() => {
      delete process.env.COMPOSE_ENV_FILES
    })

    for (const [line, expected] of Object.entries({
      'up -d': 'db front web',
      '--profile tools up': 'db debug front web',
      'up front': 'db front web',
      'up --no-deps -t 3 front': 'front',
      'run debug db': 'debug',
      'scale web=3': 'db web',
      'restart web': 'front web',
      'restart --no-deps web': 'web',
      'restart db': 'db',
      'stop web': 'web',
      'down web': 'front web',
      'up typo': '',
    }))
      it(`lets "${line}" change ${expected || 'nothing'}`, async () => assert.equal(await selected(line), expected))

    for (const text of [
      '\ufeffCOMPOSE_PROFILES=tools',
      'COMPOSE_PROFILES="x, tools"',
      `COMPOSE_PROFILES=\${P:-tools}`,
      'COMPOSE_PROFILES: tools',
    ])
      it(`has the profile of ${encodeURI(text)}`, async () => {
        put(folder, { '.env': `${text}\r\n` })
        assert.equal(await selected('up'), 'db debug front web')
      })

    it('has the variables of the files that Compose reads', async () => {
      put(folder, { 'prod.env': '\ufeffROLLCALL_ROLLING=1\nDOCKER_DEFAULT_PLATFORM: linux/arm64\n' })
      assert.equal((await read('up')).isRolling, false)
      process.env.COMPOSE_ENV_FILES = 'prod.env'
      const { isRolling, project } = await read('up')
      assert.deepEqual([isRolling, project.services.db?.platform], [true, 'linux/arm64'])
    })

    it('has x-rollcall.rolling from the override file, unless .env says otherwise', async () => {
      put(folder, { 'compose.override.yaml': 'x-rollcall: {rolling: true}' })
      assert.equal((await read('up')).isRolling, true)
      put(folder, { '.env': 'ROLLCALL_ROLLING=0' })
      assert.equal((await read('up')).isRolling, false)
    })

    it('has the directory of COMPOSE_FILE, and the variables of both directories', async () => {
      put(folder, {
        '.env': '\ufeffCOMPOSE_FILE=prod/a.yml\nROLLCALL_ROLLING=1',
        'prod/a.yml': shop,
        'prod/.env': 'ROLLCALL_REMOVE_FILES=1',
      })
      assert.partialDeepStrictEqual(await read('up'), {
        directory: join(folder, 'prod'),
        isRolling: true,
        removesFiles: true,
      })
    })

    describe('with x-rollcall.data', () => {
      /** Mounts each source in a service of the profile `tools`, and calls it disposable. */
      function withData(sources: string[], keys: object = {}): string {
        const volumes = sources.map((source, at) => `${source}:/data${at}`)
        const { services } = JSON.parse(file({ web: {}, tool: { profiles: ['tools'], volumes, ...keys } }))
        const data = Object.fromEntries(sources.map((source) => [source, 'disposable']))
        return JSON.stringify({ name: 'shop', services, 'x-rollcall': { data } })
      }

      async function markedKeys(line: string): Promise<string[]> {
        const { project, directory } = await read(line)
        const { modes = {}, faults } = dataSettingsOf(project, directory)
        assert.deepEqual(faults, [])
        return Object.keys(modes)
      }

      it('expands a key like the source of a mount, also in an inactive profile', async () => {
        put(folder, {
          '.env': 'LIBRARY=./library',
          'prod.env': 'LIBRARY=/srv/library/',
          'compose.yaml': withData([`\${LIBRARY}`, '~/cache', './a$$b', './$COMPOSE_PROJECT_NAME']),
        })
        const home = `path:${join(homedir(), 'cache')}`
        assert.deepEqual(await markedKeys('up web'), [home, 'project:a$b', 'project:library', 'project:shop'])
        assert.ok((await markedKeys('--env-file prod.env up')).includes('path:/srv/library'))
      })

      it('expands a key with the variables of both directories', async () => {
        put(folder, {
          '.env': 'COMPOSE_FILE=prod/a.yml\nONE=./one',
          'prod/.env': 'ONE=./hidden\nTWO=./two',
          'prod/a.yml': withData(['$ONE', '$TWO']),
        })
        assert.deepEqual(await markedKeys('up'), ['project:one', 'project:two'])
      })

      it('accepts the key for an inactive profile that lacks its env_file', async () => {
        put(folder, { 'compose.yaml': withData(['./drafts'], { env_file: 'missing.env' }) })
        const { project, directory } = await read('up')
        assert.deepEqual(dataSettingsOf(project, directory).faults, [])
      })
    })

    it('may have two services with one container name', async () => {
      put(folder, { 'compose.yaml': file({ blue: { container_name: 'site' }, green: { container_name: 'site' } }) })
      assert.equal(await selected('up blue'), 'blue')
    })

    it('may lack the env_file of a service that is not selected', async () => {
      // Compose 2.26 itself needs the files of all enabled services.
      const isLazy = execFileSync('./docker', ['compose', 'config', '--help']).includes('--no-env-resolution')
      const reports = { env_file: 'missing.env', profiles: isLazy ? [] : ['reports'] }
      put(folder, { 'compose.yaml': file({ web: { profiles: ['site'] }, reports }) })
      assert.equal(await selected('up web'), 'web')
    })

    it('may come from a pipe', async () => {
      execFileSync('mkfifo', ['pipe'])
      spawn('cp', ['compose.yaml', 'pipe'])
      assert.partialDeepStrictEqual(await read('-f pipe up db'), { directory: folder, services: ['db'] })
    })
  })
