/**
 * The ssh logins that stay open between commands. Each is a link to the login's directory. A command removes the link while it uses the login,
 * so commands that overlap never share a connection. The supervisor in `ssh-process.ts` ends a login that is idle or has lost its directory.
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { hostname } from 'node:os'
import { dirname, join } from 'node:path'

/** Not in TMPDIR, which on macOS is too long for the path of a socket. */
export const loginPrefix = '/tmp/rollcall-login-'

/** @param identity everything that decides where a login leads, and as whom */
export const linkOf = (folder: string, identity: unknown): string =>
  join(folder, `login-${hash('sha256', JSON.stringify([hostname(), process.getuid?.(), identity])).slice(0, 16)}`)

/** @returns the login's directory, or undefined if the link has no login */
export function takeLogin(link: string): string | undefined {
  try {
    const own = `${link}.${process.pid}`
    fs.renameSync(link, own)
    const directory = fs.readlinkSync(own)
    fs.unlinkSync(own)
    // Another user can create a directory with the name of an ended login.
    if (!directory.startsWith(loginPrefix) || fs.lstatSync(directory).uid !== process.getuid?.()) return undefined
    fs.writeFileSync(`${directory}/user`, `${process.pid}\n`)
    // If this process is killed, no link leads to the login any more.
    fs.writeFileSync(`${directory}/seconds`, '1\n')
    return directory
  } catch {
    return undefined
  }
}

/** Returns false if the link has another login, or cannot be written. */
export function keepLogin(link: string, directory: string, seconds: number): boolean {
  try {
    fs.mkdirSync(dirname(link), { recursive: true, mode: 0o700 })
    for (const each of linksIn(dirname(link))) if (!fs.existsSync(each)) fs.unlinkSync(each)
    fs.writeFileSync(`${directory}/seconds`, `${seconds}\n`)
    fs.symlinkSync(directory, link)
    return true
  } catch {
    return false
  }
}

export function endKeptLogins(folder: string): void {
  for (const directory of linksIn(folder).map(takeLogin))
    if (directory) fs.rmSync(directory, { recursive: true, force: true })
}

const linksIn = (folder: string): string[] =>
  (fs.existsSync(folder) ? fs.readdirSync(folder) : []).flatMap((name) =>
    name.startsWith('login-') ? join(folder, name) : [],
  )
