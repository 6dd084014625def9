# Sourced, before anything else, by the scripts that people type. Without Linux or with an old bash it ends the script with one sentence.
# With `any_system=yes` before `source`, only bash counts. Runs in the bash 3.2 of macOS, and starts no program.

case ${any_system:+linux}$OSTYPE:$BASH_VERSION in
  linux*:[123].*) lack="bash 4 or later, but found $BASH_VERSION" ;;
  linux*) return 0 ;;
  darwin*) lack='Linux, but this system is macOS' ;;
  msys* | cygwin*) lack='Linux, but this system is Windows' ;;
  *) lack="Linux, but this system is $OSTYPE" ;;
esac
echo "scripts/${0##*/} requires $lack. To try Rollcall on any system that has Docker, run the demo:" >&2
echo '  docker compose -f compose/demo/compose.yml up' >&2
exit 1
