export interface WhatIfShape {
  Hosts: string[]
  Mistakes: string[]
  Services: {
    Name: string
    Elsewhere: string[]
  }[]
  Servers: {
    Voters: number
    Answering: number
    Needed: number
  }
  Locks: string[]
  Consequences: {
    Topic: 'hosts' | 'services' | 'writes' | 'locks' | 'deployments'
    Status: 'passing' | 'warning' | 'critical'
    Text: string
  }[]
  ResultsFilteredByACLs: boolean
}
