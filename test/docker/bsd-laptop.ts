/**
 * A laptop with the traits of a Mac that Linux can have: bsdtar as `tar`, the user 501, a long TMPDIR, and none of the programs
 * below. The kernel, the shell and the other programs are those of this machine.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { installCliPlugins } from './cli-plugins.ts'
import { type CommandResult, type Hosts, root } from './hosts.ts'
import { writeSshFiles } from './ssh-servers.ts'

const missingPrograms = ['setsid', 'sha256sum', 'md5sum', 'flock', 'timeout', 'nproc', 'getent', 'ip', 'ss', 'tac']
const user = '501:20'

export class BsdLaptop {
  /** The user's home directory, which also has the keys of `writeSshFiles`. */
  readonly folder: string = mkdtempSync('/var/tmp/rollcall-laptop-')
  /** Longer than that of a Mac, and too long for a socket. */
  readonly #temporaryFolder = `${this.folder}/private/var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T`
  #namespace = ''

  /** Gives the laptop Node, npm, Docker's CLI with Compose, and the directory `rollcall`, a clone after `npm ci`. */
  setUp(): void {
    const { folder } = this
    const run = (script: string): unknown => execFileSync('bash', ['-ec', script, folder], { cwd: root })
    run('source scripts/tools/debian.sh && debian_need yes bsdtar:libarchive-tools shasum:perl')
    for (const path of [`${folder}/bin`, `${folder}/system`, `${folder}/rollcall`, this.#temporaryFolder])
      mkdirSync(path, { recursive: true })
    for (const name of readdirSync('/usr/bin').filter((each) => !missingPrograms.includes(each)))
      symlinkSync(`/usr/bin/${name === 'tar' ? 'bsdtar' : name}`, `${folder}/system/${name}`)
    writeFileSync(`${folder}/passwd`, `ann:x:${user}::${folder}:/bin/sh\n`)
    // The user may be unable to read this clone, so the laptop has copies instead of links.
    copyFileSync(process.execPath, `${folder}/bin/node`)
    installCliPlugins(`${folder}/links`)
    run(`cp -rL "$0/links" "$0/.docker"
      cp -L "$(command -v docker)" "$0/bin"
      cp -rL "$(dirname "$(realpath "$(command -v npm)")")/.." "$0/npm"
      ln -s ../npm/bin/npm-cli.js "$0/bin/npm"
      { git ls-files -z --cached --others --exclude-standard; printf 'node_modules\\0'; } | tar -c --null -T - | tar -xC "$0/rollcall"
      chown -hR ${user} "$0"`)
  }

  /** Moves the laptop behind the hosts' switch, with new keys, and without the settings of an earlier cluster. */
  connect(hosts: Hosts, aliases: Record<string, string>): void {
    const { folder } = this
    for (const name of ['user', 'host', '.docker/rollcall'])
      rmSync(`${folder}/${name}`, { recursive: true, force: true })
    writeSshFiles(hosts, folder, aliases)
    hosts.must(['chown', user, `${folder}/user`, `${folder}/config`, `${folder}/known`])
    this.#namespace = `--net=/run/netns/${hosts.set}-switch`
  }

  /** Runs a shell command in the home directory, and shows its output. */
  async try(words: string): Promise<CommandResult> {
    const { folder } = this
    const variables = [
      `HOME=${folder}`,
      `PATH=${folder}/bin:${folder}/system`,
      `TMPDIR=${this.#temporaryFolder}/`,
      `npm_config_prefix=${folder}`,
      'npm_config_offline=true',
    ]
    const login = `mount --bind "$0/passwd" /etc/passwd && cd "$0" && exec setpriv --reuid 501 --regid 20 --clear-groups env -i "$@"`
    const command = ['--mount', 'sh', '-c', login, folder, ...variables, 'sh', '-ec', words]
    const args = this.#namespace ? ['nsenter', this.#namespace, 'unshare', ...command] : ['unshare', ...command]
    const child = spawn('env', args, { stdio: ['ignore', 'pipe', 'pipe'] })
    const start = Date.now()
    const result: CommandResult = { code: null, output: '', stdout: '' }
    child.stdout.on('data', (text) => {
      result.stdout += text
    })
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => {
        result.output += text
        process.stdout.write(`${text}`.replaceAll(/^(?=.)/gm, `      ${Math.round((Date.now() - start) / 1000)} s | `))
      })
    const [code] = await once(child, 'close')
    return { ...result, code }
  }

  /** Runs a command that must succeed. @returns its standard output */
  async type(words: string): Promise<string> {
    const { code, output, stdout } = await this.try(words)
    assert.equal(code, 0, `$ ${words}\n${output}`)
    return stdout.trim()
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true })
  }
}
