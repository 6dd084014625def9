/**
 * Starts a program of the npm package, whose commands are in `bin/`. Has to run in every Node since 12, so that it can say
 * when Node is too old for the programs.
 */
const { existsSync } = require('fs')
const { basename, join } = require('path')

const major = Number.parseInt(process.versions.node, 10)

/** The options of Node for a program, as in a clone and in the images: `registry/bin/registry` and `compose/image/registrator` explain them. */
function optionsFor(name, words) {
  if (name === 'registrator') {
    const smallHeap = ['--max-semi-space-size=1', '--heap-growing-percent=10', '--optimize-for-size']
    return ['--disable-sigusr1', ...smallHeap, '--no-concurrent-sparkplug', '--no-concurrent-recompilation']
  }
  if (name !== 'registry' || words[0] !== 'agent') return []
  const batched = '--test-udp-no-try-send'
  // Node 26 has the option; a newer version is asked.
  const isKnown = major === 26 || require('child_process').spawnSync(process.execPath, [batched, '--version']).status === 0
  return ['--max-semi-space-size=32'].concat(isKnown ? [batched] : [])
}

/** The package has the programs beside this file. A checkout, which is what npm installs from git, has them where they are built. */
function pathOf(name) {
  const folders = [__dirname, join(__dirname, '../../dist/package')]
  return folders.map((folder) => join(folder, 'programs', `${name}.js`)).find(existsSync)
}

function fail(name, reason) {
  console.error(`${name}: ${reason}`)
  process.exit(1)
}

module.exports = function launch(name) {
  if (major < 26) {
    fail(name, `requires Node 26 or later, but ${process.execPath} is Node ${process.versions.node}`)
  }
  const program = pathOf(name)
  if (program === undefined) {
    const isCheckout = existsSync(join(__dirname, 'prepare.sh'))
    const cure = isCheckout ? `run npm run prepack in ${join(__dirname, '../..')}` : 'pack or install it without --ignore-scripts'
    fail(name, `the package was not built, because npm did not run its scripts; ${cure}`)
  }
  // A link with the name `consul` gives Consul's output.
  process.env.ROLLCALL_CALLED_AS = basename(process.argv[1])
  const words = process.argv.slice(2)
  const options = optionsFor(name, words)
  // Windows has no execve.
  if (options.length > 0 && process.platform !== 'win32') {
    if (name === 'registrator') process.env.MALLOC_ARENA_MAX = '1'
    process.execve(process.execPath, [process.execPath].concat(process.execArgv, options, program, words), process.env)
  }
  // Programs start themselves again by this path. Without options a second start of Node would only take time.
  process.argv[1] = program
  require(program)
}
