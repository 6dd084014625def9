/** `GET /v1/rollcall/what-if?host=host2&host=host3`: what the cluster would be without these hosts. Texts are for people. */
export interface WhatIfShape {
  /** As the cluster spells them. */
  Hosts: string[]
  /** A sentence for each name that no host has. The rest of the answer leaves such names out. */
  Mistakes: string[]
  /** Those with an instance on these hosts, by name. `Elsewhere`: other hosts with an instance that answers. */
  Services: { Name: string; Elsewhere: string[] }[]
  /** Servers that vote: all, those that would answer, and how many have to for a write. */
  Servers: { Voters: number; Answering: number; Needed: number }
  /** Keys that sessions of these hosts hold. */
  Locks: string[]
  /** The same in sentences. `critical`: a service or the writes would be lost. */
  Consequences: { Topic: 'services' | 'writes' | 'locks'; Status: 'passing' | 'warning' | 'critical'; Text: string }[]
  /** There are hosts or services that the token of the request may not read. */
  ResultsFilteredByACLs: boolean
}
