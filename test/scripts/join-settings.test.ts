/** How scripts/join.sh derives settings from compose/.env and from the host. Uses a stand-in for the docker command, no engine. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../docker/hosts.ts'

/** Stand-in for docker: succeeds, and logs which containers to stop, remove and start. Cases in ANSWERS take precedence. */
const docker = `#!/bin/bash
case "$*" in
  ANSWERS
  *" up -d") touch "$0.started" ;;
  "ps -aq"*service=registry*) [[ ! -e $0.started ]] || echo c1 ;;
  *RestartCount*) echo 0 ;;
  *"inspect --format"*) echo /rollcall-registry-1 ;;
  "ps -aq"*distributed_app*) echo a1 ;;
  *"registry members")
    for name in host1 host2 host3; do echo "$name 10.0.77.22:8301 alive server 1.14.11 2 dc1 <all>"; done ;;
  *"registry info") echo "	leader_addr = 10.0.77.22:8300" ;;
  stop* | rm*) echo "TOLD: $*" ;;
esac
`
/** Runs a command on a host of its own, host1, with docker0 and two more addresses. */
const ownHost = `
hostname host1
mkdir -p /etc/docker && mount --bind "$ETC_DOCKER" /etc/docker || exit
ip link set lo up
for each in docker0=172.17.0.1/16 lan0=10.0.77.22/24 lan1=10.0.78.5/24; do
  ip link add "\${each%=*}" type bridge; ip address add "\${each#*=}" dev "\${each%=*}"; ip link set "\${each%=*}" up
done
exec "$@"`

