# Sourced by scripts/join.sh: reads and changes a .env file as Docker Compose understands it.
#
#   env_read FILE              the file's values are then in env_values[KEY]; a file that is missing has none
#   env_write FILE KEY VALUE…  gives keys new values; every other line stays as it is, byte for byte. Needs write-file.sh
#   env_profiles TEXT          prints a list of profiles as Compose reads it
#   env_doubts FOLDER          prints a line for each setting that the Compose files of the folder would pass over
#
# Understood are a byte-order mark, lines that end in CRLF, `export KEY=`, blanks around `=`, values in quotes, ` # comment`
# and ${OTHER}, ${OTHER:-default}, $OTHER. docker-compose 1.29 and Docker Compose 2 read a few forms differently, such as
# `KEY: value` and `$OTHER`. Those are taken as Compose 2 has them, and env_unlike[KEY] is set: written anew as KEY=VALUE,
# both read them alike.

declare -A env_values=() env_unlike=()
# The file's unchanged text in pieces, and the key that each piece sets; comments and blank lines set none.
env_texts=() env_keys=()

env_read() { # FILE
  # Process bytes, independent of the shell's locale.
  local LC_ALL=C text piece line head value quote pattern before first
  local statement='^[[:space:]]*(export[[:space:]]+)?([A-Za-z_][A-Za-z0-9_.]*)[[:space:]]*([=:])[[:space:]]*(.*)$'
  local -A closed=(['"']='^"(([^"\]|\\.)*)"(.*)$' ["'"]="^'(([^'\\]|\\\\.)*)'(.*)\$")
  env_values=() env_unlike=() env_texts=() env_keys=()
  [[ -e $1 ]] || return 0
  if [[ $(od -An -tx1 -N2 -- "$1") =~ ^\ (ff fe|fe ff)$ ]] || [[ $(tr -d '\0' <"$1" | wc -c) != $(wc -c <"$1") ]]; then
    echo "$1 is not UTF-8 text, so Docker Compose cannot read it; save it as UTF-8" >&2
    return 1
  fi
  # Command substitution removes trailing newlines; an appended full stop preserves them.
  text=$(cat -- "$1" && printf .) || return 1
  text=${text%.} text=${text#$'\xef\xbb\xbf'}
  if [[ $text =~ $'\r'[[:blank:]]*(export[[:blank:]]+)?[A-Za-z_][A-Za-z0-9_.]*[[:blank:]]*= ]]; then
    echo "$1 has lines that end with a carriage return (CR) alone; save it with LF or CRLF line endings" >&2
    return 1
  fi
  while [[ -n $text ]]; do
    env_take_line
    line=${piece%$'\n'} line=${line%$'\r'}
    if ! [[ $line =~ $statement ]]; then
      env_texts+=("$piece") env_keys+=('')
      continue
    fi
    head=${BASH_REMATCH[2]} value=${BASH_REMATCH[4]}
    unset "env_unlike[$head]"
    [[ ${BASH_REMATCH[3]} == '=' ]] || env_unlike[$head]=yes
    quote=${value:0:1}
    if [[ $quote == ['"'\'] ]]; then
      pattern=${closed[$quote]} before=$text first=$piece
      # A quoted value may span several lines.
      until [[ $value =~ $pattern || -z $text ]]; do
        value+=$'\n'${text%%$'\n'*}
        line=$piece
        env_take_line
        piece=$line$piece
      done
      if ! [[ $value =~ $pattern ]]; then
        # The quote is never closed: neither version of Compose reads a value.
        text=$before
        env_texts+=("$first") env_keys+=('')
        continue
      fi
      value=${BASH_REMATCH[1]}
      [[ ${BASH_REMATCH[3]} =~ ^[[:space:]]*(#.*)?$ && $value != *\\* ]] || env_unlike[$head]=yes
      value=${value//\\"$quote"/"$quote"}
    else
      value=${value%%[[:space:]]#*}
      value=${value%"${value##*[![:space:]]}"}
    fi
    if [[ $value == *'$'* ]]; then
      [[ $quote != "'" && ! $value =~ \$([^{]|$) ]] || env_unlike[$head]=yes
      [[ $quote == "'" ]] || env_expand
    fi
    env_texts+=("$piece") env_keys+=("$head")
    env_values[$head]=$value
  done
}

# Takes the next line from `text`, with its end, to `piece`.
env_take_line() {
  piece=${text%%$'\n'*}
  text=${text:${#piece}}
  if [[ -n $text ]]; then piece+=$'\n' text=${text:1}; fi
}

# Expands variables in `value`: from the file, else from this shell.
env_expand() {
  local rest=$value name default
  value=''
  while [[ $rest =~ ^([^$]*)\$(\{([A-Za-z_][A-Za-z0-9_]*)(:?-([^}]*))?\}|([A-Za-z_][A-Za-z0-9_]*))(.*)$ ]]; do
    name=${BASH_REMATCH[3]}${BASH_REMATCH[6]} default=${BASH_REMATCH[5]}
    value+=${BASH_REMATCH[1]} rest=${BASH_REMATCH[7]}
    value+=${env_values[$name]:-${!name:-$default}}
  done
  value+=$rest
}

env_write() { write_file "$1" 644 env_print "${@:2}"; } # FILE KEY VALUE...

# Prints the text of the last `env_read`, with the new values.
env_print() { # KEY VALUE...
  local LC_ALL=C index end=$'\n' last text=''
  local -A values=() places=()
  local -a order=()
  while (($# > 0)); do
    values[$1]=$2
    order+=("$1")
    shift 2
  done
  # If several lines set a key, the last one wins.
  for index in "${!env_keys[@]}"; do [[ -z ${env_keys[index]} ]] || places[${env_keys[index]}]=$index; done
  [[ ${env_texts[0]:-} != *$'\r\n' ]] || end=$'\r\n'
  for index in "${!env_texts[@]}"; do
    last=${env_texts[index]}
    if [[ -n ${env_keys[index]} && -n ${values[${env_keys[index]}]+set} && ${places[${env_keys[index]}]} == "$index" ]]; then
      last=${env_keys[index]}=${values[${env_keys[index]}]}$end
    fi
    text+=$last
  done
  [[ -z $text || $text == *$'\n' ]] || text+=$end
  for index in "${order[@]}"; do
    [[ -n ${places[$index]+set} ]] || text+=$index=${values[$index]}$end
  done
  printf %s "$text"
}

env_profiles() { # TEXT
  local text=$1 mark name
  local -a names=() words
  for mark in , ';' '“' '”' '„' '"' "'" $'\r' $'\n'; do text=${text//"$mark"/ }; done
  read -ra words <<<"$text"
  for name in "${words[@]}"; do
    # Profiles of the user's own files keep their letter case.
    [[ ! ${name,,} =~ ^(app|client|socket-proxy)$ ]] || name=${name,,}
    names+=("$name")
  done
  (IFS=, && echo "${names[*]}")
}

env_doubts() { # FOLDER
  local key name
  local -a names
  for key in "${!env_values[@]}"; do
    if [[ $key != "${key^^}" ]] && grep -qsx -- "#\?${key^^}=.*" "$1/.env.example"; then echo "$key has no effect; did you mean ${key^^}?"; fi
  done
  IFS=, read -ra names <<<"$(env_profiles "${env_values[COMPOSE_PROFILES]:-}")"
  for name in "${names[@]}"; do
    cat "$1"/*.y*ml | grep -A3 profiles: | grep -wF -- "$name" >/dev/null ||
      echo "COMPOSE_PROFILES contains \"$name\", which no Compose file defines; expected app, client or socket-proxy"
  done
}
