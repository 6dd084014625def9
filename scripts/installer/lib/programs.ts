/** Calls `cluster.ts` and `probes.ts`, which run in containers and read their own text from standard input. */
import { type Command, command, docker, type Outcome } from './command.ts'
import { fail } from './errors.ts'
import type { AnswerTo, ArgumentsOf, Question } from './questions.ts'
import { lastLine } from './text.ts'

/**
 * A program exits with status 0 after its answer, 20 if it cannot listen, and 21 if the agent does not answer. A container that stops kills the program (137).
 * Any other status becomes 22, for a crash: Node's status 1 is also what Docker returns if the container is not running.
 */
const runNode = command`-c 'node --no-warnings --input-type=module-typescript - "$@" 2>&1 || exit $(($? == 20 || $? == 21 || $? == 137 ? $? : 22))' sh`

/** Keeps the management token in the agent's volume until the user has seen the token. */
export const savedTokenFile = '/data/management-token'

type ProgramArguments = readonly (string | number)[]

/** Passes on CONSUL_HTTP_TOKEN. Without that variable, the program uses the agent's token. */
export const clusterCommand = <Q extends Question>(agent: string, question: Q, args: ArgumentsOf<Q>): Command =>
  docker`exec -i -u 10001 -e CONSUL_HTTP_TOKEN ${agent} sh ${runNode} ${question} ${JSON.stringify(args)}`

export const probeCommand = (image: string, network: string, args: ProgramArguments): Command =>
  docker`run --rm -i --network ${network} --userns=host --cap-drop ALL --no-healthcheck --entrypoint sh rollcall/${image} ${runNode} ${args}`

/** Undefined if the agent, Docker or the host has not answered. */
export function outputOf(program: 'cluster' | 'probes', { ok, status, text }: Outcome): string | undefined {
  if (status === 22)
    fail(`scripts/host/${program}.ts crashed; this is a bug, so please report it and include this output:\n${text}`)
  return ok ? text : undefined
}

export function answerOf<Answer>(program: 'cluster' | 'probes', outcome: Outcome): Answer | undefined {
  // A login script may print lines first. Node prints nothing if the program has not arrived.
  const line = lastLine(outputOf(program, outcome) ?? '')
  return line ? JSON.parse(line) : undefined
}

export const clusterAnswer = <Q extends Question>(outcome: Outcome): AnswerTo<Q> | undefined =>
  answerOf('cluster', outcome)
