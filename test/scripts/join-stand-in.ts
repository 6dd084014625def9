/**
 * Runs scripts/join.sh in a temporary folder, with stand-ins for Docker and for the programs that describe the host. Needs no root, no
 * engine and no network. The host is host1, with 10.0.77.22 on lan0 and 10.0.78.5 on lan1, which has the default route.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseEnv } from '../../scripts/installer/lib/env-file.ts'
import type { Probe, ProbeAnswer } from '../../scripts/installer/lib/probes.ts'
import type { AnswerTo, Question } from '../../scripts/installer/lib/questions.ts'
import { shellQuoted } from '../../scripts/installer/lib/text.ts'
import { copyHostFiles, root } from '../docker/hosts.ts'
import { mentions } from '../mentions.ts'
import { fastClock } from './installer-process.ts'

/** A case for `answers`, with which the agent answers a question. */
export const agentSays = <Q extends Question>(question: Q, answer: AnswerTo<Q>): string =>
  `*" sh ${question} {"*) echo ${shellQuoted(JSON.stringify(answer))} ;;`

/** A case for `answers`, with the result of a probe. */
export const probeFinds = <P extends Probe>(name: P, answer: ProbeAnswer<P>): string =>
  `*" sh ${name} {"*) echo ${shellQuoted(JSON.stringify(answer))} ;;`

/** Succeeds, and prints which containers to remove. From release 29 on, join.sh does not examine the machine's own Docker. */
const docker = (answers: string) => `#!/bin/bash
case "$*" in
  ${answers}
  *Server.Version*) echo 29.0.0 ;;
  *" up -d" | *" up --no-start registry") touch "$0.started" ;;
  "run "*"secure init"*) touch "$0.secured"; echo 'Management token: SECRET' ;;
  "run "*"cd /data"*) [[ -e $0.secured ]] && echo protected || echo new ;;
  "run "*/credentials*) cat ;;
  *"secure join-token"*) echo TOKEN ;;
  "ps -aq"*service=registry*) [[ ! -e $0.started ]] || echo c1 ;;
  *RestartCount*) echo 0 ;;
  *"inspect --format"*) echo /rollcall-registry-1 ;;
  *"registry members")
    for name in host1 host2 host3; do echo "$name 10.0.77.22:8301 alive server 1.14.11 2 dc1 <all>"; done ;;
  ${agentSays('await-member', { state: 'member', servers: 3, expectedServers: 3 })}
  ${agentSays('await-votes', { ok: true, voters: 3 })}
  ${agentSays('has-leader', true)}
  ${agentSays('await-row', true)}
  ${agentSays('tunnel-obstacle', { ok: true })}
  *.node.consul*) echo '["10.0.77.16"]' ;;
  rm*) echo "TOLD: $*" >&2 ;;
esac
`

const ip = `#!/bin/bash
addresses() { printf '%s\\n' '2: docker0 inet 172.17.0.1/16' '3: lan0 inet 10.0.77.22/24' '4: lan1 inet 10.0.78.5/24'; }
case "$*" in
  "-4 -o address show up scope global") addresses ;;
  "-4 -o addr show docker0") addresses | grep docker0 ;;
  "-o address show to "*) addresses | grep -F " $5/" || true ;;
  "-4 -o route show default") echo 'default via 10.0.78.1 dev lan1' ;;
  "-o route get 10.0.77."*) echo "$4 dev lan0 src 10.0.77.22" ;;
  "-o route get 10.0.78."*) echo "$4 dev lan1 src 10.0.78.5" ;;
  "-o route get "*) echo 'RTNETLINK answers: Network is unreachable' >&2; exit 2 ;;
  "-6 address show to "*) ;;
  *) exit 1 ;;
esac
`

/** The least that compose/.env says on a host that has joined. */
export const settings = 'NODE_NAME=host1\nPUBLIC_IP=10.0.78.5\n'

