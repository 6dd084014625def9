/**
 * `completion`: the code with which a shell completes commands, flags and names of the cluster. It calls this program with the line up to the
 * cursor in COMP_LINE.
 */

import { oneLine } from '../../lib/one-line.ts'
import type { Millis } from '../../model.ts'
import { type Command, WrongUsage } from '../command.ts'
import type { CommandTable } from '../command-table.ts'
import { complete } from '../completion/candidates.ts'
import { type TypedLine, typedLine } from '../completion/typed-line.ts'
import type { Candidate } from '../completion/value-sources.ts'

/** The exit code if names of files fit as well, which the shell knows. */
const filesFit = 2

const scripts: Readonly<Record<string, (name: string) => string>> = {
  bash: (name) => `_complete_${name}() {
  local words word
  words=$(COMP_LINE=\${COMP_LINE:0:COMP_POINT} COMP_TYPE=$COMP_TYPE ${name} completion words bash "$2" 2>/dev/null)
  [ $? = ${filesFit} ] || compopt +o default 2>/dev/null
  case $words in *[/=]) compopt -o nospace 2>/dev/null ;; esac
  COMPREPLY=()
  while IFS= read -r word; do [ -z "$word" ] || COMPREPLY+=("$word"); done <<<"$words"
}
complete -o default -F _complete_${name} ${name}`,
  zsh: (name) => `_complete_${name}() {
  local answer line
  local -a whole begun texts
  answer=$(COMP_LINE="\${(j: :)words[1,CURRENT-1]} $QIPREFIX$IPREFIX$PREFIX" ${name} completion words zsh 2>/dev/null)
  [[ $? = ${filesFit} ]] && _files
  for line in \${(f)answer}; do
    if [[ $line = *[/=] ]]; then begun+=($line); else whole+=(\${line%%$'\\t'*}) texts+=(\${line/$'\\t'/  }); fi
  done
  (( $#begun )) && compadd -U -S '' -- $begun
  (( $#whole )) && compadd -U -d texts -- $whole
}
(( $+functions[compdef] )) || { autoload -U compinit && compinit }
compdef _complete_${name} ${name}`,
  fish: (name) => `function __complete_${name}
  set -lx COMP_LINE (commandline -cp)
  ${name} completion words fish 2>/dev/null
  test $status = ${filesFit}; and __fish_complete_path (commandline -ct)
end
complete -c ${name} -f -a '(__complete_${name})'`,
}

/** @param timeout how long to wait for names from the cluster; users do not wait long for a completion */
export const completion = (table: CommandTable, timeout: Millis = 250): Command<never> => ({
  usage: 'completion bash|zsh|fish',
  help: `To enable tab completion, add the output to your shell's startup file:

    $ registry completion bash >> ~/.bashrc
    $ registry completion zsh >> ~/.zshrc
    $ echo 'registry completion fish | source' > ~/.config/fish/completions/registry.fish`,
  offline: true,
  flags: [],
  async run({ args, calledAs, outRaw }) {
    const [first = '', shell, replaced] = args
    if (first === 'words') {
      const caller = { table, calledAs, environment: process.env, timeout: timeout }
      const { COMP_LINE = '', COMP_TYPE } = process.env
      const line = typedLine(COMP_LINE)
      const { candidates, takesFiles } = await complete(line.words.slice(1), line.last, caller)
      const isRaw = shell === undefined || shell === 'zsh' || shell === 'fish'
      for (const each of candidates) {
        if (isRaw) outRaw(each.name ? `${each.value}\t${oneLine(each.name)}` : each.value)
        else outRaw(bashWord(each, line, { replaced, isListed: COMP_TYPE === listing }))
      }
      return takesFiles ? filesFit : 0
    }
    const script = Object.hasOwn(scripts, first) ? scripts[first] : undefined
    if (script === undefined) {
      throw new WrongUsage(`Expected one of ${Object.keys(scripts).join(', ')}, received "${first}"`)
    }
    outRaw(script(calledAs))
    return 0
  },
})

/** COMP_TYPE when bash shows all candidates, and inserts none: the code of `?`. */
const listing = '63'

interface BashRequest {
  /** The part of the typed word that bash replaces: it begins behind "=", ":" and an open quote. */
  replaced: string | undefined
  isListed: boolean
}

/** Also serves `complete -C` in a user's start-up file: bash passes the same arguments. */
export function bashWord(
  { value, name }: Candidate,
  { raw, quote }: TypedLine,
  { replaced = raw, isListed }: BashRequest,
) {
  const kept = typedLine(raw.slice(0, raw.length - replaced.length)).last
  const rest = value.startsWith(kept) ? value.slice(kept.length) : value
  return quoted(rest, quote) + (isListed && name ? `  (${oneLine(name)})` : '')
}

function quoted(text: string, quote: TypedLine['quote']): string {
  if (quote === "'") return text.replaceAll("'", `'\\''`)
  return text.replaceAll(quote === '"' ? /["$`\\]/g : /[^\w@%+=:,./\u0080-\u{10ffff}-]/gu, '\\$&')
}
