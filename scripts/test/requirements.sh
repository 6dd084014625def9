# Sourced by scripts/test.sh: brings what tests need beyond the files of this repository.
#
#   test_requirements INSTALL [FILE...]    INSTALL is yes or no; without a FILE, for all tests
#
# Node and the npm packages, which it puts first on PATH, the Consul to compare with, and programs from Debian packages. These it installs
# as root with "yes"; otherwise it names what is missing, and the tests that need it are skipped. Fails where no test can run, for
# mocha is not on PATH then, and where CI is set and something is missing. The engines of test/docker come with scripts/hosts.sh install.

source scripts/tools/debian.sh

test_requirements() {
  local install=$1 files=${*:2} code=0
  [[ -d node_modules ]] || debian_need "$install" npm:'nodejs npm' || return 1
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

  local needed=(curl:curl dig:bind9-dnsutils kdig:knot-dnsutils redis-server:redis-server git:git python3:python3)
  if ((EUID == 0)); then needed+=(iptables:iptables wget:wget); fi
  if [[ -z $files || $files == *test/web/* ]]; then needed+=("${CHROMIUM:-chromium-headless-shell}:chromium-headless-shell"); fi
  if [[ -z $files || $files == *test/examples/* ]]; then
    needed+=(haproxy:haproxy promtool:prometheus caddy:caddy pg_lsclusters:postgresql patroni:'patroni python3-consul')
    docker compose version >/dev/null 2>&1 || needed+=(docker-compose:docker-compose)
  fi
  if [[ -z $files || $files == *test/packages/* ]]; then
    needed+=(qemu-aarch64-static:qemu-user-static groff:groff-base
      /usr/aarch64-linux-gnu/lib/ld-linux-aarch64.so.1:libstdc++6-arm64-cross)
    if ((EUID == 0)); then needed+=(systemd-nspawn:systemd-container); fi
  fi
  debian_need "$install" "${needed[@]}" || code=1
  if [[ $install == yes && (-z $files || $files =~ test/(peer|web|docker)/) ]]; then
    patiently 'fetching Consul' scripts/peer-consul.sh >/dev/null || code=1
  fi
  ((code == 0)) || echo 'tests that need what is missing are skipped' >&2
  [[ $code == 0 || -z ${CI:-} ]]
}
