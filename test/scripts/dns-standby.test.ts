/** The DNS standby and the registrator both write iptables rules, and refer to each other's chains by name. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { dnsChains } from '../../scripts/installer/host/dns-standby.ts'
import { root, sourceFiles } from '../architecture/source.ts'

describe('the DNS standby', () => {
  it('uses the chain names of the registrator', () => {
    const script = readFileSync(join(root, 'scripts/installer/host/dns-standby.ts'), 'utf8')
    const names = Object.values(dnsChains)
    assert.equal(names.length, 3)
    assert.deepEqual(script.match(/ROLLCALL-[\w-]*/g), names)

    const files = sourceFiles().filter(({ path }) => path.startsWith('registrator/src/network/'))
    const literals = files.flatMap(({ text }) =>
      [...text.matchAll(/'([A-Z][A-Z-]+)'/g)].map(([, each]) => each as string),
    )
    // The names of the projects' chains consist of a prefix and a suffix.
    const prefixes = ['', ...literals.filter((each) => /^ROLLCALL-.+-$/.test(each))]
    const known = prefixes.flatMap((prefix) => literals.map((each) => prefix + each))
    assert.deepEqual(
      names.filter((name) => !known.includes(name)),
      [],
    )
  })
})
