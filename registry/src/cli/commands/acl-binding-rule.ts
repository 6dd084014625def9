/** `acl binding-rule create`, `read`, `update`, `list` and `delete`: what the token of a login gets. */
import type { BindingRuleRequest, BindingRuleShape } from '../../api/login-shapes.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/agent-connection.ts'
import type { Flag } from '../../formats/flags.ts'
import { keyValueFlag } from '../../formats/key-value-flags.ts'
import { type Command, during, type Invocation, RemediableError, WrongUsage } from '../command.ts'
import { printedAsJson } from '../format-flag.ts'
import { requiredFlag } from '../required-flag.ts'
import { aclFlags } from './shared/acl-flags.ts'
import { idWith } from './shared/acl-names.ts'
import { fields, indented, indexRows } from './shared/acl-text.ts'

const idFlag: Flag = { name: 'id', takes: 'value', value: 'id', help: 'ID of the rule; a unique beginning is enough.' }
const methodFlag: Flag = { name: 'method', takes: 'value', value: 'name', help: 'Name of the auth method.' }
const contentFlags: readonly Flag[] = [
  ...aclFlags,
  {
    name: 'bind-type',
    takes: 'value',
    value: 'type',
    help: 'service (default), node, role, policy or templated-policy.',
  },
  { name: 'bind-name', takes: 'value', value: 'name', help: `Name of what the token gets; may have \${value.NAME}.` },
  { name: 'bind-vars', takes: 'value', value: 'name=value', help: 'The variable of a templated policy.' },
  { name: 'selector', takes: 'value', value: 'filter', help: 'The claims for which the rule counts. Default: all.' },
  { name: 'description', takes: 'value', value: 'text', help: 'What the rule is for.' },
]
const emptyRule = { Description: '', Selector: '', BindType: 'service' }

export const createRule: Command = {
  usage: 'acl binding-rule create -method NAME -bind-name NAME [options]',
  help: `    $ registry acl binding-rule create -method=ci -bind-type=role -bind-name=deploy -selector='value.repository == "acme/shop"'`,
  takesNoArguments: true,
  flags: [...contentFlags, methodFlag],
  async run(call: Invocation) {
    if (call.flagValues.get('selector') === '') {
      throw new WrongUsage('-selector is empty, which would let every JWT of the method in; leave it out to mean that')
    }
    const rule = { ...emptyRule, AuthMethod: requiredFlag(call, 'method'), BindName: requiredFlag(call, 'bind-name') }
    const made = call.client.acl.bindingRule.create(withFlags(call, rule))
    return print(call, await during('Failed to create new binding rule', made))
  },
}

export const readRule: Command = {
  usage: 'acl binding-rule read -id ID [options]',
  help: '    $ registry acl binding-rule read -id=4be56c77',
  takesNoArguments: true,
  flags: [...aclFlags, idFlag],
  run: async (call: Invocation) => print(call, await knownRule(call, 'Must specify the -id parameter.')),
}

export const updateRule: Command = {
  usage: 'acl binding-rule update -id ID [options]',
  help: `Fields that are not given stay. Tokens of earlier logins stay as they are.

    $ registry acl binding-rule update -id=4be56c77 -bind-name=release`,
  takesNoArguments: true,
  flags: [
    ...contentFlags,
    idFlag,
    { name: 'no-merge', takes: 'nothing', help: 'Fields that are not given get their defaults.' },
  ],
  async run(call: Invocation) {
    const known = await knownRule(call, 'Cannot update a binding rule without specifying the -id parameter')
    const isMerged = call.flagValues.get('no-merge') !== 'true'
    const rule = isMerged
      ? known
      : { ...emptyRule, AuthMethod: known.AuthMethod, BindName: requiredFlag(call, 'bind-name') }
    const changed = call.client.acl.bindingRule.update(known.ID, withFlags(call, rule))
    return print(call, await during(`Error updating binding rule "${known.ID}"`, changed))
  },
}

export const listRules: Command = {
  usage: 'acl binding-rule list [options]',
  help: '    $ registry acl binding-rule list -method=ci',
  takesNoArguments: true,
  errorPrefix: 'Failed to retrieve the binding rule list',
  flags: [...aclFlags, methodFlag],
  async run(call: Invocation) {
    const rules = await call.client.acl.bindingRule.list(call.flagValues.get('method'))
    if (printedAsJson(call, rules)) return 0
    const blocks = rules.flatMap((rule) => [`${rule.ID}:`, ...indented(fields(rowsOf(call, rule), 14))])
    if (rules.length > 0) call.out([...blocks, ''].join('\n'))
    return 0
  },
}

export const deleteRule: Command = {
  usage: 'acl binding-rule delete -id ID [options]',
  help: '    $ registry acl binding-rule delete -id=4be56c77',
  takesNoArguments: true,
  flags: [datacenterFlag, idleStaleFlag, idFlag],
  async run(call: Invocation) {
    const id = await ruleId(call, 'Must specify the -id parameter')
    await during(`Error deleting binding rule "${id}"`, call.client.acl.bindingRule.delete(id))
    call.out(`Binding rule "${id}" deleted successfully`)
    return 0
  },
}

function ruleId(call: Invocation, missing: string): Promise<string> {
  const all = async () => (await call.client.acl.bindingRule.list()).map(({ ID }) => ID)
  return during(
    'Error determining binding rule ID',
    idWith(requiredFlag(call, 'id', missing), 'rule', all, 'binding-rule'),
  )
}

async function knownRule(call: Invocation, missing: string): Promise<BindingRuleShape> {
  const id = await ruleId(call, missing)
  const rule = await during(`Error reading binding rule "${id}"`, call.client.acl.bindingRule.read(id))
  if (rule !== undefined) return rule
  throw new RemediableError(`Binding rule not found with ID "${id}"`, '"acl binding-rule list" shows those there are.')
}

function withFlags(call: Invocation, { BindVars, ...rule }: BindingRuleRequest): BindingRuleRequest {
  const { flagValues } = call
  const BindType = flagValues.get('bind-type') ?? rule.BindType
  const { name = BindType === rule.BindType ? BindVars?.name : undefined, ...others } = keyValueFlag(call, 'bind-vars')
  if (Object.keys(others).length > 0) throw new WrongUsage('-bind-vars: the only variable is "name"')
  return {
    AuthMethod: rule.AuthMethod,
    Description: flagValues.get('description') ?? rule.Description,
    // An empty variable of the shell must not open the rule to everybody: that takes -no-merge.
    Selector: flagValues.get('selector') || rule.Selector,
    BindType,
    BindName: flagValues.get('bind-name') ?? rule.BindName,
    ...(name !== undefined && { BindVars: { name } }),
  }
}

function print(call: Invocation, rule: BindingRuleShape): number {
  if (!printedAsJson(call, rule)) call.out([...fields([['ID', rule.ID], ...rowsOf(call, rule)], 14), ''].join('\n'))
  return 0
}

function rowsOf(call: Invocation, rule: BindingRuleShape): [string, string][] {
  const labels = ['AuthMethod', 'Description', 'BindType', 'BindName', 'Selector'] as const
  const rows = labels.map((label): [string, string] => [label, rule[label]])
  if (rule.BindVars) rows.push(['BindVars', `name=${rule.BindVars.name}`])
  return [...rows, ...indexRows(call, rule)]
}
