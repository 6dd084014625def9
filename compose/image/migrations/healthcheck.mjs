// The health check of containers that a tool made anew from the settings of a container of an earlier release: healthy if all given URLs
// answer with a status below 500. Unlike `healthcheck`, it takes any form of URL.
import { get } from 'node:http'

let waiting = process.argv.length - 2
for (const address of process.argv.slice(2)) {
  const request = get(address, { timeout: 2500 }, (response) => {
    response.resume()
    if (response.statusCode >= 500) {
      console.log(`${address} responded with status ${response.statusCode}`)
      process.exitCode = 1
    }
    response.on('end', () => {
      waiting -= 1
      if (waiting === 0) process.exit()
    })
  })
  request.on('timeout', () => request.destroy(new Error('no response within 2.5 s')))
  request.on('error', (error) => {
    console.log(`${address}: ${error.message}`)
    process.exit(1)
  })
}