describe('scripts/join.sh reads compose/.env as Compose does', () => {
  let folder = ''
  const file = () => join(folder, 'compose', '.env')
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-settings-'))
    for (const each of ['scripts', 'compose/compose.yml'])
      cpSync(join(root, each), join(folder, each), { recursive: true })
    for (const each of ['bin', 'etc-docker']) mkdirSync(join(folder, each))
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const program = (name: string, text: string) => {
    writeFileSync(join(folder, name), text)
    chmodSync(join(folder, name), 0o755)
  }
  /** Runs join.sh; on a terminal, if there is something `typed`. @returns exit code, output, and the resulting compose/.env */
  const run = (text: string | undefined, words = '', answers = '', typed?: string) => {
    if (text !== undefined) writeFileSync(file(), text)
    rmSync(join(folder, 'bin/docker.started'), { force: true })
    program('bin/docker', docker.replace('ANSWERS', answers))
    const socket = `import socket,sys; socket.socket(socket.AF_UNIX).bind(sys.argv[1])`
    spawnSync('python3', ['-c', socket, join(folder, 'sock')])
    const script = [`${folder}/scripts/join.sh`, ...words.split(' ').filter(Boolean)]
    const command = [
      '--net',
      '--uts',
      '--mount',
      'bash',
      '-c',
      ownHost,
      '_',
      ...(typed === undefined ? script : ['script', '-qec', script.join(' '), '/dev/null']),
    ]
    const { status, stdout, stderr } = spawnSync('unshare', command, {
      encoding: 'utf8',
      input: typed,
      env: {
        ...process.env,
        PATH: `${folder}/bin:${process.env.PATH}`,
        ROLLCALL_BIN: join(folder, 'bin'),
        TMPDIR: folder,
        DOCKER_HOST: `unix://${folder}/sock`,
        JOIN_FILES_PORT: 'none',
        ETC_DOCKER: join(folder, 'etc-docker'),
      },
    })
    const read = `source ${root}/scripts/host/env-file.sh; env_read ${file()}
      for key in "\${!env_values[@]}"; do printf '%s\\0%s\\0' "$key" "\${env_values[$key]}"; done`
    const parts = spawnSync('bash', ['-c', read], { encoding: 'utf8' }).stdout.split('\0')
    const values: Record<string, string> = {}
    for (let index = 0; index + 1 < parts.length; index += 2)
      values[parts[index] as string] = parts[index + 1] as string
    return {
      code: status,
      output: `${stdout}${stderr}`,
      values,
      text: existsSync(file()) ? readFileSync(file(), 'utf8') : '',
    }
  }

  const three = 'NODE_NAME=host1\nPUBLIC_IP=10.0.78.5\n'
  // env-file.test.ts tests each notation separately.
  const kept: [title: string, text: string, values: Record<string, string>][] = [
    [
      'a byte-order mark, quotes and comments',
      `\ufeffHTTP_BIND=127.0.0.1\nNODE_NAME="host1"\nexport PUBLIC_IP = '10.0.78.5'\nCOMPOSE_PROFILES="app" # the demo\nSERVERS="1"\n`,
      { HTTP_BIND: '127.0.0.1', NODE_NAME: 'host1', PUBLIC_IP: '10.0.78.5', COMPOSE_PROFILES: 'app', SERVERS: '1' },
    ],
    [
      'line ends of Windows, and several hosts to join',
      `${three}JOIN_IP="10.0.78.9:8301,10.0.78.10"\n`.replaceAll('\n', '\r\n'),
      { NODE_NAME: 'host1', PUBLIC_IP: '10.0.78.5', JOIN_IP: '10.0.78.9:8301,10.0.78.10' },
    ],
    [
      'keys that are not ours',
      `# mine\nMINE="a\nNODE_NAME=b"\n${three}`,
      { MINE: 'a\nNODE_NAME=b', NODE_NAME: 'host1' },
    ],
  ]
  for (const [title, text, values] of kept) {
    it(`takes ${title}`, () => {
      const ended = run(text)
      assert.equal(ended.code, 0, ended.output)
      for (const [key, value] of Object.entries(values)) assert.equal(ended.values[key], value, ended.text)
      if (values.COMPOSE_PROFILES !== undefined) assert.doesNotMatch(ended.output, /TOLD/)
      // Existing lines stay unchanged.
      assert.ok(ended.text.startsWith(text.replace('\ufeff', '')), ended.text)
    })
  }

  it('a new host passes on the labels of its containers for Traefik; one with settings stays as it is', () => {
    const { code, output, values } = run(undefined)
    assert.equal(code, 0, output)
    assert.equal(values.REGISTRATOR_LABELS, 'traefik,prometheus')
    assert.equal(run(three).values.REGISTRATOR_LABELS, undefined)
  })

  it('writes anew what the two Composes read differently', () => {
    const { code, output, text } = run(`ADDRESS=10.0.78.5\nPUBLIC_IP=$ADDRESS\nNODE_NAME=host1\n`)
    assert.equal(code, 0, output)
    assert.match(text, /^ADDRESS=10\.0\.78\.5\nPUBLIC_IP=10\.0\.78\.5\nNODE_NAME=host1\n/)
  })

  const named: [title: string, text: string | undefined, words: string, message: RegExp][] = [
    ['no route', 'NODE_NAME=host2\n', '10.99.0.1', /no route to 10\.99\.0\.1/],
    [
      'a name without an address',
      `${three}JOIN_IP=host2.invalid\n`,
      '',
      /or a name that has one, received "host2\.invalid" in JOIN_IP of compose\/\.env/,
    ],
    ['a comment taken for a value', `${three}JOIN_IP= # none\n`, '', /received "#" in JOIN_IP/],
    [
      "an address that was this host's",
      'NODE_NAME=host1\nPUBLIC_IP=10.0.77.9\n',
      '',
      /this host's address has changed: .*PUBLIC_IP=10\.0\.77\.9, .*10\.0\.77\.22 on lan0.* Run scripts\/join\.sh --public-ip 10\.0\.77\.22/,
    ],
    [
      'a number that is none',
      `${three}SERVERS=three\n`,
      '',
      /SERVERS in compose\/\.env: expected a number from 1, received "three"/,
    ],
  ]
  for (const [title, text, words, message] of named) {
    it(`names ${title}`, () => {
      const ended = run(text, words)
      assert.equal(ended.code, 1, ended.output)
      assert.match(ended.output, message)
      assert.equal(ended.text, text, 'nothing was written')
    })
  }

  it('names a command that fails where nobody thought of it', () => {
    const { code, output } = run(three, '', '*"inspect --format"*) exit 7 ;;')
    assert.notEqual(code, 0)
    assert.match(output, /scripts\/join\.sh: ended with code \d+ at line \d+, /)
  })

  it('--with speaks of the programs of the demo only', () => {
    const runs = '"volume ls"*) echo compose ;; "ps -aq"*project=compose" "*distributed_client*) echo c9 ;;'
    const { values, output } = run(`${three}COMPOSE_PROFILES=socket-proxy,client\n`, '--with app', runs)
    assert.equal(values.COMPOSE_PROFILES, 'app,socket-proxy')
    assert.match(output, /removing distributed_client, which is not asked for/)
  })

  it('a new host is the project "rollcall"; one that has data keeps the name it is under', () => {
    const fresh = run(undefined, '--name host1').values
    assert.equal(fresh.COMPOSE_PROJECT_NAME, 'rollcall')
    assert.equal(fresh.COMPOSE_FILE, undefined, 'this Docker has its userland proxy')
    const data = '"volume ls"*) echo compose ;;'
    assert.equal(run(three, '', data).values.COMPOSE_PROJECT_NAME, undefined)
    const { output, values } = run(`${three}COMPOSE_PROJECT_NAME=rollcall\n`, '', data)
    assert.equal(values.COMPOSE_PROJECT_NAME, 'compose')
    assert.match(output, /belong to the Compose project "compose": that name stays/)
    const dockerRegistry =
      '"volume ls"*) echo mine ;; "ps -aq"*project=mine*) echo r1 ;; *Config.Image*r1) echo registry:2 ;;'
    rmSync(file())
    assert.equal(run(undefined, '--name host1', dockerRegistry).values.COMPOSE_PROJECT_NAME, 'rollcall')
  })

  it('a host is no member before a leader is known, and says until when', () => {
    const { code, output } = run(
      three,
      '10.0.78.9',
      '*"registry info") ;;\n *"registry members") echo "host1 a alive server"; echo "host2 a alive server" ;;',
    )
    assert.equal(code, 0, output)
    assert.match(output, /host1 is ready, and there is no leader yet/)
    assert.match(output, /2 servers are here; a new cluster begins when/)
    assert.doesNotMatch(output, /is a member/)
  })

  it('a host that the cluster refuses is told why, and what to do', () => {
    const log = `    2026/12/21 16:53:26 [WARN] agent: Join failed: 1 error occurred: | * Failed to join 10.0.78.9:8301: the name "host1" is taken: 10.0.78.9:8301 has it, retrying in 16s`
    const { code, output } = run(three, '10.0.78.9', `*"registry info") ;;\n logs*) echo '${log}' ;;`)
    assert.equal(code, 1, output)
    assert.match(
      output,
      /does not take this host in: Failed to join 10\.0\.78\.9:8301: the name "host1" is taken: .* --name ANOTHER/,
    )
  })

  it('refuses docker-compose 1 beside an engine that it cannot serve, before it changes anything', () => {
    const engine = (version: string) =>
      `"version --format"*) echo ${version} ;; "compose version --short") echo 1.29.2 ;;`
    const { code, output, text } = run(three, '', engine('26.1.5+dfsg1'))
    assert.match(output, /docker-compose 1 cannot replace containers of Docker 26\. Install "docker compose"/)
    assert.deepEqual([code, text], [1, three])
    assert.equal(run(three, '', engine('20.10.24')).code, 0)
  })

  it('chooses no name server, and keeps one that was chosen', () => {
    assert.equal(run(three).values.RECURSOR, undefined)
    assert.equal(run(`${three}RECURSOR=10.0.0.53\n`).values.RECURSOR, '10.0.0.53')
  })

  it('takes a name server of an earlier release out of use once, where it is silent or public', () => {
    const host = (volumes: string, code: number) => `"volume ls -q"*) echo ${volumes} ;; *resolveNs*) exit ${code} ;;`
    const settingsFrom = (recursor: string, answers: string) => {
      const { RECURSOR, FORMER_RECURSOR } = run(`${three}RECURSOR=${recursor}\n`, '', answers).values
      return [RECURSOR, FORMER_RECURSOR]
    }
    assert.deepEqual(settingsFrom('192.0.2.53', host('registry-data', 3)), ['', '192.0.2.53'])
    assert.deepEqual(settingsFrom('2001:4860:4860::8888', host('registry-data', 0)), ['', '2001:4860:4860::8888'])
    assert.deepEqual(settingsFrom('192.0.2.53', host('registry-data', 0)), ['192.0.2.53', undefined])
    assert.deepEqual(settingsFrom('192.0.2.53', host('registry-data host-dns', 3)), ['192.0.2.53', undefined])
  })

  describe('--docker-dns', () => {
    const settings = () => join(folder, 'etc-docker/daemon.json')
    /** Programs of images run on this machine. */
    const node = `*"--entrypoint node rollcall/registrator"*) shift 9; exec '${process.execPath}' "$@" ;;`
    const apply = (text: string, systemctl: string, more = '') => {
      writeFileSync(settings(), text)
      program('bin/systemctl', `#!/bin/sh\n[ $1 = restart ] || exit\necho RESTART\n${systemctl}\n`)
      return run(three + more, '--docker-dns', `${node} *"--entrypoint grep"*) cat $0.resolv ;;`)
    }
    const takesIt = () => `echo nameserver 172.17.0.1 >${folder}/bin/docker.resolv`

    it('keeps the settings and name servers that are there, however the file was saved', () => {
      const { code, output } = apply(
        '\ufeff{\r\n"dns": ["10.1.1.1"],\r\n"mtu": 1400\r\n}',
        takesIt(),
        'RECURSOR=10.1.1.1\n',
      )
      assert.equal(code, 0, output)
      assert.deepEqual(JSON.parse(readFileSync(settings(), 'utf8')), { dns: ['172.17.0.1', '10.1.1.1'], mtu: 1400 })
    })

    for (const [title, text, systemctl, message] of [
      ['is no JSON', '{ "mtu": 1400, }', '', /daemon\.json: .*JSON.*nothing was changed/s],
      ['names servers that the registry would not ask', '{"dns":["10.1.1.1"]}', '', /put RECURSOR=10\.1\.1\.1 into/],
      ['keeps Docker from starting', '{"mtu":1400}', 'exit 1', /is as it was: Docker did not start with it/],
      ['is not the one that Docker reads', '{"mtu":1400}', '', /is as it was: Docker does not use it/],
    ] as const) {
      it(`leaves a file as it was that ${title}`, () => {
        const { code, output } = apply(text, systemctl)
        assert.match(output, message)
        assert.deepEqual([code, readFileSync(settings(), 'utf8')], [1, text])
      })
    }
  })

  it('names the resolver that has port 53, and how to have it leave', () => {
    program('bin/ss', `#!/bin/sh\necho 'udp UNCONN 0 0 0.0.0.0:53 0.0.0.0:* users:(("dnsmasq",pid=12,fd=4))'\n`)
    const refused = 'Error starting userland proxy: listen tcp4 172.17.0.1:53: bind: address already in use'
    const { code, output } = run(three, '', `*" up "*) echo '${refused}'; exit 1 ;;`)
    assert.equal(code, 1, output)
    assert.match(output, /dnsmasq \(process 12\) has the port 172\.17\.0\.1:53.*host-dns\.sh dnsmasq --apply/)
  })

  it('shows the end of what Compose said when it fails, and names the file with all', () => {
    const { output } = run(three, '', `*" up "*) seq 50; echo ' Container rollcall-registry-1  Creating'; exit 1 ;;`)
    const [, log = ''] =
      /^31\n[\s\S]*^50\n +\(all output is in (\S+)\)\n.*starting did not/m.exec(output) ?? assert.fail(output)
    assert.match(readFileSync(log, 'utf8'), /^1\n[\s\S]*Creating\n$/)
  })

  it('leaves compose/.env as it is when the image of the private network is missing', () => {
    rmSync(join(folder, 'scripts/images.sh'))
    const { code, output, text } = run(three, '--network --insecure', '"image inspect rollcall/network") exit 1 ;;')
    assert.match(output, /this engine has no image rollcall\/network/)
    assert.deepEqual([code, text], [1, three])
  })

  it('loads the images of a released archive once, unless they are for another processor', () => {
    writeFileSync(join(folder, 'images.tar.gz'), '')
    const engine = (kind: string) => `*.Architecture*) echo amd64 ;; *Server.Arch*) echo ${kind} ;;`
    assert.match(run(three, '', engine('arm64')).output, /the images are for amd64, and Docker is for arm64 here/)
    const { code, output } = run(three, '', `${engine('amd64')} load*) touch $0.loaded ;;`)
    assert.deepEqual([code, existsSync(join(folder, 'bin/docker.loaded'))], [0, true], output)
    assert.doesNotMatch(run(three).output, /loading/)
  })

  describe('on a terminal', () => {
    const data = (state: string) => `"run "*"cd /data"*) echo ${state} ;; "ps -aq"*service=registry*) echo c1 ;;`
    const fresh = '"run "*"cd /data"*) echo new ;; *"--no-start"*) touch $0.started ;; "run "*/credentials*) cat ;;'
    const table: [title: string, words: string, typed: string | undefined, asks: boolean, protects: boolean][] = [
      ['a new cluster is protected by Enter', '', '\n', true, true],
      ['no leaves it open, also at the second try', '', 'maybe\nNo\n', true, false],
      ['--insecure says no beforehand', '--insecure', '\n', false, false],
      ['a host that joins another is not asked', '10.0.78.9', '\n', false, false],
      ['without one, a new cluster is open', '', undefined, false, false],
    ]
    for (const [title, words, typed, asks, protects] of table) {
      it(title, () => {
        const { code, output, values } = run(three, words, fresh, typed)
        assert.equal(code, 0, output)
        assert.equal(output.includes('protect it? [Y/n]'), asks, output)
        assert.equal(values.COMPOSE_FILE, protects ? 'compose.yml:secure.yml' : undefined)
      })
    }

    it('a host that has data is not asked', () => {
      const { code, output } = run(three, '', '"volume ls"*) echo compose ;;', '\n')
      assert.equal(code, 0, output)
      assert.doesNotMatch(output, /Y\/n/)
    })

    it('--secure says what it will change in a cluster that runs, and no changes nothing', () => {
      const { code, output, text } = run(three, '--secure', data('open'), 'n\n')
      assert.match(
        output,
        /no way back to an open cluster\s+join: go on\? \[Y\/n; yes in 30 s\] [\s\S]*the cluster stays open/,
      )
      assert.deepEqual([code, text], [1, three])
    })

    it('an upgrade says what it will change, and no starts nothing', () => {
      const images =
        '*"{{.Image}} c1") echo old ;; *"{{.Id}} rollcall/"*) echo new ;; *image.version*old) echo 0.4.0 ;; *image.version*) echo 0.5.0 ;;'
      const { code, output } = run(
        three,
        '',
        `"volume ls"*) echo compose ;; *Config.Image*) echo rollcall/registry ;; "ps -aq"*) echo c1 ;; ${images}`,
        'n\n',
      )
      assert.match(
        output,
        /registry runs build 0\.4\.0 and gets 0\.5\.0\s+.*registrator has build 0\.4\.0 and gets 0\.5\.0[\s\S]*go on\? /,
      )
      assert.deepEqual([code, existsSync(join(folder, 'bin/docker.started'))], [1, false], output)
    })
  })

  it('begins no second protected cluster on a host that has lost its data', () => {
    const { code, output } = run(`${three}COMPOSE_FILE=compose.yml:secure.yml\n`, '', '"run "*"cd /data"*) echo new ;;')
    assert.equal(code, 1, output)
    assert.match(output, /its data is gone\. To come back: scripts\/join\.sh --secure ADDRESS TOKEN/)
  })

  it('has Docker start a registry again that scripts/leave.sh was about to take out', () => {
    const { code, output } = run(three, '', '*RestartPolicy*) echo no ;; update*) echo "TOLD: $*" >&2 ;;')
    assert.equal(code, 0, output)
    assert.match(output, /TOLD: update --restart=unless-stopped c1/)
  })

  it('--hand-out does so also where nothing is handed out unasked, and leaves no half of an archive', () => {
    const log = join(folder, 'log')
    const answers = `"ps -aq"*) echo c1 ;; "run "*) exit 1 ;; create* | rm*) echo "$*" >>${log} ;;`
    const { code, output } = run(three, '--hand-out', answers)
    assert.equal(code, 1, output)
    assert.match(output, /could not pack the images/)
    assert.match(readFileSync(log, 'utf8'), /^create .* 10\.0\.78\.5:8510:8510 .*\nrm -fv rollcall-join-files\n$/m)
  })

  it('builds images anew that were made from other sources, before anything is stopped', () => {
    mkdirSync(join(folder, 'registry', 'src'), { recursive: true })
    program(
      'scripts/images.sh',
      `#!/bin/sh\ncase $1 in --older) echo registry; echo registrator ;; *) echo "BUILT: $*" ;; esac\n`,
    )
    const { code, output } = run(three, '', '*" up "*) touch $0.started ;;')
    assert.equal(code, 0, output)
    assert.match(output, /building registry registrator anew.*\nBUILT: registry registrator\n(?:.*\n)*join: starting/)
  })
})

