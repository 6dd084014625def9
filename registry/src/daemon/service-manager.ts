/**
 * Tells systemd, or whatever else set NOTIFY_SOCKET, when the agent is ready, reloads its configuration and stops: the protocol of
 * sd_notify(3), for units with `Type=notify`.
 *
 * Node cannot send to such a socket, and systemd listens to the main process of a service only, unless its unit says
 * `NotifyAccess=all`. So perl opens the socket at the start and becomes the agent again (exec), under the same process id. Where there is
 * no perl, the program `systemd-notify` sends the messages, which that setting has to permit.
 */
import { spawn } from 'node:child_process'
import { accessSync, constants, writeSync } from 'node:fs'
import { isSea } from 'node:sea'
import type { Log } from '../io/io.ts'

const perl = '/usr/bin/perl'

/** Arguments: address of the socket, program, and the words that the program is called with, its name first. */
const openSocket = `
use Socket;
my ($address, $program, @words) = @ARGV;
$address =~ s/^@/\\0/;
$^F = 255; # Programs started by exec inherit descriptors up to this one.
my $open = socket(SERVICE_MANAGER, PF_UNIX, SOCK_DGRAM, 0) && connect(SERVICE_MANAGER, pack_sockaddr_un($address));
$ENV{ROLLCALL_NOTIFY} = "$$:" . ($open ? fileno(SERVICE_MANAGER) : "");
delete $ENV{PERL_BADLANG};
exec { $program } @words or die "$program: $!\\n";`

/** Replaces this process by the same program with the same arguments. */
export function startAgain(): void {
  process.execve!(process.execPath, ownWords(), process.env)
}

/** The words that start this program as it was started. In a single executable Node puts its path where the script would be. */
function ownWords(): string[] {
  const { argv0, execArgv, argv } = process
  return isSea() ? [argv0, ...argv.slice(2)] : [argv0, ...execArgv, ...argv.slice(1)]
}

/** Makes perl open the socket. Returns if that is not needed or not possible. */
export function openNotifySocket(): void {
  const { NOTIFY_SOCKET: address = '', ROLLCALL_NOTIFY: opened = '' } = process.env
  // Sockets of other kinds are left to systemd-notify. A child of an agent has the environment, but not its descriptor.
  if (!/^[/@]/.test(address) || opened.startsWith(`${process.pid}:`)) return
  try {
    accessSync(perl, constants.X_OK)
  } catch {
    return
  }
  // Perl would complain about a locale that is not installed.
  const environment = { ...process.env, PERL_BADLANG: '0' }
  process.execve!(perl, [perl, '-e', openSocket, address, process.execPath, ...ownWords()], environment)
}

export class ServiceManager {
  readonly #log: Log
  #isReady = false

  constructor(log: Log) {
    this.#log = log
  }

  ready(): void {
    this.#isReady = true
    this.#send('READY=1')
  }

  /** Reports a reload for as long as the work takes, whatever becomes of it. */
  async duringReload<T>(work: () => Promise<T>): Promise<T> {
    // A report before the start is finished would finish it.
    if (!this.#isReady) return work()
    this.#send(`RELOADING=1\nMONOTONIC_USEC=${process.hrtime.bigint() / 1000n}`)
    try {
      return await work()
    } finally {
      this.#send('READY=1')
    }
  }

  stopping(): void {
    this.#send('STOPPING=1')
  }

  #send(message: string): void {
    const { NOTIFY_SOCKET, ROLLCALL_NOTIFY = '' } = process.env
    if (!NOTIFY_SOCKET) return
    const failed = (error: Error) =>
      this.#log('warn', 'agent', `could not send ${message.split('\n')[0]} to the service manager: ${error.message}`)
    const [pid, descriptor] = ROLLCALL_NOTIFY.split(':')
    if (Number(pid) === process.pid && descriptor) {
      try {
        writeSync(Number(descriptor), message)
      } catch (error) {
        failed(error as Error)
      }
    } else spawn('systemd-notify', message.split('\n'), { stdio: 'ignore' }).once('error', failed)
  }
}
