/** Calls `cluster.ts` and `probes.ts`, which run in containers and read their own text from standard input. */
import { type Command, command, docker, type Outcome } from './command.ts'
import { fail } from './errors.ts'
import type { AnswerTo, ArgumentsOf, Question } from './questions.ts'
import { lastLine } from './text.ts'

export interface Answer {
  /** If both are false, the agent or Docker has not answered. */
  yes: boolean
  no: boolean
  text: string
}

/**
 * A program exits with status 0 for yes, 20 for no, and 21 if the agent does not answer. A container that stops kills the program (137).
 * Any other status becomes 22, for a crash: Node's status 1 is also what Docker returns if the container is not running.
 */
const runNode = command`-c 'node --no-warnings --input-type=module-typescript - "$@" 2>&1 || exit $(($? == 20 || $? == 21 || $? == 137 ? $? : 22))' sh`

/** Keeps the management token in the agent's volume until the user has seen the token. */
export const savedTokenFile = '/data/management-token'

export type ProgramArguments = readonly (string | number)[]

/** Passes on CONSUL_HTTP_TOKEN. Without that variable, the program uses the agent's token. */
export const clusterCommand = <Q extends Question>(agent: string, question: Q, args: ArgumentsOf<Q>): Command =>
  docker`exec -i -u 10001 -e CONSUL_HTTP_TOKEN ${agent} sh ${runNode} ${question} ${JSON.stringify(args)}`

export const probeCommand = (image: string, network: string, args: ProgramArguments): Command =>
  docker`run --rm -i --network ${network} --userns=host --cap-drop ALL --no-healthcheck --entrypoint sh rollcall/${image} ${runNode} ${args}`

export function answerOf(program: 'cluster' | 'probes', { status, text }: Outcome): Answer {
  if (status === 22)
    fail(`scripts/host/${program}.ts crashed; this is a bug, so please report it and include this output:\n${text}`)
  return { yes: status === 0, no: status === 20, text: status === 0 || status === 20 ? text : '' }
}

/** Undefined if the agent, Docker or the host has not answered. */
export function clusterAnswer<Q extends Question>(outcome: Outcome): AnswerTo<Q> | undefined {
  const { yes, text } = answerOf('cluster', outcome)
  // A login script may print lines first. Node prints nothing if the program has not arrived.
  return yes && lastLine(text) ? JSON.parse(lastLine(text)) : undefined
}
