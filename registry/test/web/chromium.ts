/**
 * Chromium for the tests of the web page: Debian's package, or the program that `CHROMIUM` names. It knows no host but those of the
 * loopback, so that a page which asks for anything elsewhere fails.
 */
import { accessSync, constants } from 'node:fs'
import { delimiter, join } from 'node:path'
import { type Browser, chromium } from 'playwright-core'

/** The first has no windows to draw, and needs a quarter less processor time. */
const names = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome']

const isProgram = (path: string) => {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}

function chromiumPath(): string | undefined {
  if (process.env.CHROMIUM !== undefined) return process.env.CHROMIUM
  const folders = (process.env.PATH ?? '').split(delimiter)
  return names.flatMap((name) => folders.map((folder) => join(folder, name))).find(isProgram)
}

/** Undefined: there is none on this machine, which is no mistake on a user's. @throws Error where CI is set */
export async function launchChromium(): Promise<Browser | undefined> {
  const executablePath = chromiumPath()
  if (executablePath === undefined) {
    const how = 'there is no Chromium: apt-get install chromium-headless-shell, or set CHROMIUM to its path'
    if (process.env.CI !== undefined) throw new Error(how)
    console.log(`      skipped: ${how}`)
    return undefined
  }
  return chromium.launch({
    executablePath,
    args: [
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      '--no-first-run',
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*',
    ],
  })
}
