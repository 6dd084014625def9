#!/usr/bin/env bash
# Runs the tests of Consul's Go library against our bundled program, or against another Consul, and compares the outcome with the table
# "Tests of the Go library" in docs/compatibility/README.md. Ends with 1 if another test fails or a listed one passes.
#
#   [TESTS=REGEX] [JOBS=4] scripts/soak.sh go-library [CONSUL]
#
# Go fetches the library into a temporary folder. Each test is a process in namespaces of its own: it has only a loopback interface, and a
# panic or a timeout ends its servers and no other test. The output of each test stays in .cache/go-library/.
set -euo pipefail
other=${1:+$(realpath -e "$1")}
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/node.sh
export LC_ALL=C

library=github.com/hashicorp/consul/api@v1.34.5
logs=$PWD/.cache/go-library/$(basename "${other:-rollcall}")

fail() {
  echo "test/soak/go-library.sh: $1" >&2
  exit 2
}
isolated() { unshare --map-root-user --net --pid --mount-proc --kill-child sh -c 'ip link set lo up && "$@"' sh "$@"; }
# edit FILE TEXT REPLACEMENT
edit() {
  grep -qF "$2" "$1" || fail "expected \"$2\" in $1 of $library"
  local text=$(<"$1")
  printf '%s\n' "${text/"$2"/"$3"}" >"$1"
}

command -v go >/dev/null || fail 'expected "go" on the PATH; install Go 1.21 or later, which fetches the version that the library needs'
isolated true || fail 'expected that "unshare" may make namespaces, and that "ip" is there; run this as root'
listed=$(sed -n '/^## Tests of the Go library/,/^## /p' docs/compatibility/README.md | grep '^|' | grep -oP '`\KTest\w+(?=`)') ||
  fail 'expected a table of tests in docs/compatibility/README.md'
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
rm -rf "$logs"
mkdir -p "$logs" "$work"/{bin,tmp,test/{client_certs,hostname,ca_path}}

node scripts/bundle.ts registry
cp -r dist/registry.mjs dist/registry-parts "$work"
cd "$work"
if [[ -n $other ]]; then
  ln -s "$other" bin/consul
else
  printf '#!/bin/sh\nexec node %q "$@"\n' "$work/registry.mjs" >bin/consul
  chmod +x bin/consul
fi

# The tests read certificates from a folder that is not part of the module.
node registry.mjs tls ca create >/dev/null
node registry.mjs tls cert create -server -additional-dnsname=consul.test >/dev/null
node registry.mjs tls cert create -client >/dev/null
for name in client_certs/rootca hostname/CertAuth ca_path/ca; do cp consul-agent-ca.pem "test/$name.crt"; done
for name in server:client_certs/server client:client_certs/client client:hostname/Alice; do
  cp "dc1-${name%:*}-consul-0.pem" "test/${name#*:}.crt"
  cp "dc1-${name%:*}-consul-0-key.pem" "test/${name#*:}.key"
done

go mod download "$library"
cp -r --no-preserve=mode "$(go env GOMODCACHE)/$library" api
cd api
go mod vendor
# The helper asks a new server for two seconds. On a busy machine it has to go on until the first answer.
edit vendor/github.com/hashicorp/consul/sdk/testutil/server.go 'for !time.Now().After(deadline) {' \
  'for !time.Now().After(deadline) || failed && time.Since(deadline) < 30*time.Second {'
# Most tests wait for the CA of the service mesh without using it.
[[ -n $other ]] || edit api_test.go 'server.WaitForActiveCARoot(t)' ''
go test -c -trimpath -vet=off -o "$work/bin/" . ./watch

# run PACKAGE TEST: prints PASS, FAIL or SKIP, and the test
run() {
  local outcome=FAIL log=$logs/$2.log
  if isolated "$1.test" -test.v -test.timeout=2m -test.run="^$2\$" >"$log" 2>&1; then outcome=$(grep -oP '^--- \K\w+' "$log"); fi
  echo "$outcome $2"
}
export -f run isolated
export logs PATH=$work/bin:$PATH TMPDIR=$work/tmp
for package in api watch; do "$package.test" -test.list="${TESTS:-.}" | sed "s/^/$package /"; done >../tests
[[ -s ../tests ]] || fail "no test has a name that matches TESTS=${TESTS:-}"
xargs -P "${JOBS:-4}" -L 1 bash -c 'run "$@"' run <../tests | tee "$logs/outcomes"

echo "== $(cut -d ' ' -f 1 "$logs/outcomes" | sort | uniq -c | xargs); their output is in $logs"
differences=$(
  grep '^FAIL' "$logs/outcomes" | grep -vwF "$listed" | sed 's/^FAIL/fails, and is not listed:/' || true
  grep -P "${TESTS:-.}" <<<"$listed" | grep -vxFf <(sed -n 's/^FAIL //p' "$logs/outcomes") | sed 's/^/is listed, and does not fail: /' || true
)
[[ -z $differences ]] || { sort <<<"$differences" && exit 1; }
