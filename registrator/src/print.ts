/** Prints text for people, without the secrets of URLs, and with all control characters except line breaks escaped. */
import { linesOf, oneLine } from 'registry/one-line'
import { withoutUrlSecrets } from 'registry/secrets'

export const print = (text: string): void => console.log(printable(text))

/** Prints on standard error. */
export const printError = (text: string): void => console.error(printable(text))

export const printable = (text: string): string => linesOf(withoutUrlSecrets(text)).map(oneLine).join('\n')
