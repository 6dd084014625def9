/** `acl templated-policy list`, `read` and `preview`: the templates that tokens and roles may name in place of rules. */
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { linesOf } from '../../lib/one-line.ts'
import { defineCommand, type InvocationWith } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { requiredFlag } from '../required-flag.ts'
import { givenVariable, variableFlag } from './shared/acl-grants.ts'
import { printPolicy } from './shared/acl-text.ts'

const nameFlag = stringFlag('name', 'name', 'Name of the templated policy, such as builtin/dns.')

export const aclTemplatedPolicyList = defineCommand({
  usage: 'acl templated-policy list [options]',
  help: '    $ registry acl templated-policy list',
  takesNoArguments: true,
  errorPrefix: 'Failed to retrieve the templated policies list',
  flags: [formatFlag],
  async run(call) {
    const templates = await call.client.acl.template.list()
    if (!printedAsJson(call, templates)) call.out([...Object.keys(templates).sort(), ''])
    return 0
  },
})

export const aclTemplatedPolicyRead = defineCommand({
  usage: 'acl templated-policy read -name NAME [options]',
  help: '    $ registry acl templated-policy read -name=builtin/service',
  takesNoArguments: true,
  errorPrefix: 'Error reading templated policy',
  flags: [formatFlag, nameFlag, booleanFlag('meta', 'Also show the schema and the rules.')],
  async run(call) {
    const template = await call.client.acl.template.read(givenName(call))
    if (printedAsJson(call, template)) return 0
    const { TemplateName, Description, Schema, Template } = template
    const hasVariable = Schema !== ''
    const meta = [...(hasVariable ? ['Schema:', ...linesOf(Schema), ''] : []), 'Raw Template:', ...linesOf(Template)]
    const lines = [
      `Name:            ${TemplateName}`,
      `Description:     ${Description}`,
      ...(hasVariable ? ['Input variables:', '\tName: String - Required'] : ['Input variables: None']),
      'Example usage:',
      `\t${call.calledAs} acl token create -templated-policy ${TemplateName}${hasVariable ? ' -var name:web' : ''}`,
      ...(call.flags.meta ? meta : []),
    ]
    call.out([...lines, ''])
    return 0
  },
})

export const aclTemplatedPolicyPreview = defineCommand({
  usage: 'acl templated-policy preview -name NAME [options]',
  help: '    $ registry acl templated-policy preview -name=builtin/service -var=name:web',
  takesNoArguments: true,
  errorPrefix: 'Failed to generate the templated policy preview',
  flags: [formatFlag, nameFlag, variableFlag],
  async run(call) {
    const name = givenVariable(call.flags)
    printPolicy(call, await call.client.acl.template.preview(givenName(call), name === undefined ? {} : { name }))
    return 0
  },
})

const givenName = (call: InvocationWith<[typeof nameFlag]>): string =>
  requiredFlag(call, 'name', 'Must specify the -name parameter')
