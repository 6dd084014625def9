/** Reads the option --seeds, which takes numbers and ranges. */
import assert from 'node:assert/strict'

export function parseSeeds(text: string): number[] {
  return text.split(',').flatMap((range) => {
    const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? []
    assert.ok(Number(from) <= Number(to), `--seeds: expected numbers and ranges such as 3,20-25, received "${range}"`)
    return Array.from({ length: Number(to) - Number(from) + 1 }, (_, index) => Number(from) + index)
  })
}
