/**
 * A file that the user changes in the editor that VISUAL or EDITOR names. Only the owner can read it, since values may be secret.
 */
import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export class EditedFile {
  readonly path: string
  readonly #folder: string

  private constructor(folder: string, name: string) {
    this.#folder = folder
    this.path = join(folder, name)
  }

  /** @param name chosen by others: letters that mean something to a shell or a path are replaced. Editors go by its ending. */
  static async create(name: string, content: Uint8Array): Promise<EditedFile> {
    const folder = await mkdtemp(join(tmpdir(), 'registry-edit-'))
    const file = new EditedFile(
      folder,
      name
        .replace(/[^\w.-]/g, '_')
        .replace(/^[.-]+/, '')
        .slice(-100) || 'value',
    )
    await writeFile(file.path, content, { mode: 0o600 })
    return file
  }

  /** Waits for the end of the editor. @returns why it failed, if it did */
  async edit(): Promise<string | undefined> {
    const editor = process.env.VISUAL || process.env.EDITOR || 'vi'
    // Ctrl-C in the editor reaches this process, too, which has to wait.
    const ignore = () => {}
    for (const signal of ['SIGINT', 'SIGQUIT'] as const) process.on(signal, ignore)
    try {
      // The variable may have options, as in `code --wait`. The path is a parameter, which the shell does not read as code.
      const child = spawn('/bin/sh', ['-c', `${editor} "$@"`, 'editor', this.path], { stdio: 'inherit' })
      return await new Promise((resolve, reject) => {
        child.once('error', reject)
        child.once('exit', (code, signal) => {
          const absent = code === 127 ? '; set VISUAL or EDITOR to an installed editor' : ''
          resolve(
            code === 0
              ? undefined
              : `"${editor}" ${signal === null ? `exited with status ${code}` : `was stopped by ${signal}`}${absent}`,
          )
        })
      })
    } finally {
      for (const signal of ['SIGINT', 'SIGQUIT'] as const) process.off(signal, ignore)
    }
  }

  read(): Promise<Buffer> {
    return readFile(this.path)
  }

  /** Removes the file, with everything that the editor has left beside it. */
  async remove(): Promise<void> {
    await rm(this.#folder, { recursive: true, force: true })
  }
}
