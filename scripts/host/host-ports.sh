# Sourced by scripts/join.sh: tests ports between hosts with containers of rollcall/registry. scripts/host/join-ssh.sh runs the first three
# functions on other hosts, so they use nothing else of these scripts.
#
#   listen_at ADDRESS published|host PORT/PROTOCOL...    answers there, as a container with published ports or with the host's network would
#   end_listening
#   closed_ports ADDRESS/PORT/PROTOCOL...                prints those that this host does not reach. UDP needs `listen_at` there
#   say_closed_member_ports                              before this host joins by an address: names the TCP ports that it does not reach

listen_at() {
  local address=$1 container=rollcall-ports-$2 options=(--network host --userns=host) each
  if [[ $2 == published ]]; then
    options=()
    for each in "${@:3}"; do options+=(-p "$address:${each%/*}:$each"); done
    address=0.0.0.0
  fi
  docker rm -fv "$container" >/dev/null 2>&1 || true
  docker run -d --name "$container" "${options[@]}" --read-only --cap-drop ALL --no-healthcheck --log-driver json-file \
    --entrypoint node rollcall/registry -e '
    const [address, ...ports] = process.argv.slice(1)
    const listen = ([port, protocol]) => new Promise((resolve) => {
      if (protocol === "tcp") return require("net").createServer((socket) => socket.destroy()).listen(+port, address, resolve)
      const socket = require("dgram").createSocket(address.includes(":") ? "udp6" : "udp4")
      socket.on("message", (text, from) => `${text}` === "rollcall?" && socket.send("yes", from.port, from.address)).bind(+port, address, resolve)
    })
    Promise.all(ports.map((each) => listen(each.split("/")))).then(() => console.log("listens"))
    process.on("uncaughtException", ({ message }) => { console.log(message); process.exit(1) })
    setTimeout(process.exit, 600000)' "$address" "${@:3}" >/dev/null || return 1
  read -r each < <(docker logs -f "$container" 2>&1) || true
  [[ $each == listens ]] || { echo "$each" >&2 && return 1; }
}

end_listening() { docker rm -fv rollcall-ports-{published,host} >/dev/null 2>&1 || true; }

closed_ports() {
  docker run --rm --network host --userns=host --cap-drop ALL --no-healthcheck --entrypoint node rollcall/registry -e '
    const closed = new Set(process.argv.slice(1))
    const end = () => { for (const each of closed) console.log(each); process.exit() }
    const knock = (target) => {
      const [address, port, protocol] = target.split("/")
      const socket = protocol === "tcp" ? require("net").connect(+port, address) : require("dgram").createSocket(address.includes(":") ? "udp6" : "udp4")
      socket.on("error", () => {}).on(protocol === "tcp" ? "connect" : "message", () => closed.delete(target) && closed.size === 0 && end())
      if (protocol === "udp") socket.send("rollcall?", +port, address)
    }
    // Rounds are counted, not seconds: a busy host gets as many answers as an idle one.
    const round = (left) => { closed.forEach(knock); setTimeout(left > 0 ? round : end, 1000, left - 1) }
    round(7)' "$@"
}

# A closed port does not end the script: hosts may be started in any order, and the registry goes on trying.
say_closed_member_ports() {
  local address port targets=() closed
  # A member with a port of its own has others, too.
  [[ -n $join_ip && -z $(container_of registry) && ! $join_ip =~ (\]|\.[0-9]+): ]] || return 0
  for address in "${joined[@]}"; do
    for port in 8300 8301 ${secure:+8501}; do targets+=("$address/$port/tcp"); done
  done
  closed=$(closed_ports "${targets[@]}" 2>/dev/null) || return 0
  [[ -n $closed ]] || return 0
  say "this host does not reach $(sed -E 's|/| at |' <<<"$closed" | paste -sd, - | sed 's/,/, /g')"
  say "if a member runs there, let these ports and 8301/udp through the firewalls, in both directions; this host goes on trying"
}
