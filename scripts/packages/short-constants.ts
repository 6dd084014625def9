/**
 * Shortens the names that esbuild leaves at the top level of a part, except for functions and classes, which stack traces show. Only the
 * npm package uses this step, which takes several seconds and saves 25 kB.
 */
import { minify_sync } from 'terser'

const letters = 'etrnosiacludpfhmgybvwSxkCTAEIRNPDOLMFBUjqzHKVWGJQXYZ'

/** All parts get the same names in the same order, so that they compress better together. */
const nameOf = (number: number): string =>
  letters[number % letters.length] + (number < letters.length ? '' : nameOf(Math.floor(number / letters.length) - 1))

/** @param lineLimit the length after which a line is broken */
export function shortenConstants(script: string, lineLimit: number): string {
  // An imported part gets the same variable in every script.
  const imports = script.matchAll(/\b(import_\w*)=require\("\.\/(\d+)\.js"\)/g)
  const variables = new Map([...imports].map(([, name = '', part]) => [name, `$$${part}`]))
  const classes = script.match(/[\w$]+(?==\s*class\b)/g) ?? []
  const { code } = minify_sync(
    script.replace(/\bimport_\w*/g, (name) => variables.get(name) ?? name),
    {
      compress: false,
      mangle: {
        keep_fnames: true,
        keep_classnames: true,
        reserved: [...variables.values(), ...classes, 'require', '$export'],
        nth_identifier: { get: nameOf },
      },
      format: { max_line_len: lineLimit, wrap_func_args: false },
    },
  )
  return code as string
}
