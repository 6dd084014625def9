/**
 * Loaded with `node --require`: each sync takes longer in the agents that $SLOW_NODE names. The majority goes on without them, so a
 * test that takes a change in an agent's memory for one on its disk fails often instead of rarely.
 */
const fs = require('node:fs')

const delayMillis = 300

if (process.argv.includes(`-node=${process.env.SLOW_NODE}`)) {
  const { fdatasync } = fs
  fs.fdatasync = (descriptor, done) => fdatasync(descriptor, (error) => setTimeout(done, delayMillis, error))
  require('node:module').syncBuiltinESMExports()
}
