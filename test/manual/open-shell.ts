/** A shell that stays open, as a user's does: folders, variables and aliases last. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'

export class OpenShell {
  readonly #process: ChildProcessWithoutNullStreams
  readonly #exited: Promise<unknown>
  #output = ''
  #onOutput = () => {}
  #typed = 0

  /**
   * @param folder the first working directory; standard error is kept beside it
   * @param launcher a command that runs the shell elsewhere, for example on a test host
   */
  constructor(folder: string, environment: NodeJS.ProcessEnv, launcher: string[] = []) {
    const [program, ...words] = [...launcher, 'bash', '--norc']
    this.#process = spawn(program as string, words, { env: { ...environment, CI: '' } })
    this.#exited = once(this.#process, 'exit')
    this.#process.stdout.on('data', (bytes) => {
      this.#output += bytes
      this.#onOutput()
    })
    this.#process.on('close', () => this.#onOutput())
    this.#process.stdin.write(`trap 'kill $(jobs -p)' EXIT\n`)
    this.#process.stdin.write(
      `exec 2>&1; shopt -s expand_aliases; cd '${folder}'; mkdir -p '${folder}.errors'; errors='${folder}.errors'\n`,
    )
  }

  /** Resolves when the command has ended. Its input is empty. @throws Error when that takes too long */
  async type(command: string, patience = 300_000): Promise<{ code: number; output: string; errors: string }> {
    const mark = `typed-${++this.#typed}`
    this.#output = ''
    this.#process.stdin.write(
      `{ ${command}\n} </dev/null 2>"$errors/${mark}"\nprintf '\\n%s %s\\n' ${mark} $?; cat "$errors/${mark}"; printf '\\n%s\\n' ${mark}\n`,
    )
    const end = new RegExp(`\\n${mark} (\\d+)\\n([^]*)\\n${mark}\\n`)
    const found = await new Promise<RegExpExecArray | null>((resolve) => {
      const timer = setTimeout(() => resolve(null), patience)
      this.#onOutput = () => {
        const ended = end.exec(this.#output)
        if (ended === null && this.#process.exitCode === null) return
        clearTimeout(timer)
        resolve(ended)
      }
      this.#onOutput()
    })
    if (found === null) throw new Error(`${command}\ndid not end; its output until then:\n${this.#output}`)
    return { code: Number(found[1]), output: this.#output.slice(0, found.index), errors: found[2] as string }
  }

  /** Ends the shell and its background jobs. */
  async close(): Promise<void> {
    this.#process.stdin.end()
    this.#process.kill()
    await this.#exited
  }
}
