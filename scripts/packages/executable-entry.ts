/**
 * Where the single executable begins. It is three programs: the registrator when it is called by a link of that name, or with that word
 * first; the Docker CLI plugin when it is called as `docker-rollcall`, or with the word `rollcall` first; otherwise the registry, also
 * under the name `consul`. The word `licenses` prints those of all that is in the file.
 */
import { basename } from 'node:path'
import { getAsset } from 'node:sea'

const calledAs = basename(process.argv0)
const [, , ...words] = process.argv

if (calledAs === 'registrator' || words[0] === 'registrator') {
  // In place of a script's path. By this word `explain` and `ready` find the options of the registrator that runs in their container.
  process.argv[1] = 'registrator'
  if (calledAs !== 'registrator') process.argv.splice(2, 1)
  // Without a listener Node would open its debugger at this signal.
  process.on('SIGUSR1', () => {})
  void import('../../registrator/src/main.ts')
} else if (calledAs === 'docker-rollcall' || words[0] === 'rollcall') {
  process.env.ROLLCALL_PLUGIN = process.execPath
  void import('../../compose/deploy/src/main.ts')
} else if (words[0] === 'licenses') {
  // The reader of the output has closed the pipe.
  process.stdout.on('error', () => process.exit(1))
  process.stdout.write(getAsset('licenses', 'utf8'))
} else {
  process.argv[1] = process.execPath
  // As registry/bin/registry does.
  process.env.ROLLCALL_CALLED_AS = calledAs
  if (words.length === 1 && /^(-h|--?help|help)$/.test(words[0] as string)) process.once('exit', printOtherWords)
  void import('../../registry/src/cli/main.ts')
}

function printOtherWords(): void {
  console.log('\nAlso in this file:')
  console.log('    licenses       Shows the licences of all that it contains')
  console.log(`    registrator    Registers containers; "${calledAs} registrator -help" says more`)
  console.log(`    rollcall       Runs the Docker CLI plugin; "${calledAs} rollcall connect" installs it`)
}
