/**
 * The public surface, read from the current code: commands with their flags, the agent's flags and keys, routes with their
 * parameters, environment variables, options of the other programs and scripts, Compose variables, the npm package.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { commands as pluginCommands } from '../../compose/deploy/src/cli/command-table.ts'
import { usageOf } from '../../compose/deploy/src/cli/help.ts'
import { usage as appUsage } from '../../distributed_app/src/options.ts'
import { usage as clientUsage } from '../../distributed_client/src/options.ts'
import { usage as registratorUsage } from '../../registrator/src/options.ts'
import { commands } from '../../registry/src/cli/command-table.ts'
import { connectionFlags } from '../../registry/src/client/node/connection-flags.ts'
import { agentFlags } from '../../registry/src/config/configure.ts'
import { type AgentOption, optionTable, retiredFlags } from '../../registry/src/config/option-table.ts'
import { unsupportedFlags, unsupportedOptions } from '../../registry/src/config/unsupported-options.ts'
import type { Flag } from '../../registry/src/formats/flags.ts'
import { SingleNode } from '../../registry/test/api/single-node.ts'
import { composeFolders, root } from '../architecture/source.ts'
import * as library from './library.ts'

export type Surface = Record<string, unknown>

/** The scripts that the manual offers to users. The others are tools for development. */
export const userScripts: readonly string[] = ['demo', 'host-dns', 'images', 'join', 'leave', 'upgrade'].map(
  (name) => `${name}.sh`,
)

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
    plugin: plugin(),
    scripts: scripts(),
    environment: environment(),
    compose: compose(),
    package: npmPackage(),
    names: names(),
  }
}

const takenBy = (flags: readonly Flag[]) =>
  Object.fromEntries(flags.map(({ name, takes, oneOf }) => [name, oneOf === undefined ? takes : [...oneOf]]))

async function commandFlags(): Promise<Record<string, unknown>> {
  const found: Record<string, unknown> = {}
  for (const { name, load } of commands) {
    const { flags, idleFlags = [], offline } = await load()
    found[name] = takenBy([...idleFlags, ...flags, ...(offline ? [] : connectionFlags)])
  }
  return found
}

function routes(): Record<string, string[]> {
  const { routes } = new SingleNode().dispatcher.context.router
  return Object.fromEntries(routes.map(({ path, verbs }) => [path, [...verbs.keys()]]))
}

/** `-flag` and `--flag` at the beginning of a line of help. */
const optionsIn = (help: string) => [...help.matchAll(/^\s+(--?[a-zA-Z][\w-]*)/gm)].map(([, name]) => name as string)

