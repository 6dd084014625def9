/**
 * Loaded before a server (`node --import`), this collects all garbage at SIGWINCH, which nothing else sends to a process without a
 * terminal. Resident memory then shows what is stored, and not how long ago the last collection was.
 */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as (options: { flavor: 'last-resort' }) => void
// Any other flavor keeps empty pages for later.
process.on('SIGWINCH', () => collect({ flavor: 'last-resort' }))
