import assert from 'node:assert/strict'

/** A name, number, flag, path or command, or a pattern for one. */
type Fact = string | number | RegExp

/** Whether a message contains every fact, in any order. A number does not match a part of a longer number or word. */
export function mentions(message: unknown, ...facts: [Fact, ...Fact[]]): boolean {
  const text = textOf(message)
  return facts.every((fact) => contains(text, fact))
}

/** Asserts the facts of a message and leaves its wording free. The message is a text, a list of lines or an error. */
export function assertMentions(message: unknown, ...facts: [Fact, ...Fact[]]): void {
  const text = textOf(message)
  const missing = facts.filter((fact) => !contains(text, fact))
  assert.ok(missing.length === 0, `expected a mention of ${missing.join(' and ')} in:\n${text}`)
}

/** A validator for `assert.throws` and `assert.rejects`: `assert.throws(action, mentioning('-data-dir', 8300))`. */
export function mentioning(...facts: [Fact, ...Fact[]]): (error: unknown) => true {
  return (error) => {
    assertMentions(error, ...facts)
    return true
  }
}

function contains(text: string, fact: Fact): boolean {
  if (typeof fact === 'string') return text.includes(fact)
  if (fact instanceof RegExp) return text.search(fact) !== -1
  return new RegExp(`(?<!\\w|\\d\\.)${String(fact).replace('.', '\\.')}(?!\\.?\\d)`).test(text)
}

function textOf(message: unknown): string {
  if (message instanceof Error) return message.message
  return Array.isArray(message) ? message.map(textOf).join('\n') : String(message ?? '')
}
