/** Reads the advice in the output of a command. */

/** The quoted commands in their order, without `docker rollcall`, and with `--yes` if they would ask. */
export const advisedCommands = (output: string): string[] =>
  [...output.matchAll(/["`]docker rollcall ([^"`]+)["`]/g)].map(([, line = '']) =>
    /^(restore|rollback|abandon|move|failover|readmit) (?!.*--yes)/.test(line) ? line.replace(' ', ' --yes ') : line,
  )

/** The values that a refusal offers for `--at`, the earliest first. */
export const offeredTimes = (output: string): string[] => (output.match(/(?<=^ +--at )\S+Z/gm) ?? []).sort()