/** Runs `choose_addresses` on a host of its own: with these addresses, names and settings, and no Docker. */
const choose = `
set -euo pipefail
folder=$(mktemp -d) devices=$1 join_ip=$2 public_ip=$3 settings=$4
trap 'rm -r "$folder"' EXIT
printf '10.0.77.16 both\\nfd77::16 both\\nfd77::17 new\\n' >"$folder/hosts"
mount --bind "$folder/hosts" "$(readlink -m /etc/hosts)"
ip link set lo up
for each in docker0=172.17.0.1/16 $devices; do
  device=\${each%%=*} address=\${each#*=}
  ip link add "$device" type bridge 2>/dev/null || true
  ip link set "$device" up
  flags=()
  if [[ $address == *:* ]]; then flags=(nodad); fi
  if [[ $address == old-* ]]; then flags+=(preferred_lft 0 valid_lft 1000); fi
  ip address add "\${address#old-}" dev "$device" "\${flags[@]}"
done
say() { :; }
fail() { echo "refused: $*"; exit 0; }
was() { sed -n "s/^$1=//p" <<<"$settings"; }
says() { grep -q "^$1=" <<<"$settings"; }
source scripts/host/host-addresses.sh
choose_addresses
compose_file=compose.yml:network.yml:secure.yml profiles=app
docker() { echo false; }
if [[ $family == 6 ]]; then
  ip route add default via fd77::1 dev lan0 proto ra
  say() { echo "$*"; }
  use_ipv6 >"$folder/said"
  [[ $compose_file == host-network.yml:on-host-network.yml:secure.yml:ipv6.yml ]] || fail "$compose_file"
  grep -q 'To change that, run "sysctl -w net.ipv6.conf.lan0.accept_ra=2", .*; then put {"ipv6": true, ' "$folder/said" || cat "$folder/said"
fi
echo "$public_ip joins \${join_ip:-none}"`

