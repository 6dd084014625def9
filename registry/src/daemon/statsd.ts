/**
 * Sends metrics to statsd (UDP) or statsite (TCP) at the end of each interval. Counters are sent as increments. Times are
 * sent as a histogram, one line for each bucket with its sample rate (`|@`), accurate to 6 %.
 */
import { createSocket, type SocketOptions } from 'node:dgram'
import { connect, isIPv6, type LookupFunction } from 'node:net'
import type { MetricInterval } from '../agent/metrics/telemetry.ts'
import { addressText } from '../io/address.ts'
import type { Log } from '../io/io.ts'
import type { Address } from '../model.ts'

/** Size limit of a packet: this many bytes fit on any network. */
const packetMax = 1_400

/** Labels become parts of the name, as in Consul: statsd has no labels. */
export function flatName({ name, labels }: { name: string; labels: Readonly<Record<string, string>> }): string {
  return [name, ...Object.values(labels)].join('.')
}

export function statsdLines({ gauges, counters, samples }: MetricInterval): string[] {
  const line = (each: Parameters<typeof flatName>[0], value: number, type: string) =>
    `${flatName(each).replace(/[\s:|@]/g, '_')}:${Number(value.toFixed(6))}|${type}`
  return [
    ...gauges.map((each) => line(each, each.value, 'g')),
    ...counters.map((each) => line(each, each.spread.sum, 'c')),
    ...samples.flatMap((each) =>
      [...each.spread.values()].map(({ value, count }) =>
        line(each, value, count === 1 ? 'ms' : `ms|@${Number((1 / count).toPrecision(6))}`),
      ),
    ),
  ]
}

/** Fills each packet with as many lines as fit. */
export function statsdPackets(lines: readonly string[]): string[] {
  const full: string[] = []
  let packet = ''
  for (const line of lines) {
    if (packet !== '' && packet.length + line.length + 1 > packetMax) {
      full.push(packet)
      packet = ''
    }
    packet += `${line}\n`
  }
  return packet === '' ? full : [...full, packet]
}

export interface MetricsSink {
  send(interval: MetricInterval): void
  close(): void
}

/** Resolves the name for each packet: statsd may move. */
export function statsd(to: Address, log: Log, lookup: LookupFunction): MetricsSink {
  const type = isIPv6(to.host) ? 'udp6' : 'udp4'
  const socket = createSocket({ type, lookup: lookup as SocketOptions['lookup'] })
  // Logged at DEBUG: an absent statsd would log six times a minute.
  const failed = (error: Error) =>
    log('debug', 'agent', `could not send metrics to ${addressText(to)}: ${error.message}`)
  socket.on('error', failed)
  socket.unref()
  return {
    send: (interval) => {
      for (const packet of statsdPackets(statsdLines(interval))) {
        socket.send(packet, to.port, to.host, (error) => error !== null && failed(error))
      }
    },
    close: () => socket.close(),
  }
}

export function statsite(to: Address, log: Log, lookup: LookupFunction): MetricsSink {
  return {
    send: (interval) => {
      const socket = connect({ ...to, lookup }, () => socket.end(`${statsdLines(interval).join('\n')}\n`))
      socket.unref()
      socket.on('error', (error) =>
        log('debug', 'agent', `could not send metrics to ${addressText(to)}: ${error.message}`),
      )
    },
    close: () => {},
  }
}
