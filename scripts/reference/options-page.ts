/** The page docs/reference/options.md: options of the agent, by task. */
import {
  type AgentOption,
  formerKeys,
  optionGroups,
  retiredFlags,
  specialFlags,
} from '../../registry/src/config/option-table.ts'
import { unsupportedOptions } from '../../registry/src/config/unsupported-options.ts'
import { typedFlag } from './documented-commands.ts'
import { anchor, plain, table } from './markdown.ts'

/** The test has the agent's own parser read both, and they have to mean the same. */
const exampleJson = `{
  "datacenter": "home",
  "data_dir": "/var/lib/rollcall",
  "server": true,
  "bootstrap_expect": 3,
  "retry_join": ["10.0.0.2", "10.0.0.3"],
  "client_addr": "127.0.0.1 10.0.0.1",
  "ports": { "dns": 53 },
  "recursors": ["9.9.9.9"],
  "dns_config": { "service_ttl": { "*": "5s" } },
  "backup": { "interval": "24h" },
  "service": {
    "name": "web",
    "port": 80,
    "check": { "http": "http://127.0.0.1/health", "interval": "10s" }
  }
}`

const exampleHcl = `datacenter       = "home"
data_dir         = "/var/lib/rollcall"
server           = true
bootstrap_expect = 3
retry_join       = ["10.0.0.2", "10.0.0.3"]
client_addr      = "127.0.0.1 10.0.0.1"
ports {
  dns = 53
}
recursors = ["9.9.9.9"]
dns_config {
  service_ttl = { "*" = "5s" }
}
backup {
  interval = "24h"
}
service {
  name = "web"
  port = 80
  check {
    http     = "http://127.0.0.1/health"
    interval = "10s"
  }
}`

const introduction = `# Agent options

Configure the agent with \`registry agent\` flags, or with keys in configuration files that you load with \`-config-dir\` or \`-config-file\`. Options that Consul
also has use the same names. To check a file for errors, run \`registry validate FILE\`.

This page is generated from \`registry/src/config/option-table.ts\` by \`npm run reference\`.

- Flags start with one or two dashes. Separate a flag from its value with \`=\` or a space.
- A dot in a key indicates a nested block. For example, \`ports.dns\` is the key \`dns\` in the \`ports\` block.
- Files override the defaults, later files override earlier files, and flags override files. Lists are combined instead of replaced.
- Durations require a unit, for example \`500ms\`, \`10s\`, \`5m\` or \`24h\`.

## Example configuration

This file configures the first of three servers and registers a service. In JSON:

\`\`\`json
${exampleJson}
\`\`\`

The same configuration in HCL:

\`\`\`hcl
${exampleHcl}
\`\`\``

const watches = `## Watches

Each entry in the \`watches\` list runs a command or sends an HTTP request when the agent starts, and again whenever the watched data changes.
The watch types are the same as for [\`registry watch\`](commands.md#watch).

- A command receives the data as JSON on standard input, and the index in the \`CONSUL_INDEX\` environment variable.
- An HTTP handler receives the data as JSON in the request body, and the index in the \`X-Consul-Index\` header.

When you reload the configuration, the agent starts new watches and stops removed watches. Unchanged watches keep running.

\`\`\`json
{
  "watches": [
    { "type": "key", "key": "site/config", "args": ["/usr/local/bin/render", "site"] },
    { "type": "service", "service": "web", "passingonly": true, "handler_type": "http",
      "http_handler_config": { "path": "http://127.0.0.1:9000/hook", "method": "POST", "timeout": "10s",
                               "header": { "X-From": ["registry"] }, "tls_skip_verify": false } }
  ]
}
\`\`\`

Every watch also accepts \`datacenter\`, \`token\` and \`stale\`. To run a shell command line, set \`handler\` instead of \`args\`. The \`agent_service\` type takes a
\`service_id\` parameter.`

