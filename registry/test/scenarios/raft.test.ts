import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isUpdatingSnapshots } from '../../../test/snapshot.ts'
import { play } from './scenario.ts'

const folder = join(import.meta.dirname, 'raft')

/** Leaves only the numbers of the reasons that the product gives for a refusal or a step down. */
const withoutReasons = (transcript: string) =>
  transcript.replaceAll(/(?<=steps down: |^refused: ).*/gm, (reason) => String(reason.match(/\d+/g)))

describe('Raft scenarios', () => {
  for (const name of readdirSync(folder)) {
    it(name.replace('.txt', '').replaceAll('-', ' '), () => {
      const file = join(folder, name)
      const text = readFileSync(file, 'utf8')
      const played = play(text)
      // An update of snapshots accepts new wording, but no other behaviour.
      const isReworded = isUpdatingSnapshots && withoutReasons(played) === withoutReasons(text)
      if (process.env.REWRITE !== undefined || isReworded) writeFileSync(file, played)
      else assert.equal(played, text)
    })
  }
})
