/** Parses JSON that the plugin has stored where users can edit it: in labels and keys. Pure. */
import { parseJsonText } from 'registry/json-text'
import { messageOf, Refusal } from './errors.ts'

/** @param place `the label a` @param advice how to repair the text @throws Refusal */
export function storedJson<T>(text: string, place: string, advice: string): T {
  try {
    return parseJsonText(text) as T
  } catch (error) {
    throw new Refusal(`${place} is not valid JSON (${messageOf(error)}). ${advice}`)
  }
}

/** Undefined if the container does not have the label. @throws Refusal */
export function jsonLabel<T>(labels: Readonly<Record<string, string | undefined>> | null, name: string): T | undefined {
  const text = labels?.[name]
  const advice = 'Only docker rollcall may set this label. Remove the container, and deploy it without the label.'
  return text === undefined ? undefined : storedJson<T>(text, `the container label ${name}`, advice)
}
