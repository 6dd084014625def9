import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../architecture/source.ts'

const files = globSync('compose/examples/**/*.yml', { cwd: root })
  .filter((path) => /^services:/m.test(readFileSync(join(root, path), 'utf8')))
  .sort()
const command = [['docker', 'compose'], ['docker-compose']].find(
  ([program = '', ...words]) => spawnSync(program, [...words, 'version']).status === 0,
)

describe('Compose understands', () => {
  for (const path of files) {
    it(path, function () {
      if (command === undefined) return this.skip()
      const [program = '', ...words] = command
      const text = readFileSync(join(root, path), 'utf8')
      const required = [...text.matchAll(/\$\{(\w+):?\?/g)].map(([, name = '']) => [name, '10.0.77.22'] as const)
      const env = { PATH: process.env.PATH, ...Object.fromEntries(required) }
      const { status, stderr } = spawnSync(program, [...words, '-f', path, 'config', '-q'], {
        cwd: root,
        env,
        encoding: 'utf8',
      })
      assert.deepEqual([status, stderr], [0, ''])
    })
  }
})
