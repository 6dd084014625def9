/** Whether the agent is a server, and how it bootstraps a cluster. */
import type { OptionReader } from '../option-reader.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateServer({ isTrue, number }: OptionReader, { dev, errors, warnings }: ValidationContext) {
  const server = isTrue('server')
  const bootstrap = isTrue('bootstrap')
  const bootstrapExpect = number('bootstrap_expect')
  if (bootstrap && !server) errors.push("'bootstrap = true' requires 'server = true'")
  if (bootstrapExpect < 0) {
    errors.push(`bootstrap_expect cannot be ${bootstrapExpect}. Must be greater than or equal to zero`)
  }
  if (bootstrapExpect > 0 && !server) errors.push("'bootstrap_expect > 0' requires 'server = true'")
  if (bootstrapExpect > 0 && dev) errors.push("'bootstrap_expect > 0' not allowed in dev mode")
  else if (bootstrapExpect > 0 && bootstrap) {
    errors.push("'bootstrap_expect > 0' and 'bootstrap = true' are mutually exclusive")
  }
  if (bootstrapExpect === 2) {
    warnings.push('bootstrap_expect = 2: A cluster with 2 servers will provide no failure tolerance')
  } else if (bootstrapExpect > 0 && bootstrapExpect % 2 === 0) {
    warnings.push(
      'bootstrap_expect is even number: A cluster with an even number of servers does not achieve optimum fault tolerance',
    )
  }
  // With -bootstrap or -bootstrap-expect, the option is valid: the server may belong to a cluster already.
  const readReplica = isTrue('read_replica') || isTrue('non_voting_server')
  if (readReplica && !server) warnings.push("read_replica has no effect without 'server = true'")
  if (readReplica && server && dev) {
    errors.push('read_replica is not allowed in dev mode, because the only server must vote; remove -read-replica')
  }
  const witness = isTrue('witness')
  if (witness && !server) errors.push("'witness = true' requires 'server = true'")
  if (witness && readReplica) errors.push('a witness must vote; remove either -witness or -read-replica')
  return { server, bootstrap, bootstrapExpect, readReplica: readReplica && server, witness }
}
