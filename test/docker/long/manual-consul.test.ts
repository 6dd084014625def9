import { typePages } from '../manual-hosts.ts'

describe('the manual, typed on three hosts with a real Consul', () => typePages('consul'))
