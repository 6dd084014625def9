#!/usr/bin/env bash
# Configures this host's resolver to forward .consul queries to the agent. Without --apply, the script only prints
# the configuration.
#
# Usage:
#   scripts/host-dns.sh [RESOLVER] [--address IP[:PORT]] [--domain NAME] [--apply] [--root DIRECTORY]
#
#   RESOLVER       systemd-resolved, dnsmasq, unbound or bind (default: the resolver that this host uses, or else
#                  an installed resolver).
#   --address      DNS address of the agent (default: port 53 on the address of docker0, as in compose/compose.yml).
#   --domain       DNS domain of the agent (default: consul).
#   --apply        Write the configuration and restart the resolver. Does nothing if the configuration is current.
#   --root         Write the files under this directory and do not restart the resolver. Use it to build an image
#                  or to preview the changes.
set -euo pipefail
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/host/write-file.sh"

fail() {
  echo "scripts/host-dns.sh: $*" >&2
  exit 1
}

resolver='' address='' domain=consul apply='' root=''
while (($# > 0)); do
  case $1 in
    -h | --help)
      sed -n '2,/^set -euo/{/^set -euo/d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"
      exit 0
      ;;
    --apply) apply=yes ;;
    --address | --domain | --root)
      [[ -n ${2:-} ]] || fail "$1 requires a value"
      printf -v "${1#--}" %s "$2"
      shift
      ;;
    systemd-resolved | dnsmasq | unbound | bind)
      [[ -z $resolver ]] || fail "expected one resolver, received \"$resolver\" and \"$1\""
      resolver=$1
      ;;
    *) fail "expected systemd-resolved, dnsmasq, unbound or bind, received \"$1\"; see scripts/host-dns.sh --help" ;;
  esac
  shift
done

domain=${domain%.}
[[ $domain =~ ^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$ ]] || fail "--domain: expected a name such as consul, received \"$domain\""

if [[ -z $address ]]; then
  address=$(ip -4 -o address show dev docker0 2>/dev/null | awk '{ sub("/.*", "", $4); print $4; exit }') || true
  [[ -n $address ]] || fail "this host has no docker0 interface; pass the agent's DNS address with --address, for example 127.0.0.1:8600"
fi
[[ $address =~ ^(([0-9]{1,3}\.){3}[0-9]{1,3})(:([0-9]{1,5}))?$ ]] ||
  fail "--address: expected an IPv4 address with an optional :PORT, received \"$address\""
ip=${BASH_REMATCH[1]} port=${BASH_REMATCH[4]:-53}

# An agent that answers DNS at an address of this host needs port 53 there. A resolver that listens at all addresses would take the
# port first, or as soon as the agent restarts.
device=''
if [[ $port == 53 && $ip != 127.* ]]; then
  device=$(ip -4 -o address 2>/dev/null | awk -v ip="$ip/" 'index($4, ip) == 1 && !found { print $2; found = 1 }') || true
fi

# Finds the resolver that programs of this host ask, else one that runs, else an installed one.
if [[ -z $resolver ]]; then
  # The kernel truncates process names to 15 characters.
  declare -A programs=([systemd-resolved]=systemd-resolve [dnsmasq]=dnsmasq [unbound]=unbound [bind]=named)
  declare -A folders=([systemd-resolved]=/lib/systemd/systemd-resolved [dnsmasq]=/etc/dnsmasq.d [unbound]=/etc/unbound [bind]=/etc/bind)
  order=(unbound bind dnsmasq systemd-resolved)
  asked=$(awk '$1 == "nameserver" { print $2; exit }' "$root/etc/resolv.conf" 2>/dev/null) || true
  # Lists the sockets of this host alone, not those of containers. Only root sees their programs.
  sockets=$(ss -Hlnup 'sport = :53' 2>/dev/null) || true
  [[ $asked != 127.0.0.53 ]] || resolver=systemd-resolved
  # libvirt's dnsmasq listens at its own bridge, and is nobody's resolver here.
  for place in "${asked:-127.0.0.1}" 0.0.0.0 '*' '[::]' 127.0.0.1 127.0.0.53; do
    for each in "${order[@]}"; do
      [[ -z $resolver ]] || break 2
      awk -v place="$place" -v program="\"${programs[$each]}\"" '
        { sub(/(%[^:]*)?:53$/, "", $4) }
        ($4 == place || $4 == "[" place "]") && index($0, program) { found = 1 }
        END { exit !found }' <<<"$sockets" && resolver=$each
    done
  done
  for each in "${order[@]}"; do [[ -n $resolver || ! -e ${folders[$each]} ]] || resolver=$each; done
  [[ -n $resolver ]] || fail "cannot detect a resolver on this host; specify systemd-resolved, dnsmasq, unbound or bind"
fi

