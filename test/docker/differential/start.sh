#!/usr/bin/env bash
# The command of each container: start.sh NAME... Connects once to each name, and then becomes the server of program.ts.
# Node takes so long to start that it would miss a race between the container's first DNS query and the host's rules.

for name; do
  # shellcheck disable=SC2016 # The inner shell expands its argument.
  echo "first $name $(RES_OPTIONS='attempts:1 timeout:30' timeout 30 bash -c 'cat <"/dev/tcp/$0/7000"' "$name" 2>&1 | sed -n '1s/.*: //;1p')" &
done
wait
exec node -e "$PROGRAM" serve
