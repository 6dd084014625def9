/** Runs the user's `ssh` under a supervisor, and explains its end. */
import { type ChildProcess, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { timeoutAdvice } from 'rollcall-core/engine/host-timeout'
import { reasonIn } from 'rollcall-installer/remote/ssh-keys'

/**
 * Becomes ssh. File descriptor 3 closes however the plugin ends, and the subshell then ends ssh, unless the plugin has reported its exit.
 * `$0` is the directory to remove, or empty. If that directory has the file `seconds`, ssh stays until no command has used it for that time.
 *
 * ssh asks to touch a security key only if its standard error is a terminal. With a terminal on descriptor 5, its log takes a named pipe.
 */
const supervisor = `trap '' INT QUIT
linger() {
  cd "$0" && [ -f seconds ] || return 0
  user= last=none
  while [ -S control ]; do
    now=$(date +%s)
    read -r user <user
    if [ "$user" != "$last" ] || kill -0 "$user"; then used=$now; fi
    last=$user
    read -r seconds <seconds && [ $((now - used)) -gt "$seconds" ] && return
    sleep 1
    kill -0 $$ || return
  done
}
(trap '' HUP TERM; read -r _ <&3 || { { [ -z "$0" ] || linger; } && kill $$; }; [ -z "$0" ] || { true <>"$0/log"; rm -rf "$0"; }) >/dev/null 2>&1 4>&- 5>&- &
if [ -t 5 ] && mkfifo "$0/log"; then
  cat "$0/log" >&2 3>&- 4>&- 5>&- &
  exec ssh -E "$0/log" "$@" <&4 >&4 2>&5
fi
exec ssh "$@" <&4 >&4`

export const optionsOf = (...settings: string[]): string[] => settings.flatMap((setting) => ['-o', setting])
export const commonOptions = [
  '-Tax',
  ...optionsOf('ClearAllForwardings=yes', 'RemoteCommand=none', 'ControlPersist=no', 'LogLevel=INFO'),
]

/** A running ssh. */
export interface SshProcess {
  /** Standard input and output. */
  socket: Socket
  /** Resolves to ssh's message when it has exited. */
  ended: Promise<string>
  child: ChildProcess
}

export function startSsh(args: string[], directory: string, hasTerminal = false): SshProcess {
  const child = spawn('/bin/sh', ['-c', supervisor, directory, ...commonOptions, ...args], {
    stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe', hasTerminal ? 2 : 'ignore'],
    // A remote command never prompts, and cannot ignore Ctrl-C.
    detached: !directory,
  })
  const [lifeline, socket] = child.stdio.slice(3) as [Socket, Socket]
  for (const each of [lifeline, socket]) each.on('error', () => {})
  socket.allowHalfOpen = true
  let output = ''
  child.stderr?.setEncoding('utf8').on('data', (text) => {
    output = (output + text).slice(-2000)
  })
  const ended = new Promise<string>((resolve) => {
    const report = (status: number | null) =>
      resolve(withAdvice(reasonIn(output)) || `ssh exited with status ${status}`)
    child.once('error', (error) => resolve(error.message))
    child.once('exit', (status) => {
      lifeline.end('\n')
      if (status === 127 && directory) resolve('the ssh command is not installed')
      else if (child.stderr?.readableEnded) report(status)
      else {
        child.stderr?.once('end', () => report(status))
        // A ProxyCommand can outlive ssh and keep standard error open.
        setTimeout(report, 200, status).unref()
      }
    })
  })
  return { socket, ended, child }
}

/** Whether ssh gave up on an established connection because the host stopped responding. */
export const isSilence = (message: string): boolean => message.includes('not responding')

export function withAdvice(message: string): string {
  const sentence = message.replace(/\.?$/, '.')
  if (message.includes('timed out during banner'))
    return `${sentence} To wait longer, set ConnectTimeout in your SSH configuration`
  return isSilence(message) || /port \d+ timed out/.test(message) ? `${sentence} ${timeoutAdvice}` : message
}
