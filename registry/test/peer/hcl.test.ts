/**
 * Configuration files in HCL, whole ones and ones with random mistakes: what a real `consul validate` can read we can read,
 * and what it cannot we refuse. `CALLS=500 SEED=7` makes it longer, or another one; then a few differ where we
 * forgive more (a text between markers that ends with the file).
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseHcl } from '../../src/formats/hcl.ts'
import { Random } from '../../src/io/random.ts'
import { consulBinary } from './consul.ts'

const calls = Number(process.env.CALLS ?? 60)
const whole = [
  'acl { enabled = true default_policy = "deny" }',
  'server = true,\nui = true,\nretry_join = ["a", "b\\n\\"c", ]\n# x\n',
  'service {\n name = "web"\n check { http = "http://$' + '{a}/x" interval = "10s" }\n}\n/* c */ // d',
  'node_meta = { a-b = "1", c.d = "2" "e f" = "3" }\nretry_max = -0x1F\nx = 1.5e3\ny=010',
  'x = <<EOF\n a\n b\nEOF\ny = <<-E2\n  a\n   b\n  E2\n',
  'service "web" "x" { port = 80 }\nl = [1, [true, false], {a = 1}]',
]
const pieces = [
  '{',
  '}',
  '[',
  ']',
  '=',
  ',',
  '"',
  '\\',
  '#',
  '/',
  '*',
  '\n',
  ' ',
  'a',
  '1',
  '-',
  '.',
  '$',
  '<',
  'é',
  ':',
  '<<',
]

describe('beside a real Consul that reads HCL', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-hcl-'))
  after(() => rmSync(folder, { recursive: true }))

  it(`${calls} files are read or refused by both`, function () {
    const binary = consulBinary()
    if (binary === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    const random = new Random(Number(process.env.SEED ?? 1))
    const path = join(folder, 'x.hcl')
    for (let nth = 0; nth < calls; nth++) {
      let text: string = whole[nth % whole.length]!
      if (nth >= whole.length) {
        const at = Math.floor(random.fraction() * text.length)
        const taken = Math.floor(random.fraction() * 3)
        text = text.slice(0, at) + (random.chance(0.7) ? random.pick(pieces) : '') + text.slice(at + taken)
      }
      writeFileSync(path, text)
      const said: { stdout: string; stderr: string } = spawnSync(binary, ['validate', path], { encoding: 'utf8' })
      // Keys and kinds are another matter.
      const theirs: string | undefined =
        /failed to parse [^:]+: (?!\d+ errors? occurred|\d+ error\(s\) decoding)(.*)/.exec(
          said.stdout + said.stderr,
        )?.[1]
      let ours: string | undefined
      try {
        parseHcl(text)
      } catch (error) {
        ours = (error as Error).message
      }
      assert.equal(
        ours === undefined,
        theirs === undefined,
        `${JSON.stringify(text)}\nConsul: ${theirs}\nours: ${ours}`,
      )
    }
  })
})
