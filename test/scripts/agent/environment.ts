/** The environment for `docker-exec` in tests that start scripts/host/cluster.ts many times. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'

let javaScript: string | undefined

/** Removes the program's types once, because doing so at each start takes twice as long as the rest of the start. */
export function agentEnvironment(address: string): Record<string, string> {
  const strip = "require('node:module').stripTypeScriptTypes(fs.readFileSync(process.argv[1], 'utf8'))"
  const file = join(import.meta.dirname, '../../../scripts/host/cluster.ts')
  javaScript ??= execFileSync(process.execPath, ['--no-warnings', '-p', strip, file], { encoding: 'utf8' })
  return { STAND_IN_AGENT: address, STAND_IN_JAVASCRIPT: javaScript }
}
