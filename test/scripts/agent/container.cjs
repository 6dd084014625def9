/** Preloaded by the stand-in for `docker exec`, so that Node finds what it would find in the registry's container. */
const fs = require('node:fs')
const { syncBuiltinESMExports } = require('node:module')
const { Socket } = require('node:net')

// The agent is the only server in the container.
const { connect } = Socket.prototype
Socket.prototype.connect = function (...args) {
  const [options, listener] = args.flat()
  if (Number(options.port) !== 8500) throw new Error(`expected a connection to port 8500, received ${options.port}`)
  const [host, port] = process.env.STAND_IN_AGENT.split(':')
  return connect.call(this, { host, port: Number(port) }, listener)
}

// The agent listens for DNS on port 53, and has no data folder.
const { readFileSync } = fs
fs.readFileSync = (path, ...rest) => {
  if (String(path).startsWith('/data/')) throw Object.assign(new Error(`ENOENT: ${path}`), { code: 'ENOENT' })
  return path === '/proc/net/udp' ? '0: 00000000:0035 00000000:0000 07\n' : readFileSync(path, ...rest)
}
syncBuiltinESMExports()

// A wait ends after its first request, which leaves retries to the script.
const now = performance.now.bind(performance)
performance.now = () => now() * 1e6
