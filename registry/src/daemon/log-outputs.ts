/** The log's outputs beside standard output: files and syslog. */
import type { AgentConfig } from '../config/agent-config.ts'
import { LogFile } from './log-file.ts'
import { openSyslog, type Syslog } from './syslog.ts'

export type LogOutput = Syslog

/** @throws Error when a log file cannot be created */
export function openLogOutputs({ logFile, syslog }: AgentConfig): LogOutput[] {
  const outputs: LogOutput[] = []
  if (logFile !== undefined) outputs.push(new LogFile({ ...logFile, wall: () => Date.now() }))
  if (syslog !== undefined) {
    outputs.push(openSyslog(syslog, 'consul', (reason) => console.error(`==> syslog gets no more lines: ${reason}`)))
  }
  return outputs
}
