/** Questions to this host's agent, and probes of the network. */
import { closeSync, openSync } from 'node:fs'
import { type Command, docker } from '../lib/command.ts'
import type { Probe, ProbeAnswer, ProbeArguments } from '../lib/probes.ts'
import { answerOf, clusterAnswer, clusterCommand, outputOf, probeCommand } from '../lib/programs.ts'
import type { AnswerTo, ArgumentsOf, Question, Topic } from '../lib/questions.ts'
import { hostTexts } from '../lib/scripts.ts'
import { linesOf } from '../lib/text.ts'
import { say } from './terminal.ts'

/** Resolves to `undefined` if the agent does not answer. @param token replaces the agent's own token */
export async function askCluster<Q extends Question>(
  agent: string,
  question: Q,
  args: ArgumentsOf<Q>,
  token = '',
): Promise<AnswerTo<Q> | undefined> {
  const input = openSync(new URL('../../host/cluster.ts', import.meta.url), 'r')
  const outcome = clusterCommand(agent, question, args).start({ input, env: { CONSUL_HTTP_TOKEN: token } })
  return clusterAnswer<Q>(await outcome.finally(() => closeSync(input)))
}

/** Runs a probe in a new container. Resolves to `undefined` if Docker cannot start the container. */
export async function probe<P extends Probe>(
  container: { image: 'registry' | 'registrator'; network: string },
  name: P,
  args: ProbeArguments<P>,
): Promise<ProbeAnswer<P> | undefined> {
  const program = probeCommand(container.image, container.network, [name, JSON.stringify(args)])
  return answerOf('probes', await program.start({ input: hostTexts.probes }))
}

/** The targets that do not accept a TCP connection from this host. */
export async function closedTcpPorts<Target extends { address: string; port: number }>(
  targets: readonly Target[],
): Promise<Target[]> {
  const wordFor = ({ address, port }: Target): string => `${address}/${port}/tcp`
  const program = probeCommand('registry', 'host', ['closed-ports', ...targets.map(wordFor)])
  const closed = linesOf(outputOf('probes', await program.start({ input: hostTexts.probes })) ?? '')
  return targets.filter((target) => closed.includes(wordFor(target)))
}

/** The `registry` command, with the agent's token if there is one. */
export const registryCommand = (agent: string, ...args: string[]): Command =>
  docker`exec -u 10001 ${agent} sh -c 'file=/data/security/tokens/agent; [ ! -e $file ] || export CONSUL_HTTP_TOKEN_FILE=$file; exec "$@"' _ registry ${args}`

/** Also works while the agent is stopped. `cluster` is empty until the agent belongs to a cluster. */
export function savedState(agent: string): { cluster: string; hasLeft: boolean } {
  const archive = agent && docker`cp ${agent}:/data/node.json -`.text()
  return { cluster: /"cluster": *"([^"]*)"/.exec(archive)?.[1] ?? '', hasLeft: /"left": *true/.test(archive) }
}

/** @returns false if the agent cannot tell, such as with a token that hides some services */
export async function sayWhatIf(
  agent: string,
  host: string,
  topics: Topic[],
  heading: string,
  token = '',
): Promise<boolean> {
  const consequences = (await askCluster(agent, 'what-if', { host, topics }, token)) ?? []
  if (consequences.length === 0) return false
  say(heading)
  for (const each of consequences) say(`  ${each}`)
  return true
}
