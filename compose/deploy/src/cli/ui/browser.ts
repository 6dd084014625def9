/** Opens a secret URL in the user's browser. All local users can read a program's arguments, so the browser gets a private file that redirects. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

export function openBrowser(url: string, environment: NodeJS.ProcessEnv, log: (line: string) => void): void {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY, SSH_CONNECTION } = environment
  const program = BROWSER || (process.platform === 'darwin' ? 'open' : (DISPLAY || WAYLAND_DISPLAY) && 'xdg-open')
  if (!program) {
    const { port, host } = new URL(url)
    if (SSH_CONNECTION) log(`To open the URL on your own machine, log in again with the ssh option -L ${port}:${host}`)
    return
  }
  const directory = mkdtempSync(join(tmpdir(), 'rollcall-ui-'))
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }))
  const file = join(directory, 'open.html')
  writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0;url=${url}">\n`, { mode: 0o600 })
  const report = (): void => log(`Could not start a browser with ${JSON.stringify(program)}. Open the URL yourself.`)
  // Detached, so that Ctrl-C does not close the browser.
  spawn(program, [pathToFileURL(file).href], { detached: true, stdio: 'ignore' })
    .on('error', report)
    .on('exit', (status) => status && report())
}
