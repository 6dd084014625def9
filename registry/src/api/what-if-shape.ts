/** `GET /v1/rollcall/what-if?host=host2&host=host3`: what the cluster would be without these hosts. Texts are for people. */
export interface WhatIfShape {
  /** The hosts' names as the cluster spells them. */
  Hosts: string[]
  /** A sentence for each name that no host has. The rest of the answer leaves such names out. */
  Mistakes: string[]
  /** Services with an instance on these hosts, by name. `Elsewhere`: other hosts with an instance that answers. */
  Services: { Name: string; Elsewhere: string[] }[]
  /** Counts of voting servers: all, those that would answer, and those needed for a write. */
  Servers: { Voters: number; Answering: number; Needed: number }
  /** Keys that sessions of these hosts hold. */
  Locks: string[]
  /** The consequences in sentences. `critical`: a service or the ability to write would be lost. `hosts` names other hosts that are unreachable. */
  Consequences: {
    Topic: 'hosts' | 'services' | 'writes' | 'locks' | 'deployments'
    Status: 'passing' | 'warning' | 'critical'
    Text: string
  }[]
  /** There are hosts or services that the token of the request may not read. */
  ResultsFilteredByACLs: boolean
}
