/** On the engine of the system: docker-compose 1.29 serves none from 26 on. */
import { composeTests, withHosts } from './compose-tests.ts'
import { Hosts } from './hosts.ts'

const hosts = new Hosts('compose-1')

describe('the compose project, one file on every host', () => composeTests(hosts, withHosts(hosts), '1.29'))
