# Sourced by scripts/test.sh: brings what tests need beyond the files of this repository.
#
#   node_requirements INSTALL               Node and the npm packages, which it puts first on PATH. Fails if no test can run
#   program_requirements INSTALL FILE...    programs from Debian's packages, and the Consul to compare with. Fails if CI is set and
#                                           one is missing
#   docker_requirements INSTALL JOURNAL     the engines for test/docker. Fails if these tests cannot run
#   deployment_requirements JOURNAL         Compose and Buildx for the tests of `docker rollcall`. Notes their versions
#
# INSTALL is yes or no. Debian's packages are installed only with yes and as root; otherwise the functions name what is missing.

source scripts/tools/debian.sh

deployment_tests='test/docker/(gate/(first-user|journey|upgrade)|(gate|long)/(backups|deploy|failover|host-loss|jobs|laptop|nat|protected-|recipes))'

node_requirements() {
  local install=$1
  debian_need_for_node "$install" || return 1
  source scripts/node.sh || return 1
  PATH=$PWD/node_modules/.bin:$PATH
  if [[ $install == no && ! -d node_modules ]]; then
    echo 'node_modules is missing and nothing is to be installed; run: scripts/node.sh npm ci' >&2
    return 1
  elif [[ $install == yes && (! -d node_modules || package-lock.json -nt node_modules/.package-lock.json) ]]; then
    echo '== npm ci'
    patiently 'installing them' scripts/node.sh npm ci --silent || {
      echo 'npm ci failed; scripts/node.sh npm ci says why' >&2
      return 1
    }
  fi
}

program_requirements() {
  local install=$1 files=${*:2} code=0
  local needed=(curl:curl jq:jq dig:bind9-dnsutils kdig:knot-dnsutils redis-server:redis-server git:git python3:python3 zsh:zsh fish:fish shellcheck:shellcheck)
  if ((EUID == 0)); then needed+=(iptables:iptables wget:wget); fi
  if [[ $files =~ test/web/|slow/(laptop|log-pages) ]]; then needed+=("${CHROMIUM:-chromium-headless-shell}:chromium-headless-shell"); fi
  if [[ $files =~ slow/(laptop|kept-logins|ssh-waits) ]]; then needed+=(sshd:openssh-server ssh:openssh-client); fi
  if [[ $EUID == 0 && $files =~ test/docker/|slow/(fence|nft)|entry-addresses ]]; then needed+=(nft:nftables ip:iproute2); fi
  if [[ $files =~ $deployment_tests ]]; then needed+=(docker-registry:docker-registry openssl:openssl); fi
  if [[ $files == *test/examples/* ]]; then
    needed+=(haproxy:haproxy promtool:prometheus caddy:caddy pg_lsclusters:postgresql patroni:'patroni python3-consul')
    docker compose version >/dev/null 2>&1 || needed+=(docker-compose:docker-compose)
  fi
  if [[ $files == *test/packages/* ]]; then
    needed+=(qemu-aarch64-static:qemu-user-static groff:groff-base
      /usr/aarch64-linux-gnu/lib/ld-linux-aarch64.so.1:'libstdc++6-arm64-cross libatomic1-arm64-cross')
    if ((EUID == 0)); then needed+=(systemd-nspawn:systemd-container); fi
  fi
  debian_need "$install" "${needed[@]}" || code=1
  if [[ $install == yes && $files =~ test/(peer|web|docker)/ ]]; then
    patiently 'fetching Consul' scripts/peer-consul.sh >/dev/null || code=1
  fi
  ((code == 0)) || echo 'tests that need what is missing are skipped' >&2
  [[ $code == 0 || -z ${CI:-} ]]
}

docker_requirements() {
  local install=$1 journal=$2 lacking=''
  if ((EUID != 0)); then
    lacking='the Docker tests make network namespaces and engines, and need root'
  elif [[ $install == yes ]]; then
    scripts/hosts.sh install || lacking='what the Docker tests need could not be installed'
  elif ! command -v dockerd >/dev/null; then
    lacking='no dockerd, and --no-install was given'
  fi
  if [[ -z $lacking && ${ROLLCALL_ENGINE:-} != system ]] && ! scripts/tools/peer-docker.sh >/dev/null; then
    if [[ -n ${ROLLCALL_ENGINE:-} ]]; then
      lacking="there is no engine $ROLLCALL_ENGINE"
    else
      # No failure: an upload to Debian must not stop a change of ours.
      echo 'NOTE: Docker 28.5 could not be fetched; all tests ran on the engine of this system' | tee -a "$journal" >&2
      export ROLLCALL_ENGINE=system
    fi
  fi
  [[ -z $lacking ]] || echo "NOTE: skipped the Docker tests: $lacking" | tee -a "$journal" >&2
  [[ -z $lacking ]]
}

# A failed download is only noted: an upload to Debian or conda-forge must not stop a change of ours.
deployment_requirements() {
  local journal=$1 buildx='no Buildx'
  ROLLCALL_TEST_COMPOSE=${ROLLCALL_TEST_COMPOSE:-$(scripts/peer-compose.sh newest || scripts/peer-compose.sh 2)}
  ROLLCALL_TEST_BUILDX=${ROLLCALL_TEST_BUILDX:-$(scripts/tools/peer-buildx.sh || echo none)}
  export ROLLCALL_TEST_COMPOSE ROLLCALL_TEST_BUILDX
  [[ $ROLLCALL_TEST_BUILDX == none ]] || buildx="Buildx $("$ROLLCALL_TEST_BUILDX" version | cut -d ' ' -f 2)"
  # The build of conda-forge reports its version as "dev", so the note has the path.
  echo "NOTE: the deployment tests default to ${ROLLCALL_TEST_COMPOSE#"$PWD"/} and $buildx" >>"$journal"
}
