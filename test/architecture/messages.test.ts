import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allFiles, root, sourceFiles } from './source.ts'

describe('messages that say what to do', () => {
  it('are quoted in the tables of the troubleshooting guides as the product prints them', () => {
    const page = ['troubleshooting', 'troubleshoot-cluster']
      .map((name) => readFileSync(join(root, `docs/guides/${name}.md`), 'utf8'))
      .join('\n')
    const scripts = [...allFiles('scripts/host'), ...allFiles('scripts/installer')]
      .filter((path) => path.endsWith('.sh') || /^scripts\/installer\/.*(?<!\.test)\.ts$/.test(path))
      .map((path) => readFileSync(join(root, path), 'utf8').replaceAll('\\"', '"'))
    const sources = [...scripts, ...sourceFiles().map(({ text }) => text)]
    const messages = [...page.matchAll(/^\| `([^`]+ [^`]+)` \|/gm)].map(([, message]) => message as string)
    assert.ok(messages.length > 30)
    assert.deepEqual(
      messages.filter((message) => !sources.some((source) => hasWords(source, message))),
      [],
    )
  })
})

/** Whether one line has the fixed words of a message, in their order. */
function hasWords(source: string, message: string): boolean {
  const words = message.split('…').map((part) => part.trim().replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  return new RegExp(words.filter(Boolean).join('.*')).test(source)
}
