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

const introduction = `# Options of the agent

Options are flags of \`registry agent\`, or keys in files that \`-config-dir\` and \`-config-file\` name. \`registry validate FILE\` finds mistakes in
files. Names are Consul's.

Made by \`npm run reference\` from \`registry/src/config/option-table.ts\`.

- Flags take one dash or two, and their value after \`=\` or a space.
- A dot in a key stands for a block: \`ports.dns\` is \`dns\` in the block \`ports\`.
- Later ones win: defaults, then files in the order given, then flags. Lists add up.
- Durations have a unit: \`500ms\`, \`10s\`, \`5m\`, \`24h\`.

## A complete file

The first of three servers, which also registers a service. In JSON:

\`\`\`json
${exampleJson}
\`\`\`

The same in HCL:

\`\`\`hcl
${exampleHcl}
\`\`\``

const watches = `## Watches

Each of the list \`watches\` runs a program, or asks an address, with a state as JSON: at the start, and whenever the state changes.
The types of watches are those of [\`registry watch\`](commands.md#watch). A program reads the state from its standard
input, and finds the index in \`CONSUL_INDEX\`; an address gets the state as the body, with the header \`X-Consul-Index\`. A reload
begins new watches, ends those that are gone, and lets the others go on.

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

Each watch also takes \`datacenter\`, \`token\`, \`stale\`, and \`handler\`, a line for a shell, instead of \`args\`. The type \`agent_service\` takes
\`service_id\`.`

export function optionsPage(): string {
  const [last, ...others] = optionGroups.toReversed()
  const groups = others.reverse()
  const titles = [
    'A complete file',
    'Flags without a key',
    ...groups.map(({ title }) => title),
    'Watches',
    'Former names',
    'Options of Consul without effect',
  ]
  return [
    introduction.replace(
      '\n## ',
      `\nBy topic:\n\n${titles.map((title) => `- [${title}](${anchor(title)})`).join('\n')}\n\n## `,
    ),
    '',
    '## Flags without a key',
    '',
    ...table(
      ['flag', 'does'],
      specialFlags.map((flag) => [`\`${typedFlag(flag)}\``, plain(flag.help)]),
    ),
    ...groups.flatMap(({ title, options }) => ['', `## ${title}`, '', ...optionRows(options)]),
    '',
    watches,
    '',
    '## Former names',
    '',
    'Names from older versions of Consul, which still count.',
    '',
    ...table(
      ['key', 'does'],
      [
        ...(last?.options ?? []).map(({ key, help }) => [`\`${key}\``, plain(help)]),
        ...Object.entries(formerKeys).map(([former, key]) => [`\`${former}\``, `Former name of \`${key}\`.`]),
      ],
    ),
    '',
    ...withoutEffect(),
    '',
  ].join('\n')
}

const optionRows = (options: readonly AgentOption[]) =>
  table(
    ['key', 'flag', 'kind', 'default', 'does'],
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
      ['keys', 'flags', 'reason'],
      [...byReason].map(([why, options]) => [
        options.map(({ key }) => `\`${key}\``).join(', '),
        options.flatMap(({ flag }) => (flag === undefined ? [] : [`\`-${flag.name}\``])).join(', '),
        plain(why),
      ]),
    )
  }
  const silent = unsupportedOptions.filter(({ handling }) => handling === 'silent').map(({ key }) => `\`${key}\``)
  return [
    '## Options of Consul without effect',
    '',
    'Files and scripts written for Consul work as they are. Values that turn a thing off are always accepted.',
    '',
    'The agent warns of these:',
    '',
    ...rows('warned'),
    '',
    'The agent does not start with these, because somebody may rely on them:',
    '',
    ...rows('refused'),
    '',
    `Nothing is lost without these, and the agent says nothing: ${silent.join(', ')}.`,
    '',
    `Flags of older Consuls are accepted with a warning: ${retiredFlags.map(({ name }) => `\`-${name}\``).join(', ')}.`,
  ]
}
