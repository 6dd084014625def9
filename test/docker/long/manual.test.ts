import { typePages } from '../manual-hosts.ts'

describe('the manual, typed on three hosts that scripts/join.sh has made members', () => typePages('joined'))
