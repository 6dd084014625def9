/** Removes other hosts over SSH. Each host runs its own leave.sh, which weighs the risks and asks. No host gets the management token. */
import { isatty } from 'node:tty'
import { patiently, say } from '../host/terminal.ts'
import { command } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { deferringSignals } from '../lib/interruption.ts'
import { askAgent, type ExaminedHost, examine, examineAll } from '../remote/facts.ts'
import { Machine } from '../remote/machine.ts'
import type { LeaveOptions } from './options.ts'

/** @returns the removed hosts */
export const leaveOverSsh = (options: LeaveOptions): Promise<ExaminedHost[]> =>
  deferringSignals(async () => {
    const machines = options.targets.map((target) => new Machine(target))
    const hosts = await examineAll(machines, { rootOption: options.restoresDns ? '--restore-docker-dns' : '' }, check)
    for (const [index, host] of hosts.entries()) {
      if (!options.isDryRun)
        await awaitRemovals(
          host,
          hosts.slice(0, index).map(({ name }) => name),
        )
      if (!(await runScript(host, options)))
        fail(
          `the removal did not finish on ${host.machine.label} (see above), and the hosts after it were not changed. Run this script again to continue`,
        )
    }
    return options.isDryRun ? [] : hosts
  })

async function check(machine: Machine): Promise<ExaminedHost> {
  const host = await examine(machine)
  if (host.dockerError) fail(`cannot use Docker: ${host.dockerError}`)
  if (!host.installation)
    fail(
      `could not find scripts/leave.sh in ${host.folder}; if Rollcall is installed on that host, log in and run its scripts/leave.sh`,
    )
  return host
}

/** While a removed host still has a vote, the next removal could cost the quorum, and --yes would not stop it. */
async function awaitRemovals(host: ExaminedHost, removed: string[]): Promise<void> {
  if (removed.length === 0 || !host.isAgentRunning) return
  const confirmation = askAgent(host, 'await-no-votes', { hosts: removed, seconds: 30 })
  if (!(await patiently('waiting for the cluster to confirm the removal', confirmation)))
    fail(
      `${host.machine.label} and the hosts after it were not changed, because the cluster has not confirmed the removal of ${removed.join(' ')}. Check "registry operator raft list-peers" on a member, and remove a remaining vote with "scripts/leave.sh NAME"`,
    )
}

async function runScript(
  { machine, installation }: ExaminedHost,
  { flags, isConfirmed }: LeaveOptions,
): Promise<boolean> {
  const script = command`bash ${installation}/scripts/leave.sh ${flags}`
  if (isConfirmed || !isatty(0))
    return (await machine.run(script, { onLine: (line) => say(`${machine.label}: ${line.replace(/^leave: /, '')}`) }))
      .ok
  say(`running scripts/leave.sh on ${machine.label}`)
  return (await machine.runOnTerminal(script)).ok
}
