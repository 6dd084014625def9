/** join.sh: decides, applies the phases, and reports. Nothing changes before the first phase. */
import { checkReleases } from '../host/cluster-releases.ts'
import { checkRequirements, requireDocker } from '../host/engine.ts'
import { hasProgram } from '../host/files.ts'
import { Installation } from '../host/installation.ts'
import { say, sayDryRun } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import { deferringSignals } from '../lib/interruption.ts'
import { type Decisions, decide } from './decisions.ts'
import { handOut, sayNextHost } from './hand-out.ts'
import { tokenOfEnvironment } from './management-token.ts'
import { parseJoinOptions } from './options.ts'
import { runPhases } from './phases.ts'
import { report, reportOverSsh } from './report.ts'
import { copyTokens } from './security.ts'

export async function join(root: string, args: string[]): Promise<void> {
  const options = parseJoinOptions(args)
  if (!hasProgram('ip')) fail('the ip command is not installed; on Debian, run: apt-get install -y iproute2')
  checkRequirements(options.network)
  const host = new Installation(root, requireDocker())
  for (const setting of host.ignoredSettings()) say(`compose/.env: ${setting}`)
  if (options.handsOut) return printJoinCommand(host)
  if (options.copiesTokens) return copyTokens(host)
  const work = async (): Promise<void> => {
    const decisions = await decide({ host, options })
    await (options.isDryRun ? showPhases(decisions) : apply(decisions))
  }
  // Only the work on other hosts needs a cleanup.
  await (options.targets.length > 0 ? deferringSignals(work) : work())
}

async function showPhases(decisions: Decisions): Promise<void> {
  const phases: { title: string }[] = []
  await runPhases(decisions, async (title) => {
    phases.push({ title })
    return undefined
  })
  sayDryRun(phases)
}

async function apply(decisions: Decisions): Promise<void> {
  const { host } = decisions.plan
  const formerAgent = host.agent
  const result = await runPhases(decisions, async (_title, work) => work())
  await (process.env.JOIN_OVER_SSH ? reportOverSsh(result) : report(result, host.agent !== formerAgent))
}

async function printJoinCommand(host: Installation): Promise<void> {
  if (!host.publicIp || !host.agent)
    fail('this host has not joined a cluster yet; run scripts/join.sh without --hand-out first')
  await checkReleases(host, [host.name], [])
  await handOut(host)
  await sayNextHost(host, tokenOfEnvironment())
}
