/** The pages of the manual that have commands, and the state in which each page expects its hosts. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../architecture/source.ts'
import { type Step, stepsOf } from './manual-page.ts'

/**
 * The state before the first command: the containers of scripts/join.sh, three agents without Docker, a real Consul, nothing but
 * Docker, or what a test of its own prepares.
 */
export type Beginning = 'joined' | 'agents' | 'consul' | 'docker' | 'own'

export interface Page {
  /** From the root of the repository. */
  path: string
  steps: Step[]
  beginning: Beginning
  /** The cluster stays as it is, so that the next page can use it. */
  onlyAddsContainers: boolean
}

const markers: [string, Beginning][] = [
  ['<!-- begins with three hosts', 'joined'],
  ['<!-- begins with three agents -->', 'agents'],
  ['<!-- with consul -->', 'consul'],
  ['<!-- tested with', 'own'],
]

/** A page's path below `docs/`. `docs/development` and `docs/compatibility` have no commands for tests to type. */
const manualPage = /^(?:(?:tutorials|guides|concepts|reference)\/)?[^/]+\.md$/

export const pages: Page[] = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => manualPage.test(name))
  .sort()
  .map((name) => `docs/${name}`)
  .concat('README.md')
  .map((path) => {
    const text = readFileSync(join(root, path), 'utf8')
    const beginning = markers.find(([marker]) => text.includes(marker))?.[1] ?? 'docker'
    return {
      path,
      steps: stepsOf(text),
      beginning,
      onlyAddsContainers: text.includes(', and only adds containers -->'),
    }
  })
  .filter(({ steps }) => steps.length > 0)
