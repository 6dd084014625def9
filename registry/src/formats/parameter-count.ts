/** Limits the number of parameters in a query string or a form, since a repeated parameter can multiply the work of a request. */

const parametersMax = 1000

/** Undefined within the limit. Takes little time for any text, so call it before parsing. @param text without `?` */
export function parameterCountError(text: string): string | undefined {
  if (text.length < parametersMax || text.split('&', parametersMax + 1).length <= parametersMax) return undefined
  return `the request has more than ${parametersMax} parameters; split it into several requests`
}
