/**
 * Accepts one connection, and runs a program that reads it directly. Exits with the status of the program.
 *
 *   node receive.ts PORT PROGRAM ARGUMENT...
 */
import { spawn } from 'node:child_process'
import { createServer } from 'node:net'

const [port, program = '', ...args] = process.argv.slice(2)

createServer({ pauseOnConnect: true }, (socket) =>
  spawn(program, args, { stdio: [socket, 'inherit', 'inherit'] }).on('exit', (code) => process.exit(code ?? 1)),
).listen(Number(port))