export interface JoinOptions {
  /** Written to compose/.env first. */
  file?: string | undefined
  /** Another script of the host to run. */
  script?: string
  words?: string
  /** Cases of a shell `case` over the arguments of docker. They take precedence over those of the stand-in. */
  answers?: string
  /** Runs the script on a terminal, with this input. */
  typed?: string | undefined
  environment?: Record<string, string>
  /** A command that runs the script. */
  launcher?: string[]
}

export interface JoinResult {
  code: number | null
  /** Both streams. The temporary folder is FOLDER here and in `errors`. */
  output: string
  errors: string
  /** compose/.env afterwards, if it exists. */
  file: string | undefined
  /** The settings in that file. */
  values: Record<string, string>
}

export class JoinStandIn {
  #folder = ''

  /** Adds hooks to the calling suite, so that each test has a fresh folder. */
  constructor() {
    const socket = createServer()
    beforeEach(async () => {
      this.#folder = mkdtempSync(join(tmpdir(), 'rollcall-join-'))
      copyHostFiles(this.#folder)
      cpSync(join(root, 'scripts/images.sh'), this.path('scripts/images.sh'))
      // At their own path, the sources are compiled only once.
      rmSync(this.path('scripts/installer'), { recursive: true })
      symlinkSync(join(root, 'scripts/installer'), this.path('scripts/installer'))
      mkdirSync(this.path('bin'))
      symlinkSync(process.execPath, this.path('bin/node'))
      this.program('bin/ip', ip)
      this.program('bin/hostname', '#!/bin/sh\necho host1')
      for (const name of ['getent', 'ss', 'iptables-save']) this.program(`bin/${name}`, '#!/bin/sh')
      for (const name of ['nft', 'systemctl']) this.program(`bin/${name}`, '#!/bin/sh\nexit 1')
      await once(socket.listen(this.path('sock')), 'listening')
    })
    afterEach(() => {
      socket.close()
      rmSync(this.#folder, { recursive: true, force: true })
    })
  }

  path(name: string): string {
    return join(this.#folder, name)
  }

  program(name: string, text: string): void {
    writeFileSync(this.path(name), text, { mode: 0o755 })
  }

  run({
    file,
    script = 'join.sh',
    words = '',
    answers = '',
    typed,
    environment,
    launcher = [],
  }: JoinOptions = {}): JoinResult {
    const envFile = this.path('compose/.env')
    if (file !== undefined) writeFileSync(envFile, file)
    rmSync(this.path('bin/docker.started'), { force: true })
    this.program('bin/docker', docker(answers))
    const call = [this.path(`scripts/${script}`), ...words.split(' ').filter(Boolean)]
    const command = typed === undefined ? call : ['script', '-qec', call.join(' '), '/dev/null']
    const [program, ...rest] = [...launcher, ...command]
    const { status, stdout, stderr, error } = spawnSync(program as string, rest, {
      encoding: 'utf8',
      input: typed,
      env: {
        PATH: `${this.path('bin')}:/usr/bin:/bin`,
        ROLLCALL_BIN: this.path('bin'),
        TMPDIR: this.#folder,
        DOCKER_HOST: `unix://${this.path('sock')}`,
        JOIN_FILES_PORT: 'none',
        ...fastClock(5),
        ...environment,
      },
    })
    if (error !== undefined) throw error
    const stable = (text: string) =>
      text
        .replaceAll(this.#folder, 'FOLDER')
        .replaceAll('\r\n', '\n')
        // Progress, which only a busy machine prints.
        .replaceAll(/^ {2}… .*\n/gm, '')
    return {
      code: status,
      output: stable(stdout + stderr),
      errors: stable(stderr),
      file: existsSync(envFile) ? readFileSync(envFile, 'utf8') : undefined,
      values: valuesOf(envFile),
    }
  }
}

/** The lines of an output that contain a name, a number or another fact. Fails if there are none. */
export function linesWith(output: string, fact: string | RegExp): string[] {
  const lines = output.split('\n').filter((line) => mentions(line, fact))
  assert.ok(lines.length > 0, `expected a mention of ${fact} in:\n${output}`)
  return lines
}

const valuesOf = (path: string) =>
  (existsSync(path) ? parseEnv(readFileSync(path), path).values : {}) as Record<string, string>