export function optionsPage(): string {
  const [last, ...others] = optionGroups.toReversed()
  const groups = others.reverse()
  const titles = [
    'Example configuration',
    'Command-line-only flags',
    ...groups.map(({ title }) => title),
    'Watches',
    'Legacy names',
    'Unsupported Consul options',
  ]
  return [
    introduction.replace(
      '\n## ',
      `\nContents:\n\n${titles.map((title) => `- [${title}](${anchor(title)})`).join('\n')}\n\n## `,
    ),
    '',
    '## Command-line-only flags',
    '',
    ...table(
      ['Flag', 'Description'],
      specialFlags.map((flag) => [`\`${typedFlag(flag)}\``, plain(flag.help)]),
    ),
    ...groups.flatMap(({ title, options }) => ['', `## ${title}`, '', ...optionTables(options)]),
    '',
    watches,
    '',
    '## Legacy names',
    '',
    'The agent still accepts these names from older Consul versions.',
    '',
    ...table(
      ['Legacy name', 'Current name'],
      [
        ...(last?.options ?? []).map(({ key, help }) => [
          `\`${key}\``,
          plain(help).replace(/^Legacy name for |\.$/g, ''),
        ]),
        ...Object.entries(formerKeys).map(([former, key]) => [`\`${former}\``, `\`${key}\``]),
      ],
    ),
    '',
    ...withoutEffect(),
    '',
  ].join('\n')
}

/** The blocks below `tls` repeat the top-level keys, so their table only names the keys. */
function optionTables(options: readonly AgentOption[]): string[] {
  const nested = options.filter(({ key }) => key.startsWith('tls.'))
  const rows = optionRows(options.filter((option) => !nested.includes(option)))
  if (nested.length === 0) return rows
  const blocks = Map.groupBy(nested, ({ key }) => key.slice(0, key.lastIndexOf('.')))
  return [
    ...rows,
    '',
    'These keys also work in the following blocks, where the TLS versions are `TLSv1_0` to `TLSv1_3`. `tls.defaults` overrides the top-level keys, and sets the defaults for `tls.https` (HTTPS) and `tls.internal_rpc` (connections between agents).',
    '',
    ...table(
      ['Block', 'Keys'],
      [...blocks].map(([block, keys]) => [
        `\`${block}\``,
        keys.map(({ key }) => `\`${key.slice(block.length + 1)}\``).join(', '),
      ]),
    ),
  ]
}

const optionRows = (options: readonly AgentOption[]) =>
  table(
    ['Key', 'Flag', 'Type', 'Default', 'Description'],
    options.map(({ key, flag, kind, default: value, help }) => [
      `\`${key}\``,
      flag === undefined ? '' : `\`-${flag}\``,
      kind,
      value === undefined || value === '' ? '' : `\`${value}\``,
      plain(help),
    ]),
  )

function withoutEffect(): string[] {
  const rows = (kind: 'warned' | 'refused') => {
    const byReason = Map.groupBy(
      unsupportedOptions.filter(({ handling }) => handling === kind),
      ({ why }) => why,
    )
    return table(
      ['Keys', 'Flags', 'Reason'],
      [...byReason].map(([why, options]) => [
        options.map(({ key }) => `\`${key}\``).join(', '),
        options.flatMap(({ flag }) => (flag === undefined ? [] : [`\`-${flag.name}\``])).join(', '),
        plain(why),
      ]),
    )
  }
  const silent = unsupportedOptions.filter(({ handling }) => handling === 'silent').map(({ key }) => `\`${key}\``)
  return [
    '## Unsupported Consul options',
    '',
    'The agent recognizes the following options, so that most files and scripts written for Consul work unchanged. A value that disables a feature is always accepted.',
    '',
    'The agent ignores these options and logs a warning:',
    '',
    ...rows('warned'),
    '',
    'The agent does not start if any of these options is set, because ignoring it could disable something that you rely on:',
    '',
    ...rows('refused'),
    '',
    `These options are not needed, and the agent ignores them without a warning: ${silent.join(', ')}.`,
    '',
    `These flags from older Consul versions are accepted with a warning: ${retiredFlags.map(({ name }) => `\`-${name}\``).join(', ')}.`,
  ]
}
