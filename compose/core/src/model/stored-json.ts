/**
 * Reads JSON that the plugin has stored where users can edit it: in labels and keys. A value without the field `format`, such as an array,
 * has format 1. Schemas only check, so unknown fields survive. Pure.
 */
import { parseJsonText } from 'registry/json-text'
import * as z from 'zod/mini'
import { messageOf, Refusal } from './errors.ts'

export const storedFormat = 1

export class NewerFormat extends Refusal {}

/** @param place `the label a` @param advice how to repair the text @param newestFormat of this kind of value @throws Refusal */
export function storedJson<T>(
  text: string,
  schema: z.ZodMiniType,
  place: string,
  advice: string,
  newestFormat = storedFormat,
): T {
  let value: unknown
  try {
    value = parseJsonText(text)
  } catch (error) {
    throw new Refusal(`${place} is not valid JSON (${messageOf(error)}). ${advice}`)
  }
  const fault = storedFault(value, schema, place, advice, newestFormat)
  if (fault !== undefined) throw fault
  return value as T
}

/** Why this plugin cannot use a stored value. */
export function storedFault(
  value: unknown,
  schema: z.ZodMiniType,
  place: string,
  advice: string,
  newestFormat = storedFormat,
): Refusal | undefined {
  const { format = storedFormat } = Object(value)
  if (!Number.isInteger(format) || format < storedFormat || format > newestFormat)
    return new NewerFormat(
      `${place} has format ${JSON.stringify(format)}, and this plugin reads format ${newestFormat}. Upgrade docker-rollcall.`,
    )
  const [issue] = schema.safeParse(value, { error: problemOf }).error?.issues ?? []
  return issue && new Refusal(`${place} is damaged: ${issue.path.join('.') || 'the value'} ${issue.message}. ${advice}`)
}

function problemOf(issue: z.core.$ZodRawIssue): string {
  if (issue.input === undefined) return 'is missing'
  if (issue.code === 'invalid_type') return `must have the type ${issue.expected}`
  const expected = issue.code === 'invalid_value' ? `; expected ${issue.values.join(' or ')}` : ''
  return `has the invalid value ${JSON.stringify(issue.input)}${expected}`
}

/** Undefined if the container does not have the label. @throws Refusal */
export function jsonLabel<T>(
  labels: Readonly<Record<string, string | undefined>> | null,
  name: string,
  schema: z.ZodMiniType = z.array(z.string()),
): T | undefined {
  const text = labels?.[name]
  const advice = 'Only docker rollcall may set this label. Remove the container, and deploy it without the label.'
  return text === undefined ? undefined : storedJson<T>(text, schema, `the container label ${name}`, advice)
}
