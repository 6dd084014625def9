import assert from 'node:assert/strict'
import { parseRule, RuleSyntaxError, ruleText } from './rule.ts'

describe("the parser of Traefik's rules", () => {
  it('binds ! before &&, and && before ||', () => {
    const matcher = (name: string, value: string) => ({ kind: 'matcher', name, values: [value] })
    assert.deepEqual(parseRule('Host(`a`)||Host("b")&&!Path(`/ )`)'), {
      kind: 'or',
      operands: [
        matcher('Host', 'a'),
        { kind: 'and', operands: [matcher('Host', 'b'), { kind: 'not', operand: matcher('Path', '/ )') }] },
      ],
    })
  })

  for (const text of ['(Host(`a`) || Host(`b`)) && !(Path(`/x`) && Method(`GET`))', 'Header(`X`, "a`\\"b")'])
    it(`writes ${text} as it was read`, () => assert.equal(ruleText(parseRule(text)), text))

  for (const text of ['', "Host('a')", 'Host(a)', 'Host(`a`', 'Host(`a)', 'Host(`a`) & Path(`/`)', '('.repeat(1e5)])
    it(`rejects "${text.slice(0, 30)}"`, () => assert.throws(() => parseRule(text), RuleSyntaxError))
})
