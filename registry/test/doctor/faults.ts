/** Hosts that are broken on purpose, each with the expected findings of `doctor` and the cure that they lead to. */

/** The name of a check, and facts that its finding mentions in its text, advice or command. */
export type Finding = readonly [check: string, fact: string | RegExp, ...facts: (string | number | RegExp)[]]

export interface Fault {
  title: string
  /** Breaks the host. Typed by root. */
  broken: string
  /** Typed before `doctor` and before the cure, in the same shell: exported variables. */
  shell?: string
  /** Default: `registry doctor`. */
  doctor?: string
  says: readonly Finding[]
  /** `typed`: the commands that `doctor` prints with these findings. Any other does what it advises. */
  cure: string
  /** After the cure, to start again what the fault had ended. */
  again?: string
}

const fromFiles = 'registry doctor -config-dir=conf'

/**
 * Faults on one host with a server, called host1, at 10.0.81.1, whose options are in the folder `conf`. `start-agent`
 * and `listen-as` are programs of the test.
 */
export const hostFaults: readonly Fault[] = [
  {
    title: 'an old program first on PATH',
    broken: `mkdir -p old; printf '#!/bin/sh\ncat <<END\n{"Version":"1.8.7","Rollcall":"0.1.0"}\nEND\n' >old/registry; chmod +x old/registry`,
    shell: 'new=$(command -v registry); export PATH=$folder/old:$PATH',
    doctor: '"$new" doctor',
    says: [['program', '/old/registry', '0.1.0']],
    cure: 'typed',
  },
  {
    title: 'CONSUL_HTTP_ADDR that leads elsewhere',
    broken: 'true',
    shell: 'export CONSUL_HTTP_ADDR=10.0.81.1:9500',
    says: [['agent', '10.0.81.1:9500', 'CONSUL_HTTP_ADDR']],
    cure: 'typed',
  },
  {
    title: 'a broken configuration file',
    broken: `echo 'log_levle = "info"' >conf/site.hcl`,
    says: [['configuration', 'log_levle', 'registry validate conf']],
    cure: `echo 'log_level = "info"' >conf/site.hcl; registry validate conf`,
  },
  {
    title: 'an option that was changed, and that the agent does not have yet',
    broken: `echo 'domain = "other"' >conf/site.hcl`,
    says: [['configuration', 'DNSDomain', 'systemctl restart rollcall']],
    cure: 'start-agent',
    again: 'rm conf/site.hcl; start-agent',
  },
  {
    title: 'a forgotten maintenance, a TTL check that nobody renews, and a service whose name DNS cannot ask for',
    broken: `registry services register -name=web -port=80; registry maint -enable -service=web -reason="new disk"
      echo '{"service": {"name": "batch", "check": {"ttl": "1h"}}}' >batch.json; registry services register batch.json
      registry services register -name="shop web.1" -port=80`,
    says: [
      ['services', 'web', 'host1', 'new disk'],
      ['services', 'service:batch', 'TTL'],
      ['services', 'shop web.1', 'shop-web-1'],
    ],
    cure: 'typed',
    again: 'registry services deregister -id="shop web.1"; registry services register -name=shop_web -port=80',
  },
  {
    title: 'an advertised address that is not of the host, a silent recursor, and an API that is open to the internet',
    broken: `ip address add 203.0.113.7/32 dev ens160
      start-agent -advertise=10.0.81.99 -recursor=10.0.81.1 -client=0.0.0.0`,
    says: [
      ['address', 'host1', '10.0.81.99', /-advertise=10\.0\.81\.1\b/],
      ['dns', '10.0.81.1:53', '-resolv-file=', 'RECURSOR'],
      ['host', '203.0.113.7', '-client=127.0.0.1'],
    ],
    cure: 'start-agent -advertise=10.0.81.1 -client=127.0.0.1',
    again: 'ip address del 203.0.113.7/32 dev ens160',
  },
  {
    title: 'a full disk',
    broken:
      'stop-agent; mount -t tmpfs -o size=24m,mode=700 none data; start-agent; head -c 30m /dev/zero >data/filler; true',
    says: [['host', 'host1', 'df -h']],
    cure: 'rm data/filler',
  },
  {
    title: 'a port that another program has',
    broken: 'stop-agent; listen-as backup-tool 8300',
    doctor: fromFiles,
    says: [['ports', 'backup-tool', '10.0.81.1:8300', 'TCP']],
    cure: 'typed',
    again: 'start-agent',
  },
  {
    title: 'another program at port 8500',
    broken: 'stop-agent; listen-as web-server 8500',
    doctor: fromFiles,
    says: [['agent', '127.0.0.1:8500', '-http-port']],
    cure: 'kill "$(cat web-server.pid)"',
    again: 'start-agent',
  },
  {
    title: 'a resolver in the way',
    broken: `stop-agent; listen-as dnsmasq 53; echo 'ports { dns = 53 }' >conf/site.hcl`,
    doctor: fromFiles,
    says: [['ports', 'dnsmasq', '127.0.0.1:53', '-dns-port', 'scripts/host-dns.sh']],
    cure: `echo 'ports { dns = 8600 }' >conf/site.hcl`,
    again: 'start-agent',
  },
  {
    title: 'a data directory of another user',
    broken: 'stop-agent',
    shell: 'export AS="setpriv --reuid=nobody --regid=nogroup --clear-groups"',
    doctor: `$AS ${fromFiles}`,
    says: [['host', /\/data\b/, 'chown -R nobody:', 0]],
    cure: 'typed',
    again: 'start-agent',
  },
]

