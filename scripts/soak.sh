#!/usr/bin/env bash
# Long runs of what CI runs short. Each prints its seeds, so a failure can be run again.
#
#   scripts/soak.sh raft [SEEDS]      random worlds of the Raft core alone (default 20,000)
#   scripts/soak.sh sim [SEEDS]       whole replicas on simulated disks and networks (default 5,000)
#   scripts/soak.sh agents [SEEDS]    whole agents under faults, with their clients (default 500)
#   scripts/soak.sh gossip [SEEDS]    random trouble among members (default 2,000)
#   scripts/soak.sh swarm [MINUTES]    a thousand members: crashes, what each sends, and MINUTES of loss and pauses (default 60)
#   scripts/soak.sh fuzz-gossip [N]    N malformed packets (default 10,000,000)
#   scripts/soak.sh fuzz-rpc [N]       N frames to replicas, and as many requests between agents (default 10,000,000)
#   scripts/soak.sh fuzz-http [N]      N connections with malformed requests, 2.5 on each (default 400,000)
#   scripts/soak.sh fuzz-dns [N]       N DNS packets, and a tenth as many messages read by another codec, too (default 10,000,000)
#   scripts/soak.sh dns-saturation [SECONDS]  three servers asked by dnsperf for as much as they can answer: no vote, no suspicion (default 600)
#   scripts/soak.sh busy-cores [SECONDS]  three servers on fully loaded cores: no more elections, lost sessions or empty DNS responses than the previous release (default 600)
#   scripts/soak.sh dns-changes [N]    N changes of health under load, and no answer older than what HTTP showed (default 1,000)
#   scripts/soak.sh idle [N]           N idle connections to one agent, both ends in one process (default 9,900)
#   scripts/soak.sh clients [N]        N idle clients, a tenth as many that send a byte a second, and as many that never read (default 10,000)
#   scripts/soak.sh peer [CALLS]       random calls to a real Consul and to ours, every answer compared (default 10,000)
#   scripts/soak.sh go-library [CONSUL]  the tests of Consul's Go library against ours, or against that program (needs Go; TESTS=REGEX picks some)
#   scripts/soak.sh waits [WRITES]     random writes beside blocking queries at a real Consul (or CONSUL=binary) and at ours (default 5,000)
#   scripts/soak.sh processes [N]     the tests of whole processes, N times over (default 10)
#   scripts/soak.sh slow-disk [FILE]   the tests of whole processes, or that file, with a slow disk at each of three hosts in turn
#   scripts/soak.sh upgrades [ROUNDS]  every host of a cluster gets another build while clients use it: pauses and losses (default 100)
#   scripts/soak.sh faults [SECONDS]   three processes with a fault proxy between them, their history checked (default 600)
#   scripts/soak.sh cuts [N]           one of three Docker hosts cut off and healed, N times over (default 20; as root)
#   scripts/soak.sh chaos [MINUTES]    everything happens to containers, engines, agents and registrators of three hosts (default 30; as root)
#   scripts/soak.sh network [MINUTES]  the private network of three Docker hosts: its speed, then hosts are cut off, killed, moved, removed (default 20; as root)
#   scripts/soak.sh nat [MINUTES [ROUNDS]]  a VPS and hosts behind NAT: MINUTES of pings, then the duration of each fault, ROUNDS times (default 10 and 10; as root)
#   scripts/soak.sh nat-speed [ROUNDS]  throughput and latency of direct and relayed paths, compared with plain WireGuard (default 15; as root)
#   scripts/soak.sh kernel-relay       the relay and the choice of paths with the kernel's WireGuard, in a virtual machine (as root)
#   scripts/soak.sh real-host [REGEX]  Debian 13 in a virtual machine joins, deploys, reboots, loses power and leaves (as root; see scripts/README.md)
#   scripts/soak.sh names [MINUTES]    six projects on three Docker hosts that restart and lose their power: no answer from another one (default 20; as root)
#   scripts/soak.sh projects [MINUTES]  ten projects split over three Docker hosts while all of it ends at random; then 200 containers (default 20; as root)
#   scripts/soak.sh differential [SEEDS]  generated Compose projects on one engine and on two hosts, compared (default 1-10, or such as 3,20-25; as root)
#   scripts/soak.sh sequences [SEEDS]  random commands from two checkouts, with plain Compose and with the plugin, compared (default 1-30, or such as 3,20-25; as root)
#   scripts/soak.sh histories [SEEDS [--on doubles] [--steps N] [--failover|--settings] [--clones]]  random histories of a project on doubles with the real restic, each restore or takeover compared with a model (default 1-200)
#   scripts/soak.sh docker-histories [SEEDS [--steps N]]  the same on three Docker hosts (default 1-10, with 5 steps; as root)
#   scripts/soak.sh backup-months [SEEDS]  120 simulated days of backups with growth, full disks, outages, wrong clocks, handovers and a lying sender (default 1-200)
#   scripts/soak.sh balance [SEEDS]         up to 20 projects on doubles, with losses, reboots and the advice of `status` (default 1-200)
#   scripts/soak.sh host-sequences [SEEDS]  random `init` and `host` commands on doubles, with lost connections and failing hosts (default 1-200)
#   scripts/soak.sh job-sequences [SEEDS]  random Compose commands, edits, prunes and takeovers on doubles, each minute's scheduled jobs compared with a model (default 1-200)
#   scripts/soak.sh history-bugs [SEEDS [NAME]]  the histories, those months and those commands find each planted bug, and after how many seeds
#   scripts/soak.sh mirrors [SEEDS [--on ext4|xfs|btrfs|mixed] [--rounds N] [--data ordinary|modes]]  random changes, uploads, settings, crashes, slow links and full disks, each mirror and backup compared with its original (default 1-200; --on adds power cuts, slow writes and a lack of inodes, as root)
#   scripts/soak.sh mirror-bugs [SEEDS [NAME]]  those histories find each planted bug (default 1-40; as root)
#   scripts/soak.sh tracking [SEEDS [--rounds N] [--verbose]]  a container writes in every way, each tracked mirror and backup compared with its frozen original (default 1-40; as root)
#   scripts/soak.sh tracking-bugs [SEEDS [REGEX]]  those histories fail without each part of the tracking, and the product notices that too (default 1-10; as root)
#   scripts/soak.sh tracking-kernels [ROUNDS [SUITE...]]  those histories on Debian's Linux 6.1 and 6.12, in virtual machines (default 25, bookworm and trixie; as root)
#   scripts/soak.sh deploy-speed [ROUNDS [--only PATTERN]]  `up`, `ps`, `logs` and `exec` for ten services with the plugin over ssh, and on one engine with Docker's ssh:// (default 5; as root)
#   scripts/soak.sh updates [PROGRAM]  ten updates, broken versions and a drain under load, behind nginx and Traefik 3, or that program (as root)
#   scripts/soak.sh host-loss [SECONDS [REGEX]]  HTTPS visitors while each host loses power, loses its cable and reboots; failover of a worker and PostgreSQL; then SECONDS of loaded cores (default 600; as root)
#   scripts/soak.sh host-loss 0 ordinary  only its last group: a site with `failover: true` is updated, is handed over, and loses two hosts for good (MEGABYTES=1000 sets the size of its data; as root)
#   scripts/soak.sh healthy-services [SECONDS]  no takeover and no closed fence with a hanging mount, stalled disks, and SECONDS of loaded cores (default 600; as root)
#   scripts/soak.sh month [DEPLOYMENTS]  new tags, scheduled jobs, a chatty container, backups and two takeovers: disks, memory and the Raft log level off (default 60, or another multiple of 6; as root)
#   scripts/soak.sh move-speed [MEGABYTES]  PostgreSQL moves while a client writes: its downtime against `tar | ssh` (default 1,000; as root)
#   scripts/soak.sh backup-speed [MEGABYTES]  PostgreSQL on XFS and ext4: the pause of a backup, and a restore against plain restic (as root)
#   scripts/soak.sh failover-speed [ROUNDS]  the time from a power cut until a service runs on its standby, against Docker Swarm (as root)
#   scripts/soak.sh failover-speed [--row ROW]... [--pgbench PAIRS] [--idle MINUTES]  the loss, the pauses and the cost of mirrors; test/bench/takeover.ts describes a row (as root)
#   scripts/soak.sh quickstart [PROGRAM]     the quickstart on three hosts, and two power cuts, with Traefik 3, or that program (as root)
#   scripts/soak.sh registrator        the registrator's figures: to DNS, many containers, cycles (as root)
#   scripts/soak.sh explore            every state of three Raft cores within bounds
#   scripts/soak.sh seeded             every seeded bug is caught, and after how many seeds
#   scripts/soak.sh properties [N]     every property on N other sets of inputs (default 20)
#   scripts/soak.sh all               one after the other
#
# Their results, and the machine, go into docs/development/measurements.md.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source scripts/node.sh
source scripts/tools/debian.sh

