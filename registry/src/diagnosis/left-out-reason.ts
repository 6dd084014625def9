/** Why DNS leaves out an instance, in words: what the deciding check says. */
import type { Check, Instance } from '../model.ts'
import { healthOf, quotedCheck } from './health.ts'
import { outputLine } from './output-line.ts'

/** A clause: `the check "docker" on host3 is critical: connection refused`. */
export function leftOutReason({ node, checks }: Pick<Instance, 'node' | 'checks'>): string {
  const { word, cause } = healthOf(checks)
  if (word === 'host silent') return `${node.name} is unreachable`
  if (word === 'stopping') return `the container on ${node.name} is being stopped`
  if (word === 'starting') return `the container on ${node.name} is waiting for its first health check`
  const [said, subject] = [
    outputLine(cause?.output ?? ''),
    cause?.serviceId === '' ? node.name : `the instance on ${node.name}`,
  ]
  if (word === 'in maintenance') {
    const notes = outputLine(cause?.notes ?? '')
    return `${subject} is in maintenance mode${notes === '' ? '' : `: ${notes}`}`
  }
  const verdict = word === 'warning' ? 'has a warning' : `is ${word}`
  return `the check ${quotedCheck(cause as Check)} on ${node.name} ${verdict}${said === '' ? '' : `: ${said}`}`
}