const docker = 'export DOCKER_HOST=$(cat docker-host)'

/** Faults on the same host, with one container, which publishes a port. `docker-host` has the address of its engine. */
export const dockerFaults: readonly Fault[] = [
  {
    title: 'a dead registrator',
    broken: `${docker}; start-registrator; until registry catalog services | grep -q api; do sleep 0.1; done; stop-registrator`,
    shell: docker,
    says: [['docker', 'registrator consul://127.0.0.1:8500']],
    cure: 'start-registrator',
  },
  {
    title: 'a Docker socket that the registrator may not use',
    broken: `${docker}; socket=\${DOCKER_HOST#unix://}; chmod 755 "\${socket%/*}"; chgrp 4105 "$socket"; chmod 660 "$socket"
      AS="setpriv --reuid=nobody --regid=nogroup --clear-groups" start-registrator`,
    shell: docker,
    says: [['docker', '--group-add=4105']],
    cure: 'AS="setpriv --reuid=nobody --regid=nogroup --groups=4105" start-registrator',
  },
]

/** Faults in a cluster of servers host1 to host3, and host4, whose agent does not run yet. `doctor` runs on host1. */
export const clusterFaults: readonly (Fault & { hosts: readonly number[] })[] = [
  {
    title: 'no majority',
    hosts: [2, 3],
    broken: 'stop-agent',
    says: [['leader', 'host2', 'host3', 2, 3]],
    cure: 'start-agent',
  },
  {
    title: 'a clock that is an hour off',
    hosts: [3],
    broken: `echo 'const { now } = Date; Date.now = () => now() + 3_600_000' >clock.mjs; NODE_OPTIONS="--import=$folder/clock.mjs" start-agent`,
    says: [['host', 'host3', 60, 'timedatectl set-ntp true']],
    cure: 'start-agent',
  },
  {
    title: 'UDP that does not get through between hosts',
    hosts: [2],
    broken: 'iptables -I INPUT -p udp -j DROP',
    says: [['members', 'host2', 'TCP', 'UDP', 8301]],
    cure: 'iptables -D INPUT -p udp -j DROP',
  },
  {
    title: 'two agents of one name',
    hosts: [4],
    broken: 'start-agent -node=host1',
    says: [['members', 'host1', '10.0.81.4:8301', '-node']],
    cure: 'start-agent -node=host4',
  },
]
