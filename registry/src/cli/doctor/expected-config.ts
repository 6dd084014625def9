/** The configuration that the agent of this host has, or would have if it were started. */
import { existsSync } from 'node:fs'
import type { DoctorContext } from './finding.ts'
import { askedAgent, folderOf, localAgents } from './local-agents.ts'

/** The configuration folder of the Debian package. */
const debianFolder = '/etc/rollcall'

export interface ConfigSource {
  /** Options of an agent. */
  words: string[]
  /** Where relative paths begin. */
  folder: string
  /** The files belong to another user, and this one is not root. */
  isHidden: boolean
  /** The files are those of the agent that runs. */
  isRunning: boolean
}

/** Undefined if the place of the agent's files is unknown. */
export async function configSource(context: DoctorContext): Promise<ConfigSource | undefined> {
  const { configDir } = context
  if (configDir !== undefined)
    return { words: [`-config-dir=${configDir}`], folder: process.cwd(), isHidden: false, isRunning: false }
  const running = (await askedAgent(context)) ?? localAgents().find(({ isContained }) => !isContained)
  if (running !== undefined) {
    const folder = folderOf(running)
    return { words: running.words, folder: folder ?? '/', isHidden: folder === undefined, isRunning: true }
  }
  if (existsSync(debianFolder))
    return { words: [`-config-dir=${debianFolder}`], folder: '/', isHidden: false, isRunning: false }
  return undefined
}
