/**
 * Properties are tried on the same inputs in every run, so that a change is judged and not chance. Other inputs:
 * `PROPERTIES=random`, or a number; a failure prints the seed that makes it again.
 */
import fc from 'fast-check'

const given = process.env.PROPERTIES
if (given !== 'random') fc.configureGlobal({ seed: given === undefined ? 20261125 : Number(given) })

// With nothing left to do, Node frees its environment, and has been seen to spin there for good (`Environment::CleanupHandles`)
// after sockets were closed with writes under way. Handles that a test leaves open still keep the process from getting here.
process.once('beforeExit', () => process.exit())
