/** Agents that run as processes of this host, found in /proc, with the configuration that their options and files give now. */
import { readdirSync, readlinkSync } from 'node:fs'
import { resolve } from 'node:path'
import type { AgentConfig } from '../../config/agent-config.ts'
import { configure } from '../../config/configure.ts'
import { type HostSystem, hostSystem } from '../../config/host-system.ts'
import { readableText } from '../../config/readable-text.ts'
import type { DoctorContext } from './finding.ts'

export interface LocalAgent {
  pid: number
  /** Options, as the process was given them. */
  words: string[]
  /** The agent runs in a container: its files and ports are not those that this process sees. */
  isContained: boolean
}

export function localAgents(): LocalAgent[] {
  return readdirSync('/proc').flatMap((name): LocalAgent[] => {
    const pid = Number(name)
    const args = Number.isInteger(pid) ? agentArgs(commandOf(pid)) : undefined
    return args === undefined ? [] : [{ pid, words: args, isContained: isContained(pid) }]
  })
}

/** In a container, process 1 is the agent or the init that started it and has its command line. */
export const isAgent = (pid: number): boolean => agentArgs(commandOf(pid)) !== undefined

const commandOf = (pid: number): string[] => readableText(`/proc/${pid}/cmdline`).split('\0').slice(0, -1)

/** The options on the command line of an agent; undefined for any other program. */
export function agentArgs(command: readonly string[]): string[] | undefined {
  const at = command.indexOf('agent')
  const program = command[at - 1] ?? ''
  // `node --option …/main.ts agent`, `registry agent`, `/usr/lib/…/registry.mjs agent`; not `sh -c …` or `grep agent`.
  return /(?:^|\/)(?:registry|consul)[^/]*$|\/cli\/main\.[mc]?[jt]s$/.test(program) ? command.slice(at + 1) : undefined
}

/** The agent that commands ask, if it is a process of this host whose files can be seen here. */
export async function askedAgent({ agent }: Pick<DoctorContext, 'agent'>): Promise<LocalAgent | undefined> {
  const answer = await agent
  if (answer.kind !== 'agent') return undefined
  const { NodeName, NodeID } = answer.self.Config
  const here = localAgents().filter(({ isContained }) => !isContained)
  return here.find((each) => {
    const { nodeName, nodeId = NodeID } = configOf(each) ?? { nodeName: here.length === 1 ? NodeName : '' }
    return nodeName === NodeName && nodeId === NodeID
  })
}

function isContained(pid: number): boolean {
  // The process has a PID in each namespace that it is in.
  if (/^NSpid:(?:\s+\d+){2,}$/m.test(readableText(`/proc/${pid}/status`))) return true
  const [there, here] = [pid, 'self'].map((each) => link(`/proc/${each}/ns/net`))
  return there !== undefined && there !== here
}

/** The agent's working directory; undefined for the agent of another user. */
export const folderOf = ({ pid }: Pick<LocalAgent, 'pid'>): string | undefined => link(`/proc/${pid}/cwd`)

/** Reads the agent's files again. Undefined when they have a mistake by now, or cannot be read. */
export function configOf(agent: Pick<LocalAgent, 'pid' | 'words'>): AgentConfig | undefined {
  const configured = configure(agent.words, systemIn(folderOf(agent) ?? '/'), false)
  return 'config' in configured ? configured.config : undefined
}

/** Paths are relative to that folder. */
export function systemIn(folder: string): HostSystem {
  return {
    ...hostSystem,
    readFile: (path) => hostSystem.readFile(resolve(folder, path)),
    readFolder: (path) => hostSystem.readFolder(resolve(folder, path)),
    isFolder: (path) => hostSystem.isFolder(resolve(folder, path)),
  }
}

function link(path: string): string | undefined {
  try {
    return readlinkSync(path)
  } catch {
    return undefined
  }
}
