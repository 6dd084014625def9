/** Problems that the agent knows (`GET /v1/rollcall/status`), as findings of the check that is about them. */
import type { ClusterProblemShape, ProblemTopic } from '../../api/shapes.ts'
import { type AgentAnswer, type DoctorContext, type Finding, skipped } from './finding.ts'

type AnsweringAgent = Extract<AgentAnswer, { kind: 'agent' }>

/** Wraps checks that need an agent. Only the check of the agent says what to do where there is none. */
export async function withAgent(
  { agent }: Pick<DoctorContext, 'agent'>,
  judge: (answer: AnsweringAgent) => Finding[] | Promise<Finding[]>,
): Promise<Finding[]> {
  const answer = await agent
  return answer.kind === 'agent' ? judge(answer) : [skipped('this check requires a response from the agent')]
}

interface ProblemOptions {
  /** Replaces what the agent advises. */
  remedy?: (problem: ClusterProblemShape) => Pick<Finding, 'advice' | 'command'>
  /** Id of a problem that the caller looks at itself. */
  without?: string
}

export function problemsAbout(
  topic: ProblemTopic,
  { status, self }: AnsweringAgent,
  { remedy = () => ({}), without = '' }: ProblemOptions = {},
): Finding[] {
  if (status === undefined)
    return [
      skipped('cluster status is not available: the token lacks permission, or the agent runs a different version'),
    ]
  const problems = [...status.Problems, ...(status.Warnings ?? [])].filter(
    (each) => each.Topic === topic && each.ID !== without,
  )
  return problems.map((problem): Finding => {
    const { Status, Title, Detail, Next } = problem
    const isHere = Next.Node === '' || Next.Node === self.Config.NodeName
    return {
      status: Status === 'critical' ? 'error' : 'warning',
      text: Title,
      advice: `${Detail}${isHere ? '' : ` On ${Next.Node}, run: ${Next.Command}`}`.trim(),
      ...(isHere && Next.Command !== '' ? { command: Next.Command } : {}),
      ...remedy(problem),
    }
  })
}
