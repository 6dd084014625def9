/** Stored access rules that cannot work as they are written (`acl/rule-faults.ts`). */
import type { RuleFault } from '../../acl/rule-faults.ts'
import { count } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { ClusterState } from '../cluster-state.ts'
import { policyAddress, tokenAddress } from '../links.ts'
import { phrase } from '../phrase.ts'
import { collapseAbove, type Problem } from './problem.ts'

/** The flag that changes each field. */
const bindingFlags = { Selector: '-selector=SELECTOR', BindName: '-bind-name=NAME', BindVars: '-bind-vars=name=NAME' }
const policyFlags = { Rules: '-rules=@FILE', Datacenters: '-valid-datacenter=NAME' }

export function ruleProblems({ ruleFaults }: ClusterState): Problem[] {
  return collapseAbove(ruleFaults, ruleProblem, (faults) => {
    const first = ruleProblem(faults[0]!)
    const title = `${count(faults.length, 'access rule')} cannot work as written`
    return { ...first, id: 'rules', title, detail: phrase`${first.title}. ${first.detail}` }
  })
}

function ruleProblem(fault: RuleFault): Problem {
  return { id: `rule/${fault.kind}/${fault.name}`, topic: 'access', tone: 'warn', ...description(fault) }
}

function description(fault: RuleFault): Pick<Problem, 'title' | 'detail' | 'next'> {
  const { name, reason } = fault
  const word = shellWord(name)
  const access = { address: 'access', label: 'View permissions' }
  const denial = `Tokens may have access that the rule was meant to deny. Cause: ${reason}.`
  switch (fault.kind) {
    case 'auth-method':
      return {
        title: `Auth method ${name} has an invalid configuration`,
        detail: `All logins with this method fail. Cause: ${reason}.`,
        next: { ...access, command: `registry acl auth-method update -name=${word} -config=@FILE` },
      }
    case 'binding-rule':
      return {
        title: `Binding rule ${name} of auth method ${fault.method} cannot read its claims`,
        detail: `The rule grants nothing that depends on those claims. Cause: ${reason}.`,
        next: { ...access, command: `registry acl binding-rule update -id=${word} ${bindingFlags[fault.field]}` },
      }
    case 'policy':
      return {
        title: `Policy ${name} has a deny rule that has no effect`,
        detail: denial,
        next: {
          address: policyAddress(name),
          label: 'View policy',
          command: `registry acl policy update -name=${word} ${policyFlags[fault.field]}`,
        },
      }
    case 'token':
      return {
        title: `Token ${name} has a deny rule that has no effect`,
        detail: denial,
        next: {
          address: tokenAddress(name),
          label: 'View token',
          command: `registry acl token update -id=${word} -upgrade-legacy -policy-name=POLICY`,
        },
      }
  }
}
