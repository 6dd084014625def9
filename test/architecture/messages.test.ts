import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  answersWithAdvice,
  hostScripts,
  type Message,
  programMessages,
  scriptMessages,
} from '../../scripts/reference/messages.ts'
import { mentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { root, sourceFiles } from './source.ts'

describe('messages that say what to do', () => {
  it('are quoted in the tables of the troubleshooting guides as the product prints them', () => {
    const page = ['troubleshooting', 'troubleshoot-cluster']
      .map((name) => readFileSync(join(root, `docs/guides/${name}.md`), 'utf8'))
      .join('\n')
    const scripts = Object.values(hostScripts)
      .flat()
      .map((name) => readFileSync(join(root, `scripts/${name}`), 'utf8').replaceAll('\\"', '"'))
    const sources = [...scripts, ...sourceFiles().map(({ text }) => text)]
    const messages = [...page.matchAll(/^\| `([^`]+ [^`]+)` \|/gm)].map(([, message]) => message as string)
    assert.ok(messages.length > 30)
    assert.deepEqual(
      messages.filter((message) => !sources.some((source) => hasWords(source, message))),
      [],
    )
  })

  it('are found in the sources for docs/reference/messages.md', () => {
    const find = (messages: Message[], fact: string) => {
      const { text, remedy } = messages.find((each) => mentions([each.text, each.remedy], fact)) ?? assert.fail(fact)
      assert.notEqual(remedy, '')
      return { text, remedy }
    }
    matchSnapshot(find(programMessages('registry/src'), '-data-dir'))
    matchSnapshot(find(answersWithAdvice(), 'No path to datacenter'))
    matchSnapshot(find(scriptMessages('installer/join/join.ts'), 'iproute2'))
  })
})

/** Whether one line has the fixed words of a message, in their order. */
function hasWords(source: string, message: string): boolean {
  const words = message.split('…').map((part) => part.trim().replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  return new RegExp(words.filter(Boolean).join('.*')).test(source)
}