mocha() { ROLLCALL_TEST_EFFORT=full PROPERTIES=${PROPERTIES:-random} npx mocha --no-config --require ./test/setup.ts --timeout 0 "$@"; }

soak() {
  local name=$1 count=${2:-}
  echo "== $name at $(git rev-parse --short HEAD 2>/dev/null || echo unknown), $(nproc) cores, Node $(node --version)"
  case $name in
    raft) SEEDS=${count:-20000} mocha registry/src/raft/random.test.ts ;;
    sim) node scripts/tools/sim.ts --seeds "${count:-5000}" ;;
    agents) node scripts/tools/sim.ts --profile agents --seeds "${count:-500}" ;;
    gossip) SEEDS=${count:-2000} mocha registry/src/gossip/random.test.ts ;;
    swarm)
      node test/bench/swarm.ts --crashes 20
      node test/bench/swarm.ts --curve 10,30,100,300,1000 --minutes 3
      node test/bench/swarm.ts --minutes "${count:-60}" --loss 0,0.05,0.1,0.2 --pause 2000
      ;;
    fuzz-gossip) FUZZ=${count:-10000000} mocha registry/src/gossip/fuzz.test.ts ;;
    fuzz-rpc) FUZZ=${count:-10000000} mocha registry/src/replica/frames.test.ts registry/src/agent/rpc/rpc-channel-fuzz.test.ts ;;
    fuzz-http) FUZZ=${count:-400000} SEED=${SEED:-$RANDOM} mocha registry/test/api/fuzz-http.test.ts ;;
    fuzz-dns)
      FUZZ=${count:-10000000} mocha registry/src/dns/fuzz.test.ts
      AGREE=$((${count:-10000000} / 10)) mocha registry/src/formats/dns/codec.test.ts --grep dns-packet
      ;;
    dns-saturation) node test/soak/dns-saturation.ts "${count:-600}" ;;
    busy-cores) node test/soak/busy-cores.ts "${count:-600}" ;;
    dns-changes) CHANGES=${count:-1000} mocha registry/test/processes/dns-changes.test.ts ;;
    idle)
      # Both ends are in one process.
      ulimit -n "$(ulimit -Hn)"
      IDLE=${count:-9900} mocha registry/test/api/transport.test.ts --grep 'idle connections'
      ;;
    clients)
      ulimit -n "$(ulimit -Hn)"
      CLIENTS=${count:-10000} mocha registry/test/processes/slow-clients.test.ts
      ;;
    peer)
      scripts/peer-consul.sh
      export CALLS=${count:-10000} PROPERTIES=${PROPERTIES:-$RANDOM}
      echo "PROPERTIES=$PROPERTIES"
      mocha registry/test/peer/calls.test.ts
      ;;
    go-library) test/soak/go-library.sh "$count" ;;
    waits)
      [[ -n ${CONSUL:-} ]] || scripts/peer-consul.sh
      export WRITES=${count:-5000} PROPERTIES=${PROPERTIES:-$RANDOM}
      echo "PROPERTIES=$PROPERTIES"
      mocha registry/test/peer/waits.test.ts
      ;;
    processes)
      for ((run = 1; run <= ${count:-10}; run++)); do
        echo "-- run $run"
        mocha --timeout 120000 'registry/test/processes/*.test.ts'
      done
      ;;
    slow-disk)
      for node in host1 host2 host3; do
        echo "-- $node"
        SLOW_NODE=$node NODE_OPTIONS="--require \"$PWD/test/soak/slow-disk.cjs\"" mocha "${count:-registry/test/processes/*.test.ts}"
      done
      ;;
    explore) EXPLORE=whole mocha registry/test/explore/explore.test.ts ;;
    seeded) node test/soak/seeded.ts ;;
    upgrades)
      node test/bench/upgrades.ts --rounds "${count:-100}"
      node test/bench/upgrades.ts --from today --rounds "${count:-100}"
      ;;
    faults) DURATION=${count:-600} mocha registry/test/processes/faults.test.ts ;;
    cuts)
      CUTS=${count:-20} mocha test/docker/gate/demo.test.ts --grep 'book types|cut off and healed again'
      ;;
    chaos)
      scripts/hosts.sh install
      CHAOS=${count:-30} mocha test/docker/long/chaos.test.ts
      ;;
    network)
      scripts/hosts.sh install
      node test/soak/network-rounds.ts --speed --minutes "${count:-20}"
      ;;
    nat)
      ROLLCALL_HOSTS_LAYOUT=internet scripts/hosts.sh install
      debian_need yes ping:iputils-ping tcpdump:tcpdump wg-quick:wireguard-tools wireguard-go:wireguard-go
      node test/soak/nat-rounds.ts --minutes "${count:-10}" --rounds "${3:-10}"
      ;;
    nat-speed)
      ROLLCALL_HOSTS_LAYOUT=internet scripts/hosts.sh install
      debian_need yes ping:iputils-ping
      node test/bench/nat-speed.ts --rounds "${count:-15}"
      ;;
    kernel-relay) test/soak/kernel-relay.sh ;;
    real-host)
      if [[ $EUID != 0 || $(uname -m) != x86_64 ]]; then
        echo "scripts/soak.sh real-host: expected root on x86_64, found $(id -un) on $(uname -m)" >&2
        exit 2
      fi
      scripts/hosts.sh install
      debian_need yes qemu-system-x86_64:qemu-system-x86 mke2fs:e2fsprogs python3:python3
      test/soak/real-host/system.sh >/dev/null
      mocha --bail --fail-zero --grep "${count:-.}" test/soak/{rented-server,real-host}.ts
      ;;
    names)
      scripts/hosts.sh install
      node test/soak/names-rounds.ts --minutes "${count:-20}"
      ;;
    projects)
      scripts/hosts.sh install
      node test/soak/project-rounds.ts --minutes "${count:-20}"
      ;;
    differential)
      scripts/hosts.sh install
      node test/soak/differential.ts --seeds "${count:-1-10}"
      ;;
    sequences)
      scripts/hosts.sh install
      debian_need yes docker-registry:docker-registry openssl:openssl curl:curl
      node test/soak/sequences.ts --seeds "${count:-1-30}" "${@:3}"
      ;;
    histories) node test/soak/histories.ts --seeds "${count:-1-200}" "${@:3}" ;;
    docker-histories)
      scripts/hosts.sh install
      node test/soak/histories.ts --on docker --steps 5 --seeds "${count:-1-10}" "${@:3}"
      ;;
    backup-months) node test/soak/backup-months.ts "${count:-1-200}" ;;
    balance) node test/soak/balance.ts "${count:-1-200}" ;;
    host-sequences) node test/soak/host-sequences.ts "${count:-1-200}" ;;
    job-sequences) node test/soak/job-sequences.ts "${count:-1-200}" ;;
    history-bugs) node test/soak/history-bugs.ts "${@:2}" ;;
    mirrors)
      [[ $* != *--on* ]] || debian_need yes mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs mkfs.btrfs:btrfs-progs
      node test/soak/mirrors.ts --seeds "${count:-1-200}" "${@:3}"
      ;;
    mirror-bugs)
      debian_need yes mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs mkfs.btrfs:btrfs-progs
      node test/soak/mirror-bugs.ts "${@:2}"
      ;;
    tracking)
      debian_need yes mkfs.ext4:e2fsprogs python3:python3
      node test/soak/tracking.ts --seeds "${count:-1-40}" "${@:3}"
      ;;
    tracking-bugs)
      debian_need yes mkfs.ext4:e2fsprogs python3:python3
      node test/soak/tracking-bugs.ts "${@:2}"
      ;;
    tracking-kernels) test/soak/tracking-kernels.sh "${@:2}" ;;
    deploy-speed)
      scripts/hosts.sh install
      node test/bench/deploy.ts --rounds "${count:-5}" "${@:3}"
      ;;
    updates)
      scripts/hosts.sh install
      TRAEFIK_PROGRAM=$count mocha test/docker/updates-soak.ts
      ;;
    host-loss)
      scripts/hosts.sh install
      BUSY_SECONDS=${count:-600} mocha --reporter spec --fail-zero --grep "${3:-.}" test/docker/host-loss-soak.ts
      ;;
    healthy-services)
      scripts/hosts.sh install
      debian_need yes mkfs.ext4:e2fsprogs nft:nftables
      BUSY_SECONDS=${count:-600} ROLLCALL_HOSTS_DISKS=own mocha --reporter spec test/docker/healthy-services-soak.ts
      ;;
    month)
      scripts/hosts.sh install
      DEPLOYMENTS=${count:-60} mocha --reporter spec test/docker/month-soak.ts registry/test/processes/log-size.test.ts
      ;;
    move-speed)
      scripts/hosts.sh install
      node test/bench/move.ts --megabytes "${count:-1000}"
      ;;
    backup-speed)
      scripts/hosts.sh install
      node test/bench/backup.ts --megabytes "${count:-1000}"
      ;;
    failover-speed)
      scripts/hosts.sh install
      [[ $count == --* ]] || set -- "$name" --rounds "${count:-3}"
      node test/bench/takeover.ts "${@:2}"
      ;;
    quickstart | five-commands)
      scripts/hosts.sh install
      TRAEFIK_PROGRAM=$count mocha test/docker/quickstart.ts
      ;;
    registrator)
      scripts/hosts.sh install
      for part in dns cluster stop cycles; do node test/bench/registrator.ts "$part"; done
      node test/bench/registrator-many.ts
      ;;
    properties)
      for ((run = 1; run <= ${count:-20}; run++)); do
        mocha --reporter dot $(git grep -l fast-check -- '*.test.ts')
      done
      ;;
    all) for each in raft sim agents gossip processes faults properties; do soak "$each"; done ;;
    *)
      echo "scripts/soak.sh: expected raft, sim, agents, gossip, swarm, fuzz-gossip, fuzz-rpc, fuzz-http, fuzz-dns, dns-saturation, busy-cores, dns-changes, idle, clients, peer, waits, go-library, processes, slow-disk, upgrades, faults, cuts, chaos, network, nat, nat-speed, kernel-relay, real-host, names, projects, differential, sequences, histories, docker-histories, backup-months, balance, host-sequences, job-sequences, history-bugs, mirrors, mirror-bugs, tracking, tracking-bugs, tracking-kernels, deploy-speed, updates, host-loss, healthy-services, month, move-speed, backup-speed, failover-speed, quickstart, registrator, explore, seeded, properties or all, received \"$name\"" >&2
      exit 2
      ;;
  esac
}
soak "${1:-all}" "${@:2}"
