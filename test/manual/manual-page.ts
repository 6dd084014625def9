/**
 * Reads the command blocks of a page of the manual, so that tests can type them as they are printed, and compares what comes out.
 *
 *     ```console
 *     $ registry kv put color blue          typed on host1
 *     Success! Data written to: color       its output; without any, the output is not compared
 *     host2$ registry kv get \              typed on host2
 *     > color
 *     …                                     any number of lines
 *     ```
 *
 * A block may be indented, as in a numbered list.
 * After `console fails` each command of the block has to fail; otherwise none may. `console debian`: typed as root on a Debian without Docker.
 */

export interface Step {
  /** The line number in the page. */
  line: number
  /** `host1` to `host3`, or `debian`. */
  host: string
  command: string
  output: string[]
  fails: boolean
}

const prompt = /^(?:(host\d))?\$ (.*)$/

export function stepsOf(page: string): Step[] {
  const steps: Step[] = []
  let block: { host: string; fails: boolean; indentation: number } | undefined
  for (const [at, line] of page.split('\n').entries()) {
    const fence = /^ *```(.*)$/.exec(line)
    if (fence !== null) {
      const words = (fence[1] as string).split(' ')
      const host = words.includes('debian') ? 'debian' : 'host1'
      block =
        block === undefined && words[0] === 'console'
          ? { host, fails: words.includes('fails'), indentation: line.indexOf('`') }
          : undefined
      continue
    }
    if (block === undefined) continue
    const text = line.slice(block.indentation)
    const typed = prompt.exec(text)
    const last = steps.at(-1)
    if (typed !== null) {
      const [, host = block.host, command = ''] = typed
      steps.push({ line: at + 1, host, command, output: [], fails: block.fails })
    } else if (text.startsWith('> ') && last?.output.length === 0) last.command += `\n${text.slice(2)}`
    else last?.output.push(text)
  }
  return steps
}

/** The content of each code block that names only its language, without the indentation of a list. */
export function blocksOf(page: string): string[] {
  return [...page.matchAll(/^( *)```\w+\n(.*?)^\1```$/gms)].map(([, indentation, block = '']) =>
    block.replaceAll(new RegExp(`^${indentation}`, 'gm'), ''),
  )
}

/** Patterns of output that differs from run to run, with their placeholders. The longest first. */
const varying: [RegExp, string][] = [
  [/\b\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d)?(?:\.\d+)?(?:Z| [+-]\d{4} \w+|[+-]\d\d:\d\d)?/g, 'TIME'],
  [/\b\d\d:\d\d:\d\d\b|\b\d{8}T\d{6}\b/g, 'TIME'],
  [/\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g, 'ID'],
  [/\b(?=[0-9a-f]*\d)[0-9a-f]{7,}\b(?!\.addr\.)/g, 'ID'],
  // The hosts have fixed addresses. Those of containers in the private network vary, as do the ports that Docker chooses.
  [/\b10\.210\.\d+\.\d+\b/g, 'CONTAINER'],
  [/(?<=\.\d+:)[3-6]\d{4}\b/g, 'PORT'],
  [/\b\d+(?:\.\d+)? ?(?:µs|ms|s|m|h|min|seconds?|minutes?|hours?|days?)(?: ago)?\b/g, 'DURATION'],
  [/(?<=\()\d+(?= if cut off\))/g, 'DURATION'],
  [/\ba (?:second|minute)(?: ago)?\b/g, 'DURATION'],
  [/\b\d+(?:\.\d+)? ?(?:bytes|B|kB|KB|MB|KiB|MiB)\b/g, 'SIZE'],
  // The example counter also counts the site checks.
  [/(?<=^Visit number )\d+$/g, 'COUNT'],
  // Servers hold an election whenever one of them waits too long for a processor or a disk.
  [/host\d(?=.*\blead(?:s|er)\b)|(?<=\blead(?:s|er)\b.*)host\d/gi, 'LEADER'],
  [/^host\d +10\.0\.77\.(?:22|16|17):8300 +TIME +\d+$/g, 'LEADER ADDRESS TIME TERM'],
  [/^"10\.0\.77\.(?:22|16|17):8300"$/g, 'LEADER'],
]

/** A line without its varying parts, and with single spaces, because the width of columns depends on them. */
export function withoutVarying(line: string): string {
  const common = varying.reduce((text, [pattern, name]) => text.replace(pattern, name), line)
  return common
    .replace(/[─-]{4,}/g, '----')
    .replace(/\s+/g, ' ')
    .trim()
}

/**
 * Whether a command wrote what is printed. Lines of each stream have to come in the order in which they are printed. Those of its standard
 * output and of its standard error may come in any order to each other: `docker exec` passes the two on as they arrive.
 */
export function isPrinted(printed: readonly string[], output: string, errors = ''): boolean {
  const lines = (text: readonly string[]) => text.map(withoutVarying).filter((line) => line !== '')
  const expected = lines(printed)
  const streams = [lines(output.split('\n')), lines(errors.split('\n'))] as const
  const tried = new Set<string>()
  /** Whether the printed lines from `at` on are what is left of the streams. */
  const fits = (at: number, out: number, error: number): boolean => {
    const line = expected[at]
    if (line === undefined) return out === streams[0].length && error === streams[1].length
    const state = `${at} ${out} ${error}`
    if (tried.has(state)) return false
    tried.add(state)
    const isAny = line === '…'
    if (isAny && fits(at + 1, out, error)) return true
    const isNext = (found: string | undefined) => found !== undefined && (isAny || found === line)
    const next = isAny ? at : at + 1
    return (
      (isNext(streams[0][out]) && fits(next, out + 1, error)) ||
      (isNext(streams[1][error]) && fits(next, out, error + 1))
    )
  }
  return fits(0, 0, 0)
}
