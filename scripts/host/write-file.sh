# shellcheck shell=bash
# Writes the files that a user may have created or changed. Source this file, or run its text as `bash -c TEXT write-file ARGUMENT...`.
#
#   write_file FILE MODE COMMAND...    stores the output of the command in the file, and flushes the file to disk
#
# An existing file keeps its mode, owner and links, and also its content if the command or the write fails. A new file gets MODE.
# MODE 600 marks a snapshot or a secret: its other hard links are older backups and keep their content, and a file that all users can read causes a warning.

write_file() {
  local file status=0
  if [[ -e $1 && ! -f $1 ]]; then
    echo "$1 is a directory, a device or a pipe; expected a regular file" >&2
    return 1
  fi
  file=$(readlink -f -- "$1") || file=$1
  # Resolvers ignore files whose names start with a dot. The variable is global, so that a trap can remove the file.
  if [[ -w $file && ! -w $(dirname -- "$file") ]]; then unfinished_file=$(mktemp); else
    unfinished_file=$(mktemp -- "$(dirname -- "$file")/.${file##*/}.XXXXXX")
  fi || return 1
  "${@:3}" >"$unfinished_file" && put_in_place "$1" "$2" "$file" || status=$?
  rm -f -- "$unfinished_file"
  # Flushing a directory requires permission to read it.
  sync -- "$(dirname -- "$file")" 2>/dev/null || true
  return "$status"
}

put_in_place() { # NAME MODE FILE
  local is_new=''
  [[ -e $3 ]] || is_new=yes
  # Opening the file by its name lets the kernel refuse a file or link that another user has placed in a directory such as /tmp.
  if [[ -z $is_new || -L $1 ]]; then (umask 077 && : >>"$1") || return; fi
  if [[ -n $is_new ]]; then
    sync -- "$unfinished_file" && chmod "$2" -- "$unfinished_file" && mv -f -- "$unfinished_file" "$3"
    return
  fi
  [[ $2 != 600 || $(stat -c %a -- "$3") != *[4-7] ]] ||
    echo "Warning: $1 contains secrets, and every user can read it; restrict it with \"chmod o-r\"" >&2
  replace_file "$3" "$2" 2>/dev/null || overwrite_file "$3"
}

# Replaces the file atomically. Fails for a file that has hard links or is mounted, or whose owner this user cannot assign.
replace_file() { # FILE MODE
  local identity='%d %u %g %a'
  [[ $2 == 600 ]] || identity+=' %h'
  # Only GNU cp has these options, which also copy ACLs and SELinux labels.
  cp --attributes-only --preserve=all --no-preserve=timestamps -- "$1" "$unfinished_file" ||
    { chown "$(stat -c %u:%g -- "$1")" -- "$unfinished_file" && chmod "$(stat -c %a -- "$1")" -- "$unfinished_file"; }
  [[ $(stat -c "$identity" -- "$1") == "$(stat -c "$identity" -- "$unfinished_file")" && -w $(dirname -- "$1") ]] &&
    sync -- "$unfinished_file" && mv -f -- "$unfinished_file" "$1"
}

# Truncates only after the write, so that restoring the previous content needs no free space.
copy_content() { cat -- "$1" 1<>"$2" && truncate -s "$(stat -c %s -- "$1")" -- "$2" && sync -- "$2"; } # SOURCE FILE

overwrite_file() { # FILE
  local previous=$unfinished_file.previous status=0
  if ! (umask 077 && set -C && cat -- "$1" >"$previous"); then
    status=1
  elif ! copy_content "$unfinished_file" "$1"; then
    status=1
    copy_content "$previous" "$1" || { echo "could not restore $1; its previous content is in $previous" >&2 && return 1; }
  fi
  rm -f -- "$previous"
  return "$status"
}

[[ $0 != write-file ]] || write_file "$@"
