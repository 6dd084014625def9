/** A PEM text as editors, shells and other files change it. */
export const savedForms: Readonly<Record<string, (pem: string) => string | Uint8Array>> = {
  'with a byte-order mark': (pem) => `\ufeff${pem}`,
  'in UTF-16': (pem) => Buffer.from(`\ufeff${pem.replaceAll('\n', '\r\n')}`, 'utf16le'),
  'below a comment in Latin-1': (pem) => Buffer.from(`Köln\n${pem}`, 'latin1'),
  'below a former one that is commented out': (pem) => `${pem.replaceAll(/^/gm, '# ')}\n${pem}`,
  'indented, as in YAML': (pem) => pem.replaceAll(/^/gm, '    '),
  'with escapes, as in JSON': (pem) => JSON.stringify(pem),
  'in one line, as echo without quotes writes it': (pem) => pem.replaceAll('\n', ' '),
}
