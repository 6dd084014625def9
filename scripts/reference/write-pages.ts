/**
 * Makes the pages of docs/reference/ from the code: options of the agent, commands and the HTTP API.
 *
 *   npm run reference       writes them
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { commandsPage } from './commands-page.ts'
import { httpApiPage } from './http-api-page.ts'
import { optionsPage } from './options-page.ts'

/** The generated pages, by their names in docs/reference/. */
export const referencePages: Readonly<Record<string, () => string | Promise<string>>> = {
  'options.md': optionsPage,
  'commands.md': commandsPage,
  'http-api.md': httpApiPage,
}

if (import.meta.main) {
  const folder = join(import.meta.dirname, '../../docs/reference')
  for (const [name, make] of Object.entries(referencePages)) writeFileSync(join(folder, name), await make())
  process.exit()
}
