# Sourced by scripts/join.sh and scripts/leave.sh, which define `root`, `say` and `project`: `registry` and `registrator` as commands of this host.
# Both are copies of scripts/host/in-container.sh, so they work for users who cannot read this folder.
#
#   install_commands        writes them, unless the host has other programs of these names
#   command_for NAME        prints how it is typed on this host; needs `container_name`
#   installed_commands      prints their files
#   remove_commands

is_our_command() { [[ -f $1 && ! -L $1 ]] && grep -qs "^# Rollcall's command of a Docker host" "$1"; }

command_folders() {
  if [[ -n ${ROLLCALL_BIN:-} ]]; then echo "$ROLLCALL_BIN"; else printf '%s\n' /usr/local/bin ${HOME:+"$HOME/.local/bin"}; fi
}

# Prints a program of that name which ours would replace or hide, or which would hide ours.
foreign_command() { # NAME FOLDER
  local file
  while read -r file; do
    if [[ -e $file || -L $file ]] && ! is_our_command "$file"; then echo "$file" && return; fi
  done < <(echo "$2/$1" && type -aP "$1")
  return 1
}

install_commands() {
  local folder name text other written=()
  text=$(cd "$root/scripts/host" && sed -e "s/^project=.*/project=${project:-compose}/" -e '/^source write-file.sh$/{r write-file.sh' -e 'd;}' \
    -e '/^source local-engine.sh$/{r local-engine.sh' -e 'd;}' in-container.sh)
  # In the network of its host, the agent has no port for the command line.
  ! uses_host_network || text=${text/agent=127.0.0.1:8400/agent=127.0.0.1:8500}
  while read -r folder; do
    if (umask 022 && mkdir -p "$folder") 2>/dev/null && [[ -w $folder ]]; then break; fi
  done < <(command_folders)
  if [[ -z $folder ]]; then
    say "the \"registry\" command was not installed, because you cannot write to $(command_folders | paste -sd' ' -); set ROLLCALL_BIN to another directory"
    return
  fi
  for name in registry registrator; do
    if other=$(foreign_command "$name" "$folder"); then
      say "the \"$name\" command was not installed, because this host already has $other"
    elif [[ $(cat "$folder/$name" 2>/dev/null) != "$text" ]]; then
      write_file "$folder/$name" 755 printf '%s\n' "$text" || continue
      written+=("$name")
    fi
  done
  ((${#written[@]} > 0)) || return 0
  other=''
  [[ :$PATH: == *":$folder:"* ]] || other=". To add that directory to your PATH, run: export PATH=$(printf %q "$folder"):\$PATH"
  say "installed commands in $folder: ${written[*]}$other"
}

command_for() {
  if is_our_command "$(type -P "$1")"; then echo "$1"; else echo "docker exec $(container_name "$1") $1"; fi
}

installed_commands() {
  local folder name
  command_folders | while read -r folder; do
    for name in registry registrator; do ! is_our_command "$folder/$name" || echo "$folder/$name"; done
  done
}

remove_commands() {
  local file
  installed_commands | while read -r file; do
    rm -f "$file" 2>/dev/null || say "you do not have permission to remove a command; run as root: rm $(printf %q "$file")"
  done
}
