/**
 * The public surface, read from the current code: commands with their flags, the agent's flags and keys, routes with their
 * parameters, environment variables, options of the other programs and scripts, Compose variables, exports of the packages.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { usage as appUsage } from '../../distributed_app/src/options.ts'
import { usage as clientUsage } from '../../distributed_client/src/options.ts'
import { usage as registratorUsage } from '../../registrator/src/options.ts'
import { connectionFlags } from '../../registry/src/cli/agent-connection.ts'
import { commands } from '../../registry/src/cli/command-table.ts'
import { agentFlags } from '../../registry/src/cli/config/configure.ts'
import { type AgentOption, optionTable, retiredFlags } from '../../registry/src/cli/config/option-table.ts'
import { unsupportedFlags, unsupportedOptions } from '../../registry/src/cli/config/unsupported-options.ts'
import type { Flag } from '../../registry/src/cli/flags.ts'
import { SingleNode } from '../../registry/test/api/single-node.ts'
import { root } from '../house/source.ts'

export type Surface = Record<string, unknown>

export async function surfaceOf(): Promise<Surface> {
  return {
    commands: await commandFlags(),
    agent: {
      flags: takenBy([...agentFlags, ...unsupportedFlags, ...retiredFlags]),
      keys: Object.fromEntries(
        (optionTable as readonly AgentOption[]).map(({ key, flag, kind, default: value }) => [
          key,
          { kind, ...(flag !== undefined && { flag }), ...(value !== undefined && { default: value }) },
        ]),
      ),
      'keys of Consul without effect': Object.fromEntries(
        unsupportedOptions.map(({ key, handling }) => [key, handling]),
      ),
    },
    routes: routes(),
    programs: {
      registrator: optionsIn(registratorUsage),
      distributed_app: optionsIn(appUsage),
      distributed_client: optionsIn(clientUsage),
    },
    scripts: scripts(),
    environment: environment(),
    compose: compose(),
    exports: await exportsOf(),
  }
}

const takenBy = (flags: readonly Flag[]) =>
  Object.fromEntries(flags.map(({ name, takes, oneOf }) => [name, oneOf === undefined ? takes : [...oneOf]]))

async function commandFlags(): Promise<Record<string, unknown>> {
  const found: Record<string, unknown> = {}
  for (const { name, load } of commands) {
    const { flags, offline } = await load()
    found[name] = takenBy([...flags, ...(offline ? [] : connectionFlags)])
  }
  return found
}

function routes(): Record<string, string[]> {
  const { routes } = new SingleNode().dispatcher.context.router
  return Object.fromEntries(routes.map(({ path, verbs }) => [path, [...verbs.keys()]]))
}

/** `-flag` and `--flag` at the beginning of a line of help. */
const optionsIn = (help: string) => [...help.matchAll(/^\s+(--?[a-zA-Z][\w-]*)/gm)].map(([, name]) => name as string)

/** The options that the comment at the head of each script names. */
function scripts(): Record<string, string[]> {
  const names = readdirSync(join(root, 'scripts')).filter((name) => name.endsWith('.sh'))
  return Object.fromEntries(
    names.map((name) => {
      const [head = ''] = readFileSync(join(root, 'scripts', name), 'utf8').split(/^[^#]/m)
      const words = (pattern: RegExp) => [...head.matchAll(pattern)].map((match) => match.at(-1) as string)
      const verbs = words(new RegExp(`^#\\s+scripts/${name} ([a-z][\\w-]*)`, 'gm'))
      return [name, [...new Set([...verbs, ...words(/(?<=[\s[])--[a-z][\w-]*/g)])]]
    }),
  )
}

/** Variables by the folder whose sources read them. */
function environment(): Record<string, string[]> {
  const read =
    /(?:environment|env|process\.env)(?:\.|\[')([A-Z][A-Z\d_]+)|env: '([A-Z][A-Z\d_]+)'|\$\{([A-Z][A-Z\d_]+):[-=+]|\b((?:ROLLCALL|CONSUL|DOCKER)_[A-Z_]*[A-Z])\b/g
  return Object.fromEntries(
    ['registry', 'registrator', 'distributed_app', 'distributed_client', 'scripts'].map((folder) => {
      const sources = folder === 'scripts' ? folder : join(folder, 'src')
      const texts = readdirSync(join(root, sources), { recursive: true, encoding: 'utf8' })
        .filter((name) => /\.(ts|sh)$/.test(name) && !name.endsWith('.test.ts'))
        .map((name) => readFileSync(join(root, sources, name), 'utf8'))
      // Destructured ones: `const { CONSUL_HTTP_AUTH: basic = '' } = environment`.
      const taken = texts.flatMap((text) =>
        [...text.matchAll(/\{([^{}]*)\} = (?:process\.env|environment|env)\b/g)].flatMap(([, names = '']) =>
          [...names.matchAll(/\b[A-Z][A-Z\d_]+\b/g)].map(([name]) => name),
        ),
      )
      const named = texts.flatMap((text) =>
        [...text.matchAll(read)].map((match) => match.slice(1).find(Boolean) as string),
      )
      return [folder, [...new Set([...taken, ...named])].sort()]
    }),
  )
}

function compose(): Record<string, unknown> {
  const text = readFileSync(join(root, 'compose/compose.yml'), 'utf8')
  const example = readFileSync(join(root, 'compose/.env.example'), 'utf8')
  const image = readFileSync(join(root, 'compose/Dockerfile'), 'utf8')
  const all = (pattern: RegExp, where: string) => [
    ...new Set([...where.matchAll(pattern)].map(([, name]) => name as string)),
  ]
  const defaults = [...text.matchAll(/(?<!\$)\$\{([A-Z_]+)(?::-([^}]*))?/g)].map(([, name, value]) => [
    name,
    value ?? '',
  ])
  return {
    variables: Object.fromEntries(defaults.sort(([, one = ''], [, other = '']) => one.length - other.length)),
    'keys of .env': all(/^#?([A-Z_]+)=/gm, example),
    services: all(/^ {2}(\w[\w-]*):$/gm, text.slice(text.indexOf('\nservices:'), text.indexOf('\nvolumes:'))),
    profiles: all(/profiles: \[([\w-]+)\]/g, text),
    images: all(/^FROM .* AS (\w+)/gm, image),
    ports: all(/^EXPOSE (.*)$/gm, image).flatMap((ports) => ports.split(' ')),
    folders: all(/^VOLUME \["(.*)"\]$/gm, image),
  }
}

async function exportsOf(): Promise<Record<string, string[]>> {
  const { exports } = JSON.parse(readFileSync(join(root, 'registry/package.json'), 'utf8')) as {
    exports: Record<string, string>
  }
  const found: Record<string, string[]> = {}
  for (const path of Object.keys(exports)) {
    const name = `registry/${path.slice(2)}`
    found[name] = Object.keys(await import(name)).sort()
  }
  return found
}
