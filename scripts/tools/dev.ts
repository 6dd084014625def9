/**
 * Runs an agent with `-dev`, and starts it again when a file of `registry/src/` changes, also a style or script of the web page.
 *
 *   npm run dev -- [OPTION of the agent]…
 *
 * `node --watch` sees imported files only, and `--watch-path` loses a file on Linux once an editor or git has replaced it. A watch on
 * each folder has neither fault.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { type FSWatcher, readdirSync, watch } from 'node:fs'
import { join } from 'node:path'

const sources = join(import.meta.dirname, '../../registry/src')
/** Editors and git write several times for one change. */
const settleMillis = 100

let agent: ChildProcess | undefined
let watchers: FSWatcher[] = []
let timer: NodeJS.Timeout | undefined

function start(): void {
  // Listed at each start, since folders come and go.
  const folders = readdirSync(sources, { recursive: true, withFileTypes: true }).filter((entry) => entry.isDirectory())
  for (const watcher of watchers) watcher.close()
  watchers = [sources, ...folders.map(({ parentPath, name }) => join(parentPath, name))].map((folder) =>
    watch(folder, (_, name) => {
      if (!/(?<!\.test)\.(ts|css)$/.test(name ?? '')) return
      clearTimeout(timer)
      timer = setTimeout(restart, settleMillis)
    }),
  )
  agent = spawn(join(sources, '../bin/registry'), ['agent', '-dev', ...process.argv.slice(2)], { stdio: 'inherit' })
  agent.once('exit', (code, signal) => {
    const wasKilled = agent?.killed
    agent = undefined
    if (wasKilled) start()
    else console.error(`dev: the agent ended with ${code ?? signal}, and starts again at the next change`)
  })
}

/** An agent with `-dev` has nothing to save. */
function restart(): void {
  if (agent === undefined) start()
  else agent.kill('SIGKILL')
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit())
process.on('exit', () => agent?.kill('SIGKILL'))
start()
