# shellcheck shell=bash
# Sourced by scripts/join.sh, scripts/upgrade.sh and scripts/leave.sh, which define `say`: the Docker CLI plugin `docker rollcall`.
# The plugin and the Node that runs it are copied from the registrator's image, so the host needs no Node.
#
#   install_plugin       installs the plugin or brings it up to date. A failure is only a warning
#   installed_plugins    prints the plugin's files
#   remove_plugin

# Docker looks for plugins in the directory cli-plugins below each of these. Nothing is installed outside of ROLLCALL_BIN if that is set.
plugin_homes() {
  if [[ -n ${ROLLCALL_BIN:-} ]]; then echo "$ROLLCALL_BIN"; else printf '%s\n' /usr/local/lib/docker "${DOCKER_CONFIG:-${HOME:-}/.docker}"; fi
}

is_our_plugin() { [[ ! -L $1 ]] && grep -qs "^# Rollcall's Docker CLI plugin" "$1"; }

install_plugin() {
  local home image file files
  # An image of an older release has no plugin.
  image=$(docker image inspect --format '{{if index .Config.Labels "rollcall.plugin"}}{{.Id}}{{end}}' rollcall/registrator 2>/dev/null) || true
  [[ $image == sha256:* ]] || return 0
  while read -r home; do
    if (umask 022 && mkdir -p "$home/cli-plugins") 2>/dev/null && [[ -w $home && -w $home/cli-plugins ]]; then break; fi
  done < <(plugin_homes)
  file=$home/cli-plugins/docker-rollcall files=$home/rollcall-plugin
  if [[ -z $home ]]; then
    say "\"docker rollcall\" was not installed, because you cannot write to $(plugin_homes | paste -sd' ' -)"
  elif [[ -e $file || -L $file ]] && ! is_our_plugin "$file"; then
    say "\"docker rollcall\" was not installed, because this host already has $file"
  elif [[ -e $file && $(cat "$files/image" 2>/dev/null) == "$image" ]]; then
    return 0
  elif (umask 022 && copy_plugin "$image" "$files" && write_plugin_launcher "$files" "$file"); then
    say "installed the command \"docker rollcall\" as $file"
  else
    rm -rf "$files.new"
    say "warning: could not install \"docker rollcall\" in $home; see the error above"
  fi
}

copy_plugin() { # IMAGE DIRECTORY
  local new=$2.new
  # shellcheck disable=SC2016
  local pack='node=$(command -v node); exec tar -ch -C "${node%/*}" node \
    -C /usr/local/lib/rollcall docker-rollcall.mjs docker-rollcall-parts $(for file in $(ldd "$node" | grep -o "/[^ ]*"); do echo "-C ${file%/*} ${file##*/}"; done)'
  rm -rf "$new" && mkdir "$new" &&
    docker run --rm --network none --no-healthcheck --log-driver none --entrypoint sh "$1" -c "$pack" | tar -xoC "$new" &&
    echo "$1" >"$new/image" && find "$new" -exec sync -- {} + && rm -rf "$2" && mv "$new" "$2"
}

write_plugin_launcher() { # DIRECTORY FILE
  local node=("$1/node") loaders=("$1"/ld-*)
  # A host with another C library, such as Alpine, uses the libraries of the image.
  "${node[@]}" --version >/dev/null 2>&1 || node=("${loaders[0]}" --library-path "$1" "$1/node")
  "${node[@]}" "$1/docker-rollcall.mjs" version >/dev/null || return
  write_file "$2" 755 printf '%s\n' '#!/usr/bin/env bash' \
    "# Rollcall's Docker CLI plugin, written by scripts/join.sh and removed by scripts/leave.sh." \
    "ROLLCALL_PLUGIN=$(printf '%q exec' "$2")$(printf ' %q' "${node[@]}" --disable-sigusr1 "$1/docker-rollcall.mjs") \"\$@\""
}

installed_plugins() {
  local home
  plugin_homes | while read -r home; do
    ! is_our_plugin "$home/cli-plugins/docker-rollcall" || printf '%s\n' "$home/cli-plugins/docker-rollcall" "$home/rollcall-plugin"
  done
}

remove_plugin() {
  local file
  installed_plugins | while read -r file; do
    # With either variable, an older plugin would leave the removed context selected.
    if [[ -f $file && -w $file ]]; then env -u DOCKER_HOST -u DOCKER_CONTEXT "$file" disconnect || true; fi
    rm -rf "$file" 2>/dev/null || say "you do not have permission to remove the Docker plugin; run as root: rm -r $(printf %q "$file")"
  done
}
