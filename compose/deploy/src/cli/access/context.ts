/** Makes Docker find the plugin, and creates the context `rollcall`. Where systemd runs, systemd starts the context's proxy on demand. */

import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, lstatSync, mkdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { homedir, userInfo } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { print } from 'registrator/print'
import { writeUserFile } from 'registry/user-file'
import { messageOf } from 'rollcall-core/model/errors'
import { dockerDirectory, pluginDirectory } from './settings.ts'

const run = (environment: NodeJS.ProcessEnv, file: string, ...args: string[]) =>
  promisify(execFile)(file, args, { env: environment, timeout: 20_000 })

const succeeds = (result: Promise<unknown>): Promise<boolean> =>
  result.then(
    () => true,
    () => false,
  )

export const contextSocket = (environment: NodeJS.ProcessEnv): string =>
  join(pluginDirectory(environment), 'docker.sock')

/** The executable file that started this plugin. Launchers name themselves, because their paths outlast upgrades. */
const ownFile = (environment: NodeJS.ProcessEnv): string => environment.ROLLCALL_PLUGIN || (process.argv[1] as string)

/** A link to the ssh agent that `connect` used. A service of systemd does not inherit SSH_AUTH_SOCK from the user's shell. */
export const sshAgentLink = (environment: NodeJS.ProcessEnv): string => join(pluginDirectory(environment), 'ssh-agent')

/** Docker does not search PATH for plugins, which is where npm puts its commands. */
export async function linkPlugin(environment: NodeJS.ProcessEnv): Promise<void> {
  if (await succeeds(run(environment, 'docker', 'rollcall', 'version'))) return
  const directory = join(dockerDirectory(environment), 'cli-plugins')
  const link = join(directory, 'docker-rollcall')
  mkdirSync(directory, { recursive: true })
  if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(link)
  if (existsSync(link)) return
  symlinkSync(realpathSync(ownFile(environment)), link)
  print(`Installed the plugin as ${link}`)
}

/** Returns what to tell the user. The plugin works without the context, so a failure is only a message. */
export async function createContext(environment: NodeJS.ProcessEnv): Promise<string> {
  const socket = contextSocket(environment)
  const options = [
    'rollcall',
    '--description',
    'All hosts of the Rollcall cluster',
    '--docker',
    `host=unix://${socket}`,
  ]
  try {
    const exists = await succeeds(run(environment, 'docker', 'context', 'inspect', 'rollcall'))
    await run(environment, 'docker', 'context', exists ? 'update' : 'create', ...options)
  } catch (error) {
    return `Warning: cannot create the context "rollcall": ${messageOf(error).trim().split('\n').at(-1)}`
  }
  const use = 'docker context use rollcall'
  return (await succeeds(activateSocket(environment)))
    ? `To use plain docker compose on all hosts, run: ${use}`
    : `To use plain docker compose on all hosts, keep "docker rollcall serve" running, and run: ${use}`
}

export async function removeContext(environment: NodeJS.ProcessEnv): Promise<void> {
  // With either variable, Docker would leave the removed context selected, and later commands would fail.
  const { DOCKER_HOST: _host, DOCKER_CONTEXT: _context, ...withoutOverrides } = environment
  await succeeds(run(withoutOverrides, 'docker', 'context', 'rm', '--force', 'rollcall'))
  const { systemctl, name, path } = systemdOf(environment)
  if (!existsSync(`${path}.socket`)) return
  await succeeds(systemctl('disable', '--now', `${name}.socket`, `${name}.service`))
  for (const type of ['socket', 'service']) rmSync(`${path}.${type}`, { force: true })
  await succeeds(systemctl('daemon-reload'))
}

/** The user's service manager, and the name and path of the units without their suffix. */
function systemdOf(environment: NodeJS.ProcessEnv) {
  const home = environment.HOME || homedir()
  const isSystem = process.getuid?.() === 0 && dockerDirectory(environment) === join(userInfo().homedir, '.docker')
  const systemctl = (...args: string[]) => run(environment, 'systemctl', isSystem ? '--system' : '--user', ...args)
  const directory = isSystem
    ? '/etc/systemd/system'
    : join(environment.XDG_CONFIG_HOME || join(home, '.config'), 'systemd/user')
  // Each configuration directory has its own cluster, and so its own units.
  const hash = createHash('sha256').update(dockerDirectory(environment)).digest('hex').slice(0, 8)
  const name = `docker-rollcall${dockerDirectory(environment) === join(home, '.docker') ? '' : `-${hash}`}`
  return { systemctl, name, path: join(directory, name) }
}

async function activateSocket(environment: NodeJS.ProcessEnv): Promise<void> {
  const { systemctl, name, path } = systemdOf(environment)
  await systemctl('show-environment')
  mkdirSync(dirname(path), { recursive: true })
  for (const [type, text] of Object.entries(systemdUnits(environment)))
    await writeUserFile(`${path}.${type}`, text, { mode: 0o644 })
  rmSync(sshAgentLink(environment), { force: true })
  if (environment.SSH_AUTH_SOCK) symlinkSync(environment.SSH_AUTH_SOCK, sshAgentLink(environment))
  await systemctl('daemon-reload')
  await systemctl('enable', `${name}.socket`)
  // A running proxy has the former settings.
  await systemctl('stop', `${name}.service`)
  await systemctl('restart', `${name}.socket`)
}

export function systemdUnits(environment: NodeJS.ProcessEnv): { socket: string; service: string } {
  const escaped = (text: string) => text.replaceAll('%', '%%')
  const quoted = (text: string) => escaped(JSON.stringify(text))
  const { PATH, HOME, ROLLCALL_TIMEOUT_SECONDS } = environment
  const variables = Object.entries({
    PATH,
    HOME,
    DOCKER_CONFIG: dockerDirectory(environment),
    ROLLCALL_TIMEOUT_SECONDS,
  })
  const unit = '# Written by "docker rollcall connect".\n[Unit]\nDescription=Docker context "rollcall"\n'
  return {
    socket: `${unit}
[Socket]
ListenStream=${escaped(contextSocket(environment))}
SocketMode=0600
DirectoryMode=0700

[Install]
WantedBy=sockets.target
`,
    service: `${unit}
[Service]
ExecStart=${[ownFile(environment), 'rollcall', 'serve'].map((word) => quoted(word).replaceAll('$', '$$$$')).join(' ')}
Environment=${variables.flatMap(([name, value]) => (value ? quoted(`${name}=${value}`) : [])).join(' ')}
# The proxy needs its ssh processes to release its locks.
KillMode=mixed
`,
  }
}
