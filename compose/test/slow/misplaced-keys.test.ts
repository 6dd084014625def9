/** The warnings about settings that real releases of Compose drop or pass on. Needs no engine. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { parseComposeArguments } from '../../deploy/src/cli/commands/compose-arguments.ts'
import { readLocalProject } from '../../deploy/src/cli/commands/local-project.ts'
import { ignoredSettingWarnings } from '../../deploy/src/model/settings/ignored-settings.ts'
import { put } from '../file-site.ts'
import { composeReleases, readCommand, useComposeFolder } from './compose-folder.ts'

const plain = 'services:\n  db:\n    image: db\n'
const nested = `${plain}    x-rollcall: {backup: 1h}\n`

async function warningsOf(files: Record<string, string>, line = 'up -d'): Promise<string[]> {
  put(process.cwd(), files)
  return ignoredSettingWarnings(await readCommand(line))
}

/** The key that each warning begins with, and its file. */
const subjectsOf = (warnings: string[]): string[] => warnings.map((each) => each.replace(/ (has|is) .*/, '')).sort()

for (const release of composeReleases)
  describe(`misplaced settings, with Compose ${release}`, () => {
    useComposeFolder(release)

    it('are named with their file and a remedy', async () => {
      const main = `include: [parts/cache.yaml]\nx-rollcall.rolling: true\n${nested}`
      const included = 'x-rollcall: {failover: true}\nservices: {cache: {image: cache}}'
      matchSnapshot(await warningsOf({ 'compose.yaml': main, 'parts/cache.yaml': included }))
    })

    it('are found at any depth, and through anchors', async () => {
      const text = `
x-common: &common
  x-rollcall: {backup: 1h}
services:
  db:
    <<: *common
    image: db
    deploy: {x-Rollcall: {rolling: true}}
    labels: {x-rollcall.failover: "true"}
    annotations: [rollcall.host=host1]
    volumes: [{type: volume, source: rows, target: /rows, x-rollcall: shared}]
volumes:
  rows: {x-rollcall-backup: 1h}
networks:
  default: {labels: [rollcall.publish=80]}
`
      assert.deepEqual(subjectsOf(await warningsOf({ 'compose.yaml': text })), [
        'networks.default.labels.rollcall.publish',
        'services.db.annotations.rollcall.host',
        'services.db.deploy.x-Rollcall in compose.yaml',
        'services.db.labels.x-rollcall.failover in compose.yaml',
        'services.db.volumes.0.x-rollcall in compose.yaml',
        'services.db.x-rollcall in compose.yaml',
        'volumes.rows.x-rollcall-backup in compose.yaml',
      ])
    })

    it('are found in the files that include and extends name, also through a variable', async () => {
      const files = {
        '.env': 'PARTS=parts',
        'compose.yaml': `include: [{path: ["\${PARTS}/all.yaml"]}]`,
        'parts/all.yaml': 'services: {web: {extends: {file: base/db.yaml, service: db}}}',
        'parts/base/db.yaml': nested,
      }
      assert.deepEqual(subjectsOf(await warningsOf(files)), ['services.db.x-rollcall in parts/base/db.yaml'])
    })

    it('are found only in the files of the command', async () => {
      const files = { 'compose.yaml': plain, 'compose.override.yaml': nested, 'other.yaml': nested }
      assert.deepEqual(subjectsOf(await warningsOf(files)), ['services.db.x-rollcall in compose.override.yaml'])
      assert.deepEqual(await warningsOf({}, '-f compose.yaml up'), [])
      assertMentions(await warningsOf({ '.env': 'COMPOSE_FILE=other.yaml' }), 'other.yaml')
      const piped = await readLocalProject(parseComposeArguments(['-f', '-', 'up']), nested)
      assertMentions(ignoredSettingWarnings(piped), 'the standard input')
    })

    it('are found in the file that Compose prefers, also in UTF-16', async () => {
      writeFileSync('docker-compose.yml', `\ufeff${nested.replaceAll('\n', '\r\n')}`, 'utf16le')
      const warnings = await warningsOf({ 'docker-compose.yaml': plain })
      assert.deepEqual(subjectsOf(warnings), ['services.db.x-rollcall in docker-compose.yml'])
    })

    it('include the keys that an override file replaces, unless it resets them', async () => {
      const main = `x-rollcall: {backup: 1h, rolling: true}\n${plain}`
      const warnings = await warningsOf({
        'compose.yaml': main,
        'compose.override.yaml': 'x-rollcall: {rolling: false}',
      })
      const isDropped = (await readCommand('up')).defaultBackup === undefined
      assert.deepEqual(subjectsOf(warnings), isDropped ? ['x-rollcall.backup in compose.yaml'] : [])
      for (const reset of ['!reset {}', '!override {rolling: false}', '{backup: !reset null}'])
        assert.deepEqual(await warningsOf({ 'compose.override.yaml': `x-rollcall: ${reset}` }), [], reset)
    })

    it('do not include anchors, text, or a key that the main file repeats', async () => {
      const main = `
include: [cache.yaml]
x-rollcall-labels: &labels {rollcall.host: host1}
x-defaults: &defaults
  x-rollcall: {backup: 1h}
<<: *defaults
services:
  db:
    image: db
    labels: *labels
    command: |
      x-rollcall: text
`
      const included = 'x-rollcall: {backup: 1h}\nservices: {cache: {image: cache}}'
      assert.deepEqual(await warningsOf({ 'compose.yaml': main, 'cache.yaml': included }), [])
    })
  })