describe('scripts/join.sh chooses the address of this host', () => {
  const narrow = 'lan0=10.0.77.22/24'
  const wide = 'lan0=fd77::22/64 lan0=old-fd77::99/64'
  const chosen = (devices: string, join = '', publicIp = '', settings = '') => {
    const words = ['-n', '-m', 'bash', '-c', choose, '_', devices, join, publicIp, settings]
    const { stdout, stderr } = spawnSync('unshare', words, { cwd: root, encoding: 'utf8' })
    return `${stdout}${stderr}`.trim()
  }
  const table: [title: string, given: Parameters<typeof chosen>, expected: string | RegExp][] = [
    ['IPv6 alone: one that lasts', [wide], 'fd77::22 joins none'],
    ['IPv6 alone: a name', [wide, 'both'], 'fd77::22 joins fd77::16'],
    ['any spelling', [wide, '[FD77:0::0016]:8301'], 'fd77::22 joins [FD77:0::0016]:8301'],
    ['its own, given', [wide, '', '[FD77::99]'], 'fd77::99 joins none'],
    ['both kinds: IPv4', [`${narrow} ${wide}`, 'both'], '10.0.77.22 joins 10.0.77.16'],
    ['both kinds: a member by IPv6', [`${narrow} ${wide}`, 'fd77::16'], 'fd77::22 joins fd77::16'],
    ['both kinds: a name with IPv6 alone', [`${narrow} ${wide}`, 'new'], 'fd77::22 joins fd77::17'],
    ['no address', [wide, 'fd77::12345'], /^refused: expected the address of a host to join, .*received "fd77::12345"/],
    ['link-local', [wide, 'fe80::1%lan0'], /^refused: fe80::1%lan0 as the host to join is a link-local address/],
    ['link-local, its own', [wide, '', 'FE80::1'], /^refused: FE80::1 \(--public-ip\) is a link-local address/],
    ['itself', [wide, 'fd77:0::22'], /^refused: fd77:0::22 is this host itself/],
    [
      'one of each kind',
      [`${narrow} ${wide}`, 'fd77::16', '', 'PUBLIC_IP=10.0.77.22'],
      /^refused: fd77::16 cannot be reached from 10\.0\.77\.22/,
    ],
  ]
  for (const [title, given, expected] of table) {
    it(title, () => {
      const output = chosen(...given)
      if (typeof expected === 'string') assert.equal(output, expected)
      else assert.match(output, expected)
    })
  }
})
