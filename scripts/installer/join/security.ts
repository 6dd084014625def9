/**
 * Makes this host a member of a secured cluster, and gives each program its token. Secrets travel over standard input: they are in no
 * file outside Docker's volumes, in no argument, and not in the output of `docker inspect`.
 */

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { isatty } from 'node:tty'
import { closedTcpPorts } from '../host/agent.ts'
import { hostNetworkOptions, inspect, isRunning, showLog } from '../host/engine.ts'
import { traefikContainer } from '../host/entry-containers.ts'
import type { Installation } from '../host/installation.ts'
import { canAsk, isForPlugin, print, printError, say, sayDetail } from '../host/terminal.ts'
import { type Command, command, docker, showErrors, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { savedTokenFile } from '../lib/programs.ts'
import { readLine, readSecretFile } from '../lib/prompt.ts'
import { wordsOf } from '../lib/text.ts'
import { inParallel, within } from '../lib/waiting.ts'
import { startContainers } from './containers.ts'
import { type ManagementToken, savingToken, secureRunningCluster } from './management-token.ts'
import { confirm, isSecured, type JoinPlan } from './plan.ts'

/** Runs a program with the agent's data directory, also while the agent is stopped. */
export const inData = (
  { agent }: Installation,
  { words: [program = '', ...args] }: Command,
  network: 'none' | 'host' = 'none',
): Command =>
  docker`run --rm -i ${network === 'host' ? hostNetworkOptions() : '--network=none'} --volumes-from ${agent} --entrypoint ${program} rollcall/registry ${args}`

/** `protected`, `open` or `new`. */
export const dataState = (host: Installation): string =>
  inData(
    host,
    command`sh -c 'cd /data; if [ -e security/identity.json ]; then echo protected; elif grep -qs "$0" node.json; then echo open; else echo new; fi' '"cluster": "[^"]'`,
  ).run(showErrors).text

/** `unattended`: nobody has answered the prompt in time. */
export type SecurityConsent = 'not-needed' | 'yes' | 'unattended'

/** Says what --secure changes on a host of an unsecured cluster, and asks. */
export function confirmSecurity(plan: JoinPlan): SecurityConsent {
  if (!isSecured(plan) || plan.host.isSecure || plan.options.joinToken || plan.tunnel || !plan.host.agent)
    return 'not-needed'
  const state = dataState(plan.host)
  if (state === 'protected')
    say(
      "the cluster is already secured. Rollcall's other containers on this host will be recreated with ACL tokens; your own containers keep running",
    )
  if (state !== 'open') return 'not-needed'
  say('--secure will make these changes, without downtime:')
  say('  all hosts get certificates and encrypt the traffic between their agents; new hosts need a join token')
  say('  the management token is created and shown only once')
  say("  Rollcall's other containers on this host are recreated with ACL tokens; your own containers keep running")
  say('  requests without a token are still allowed until you run "registry secure -require-tokens"')
  say('  you cannot undo this: a secured cluster cannot become unsecured again')
  const answer = confirm(plan, 'continue?', 30)
  return answer === 'no' ? fail('cancelled; the cluster remains unsecured') : answer
}

/** @returns the management token, if this phase has created the token */
export async function startSecuredAgent(
  plan: JoinPlan,
  consent: SecurityConsent,
): Promise<ManagementToken | undefined> {
  const { host, options } = plan
  if (!host.agent && (await host.up('--no-start', 'registry')) !== undefined)
    fail('could not create the agent container; see the error above')
  const state = dataState(plan.host)
  // Data outside the volume is visible only now that the container exists.
  if (state === 'open' && plan.isAgentNew && !plan.joinIp)
    fail(
      'this host has the data of an existing unsecured cluster, so no cluster was created. Run this script again to start that cluster, and add --secure to secure it',
    )
  let token: ManagementToken | undefined
  if (state === 'new') {
    if (!options.secure && !plan.joinIp)
      fail(
        `according to compose/.env this host belongs to a secured cluster, but its data is missing. To rejoin, create a token on a member with "registry secure join-token", then run scripts/join.sh ADDRESS TOKEN with that member's address. To create a new cluster instead, run scripts/join.sh --secure`,
      )
    // The agent may be waiting for a cluster that does not accept it.
    docker`stop ${host.agent}`.must()
    if (plan.joinIp) await presentJoinToken(plan)
    else token = await createCluster(host)
    useCredentials(host)
  } else if (state !== 'open' && state !== 'protected') fail(`cannot read the agent's data directory: ${state}`)
  else if (options.joinToken) {
    if (state === 'open')
      fail(
        "this host already belongs to an unsecured cluster. To secure that cluster, run scripts/join.sh --secure without an address. To join another cluster, delete the agent's data volume first",
      )
    // With a new token, a host returns after its certificate has expired.
    if (inspect(host.agent, '{{.State.Running}}') === 'false') await presentJoinToken(plan)
    else say('this host already belongs to a secured cluster, so the join token was not used')
  }
  await startContainers(host, 'registry')
  if (state === 'open') token = await secureRunningCluster(host, consent === 'unattended')
  await giveTokens(host)
  useCredentials(host)
  return token
}

async function createCluster(host: Installation): Promise<ManagementToken> {
  const { ok, text, all } = await inData(
    host,
    command`${savingToken} registry secure init -data-dir=/data -node=${host.name}`,
  ).start()
  if (!ok) fail(all)
  if (!isForPlugin) print(`\n${all}\n`)
  // Without a terminal, the output may be discarded.
  if (!isForPlugin && canAsk() && isatty(1)) inData(host, command`rm -f ${savedTokenFile}`).run(showErrors)
  return { secret: wordsOf(text).at(-1) ?? '', isNew: true }
}

async function presentJoinToken(plan: JoinPlan): Promise<void> {
  const {
    host,
    members: [member = ''],
  } = plan
  if (!plan.options.joinToken) failWithoutJoinToken(member)
  const { ok, all } = await inData(
    host,
    command`registry secure join -data-dir=/data -node=${host.name} ${member} -`,
    'host',
  ).start({ input: `${readJoinToken(plan)}\n` })
  if (ok) return sayDetail(`${member} accepted the join token for ${host.name}`)
  const closed = await closedTcpPorts([{ address: member, port: 8501 }])
  fail(all + (closed.length > 0 ? '\nIf that cluster runs in the tunnel, add --tunnel to this command' : ''))
}

export function failWithoutJoinToken(member: string): never {
  fail(`the cluster at ${member} is secured, so this host needs a join token.
  1. On ${member}, with the management token in CONSUL_HTTP_TOKEN, run: registry secure join-token -token-only
  2. On this host, run the following with the token that it prints, and with your other options: scripts/join.sh ${member} TOKEN`)
}

export function readJoinToken({ host, options: { joinToken } }: JoinPlan): string {
  if (joinToken.startsWith('@')) {
    const paths = [resolve(host.root, 'compose', joinToken.slice(1)), joinToken.slice(1)]
    return readSecretFile(paths.find(existsSync) ?? '') || fail(`cannot read the join token from ${joinToken}`)
  }
  if (joinToken !== '-') return joinToken
  if (isatty(0))
    printError(
      'Enter the join token (to create a token, run "registry secure join-token -token-only" on a member with the management token):',
    )
  return readLine('').line
}

/** `--copy-tokens`. Restarts nothing, because the programs read their token for each request. */
export async function copyTokens(host: Installation): Promise<void> {
  if (!host.isSecure || !isRunning(host.agent))
    fail('--copy-tokens requires the running agent of a secured cluster; run scripts/join.sh without that option first')
  const traefikVariables = inspect(traefikContainer, '{{join .Config.Env " "}}')
  if (/CONSUL_HTTP_TOKEN_FILE=\/(?!proxy\b)/.test(traefikVariables))
    fail(
      'Traefik still has a token that the rotation would revoke; run scripts/join.sh, which restarts Traefik, and then try again',
    )
  await giveTokens(host)
  sayDetail("Rollcall's containers have the agent's present tokens")
}

async function giveTokens(host: Installation): Promise<void> {
  const { agent } = host
  const inAgent = (program: Command): Command => docker`exec -u 10001 ${agent} ${program}`
  const timeout = 90
  // The command ends early if the container exits, which Docker then starts again.
  const wait = inAgent(
    command`timeout 10 sh -c 'until [ -e /data/security/tokens/distributed_client ]; do sleep 0.3; done'`,
  )
  if (!(await within(timeout, async () => (await wait.start()).ok))) {
    showLog(agent)
    fail(`this host did not receive its ACL tokens within ${timeout} s; see the agent's log above`)
  }
  await inParallel(
    ['registrator', 'distributed_app', 'distributed_client', ...(host.hasNetwork ? ['agent'] : [])],
    (name) => storeToken(host, name, inAgent),
  )
}

/** Copies a token to the volume of its program. Only the host itself may say where it is in the private network, so that program gets the agent's token. */
export async function storeToken(
  { project }: Installation,
  name: string,
  withData: (program: Command) => Command,
): Promise<void> {
  const [volume, owner] =
    name === 'agent' ? ['network-credentials', 0] : [`${name.replace('distributed_', '')}-credentials`, 10001]
  if (
    !docker`volume create --label com.docker.compose.project=${project} --label com.docker.compose.volume=${volume} ${project}_${volume}`.run(
      showErrors,
    ).ok
  )
    fail(`could not create the volume ${volume}`)
  const { ok, text } = await withData(command`cat /data/security/tokens/${name}`).start(showErrors)
  // As in the Compose files, the programs with Docker's socket have the users of the host.
  const store = docker`run --rm -i --network none ${when(!name.startsWith('distributed_'), '--userns=host')} --user 0 -v ${project}_${volume}:/credentials
    --entrypoint sh rollcall/registry -c 'umask 077 && cat >/credentials/new && [ -s /credentials/new ] && chown -R "$1:$1" /credentials &&
    sync /credentials/new && mv /credentials/new /credentials/token && sync /credentials' sh ${owner}`
  if (!ok || !(await store.start({ ...showErrors, input: text && `${text}\n` })).ok)
    fail(`could not store the ACL token for ${name}`)
}

function useCredentials(host: Installation): void {
  if (host.isSecure) return
  host.composeFile = `${host.composeFile || 'compose.yml'}:secure.yml`
  host.write({ COMPOSE_FILE: host.composeFile })
  sayDetail(`wrote compose/.env: COMPOSE_FILE=${host.composeFile}`)
}
