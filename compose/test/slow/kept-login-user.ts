/** A command that keeps its login: node kept-login-user.ts URL DIRECTORY */
import { accessTo } from '../../deploy/src/cli/access/host-access.ts'
import { Logins } from '../../deploy/src/cli/access/logins.ts'
import { echo } from '../ssh-bench.ts'

const [url = '', directory] = process.argv.slice(2)
const logins = new Logins(false, accessTo, directory)
const reply = await echo(logins.to(url)).finally(() => logins.close())
process.stdout.write(reply, () => process.exit(0))
