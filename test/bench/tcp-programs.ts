/** Programs for `node -e` that measure throughput and latency between two containers. */

/** Sends an endless stream to a client that sends "more", and echoes all other data. */
export const tcpServer = (port: number): string => `
  require("net").createServer((socket) => {
    const block = Buffer.alloc(65536)
    const send = () => { while (socket.writable && socket.write(block)); }
    socket.setNoDelay().on("error", () => {}).on("data", (data) => {
      if (data.toString() === "more") { socket.on("drain", send); send() } else socket.write(data)
    })
  }).listen(${port})`

/** Takes a host and a port. Prints megabytes per second, and the median round-trip time in milliseconds. */
export const tcpClient = `
  const [host, port] = process.argv.slice(1)
  const open = () => require("net").connect({ host, port }).setNoDelay()
  const echo = open(), times = []
  let sent = performance.now()
  echo.write("a")
  echo.on("data", () => {
    times.push(performance.now() - sent)
    sent = performance.now()
    if (times.length < 502) return echo.write("a")
    echo.destroy()
    const stream = open(), since = performance.now()
    let bytes = 0
    stream.write("more")
    stream.on("data", ({ length }) => {
      bytes += length
      const took = performance.now() - since
      if (took < 1500) return
      console.log(bytes / took / 1000, times.sort((a, b) => a - b)[250])
      process.exit()
    })
  })`