restart=(systemctl restart "$resolver") anchor_file=''
case $resolver in
  systemd-resolved)
    file=/etc/systemd/resolved.conf.d/$domain.conf
    # A port in this setting needs systemd 246.
    [[ $port == 53 ]] && server=$ip || server=$ip:$port
    text="[Resolve]
DNS=$server
Domains=~$domain"
    # Nobody signs this domain. DNSSEC=false would count for all others, too.
    anchor_file=/etc/dnssec-trust-anchors.d/$domain.negative
    ;;
  dnsmasq)
    file=/etc/dnsmasq.d/$domain.conf
    text="server=/$domain/$ip#$port
# Answers are private addresses, which stop-dns-rebind would drop.
rebind-domain-ok=/$domain/"
    if [[ -n $device ]]; then
      text+="
# The agent listens there.
except-interface=$device"
      # Without one of these two options dnsmasq binds all addresses, and only ignores queries to the excluded ones.
      grep -qsE '^ *bind-(interfaces|dynamic)' "$root/etc/dnsmasq.conf" $(find "$root/etc/dnsmasq.d" -type f ! -path "$root$file" 2>/dev/null) ||
        text+=$'\nbind-dynamic'
    fi
    ;;
  unbound)
    file=/etc/unbound/unbound.conf.d/$domain.conf
    text="server:
  # Nobody signs this domain, its answers are private addresses, and the agent may be on this host.
  domain-insecure: \"$domain\"
  private-domain: \"$domain\"
  do-not-query-localhost: no
forward-zone:
  name: \"$domain\"
  forward-addr: $ip@$port"
    ;;
  bind)
    file=/etc/bind/$domain.conf
    text="zone \"$domain\" {
  type forward;
  forward only;
  forwarders { $ip port $port; };
};"
    restart=(systemctl restart named)
    ;;
esac

# Any such file ends the list that systemd-resolved has built in, so the usual private domains are in it, too.
anchors() { echo "$domain" {test,home,corp,internal,intranet,lan,local,private,home.arpa} {10,168.192}.in-addr.arpa {16..31}.172.in-addr.arpa d.f.ip6.arpa | tr ' ' '\n'; }

# BIND reads no configuration folder, and would validate the domain against the root's DNSSEC keys.
include="include \"$file\";"
statements=("validate-except { \"$domain\"; };")
[[ -z $device ]] || statements+=("listen-on { !$ip; any; };")

if [[ -z $apply ]]; then
  printf '# %s\n%s\n' "$file" "$text"
  [[ -z $anchor_file ]] || printf '\n# %s\n%s\n' "$anchor_file" "$(anchors)"
  if [[ $resolver == bind ]]; then
    printf '\n# /etc/bind/named.conf.local\n%s\n\n# /etc/bind/named.conf.options, within options { }\n' "$include"
    printf '%s\n' "${statements[@]}"
  fi
  echo "host-dns: nothing was changed; add --apply to write this configuration and run: ${restart[*]}" >&2
  exit 0
fi

local_file=/etc/bind/named.conf.local options_file=$root/etc/bind/named.conf.options
if [[ $resolver == bind ]]; then
  for statement in "${statements[@]}"; do
    if grep -qsF "$statement" "$options_file"; then continue; fi
    if grep -qsE "^[[:space:]]*${statement%% *}[[:space:]]" "$options_file"; then
      fail "$options_file already has a ${statement%% *} statement; merge this into it: $statement"
    fi
    grep -qsE '^options *\{' "$options_file" || fail "$options_file has no \"options {\" block; add a block that contains: ${statements[*]}"
  done
fi

changed=''
write() { # FILE TEXT
  [[ $(cat "$root$1" 2>/dev/null) != "$2" ]] || return 0
  mkdir -p "$(dirname "$root$1")"
  write_file "$root$1" 644 printf '%s\n' "$2" || fail "could not write $root$1; see the error above"
  changed=yes
}
write "$file" "$text"
[[ -z $anchor_file ]] || write "$anchor_file" "$(anchors)"
if [[ $resolver == bind ]]; then
  if ! grep -qsxF "$include" "$root$local_file"; then
    text=$([[ ! -e $root$local_file ]] || cat "$root$local_file")
    write "$local_file" "${text:+$text$'\n'}$include"
  fi
  for statement in "${statements[@]}"; do
    if ! grep -qsF "$statement" "$options_file"; then
      text=$(sed -E "0,/^options *\{/s//&\n\t$statement/" "$options_file")
      write "${options_file#"$root"}" "$text"
    fi
  done
fi
if [[ -z $changed ]]; then
  echo "host-dns: $resolver is already configured"
elif [[ -n $root ]]; then
  echo "host-dns: wrote $root$file"
else
  "${restart[@]}" || fail "wrote $file, but \"${restart[*]}\" failed; restart $resolver manually"
  echo "host-dns: wrote $file; $resolver now forwards .$domain queries to $ip port $port"
fi
