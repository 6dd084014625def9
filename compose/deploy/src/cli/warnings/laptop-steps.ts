/** The agents advise commands for a shell on a host. A user of the plugin has only `docker rollcall`, and must log in for other commands. */
import type { Client } from 'registry/client'

type Problem = Awaited<ReturnType<Client['operator']['status']>>['Problems'][number]

interface Reader {
  /** The host whose agent has reported the problems. */
  agent: string | undefined
  /** The project whose status the user is reading. */
  project: string | undefined
}

/** Turns the next step into a command of the plugin, or else names the host on which to run the step. */
export const withLaptopStep =
  ({ agent = '', project }: Reader) =>
  (problem: Problem): Problem => {
    const { Next } = problem
    if (Next.Node !== '' || Next.Command.startsWith('docker rollcall ')) return problem
    const Command = pluginCommand(Next.Command, project)
    return { ...problem, Next: Command === undefined ? { ...Next, Node: agent } : { ...Next, Command } }
  }

function pluginCommand(command: string, shown: string | undefined): string | undefined {
  const [program, name, project] = command.split(' ')
  if (program !== 'registry' || name !== 'projects') return undefined
  // The status that the user is reading would be no next step.
  if (project === shown)
    return project === undefined ? 'docker rollcall ui' : `docker rollcall compose -p ${project} ps -a`
  return project === undefined ? 'docker rollcall status' : `docker rollcall status ${project}`
}