/** The text of the sources in some folders, without tests and without lines that are only comments. */
function codeIn(...folders: string[]): string {
  return folders
    .flatMap((each) =>
      readdirSync(join(root, each), { recursive: true, encoding: 'utf8' }).map((name) => join(each, name)),
    )
    .filter((path) => /\.(ts|sh)$/.test(path) && !path.endsWith('.test.ts'))
    .map((path) => readFileSync(join(root, path), 'utf8'))
    .join('\n')
    .replaceAll(/^\s*(#|\/\/|\/?\*\*? ).*$/gm, '')
}

/** The distinct matches of a pattern: of each match, the first group that is set. */
const all = (pattern: RegExp, text: string): string[] => [
  ...new Set([...text.matchAll(pattern)].map((match) => match.slice(1).find(Boolean) as string)),
]

/** The commands of `docker rollcall` with their options, and the plugin's own variables and labels. */
function plugin(): Record<string, unknown> {
  const code = codeIn(...composeFolders)
  const names = Object.keys(pluginCommands)
  return {
    commands: Object.fromEntries(names.map((name) => [name, all(/\[(--[a-z-]+)/g, usageOf(name))])),
    variables: all(/(?:[.']|\{ )(ROLLCALL_[A-Z_]+)/g, code).sort(),
    labels: all(/'(rollcall\.[a-z.-]+)'/g, code).sort(),
  }
}

/** The subcommands and options that the comment at the head of each script names. An option also needs a branch in the code. */
function scripts(): Record<string, string[]> {
  const names = readdirSync(join(root, 'scripts')).filter((name) => name.endsWith('.sh'))
  const code = new Map(names.map((name) => [name, readFileSync(join(root, 'scripts', name), 'utf8')]))
  return Object.fromEntries(
    [...code].map(([name, text]) => {
      const [head = ''] = text.split(/^[^#]/m)
      const verbs = all(new RegExp(`^#\\s+scripts/${name} ([a-z][\\w-]*)`, 'gm'), head)
      const sourced = all(/^\s*source .*?((?:host|test)\/[\w-]+\.sh)/gm, text)
      const body = [
        text.slice(head.length),
        ...sourced.map((path) => readFileSync(join(root, 'scripts', path), 'utf8')),
      ].join('\n')
      const installer = sourced.includes('host/run-installer.sh')
        ? codeIn(`scripts/installer/${name.replace('.sh', '')}`)
        : ''
      const isHandled = (option: string) =>
        !userScripts.includes(name) ||
        isDeclared(option.slice(2), installer) ||
        new RegExp(`(^\\s*|\\| ?)${option}( ?\\||\\))|== ${option} `, 'm').test(body)
      return [name, [...verbs, ...all(/(?<=[\s[|`])(--[a-z][\w-]*)/g, head).filter(isHandled)]]
    }),
  )
}

/** Whether the code has the option as a key of a table for `util.parseArgs`. */
function isDeclared(name: string, code: string): boolean {
  return new RegExp(`^ +'?${name}'?: (flag|text|\\{ (type|\\.\\.\\.))`, 'm').test(code)
}

/** Variables by the folder whose code reads or sets them. A mention in a message does not count. */
function environment(): Record<string, string[]> {
  const [name, own] = ['([A-Z][A-Z\\d_]+)', '((?:CONSUL|DOCKER|ROLLCALL)_[A-Z_]+)']
  const use = new RegExp(
    `\\b(?:env|environment|variables)(?:\\.|\\['|: ')${name}|[.']${own}\\b|(?:\\{ |^ +|', )${own}: `,
    'gm',
  )
  const usedIn = (folder: string) => {
    // The recordings count the plugin as a part of the registrator.
    const code = folder === 'registrator/src' ? codeIn(folder, ...composeFolders) : codeIn(folder)
    // Destructured ones: `const { CONSUL_HTTP_AUTH: basic = '' } = environment`.
    const patterns = all(/\{([^{}]*)\}(?: = (?:process\.)?env|: Environment)/g, code).join()
    const inShell =
      folder === 'scripts'
        ? all(new RegExp(`\\$\\{?${name}|\\b${name}=|setting\\('${name}|\\b${own}\\b`, 'g'), code)
        : []
    return [...new Set([...all(use, code), ...all(new RegExp(`\\b${name}\\b`, 'g'), patterns), ...inShell])].sort()
  }
  const registry = usedIn('registry/src')
  // The other programs connect to their agent with code of the registry.
  const connection = registry.filter((each) => each.startsWith('CONSUL_'))
  const programs = ['registrator', 'distributed_app', 'distributed_client']
  return {
    registry,
    ...Object.fromEntries(programs.map((each) => [each, [...new Set([...usedIn(`${each}/src`), ...connection])]])),
    scripts: usedIn('scripts'),
  }
}

/** Names that programs exchange, and that no scenario can produce completely. */
function names(): Record<string, string[]> {
  return {
    'query parameters': all(/\bquery\.(?:get|has|getAll)\('([\w-]+)'/g, codeIn('registry/src/http')).sort(),
    'problem ids': all(/\b(?:id: [`']|about\(')([a-z]+(?:-[a-z]+)*)/g, codeIn('registry/src/diagnosis')).sort(),
    labels: all(/['"](rollcall\.[a-z.]+)['"=]/g, codeIn('registrator/src', ...composeFolders)).sort(),
  }
}

function compose(): Record<string, unknown> {
  const text = readFileSync(join(root, 'compose/compose.yml'), 'utf8')
  const example = readFileSync(join(root, 'compose/.env.example'), 'utf8')
  const image = readFileSync(join(root, 'compose/Dockerfile'), 'utf8')
  const defaults = [...text.matchAll(/(?<!\$)\$\{([A-Z_]+)(?::-([^}]*))?/g)].map(([, name, value]) => [
    name,
    value ?? '',
  ])
  return {
    variables: Object.fromEntries(defaults.sort(([, one = ''], [, other = '']) => one.length - other.length)),
    files: Object.fromEntries(
      readdirSync(join(root, 'compose'))
        .filter((name) => name.endsWith('.yml'))
        .map((name) => [name, all(/(?<!\$)\$\{([A-Z_]+)/g, readFileSync(join(root, 'compose', name), 'utf8'))]),
    ),
    'keys of .env': all(/^#?([A-Z_]+)=/gm, example),
    services: all(/^ {2}(\w[\w-]*):$/gm, text.slice(text.indexOf('\nservices:'), text.indexOf('\nvolumes:'))),
    profiles: all(/profiles: \[([\w-]+)\]/g, text),
    images: all(/^FROM .* AS (\w+)/gm, image),
    ports: all(/^EXPOSE (.*)$/gm, image).flatMap((ports) => ports.split(' ')),
    folders: all(/^VOLUME \["(.*)"\]$/gm, image),
  }
}

/** The commands and entry points of the npm package. `signatures.ts` compares the types of its library. */
function npmPackage(): Record<string, string[]> {
  const { bin, exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Record<
    'bin' | 'exports',
    object
  >
  const client = library.connect({ address: '127.0.0.1:8500' })
  const ownNames = (value: object) =>
    [value, Object.getPrototypeOf(value)]
      .flatMap((each) => (each === Object.prototype ? [] : Object.getOwnPropertyNames(each)))
      .filter((name) => name !== 'constructor')
  const members = (value: object, path: string): string[] =>
    ownNames(value).flatMap((name) => {
      const member: unknown = Reflect.get(value, name)
      return typeof member === 'object' && member !== null ? members(member, `${path}${name}.`) : path + name
    })
  return {
    bin: Object.keys(bin),
    exports: Object.keys(exports),
    library: Object.keys(library),
    client: members(client, ''),
  }
}
