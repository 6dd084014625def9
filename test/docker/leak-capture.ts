/**
 * Finds packets of the private address ranges on the switch, where only the tunnel's packets belong. Control packets prove that the
 * capture sees what a host sends through its default route, and that the capture has run until the end.
 */
import { addresses, type Hosts, names, until } from './hosts.ts'
import { PacketCapture } from './packet-capture.ts'

/** Each range, with an address in it that no test gives to a container. */
const controlAddresses = { '10.210.0.0/15': '10.211.255.254', '10.212.0.0/14': '10.215.255.254' }
/** An address of the switch itself: once Rollcall runs, the hosts cannot send a control packet. */
const endAddress = '10.215.255.253'
const sendTo = (address: string) => `echo control >/dev/udp/${address}/9`

export class LeakCapture {
  readonly #hosts: Hosts
  #capture: PacketCapture | undefined
  /** The name of the step for each line of the capture so far. Undefined for a line that does not count. */
  readonly #steps: (string | undefined)[] = []

  constructor(hosts: Hosts) {
    this.#hosts = hosts
  }

  /** Call it before the hosts join the private network. */
  async start(): Promise<void> {
    this.#capture = await PacketCapture.startForRanges(this.#hosts.set, Object.keys(controlAddresses))
    for (const host of names) {
      for (const address of Object.values(controlAddresses)) {
        this.#hosts.type(host, sendTo(address))
        const packet = new RegExp(`^${host} UDP ${addresses[host]}:\\d+ > ${address}:9$`)
        await until(`the capture has ${packet}`, () => this.#lines().some((line) => packet.test(line)))
      }
    }
    this.endStep(undefined)
  }

  /** Attributes the packets since the previous step to this step. Without a name, ignores them. */
  endStep(name: string | undefined): void {
    for (const _ of this.#lines().slice(this.#steps.length)) this.#steps.push(name)
  }

  /** The leaks of all steps, with one line for the packets that differ only in their ports. */
  async found(): Promise<string[]> {
    const send = `ip address replace ${endAddress} dev lo && ${sendTo(endAddress)}`
    this.#hosts.must(['ip', 'netns', 'exec', `${this.#hosts.set}-switch`, 'bash', '-c', send])
    await until('the capture has the last control packet', () => this.#lines().join().includes(`> ${endAddress}:9`))
    this.endStep('at the end')
    const packets = this.#lines().flatMap((line, index) => {
      const step = this.#steps[index]
      return step === undefined || line.includes(endAddress) ? [] : [`${step}: ${line}`]
    })
    const groups = Map.groupBy(packets, (packet) => packet.replaceAll(/:\d+/g, ''))
    return [...groups.values()].map((group) => `${group[0]} (${group.length} packets)`)
  }

  stop(): void {
    this.#capture?.stop()
  }

  #lines(): string[] {
    return this.#capture?.text().split('\n').slice(0, -1) ?? []
  }
}
