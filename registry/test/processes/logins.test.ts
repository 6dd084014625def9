/** Logins at an agent that is no server, in a protected cluster of real processes; and the commands of docs/guides/logins.md. */

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, readlinkSync, statSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stepsOf } from '../../../test/manual/manual-page.ts'
import { typeStep } from '../../../test/manual/type-step.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { JwtIssuer, SigningKey } from '../api/jwt-issuer.ts'
import { Cluster, type Host, Process, program, run, until } from './cluster.ts'
import { typed } from './typed.ts'

describe('logins in a protected cluster', () => {
  const cluster = new Cluster(3)
  const [first, second, observer] = cluster.hosts as [Host, Host, Host]
  const issuer = new JwtIssuer()
  let management = ''
  const agent = `${observer.address}:8500`
  const type = (words: string, token = management, input = '', at = agent) =>
    typed(words.split(' '), at, input, { environment: { CONSUL_HTTP_TOKEN: token } })
  const manage = async (words: string, at = agent) => {
    const { code, output } = await type(words, management, '', at)
    assert.equal(code, 0, output)
    return output
  }
  const jwt = (repository = 'acme/shop') =>
    issuer.keys[0]!.jwt({
      iss: issuer.url,
      aud: 'rollcall',
      iat: Math.floor(Date.now() / 1000),
      repository,
      ref: 'refs/heads/main',
    })
  const sink = join(cluster.folder, 'new/token')
  const login = (bearer: string, to = sink) =>
    type(`login -method=ci -bearer-token-file=- -token-sink-file=${to}`, 'ignored', bearer)
  const loginTokens = async () => (await manage('acl token list')).match(/token created via login/g)?.length ?? 0

  before(async function () {
    await issuer.open()
    // All tests use the method that the manual's commands make.
    if (['curl', 'jq'].some((name) => spawnSync(name, ['--version']).error !== undefined)) {
      console.log('      skipped: the commands of docs/guides/logins.md need curl and jq')
      return this.skip()
    }
    const { output } = await run(['secure', 'init', `-data-dir=${first.dataDir}`, `-node=${first.name}`])
    management = /Management token.*: (\S+)/.exec(output)?.[1] ?? assert.fail(output)
    first.start('-server', '-bootstrap-expect=1', '-hcl=autopilot { server_stabilization_time = "1s" }')
    await until('the first host', () => existsSync(join(first.dataDir, 'security/tokens/registrator')), 45_000)
    for (const host of [second, observer]) {
      const token = await manage(
        `secure join-token -token-only${host === observer ? ' -client' : ''}`,
        `${first.address}:8500`,
      )
      await manage(`secure join -data-dir=${host.dataDir} -node=${host.name} ${first.address} ${token.trim()}`)
      host.start(...(host === second ? ['-server'] : []), `-retry-join=${first.address}`)
    }
    await until('two voters', async () => (await observer.json<string[]>('/v1/status/peers')).length === 2, 60_000)
  })
  after(async () => {
    issuer.close()
    await cluster.end()
  })

  it('the manual lets a pipeline in, with a local issuer in the place of GitHub', async () => {
    issuer.answer = (request, response) =>
      request.url === '/job?v=2&audience=rollcall' && request.headers.authorization === 'Bearer of-the-job'
        ? response.end(JSON.stringify({ value: jwt() }))
        : issuer.answerAsUsual(request, response)
    const page = readFileSync(join(import.meta.dirname, '../../../docs/guides/logins.md'), 'utf8')
    for (const step of stepsOf(page.replaceAll('https://token.actions.githubusercontent.com', issuer.url))) {
      assert.doesNotMatch(step.command, /https:/)
      const environment = {
        ...{ PATH: `${dirname(program)}:${process.env.PATH}`, CONSUL_HTTP_ADDR: agent },
        ...{ ACTIONS_ID_TOKEN_REQUEST_URL: `${issuer.url}/job?v=2`, ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'of-the-job' },
        CONSUL_HTTP_TOKEN: step.command.startsWith('registry acl') ? management : '',
      }
      const type = async (command: string) => {
        const shell = new Process(['-c', command], 'bash', environment, cluster.folder)
        return { code: (await shell.ended).code ?? 1, output: shell.output }
      }
      await typeStep(step, { type }, 'docs/guides/logins.md')
    }
    assert.equal(await manage('kv get shop/version'), '42\n')
    assert.equal(await loginTokens(), 0)
    assert.match(
      (await login(jwt('other/shop'))).output,
      /^Error logging in: .* 403 \(Permission denied: .*\bci\b.*\)\n$/,
    )
  })

  it('a login during which the leader changes makes one token, which works at once', async () => {
    const leader = await observer.leader()
    issuer.keys = [new SigningKey('next')]
    issuer.answer = async (request, response) => {
      issuer.answer = undefined
      await manage('operator raft transfer-leader')
      issuer.answerAsUsual(request, response)
    }
    assert.deepEqual(await login(jwt()), { code: 0, output: '' })
    assert.equal((await type('kv get -stale shop/version', readFileSync(sink, 'utf8'))).output, '42\n')
    await until('another leader', async () => ![leader, ''].includes(await observer.leader()))
    assert.equal(statSync(sink).mode & 0o777, 0o600)
    assert.equal(await loginTokens(), 1)
  })

  it('a token whose secret cannot be written is ended again', async () => {
    assert.match((await login(jwt(), join(sink, 'below'))).output, /^Error writing token to file sink/)
    assert.equal(await loginTokens(), 1)
  })

  it('the secret goes to standard output for "-"', async () => {
    const { output } = await login(jwt(), '-')
    assert.deepEqual(await type('logout', output.trim()), { code: 0, output: '' })
    assert.equal(await loginTokens(), 1)
  })

  it('the sink can be a link, and the token file of the job before that file exists', async () => {
    const link = join(cluster.folder, 'link')
    symlinkSync('linked-token', link)
    const place = { environment: { CONSUL_HTTP_TOKEN_FILE: link } }
    const words = ['login', '-method=ci', '-bearer-token-file=-', `-token-sink-file=${link}`]
    assert.deepEqual(await typed(words, agent, jwt(), place), { code: 0, output: '' })
    assert.equal(readlinkSync(link), 'linked-token')
    assert.deepEqual(await typed(['logout'], agent, '', place), { code: 0, output: '' })
  })

  it('commands change what they are given, and show the rest', async () => {
    const method = await manage('acl auth-method update -name=ci -description=Pipelines')
    assert.match(
      method,
      /^Name: {10}ci\nType: {10}jwt\nDescription: {3}Pipelines\nMaxTokenTTL: {3}10m0s\nConfig:\n\{\n {2}"BoundAud/,
    )
    assert.equal(await manage('acl auth-method read -name=ci'), method)
    assert.match(await manage('acl auth-method list'), /^ci:\n {3}Type: {9}jwt\n {3}Description: {2}Pipelines\n/)
    const unselective = await type('acl binding-rule create -method=ci -bind-name=a -selector=')
    assert.equal(unselective.code, 1)
    assertMentions(unselective.output.split('\n')[0], '-selector')
    const id = (await manage('acl binding-rule list -method=ci')).slice(0, 8)
    const rule = await manage(
      `acl binding-rule update -id=${id} -bind-type=templated-policy -bind-name=builtin/node -bind-vars=name=a -selector=`,
    )
    assert.match(rule, /^BindName: {5}builtin\/node\nSelector: {5}value.repository .*\nBindVars: {5}name=a$/m)
    assert.equal(await manage(`acl binding-rule read -id=${id}`), rule)
    assert.match(await manage(`acl binding-rule delete -id=${id}`), /^Binding rule ".*" deleted successfully/)
    assert.equal(await manage('acl auth-method delete -name=ci'), 'Auth method "ci" deleted successfully\n')
    assert.match((await type('acl auth-method read -name=ci')).output, /^Auth method not found with name "ci"/)
  })
})
