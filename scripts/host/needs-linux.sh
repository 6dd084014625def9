# Sourced, before anything else, by the scripts that people type. Without Linux or with an old bash it ends the script with one sentence.
# With `any_system=yes` before `source`, only bash counts. Runs in the bash 3.2 of macOS, and starts no program.

case ${any_system:+linux}$OSTYPE:$BASH_VERSION in
  linux*:[123].*) lack="bash 4 or newer, and found $BASH_VERSION" ;;
  linux*) return 0 ;;
  darwin*) lack='Linux, and found macOS' ;;
  msys* | cygwin*) lack='Linux, and found Windows' ;;
  *) lack="Linux, and found $OSTYPE" ;;
esac
echo "scripts/${0##*/} needs $lack; with Docker alone, the demo runs anywhere:" >&2
echo '  docker compose -f compose/demo/compose.yml up' >&2
exit 1
