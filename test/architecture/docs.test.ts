import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { settingKeys } from '../../compose/core/src/model/failover/project-settings.ts'
import { serviceLabels } from '../../compose/deploy/src/model/settings/known-labels.ts'
import { configure } from '../../registry/src/config/configure.ts'
import { dnsTable } from '../../registry/test/conformance/dns-table.ts'
import { httpTables, pageWith } from '../../registry/test/conformance/http-tables.ts'
import { fakeHost } from '../../registry/test/fake-host.ts'
import { referencePages } from '../../scripts/reference/write-pages.ts'
import { allFiles, root } from './source.ts'

/** The page of the npm package, whose links lead from the root of the package. */
const packagePage = 'scripts/packages/npm-readme.md'

describe('documents', () => {
  for (const [name, make] of Object.entries(referencePages)) {
    it(`docs/reference/${name} says what the code says: npm run reference`, async () => {
      assert.equal(readFileSync(join(root, 'docs/reference', name), 'utf8'), await make())
    })
  }

  it('the examples of a configuration are what the agent takes, and mean the same in JSON and HCL', () => {
    const page = readFileSync(join(root, 'docs/reference/options.md'), 'utf8')
    const examples = [...page.matchAll(/^```(json|hcl)\n(.*?)^```$/gms)].map(([, format = '', text = '']) => {
      const path = `/etc/rollcall/example.${format}`
      const configured = configure(['-data-dir=/d', `-config-file=${path}`], fakeHost({ [path]: text }), false)
      assert.ok('config' in configured, `${text}\n${JSON.stringify(configured)}`)
      assert.deepEqual(configured.config.warnings, [], text)
      return configured.config
    })
    const [json, hcl, watches] = examples
    assert.equal(json?.definitions.services[0]?.service.name, 'web')
    assert.deepEqual(json, hcl)
    assert.equal(watches?.watches.length, 2)
  })

  it('the tables of endpoints and DNS say what is recorded and what differs: npm run conformance -- KIND --write', () => {
    const endpoints = readFileSync(join(root, 'docs/compatibility/endpoints.md'), 'utf8')
    assert.equal(endpoints, pageWith(endpoints, 'http', httpTables()))
    const dns = readFileSync(join(root, 'docs/compatibility/dns.md'), 'utf8')
    assert.equal(dns, pageWith(dns, 'dns', dnsTable()))
  })

  it('tests that the tables of compatibility name exist', () => {
    const known = new Set(allFiles().flatMap(endings))
    const named = allFiles('docs/compatibility')
      .flatMap((page) => [...proseOf(page).matchAll(/^Tests: (.*)\.$/gm)])
      .flatMap(([, names = '']) => names.split(', '))
    assert.ok(named.includes('api/agent'))
    assert.deepEqual(
      named.filter((name) => !known.has(`${name}.test.ts`)),
      [],
    )
  })

  it('docs/reference/labels.md lists exactly the labels and x-rollcall keys of the source', () => {
    const expected = new Set([...serviceLabels, ...settingKeys.map((key) => `x-rollcall.${key}`)])
    const listed = proseOf('docs/reference/labels.md').match(/(?<=^\| `)(x-)?rollcall\.[^`]+/gm)
    assert.deepEqual(new Set(listed), expected)
  })

  it('links lead somewhere', () => {
    const pages = allFiles().filter((path) => path.endsWith('.md') && !/^(dist|test\/released)\//.test(path))
    const lost = pages.flatMap((page) =>
      [...proseOf(page).matchAll(/\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]*))?\)/g)]
        .filter(([, link = '', anchor]) => {
          const target = link === '' ? page : join(page === packagePage ? '' : dirname(page), link)
          return !existsSync(join(root, target)) || (anchor !== undefined && !anchorsOf(target).has(anchor))
        })
        .map(([link]) => `${page}: ${link.slice(1)}`),
    )
    assert.deepEqual(lost, [])
  })

  it('pages of the npm package link only to each other', () => {
    const shipped = ['docs/guides/locks.md', 'docs/reference/library.md']
    const targets = shipped.flatMap((page) =>
      [...proseOf(page).matchAll(/\]\((?!\w+:)([^)#\s]+)/g)].map(([, link = '']) => join(dirname(page), link)),
    )
    assert.deepEqual([...new Set(targets)].sort(), shipped)
  })

  it('source files that comments and pages name exist', () => {
    const paths = allFiles()
    const known = new Set(paths.flatMap(endings))
    const lost = paths
      .filter((path) => /\.(ts|md)$/.test(path) && !/^CHANGELOG|^test\/released\/\w+\//.test(path))
      .flatMap((path) =>
        [...readFileSync(join(root, path), 'utf8').matchAll(/`(?:\.{1,2}\/)*([\w/-][\w./-]*\.(?:ts|sh|yml))`/g)]
          .map((match) => match[1] as string)
          .filter((name) => !known.has(name))
          .map((name) => `${path}: ${name}`),
      )
    assert.deepEqual(lost, [])
  })

  it('the lock file carries no download addresses', () => {
    assert.doesNotMatch(readFileSync(join(root, 'package-lock.json'), 'utf8'), /"resolved": "http/)
  })
})

/** A file is named by as much of its path as is needed. */
function endings(path: string): string[] {
  const parts = path.split('/')
  return parts.map((_, at) => parts.slice(at).join('/'))
}

/** A page without its blocks of code. */
function proseOf(page: string): string {
  return readFileSync(join(root, page), 'utf8').replaceAll(/^( *)```[\s\S]*?^\1```$/gm, '')
}

/** The anchors that GitHub gives to the headings of a page. */
function anchorsOf(page: string): Set<string> {
  const anchors = new Set<string>()
  for (const [, heading = ''] of proseOf(page).matchAll(/^#+ +(.*?) *$/gm)) {
    const text = heading.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1').toLowerCase()
    const anchor = text.replaceAll(/[^\p{L}\p{M}\p{N}\p{Pc} -]/gu, '').replaceAll(' ', '-')
    let repeated = 0
    while (anchors.has(repeated === 0 ? anchor : `${anchor}-${repeated}`)) repeated++
    anchors.add(repeated === 0 ? anchor : `${anchor}-${repeated}`)
  }
  return anchors
}
