/** Finds the user's credentials for an image registry in the same places as the Docker CLI. */
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { lendTerminal } from 'rollcall-core/engine/activities'
import { PluginError } from 'rollcall-core/model/errors'
import * as z from 'zod/mini'

interface DockerConfig {
  auths?: Record<string, { auth?: string; identitytoken?: string; registrytoken?: string } | null>
  credsStore?: string
  credHelpers?: Record<string, string>
}

const dockerHub = 'https://index.docker.io/v1/'

const hostOf = (address: string): string => address.replace(/^https?:\/\//, '').replace(/\/.*/, '')

/** The value of the header X-Registry-Auth, or undefined if the user is not logged in to the registry. */
export async function registryAuth(registry: string, environment: NodeJS.ProcessEnv): Promise<string | undefined> {
  const serveraddress = registry === 'docker.io' ? dockerHub : registry
  const config = await readConfig(join(environment.DOCKER_CONFIG || join(homedir(), '.docker'), 'config.json'))
  const helper = config.credHelpers?.[serveraddress] ?? config.credsStore
  const credentials =
    stored(configInVariable(environment), serveraddress) ||
    (helper && (await askHelper(helper, serveraddress, environment))) ||
    stored(config, serveraddress)
  if (credentials === undefined) return undefined
  // Docker requires the padding, which Node's base64url omits.
  const base64 = Buffer.from(JSON.stringify({ ...credentials, serveraddress })).toString('base64')
  return base64.replaceAll('+', '-').replaceAll('/', '_')
}

const variableSchema = z.strictObject({
  auths: z.record(z.string(), z.strictObject({ auth: z.string().check(z.minLength(1)) })),
})

/** Docker warns about an invalid DOCKER_AUTH_CONFIG, and ignores the whole variable. */
function configInVariable({ DOCKER_AUTH_CONFIG = '' }: NodeJS.ProcessEnv): DockerConfig {
  try {
    return variableSchema.parse(JSON.parse(DOCKER_AUTH_CONFIG))
  } catch {
    return {}
  }
}

async function readConfig(file: string): Promise<DockerConfig> {
  const text = await readFile(file, 'utf8').catch(() => '')
  try {
    return JSON.parse(text.trim() || '{}') ?? {}
  } catch {
    // The parser's message would quote the file, which holds passwords.
    throw new PluginError(500, `${file} is not valid JSON; correct the file, or remove it and run docker login`)
  }
}

function stored({ auths }: DockerConfig, address: string): object | undefined {
  const entry = auths?.[address] ?? Object.entries(auths ?? {}).find(([key]) => hostOf(key) === hostOf(address))?.[1]
  const { auth = '', ...tokens } = entry ?? {}
  const [, username, password] = /^(.*?):(.*)$/s.exec(Buffer.from(auth, 'base64').toString()) ?? []
  return username === undefined && Object.keys(tokens).length === 0 ? undefined : { username, password, ...tokens }
}

/** A credential helper fails if it has no entry. The image may be public, so the pull goes ahead without credentials. */
function askHelper(helper: string, address: string, env: NodeJS.ProcessEnv): Promise<object | undefined> {
  return lendTerminal(
    'exclusive',
    () =>
      new Promise((resolve) => {
        const { stdin } = execFile(`docker-credential-${helper}`, ['get'], { env }, (_error, stdout) => {
          try {
            const { Username, Secret } = JSON.parse(stdout)
            if (!Secret) return resolve(undefined)
            resolve(Username === '<token>' ? { identitytoken: Secret } : { username: Username, password: Secret })
          } catch {
            resolve(undefined)
          }
        })
        stdin?.on('error', () => {}).end(address)
      }),
  )
}
