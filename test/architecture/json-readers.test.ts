import assert from 'node:assert/strict'
import { code, sourceFiles } from './source.ts'

/** The only files that may call `JSON.parse`. All others use `parseJson` for requests, and `parseJsonText` for text that people write. */
const mayParse = [
  // The readers.
  /^registry\/src\/(formats\/(json-text|filter-expression)|http\/json\/decode-json)\.ts$/,
  // Output of Docker, the kernel and Rollcall's own programs.
  /^compose\/(recovery\/src\/|core\/src\/(protocol\/|files\/|engine\/engine\.ts))/,
  /^registrator\/src\/((docker|network|starter)\/|entry\/main\.ts$)/,
  /^compose\/deploy\/src\/(cli\/(access\/members|installation\/ssh\/(image-copies|ssh-machine))|helper\/.*|resources\/images\/transfers|proxy\/(docker-cli|.*-routes))\.ts$/,
  /^registry\/src\/(agent\/security|certificates|cli\/doctor|client|io|web\/browser)\//,
  /^registry\/src\/(agent\/acl\/primary-reader|api\/secrets|cli\/commands\/shared\/admission-request|http\/(wan-addresses|endpoints\/usage))\.ts$/,
  // Text that a reader checked before it was stored, and archives.
  /^registry\/src\/(acl\/jwt-config|store\/intentions|http\/endpoints\/(mesh\/(config-entries|intentions)|snapshot\/.*))\.ts$/,
  // These files handle the parser's error themselves, and do not walk the value.
  /^registry\/src\/(acl\/(jwt-claims|policy-json)|agent\/acl\/issuer-keys|api\/deployments|cli\/commands\/shared\/key-text)\.ts$/,
  /^registry\/src\/(daemon\/remote-execution|notifications\/notification-state|web\/pages\/keys\/draft-warnings)\.ts$/,
  /^compose\/\w+\/src\/(cli\/access\/settings|engine\/filters|resources\/images\/credentials|proxy\/call)\.ts$/,
]

describe('JSON from users', () => {
  it('goes through the common readers, which limit its depth and explain its errors', () => {
    const parsing = sourceFiles().filter(({ text }) => code(text).includes('JSON.parse('))
    const others = parsing.map(({ path }) => path).filter((path) => !mayParse.some((pattern) => pattern.test(path)))
    assert.deepEqual(others, [])
  })
})
