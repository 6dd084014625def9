/** Reads the advice in the output of a command. */
import { parse } from 'yaml'

/** The quoted commands in their order, without `docker rollcall`, and with `--yes` if they would ask. */
export const advisedCommands = (output: string): string[] =>
  [...output.matchAll(/["`]docker rollcall ([^"`]+)["`]/g)].map(([, line = '']) =>
    /^(restore|rollback|abandon|move|failover|readmit) (?!.*--yes)/.test(line) ? line.replace(' ', ' --yes ') : line,
  )

/** The values that a refusal offers for `--at`, the earliest first. */
export const offeredTimes = (output: string): string[] => (output.match(/(?<=^ +--at )\S+Z/gm) ?? []).sort()

export interface AdvisedSettings {
  'x-rollcall'?: Record<string, unknown>
  services?: Record<string, { labels: Record<string, string> }>
}

/** The lines for the Compose file that follow a sentence with this beginning. Undefined if there is no such sentence. */
export function advisedSettings(output: string, sentence: 'To keep' | 'To give'): AdvisedSettings | undefined {
  const [, lines] = new RegExp(`^${sentence} .*, set:\\n((?: {2}.*\\n?)+)`, 'm').exec(output) ?? []
  return lines === undefined ? undefined : parse(lines)
}
