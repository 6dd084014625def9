/** `acl binding-rule create`, `read`, `update`, `list` and `delete`: what the token of a login gets. */

import type { BindingRuleRequest, BindingRuleShape } from '../../api/login-shapes.ts'
import { datacenterFlag, idleStaleFlag } from '../../client/node/connection-flags.ts'
import { keyValueFlag } from '../../formats/key-value-flags.ts'
import { booleanFlag, listFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, during, type InvocationWith, RemediableError, WrongUsage } from '../command.ts'
import { printedAsJson } from '../format-flag.ts'
import { requiredFlag } from '../required-flag.ts'
import { shownData } from '../shown-data.ts'
import { type AclInvocation, aclFlags } from './shared/acl-flags.ts'
import { idWith } from './shared/acl-names.ts'
import { fields, indented, indexRows } from './shared/acl-text.ts'

const idFlag = stringFlag('id', 'id', 'ID of the binding rule, or a unique prefix of the ID.')
const methodFlag = stringFlag('method', 'name', 'Name of the auth method.')
const contentFlags = [
  ...aclFlags,
  stringFlag('bind-type', 'type', 'What the rule grants: service (default), node, role, policy or templated-policy.'),
  stringFlag('bind-name', 'name', `Name of the service, node, role or policy to grant. Can contain \${value.NAME}.`),
  listFlag('bind-vars', 'name=value', 'Variable for a templated policy.'),
  stringFlag(
    'selector',
    'filter',
    'Apply the rule only to logins whose claims match this filter. Default: all logins.',
  ),
  stringFlag('description', 'text', 'Description of the binding rule.'),
]
const emptyRule = { Description: '', Selector: '', BindType: 'service' }

export const createRule = defineCommand({
  usage: 'acl binding-rule create -method NAME -bind-name NAME [options]',
  help: `    $ registry acl binding-rule create -method=ci -bind-type=role -bind-name=deploy -selector='value.repository == "acme/shop"'`,
  takesNoArguments: true,
  flags: [...contentFlags, methodFlag],
  async run(call) {
    if (call.flags.selector === '') {
      throw new WrongUsage(
        '-selector is empty, so the rule would match every JWT that the auth method accepts; if you intend that, omit -selector',
      )
    }
    const rule = { ...emptyRule, AuthMethod: requiredFlag(call, 'method'), BindName: requiredFlag(call, 'bind-name') }
    const made = call.client.acl.bindingRule.create(withFlags(call, rule))
    return print(call, await during('Failed to create new binding rule', made))
  },
})

export const readRule = defineCommand({
  usage: 'acl binding-rule read -id ID [options]',
  help: '    $ registry acl binding-rule read -id=4be56c77',
  takesNoArguments: true,
  flags: [...aclFlags, idFlag],
  run: async (call) => print(call, await knownRule(call, 'Must specify the -id parameter.')),
})

export const updateRule = defineCommand({
  usage: 'acl binding-rule update -id ID [options]',
  help: `Fields that you omit keep their values. Tokens from earlier logins are not affected.

    $ registry acl binding-rule update -id=4be56c77 -bind-name=release`,
  takesNoArguments: true,
  flags: [...contentFlags, idFlag, booleanFlag('no-merge', 'Reset the fields that you omit to their defaults.')],
  async run(call) {
    const known = await knownRule(call, 'Cannot update a binding rule without specifying the -id parameter')
    const rule = call.flags['no-merge']
      ? { ...emptyRule, AuthMethod: known.AuthMethod, BindName: requiredFlag(call, 'bind-name') }
      : known
    const changed = call.client.acl.bindingRule.update(known.ID, withFlags(call, rule))
    return print(call, await during(`Error updating binding rule "${known.ID}"`, changed))
  },
})

export const listRules = defineCommand({
  usage: 'acl binding-rule list [options]',
  help: '    $ registry acl binding-rule list -method=ci',
  takesNoArguments: true,
  errorPrefix: 'Failed to retrieve the binding rule list',
  flags: [...aclFlags, methodFlag],
  async run(call) {
    const rules = await call.client.acl.bindingRule.list(call.flags.method)
    if (printedAsJson(call, rules)) return 0
    const blocks = rules.flatMap((rule) => [`${rule.ID}:`, ...indented(fields(rowsOf(call, rule), 14))])
    if (rules.length > 0) call.out([...blocks, ''])
    return 0
  },
})

export const deleteRule = defineCommand({
  usage: 'acl binding-rule delete -id ID [options]',
  help: '    $ registry acl binding-rule delete -id=4be56c77',
  takesNoArguments: true,
  flags: [datacenterFlag, idleStaleFlag, idFlag],
  async run(call) {
    const id = await ruleId(call, 'Must specify the -id parameter')
    await during(`Error deleting binding rule "${id}"`, call.client.acl.bindingRule.delete(id))
    call.out(`Binding rule "${id}" deleted successfully`)
    return 0
  },
})

function ruleId(call: InvocationWith<[typeof idFlag]>, missing: string): Promise<string> {
  const all = async () => (await call.client.acl.bindingRule.list()).map(({ ID }) => ID)
  return during(
    'Error determining binding rule ID',
    idWith(requiredFlag(call, 'id', missing), 'rule', all, 'binding-rule'),
  )
}

async function knownRule(call: InvocationWith<[typeof idFlag]>, missing: string): Promise<BindingRuleShape> {
  const id = await ruleId(call, missing)
  const rule = await during(`Error reading binding rule "${id}"`, call.client.acl.bindingRule.read(id))
  if (rule !== undefined) return rule
  throw new RemediableError(
    `Binding rule not found with ID "${id}"`,
    'Run "acl binding-rule list" to list the binding rules.',
  )
}

function withFlags(
  { flags }: InvocationWith<typeof contentFlags>,
  { BindVars, ...rule }: BindingRuleRequest,
): BindingRuleRequest {
  const BindType = flags['bind-type'] ?? rule.BindType
  const { name = BindType === rule.BindType ? BindVars?.name : undefined, ...others } = keyValueFlag(flags, 'bind-vars')
  if (Object.keys(others).length > 0) throw new WrongUsage('-bind-vars: the only supported variable is "name"')
  return {
    AuthMethod: rule.AuthMethod,
    Description: flags.description ?? rule.Description,
    // An empty variable of the shell must not open the rule to everybody: that takes -no-merge.
    Selector: flags.selector || rule.Selector,
    BindType,
    BindName: flags['bind-name'] ?? rule.BindName,
    ...(name !== undefined && { BindVars: { name } }),
  }
}

function print(call: AclInvocation, rule: BindingRuleShape): number {
  if (printedAsJson(call, rule)) return 0
  for (const line of [...fields([['ID', rule.ID], ...rowsOf(call, rule)], 14), '']) {
    // A selector may have several lines.
    if (line.startsWith('Selector:')) call.outRaw(shownData(call, line))
    else call.out(line)
  }
  return 0
}

function rowsOf(call: AclInvocation, rule: BindingRuleShape): [string, string][] {
  const labels = ['AuthMethod', 'Description', 'BindType', 'BindName', 'Selector'] as const
  const rows = labels.map((label): [string, string] => [label, rule[label]])
  if (rule.BindVars) rows.push(['BindVars', `name=${rule.BindVars.name}`])
  return [...rows, ...indexRows(call, rule)]
}
