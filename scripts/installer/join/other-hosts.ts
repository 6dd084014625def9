/** Adds or upgrades other hosts over SSH. Each host gets this host's files and images, and runs its own join.sh. */
import { savedState } from '../host/agent.ts'
import { isRunning } from '../host/engine.ts'
import { hasTunnel } from '../host/network-container.ts'
import { patiently, say } from '../host/terminal.ts'
import { routeField, withoutBrackets } from '../lib/addresses.ts'
import { identityObstacle, installationObstacle, otherClusterObstacle, type Remedies } from '../lib/admission.ts'
import { command, docker, pipeFrom, when } from '../lib/command.ts'
import type { EntrySettings } from '../lib/entry-settings.ts'
import { fail } from '../lib/errors.ts'
import { inParallel } from '../lib/waiting.ts'
import { copyFiles, imageKeys, packImages, sendEntrySettings } from '../remote/delivery.ts'
import { checkRequirementsOn, type ExaminedHost, examine, examineAll } from '../remote/facts.ts'
import { Machine } from '../remote/machine.ts'
import { testPorts } from '../remote/port-test.ts'
import { createJoinToken, failWithoutToken, type ManagementToken, requireManagementToken } from './management-token.ts'
import { type HostDescription, isSecured, type JoinPlan, type JoinRequest, type OtherHost } from './plan.ts'

const here = new Machine('')

const remediesFor = ({ folder }: ExaminedHost): Remedies => ({
  otherCluster:
    'To add this host to that cluster, run scripts/join.sh there with this host as an argument. To remove that host from its cluster, run scripts/leave.sh --purge there',
  invalidName: 'rename the host with: hostnamectl set-hostname NAME',
  sameAddress: 'list each host only once, and do not list this host',
  sameName: 'rename it with: hostnamectl set-hostname NAME',
  dockerError: 'Check that Docker is running, and that you are root or a member of the docker group',
  clone: `this host was installed from the sources in ${folder}; to upgrade it, run: cd ${folder} && git pull && scripts/join.sh`,
})

/** A new host is like this host. A member stays in or out unless an option says otherwise. */
const getsNetwork = ({ host, options }: JoinRequest, { cluster }: { cluster: string }): boolean =>
  options.network ?? (!cluster && host.hasNetwork)

/** Fails with the obstacles of all hosts, and changes nothing. @returns the hosts, and the token if adding them requires the token */
export async function examineOtherHosts(
  request: JoinRequest,
  description: HostDescription,
): Promise<{ others: OtherHost[]; token: ManagementToken | undefined }> {
  const { host, options } = request
  const { cluster } = savedState(host.agent)
  const others = await examineAll(
    options.targets.map((target) => new Machine(target)),
    { rootOption: options.dockerDns ? '--docker-dns' : '' },
    (machine) => check(request, machine),
    (other, earlier) => compare({ ...request, ...description }, cluster, other, earlier),
  )
  const addsHosts = !options.isDryRun && others.some((other) => !other.cluster)
  // A cluster that is secured in this run creates its management token.
  const needsToken = addsHosts && (options.joinToken || (host.isSecure && cluster))
  const token = needsToken ? await requireManagementToken(host) : undefined
  say(`connected over SSH to ${others.map(({ name, address }) => `${name} (${address})`).join(', ')}`)
  return { others, token }
}

async function check(request: JoinRequest, machine: Machine): Promise<OtherHost> {
  const other = await examine(machine)
  const { publicIp } = request.host
  await checkRequirementsOn(machine, getsNetwork(request, other))
  if (!other.hasDocker)
    fail(
      'the docker command is not installed; on Debian, run: apt-get install -y docker.io docker-compose (add docker-cli on Debian 13 or later). On Alpine, run: apk add docker docker-cli-compose',
    )
  const obstacle = installationObstacle(other, remediesFor(other))
  if (obstacle) fail(obstacle)
  const architecture = docker`version --format {{.Server.Arch}}`.must()
  if (other.architecture !== architecture)
    fail(
      `the images are built for ${architecture}, but Docker on this host runs on ${other.architecture}. Build the images from a clone of the repository on this host`,
    )
  if (!other.hasCompose)
    fail(
      'Docker Compose is not installed; on Debian, run: apt-get install -y docker-compose (or docker-compose-plugin if you use the Docker apt repository). On Alpine, run: apk add docker-cli-compose',
    )
  if (!other.isFolderWritable)
    fail(`cannot write to ${other.folder}; run this command as root, or set ROLLCALL_FOLDER to another directory`)
  const route = await machine.run(command`ip -o route get ${publicIp}`)
  if (route.status === 127) fail('the ip command is not installed; on Debian, run: apt-get install -y iproute2')
  const address =
    other.settings.PUBLIC_IP ||
    routeField(route.text, 'src') ||
    fail(
      `the host has no route to ${publicIp}; use --public-ip to choose another address of the host on which you run scripts/join.sh`,
    )
  return { ...other, address: withoutBrackets(address) }
}

function compare(
  { host, joinIp, tunnel }: JoinRequest & HostDescription,
  cluster: string,
  other: OtherHost,
  earlier: OtherHost[],
): void {
  if (other.cluster && !cluster && joinIp)
    fail(
      'the host already belongs to a cluster, which might not be the cluster that this host is about to join. Run this script without that host first',
    )
  const remedies = remediesFor(other)
  const own = { machine: here, name: host.name, address: host.publicIp }
  const obstacle =
    otherClusterObstacle(other, cluster, remedies) ?? identityObstacle(other, [own, ...earlier], remedies)
  if (obstacle) fail(obstacle)
  if (tunnel && !other.cluster)
    fail(
      'a new host cannot join the tunnel over SSH. Run scripts/join.sh --hand-out on a reachable member, and run the join command that it prints on that host',
    )
}

async function sendImages({ machine, name }: ExaminedHost): Promise<void> {
  const [own, present] = await Promise.all([imageKeys(here), imageKeys(machine)])
  if ([...own].every(([image, key]) => present.get(image) === key)) return
  say(`${name}: copying the images`)
  const copy = pipeFrom(packImages(here, own.keys()), (input) => machine.run(docker`load -q`, { input }))
  machine.check('load the images', await patiently('copying the images', copy))
}

export async function testPortsOfAllHosts(plan: JoinPlan): Promise<void> {
  const { host, others } = plan
  await inParallel(
    others.filter((other) => !other.isAgentRunning),
    sendImages,
  )
  const isAgentRunning = isRunning(host.agent)
  const own = {
    machine: here,
    name: host.name,
    address: host.publicIp,
    settings: host.file.values,
    isAgentRunning,
    hasTunnel: hasTunnel(),
    ...savedState(host.agent),
  }
  // An unsecured agent does not accept join tokens yet.
  const admits = isSecured(plan) && (host.isSecure || !isAgentRunning)
  const hosts = [own, ...others].map((each) => ({
    ...each,
    getsNetwork: getsNetwork(plan, each),
    admits: admits && each === own,
  }))
  if (await testPorts(hosts)) say('the ports between the hosts are open')
}

export async function setUpOtherHost(
  plan: JoinPlan,
  other: OtherHost,
  entry: EntrySettings | undefined,
  managementToken: ManagementToken | undefined,
): Promise<void> {
  const { host, options } = plan
  const isSecure = isSecured(plan)
  const { name } = other
  const token =
    other.cluster || !isSecure
      ? ''
      : (createJoinToken(host, managementToken) ??
        failWithoutToken(
          host,
          `could not create a join token for ${name} (see above); set CONSUL_HTTP_TOKEN to the management token, then run this script again`,
        ))
  await sendImages(other)
  await copyFiles({ machine: here, folder: host.root }, other)
  const shared = entry && (await sendEntrySettings(other, entry))
  const script = command`env JOIN_OVER_SSH=yes ${shared?.variables ?? []} bash ${other.folder}/scripts/join.sh ${when(isSecure, '--secure')}
    ${when(!other.cluster, host.publicIp, when(isSecure, '-'))} ${when(getsNetwork(plan, other), '--network', when(!isSecure, '--insecure'))}
    ${when(options.network === false, '--no-network')} ${shared?.options ?? []} ${when(options.dockerDns, '--docker-dns')} ${when(options.insecure && !isSecure, '--insecure')}
    ${when(options.othersVote !== undefined, options.othersVote ? '--vote' : '--no-vote')} ${when(options.projects !== undefined, '--projects', plan.projects)}
    ${when(options.allowFrom !== undefined || (!other.cluster && plan.allowFrom !== ''), '--allow-from', plan.allowFrom || 'none')}`
  const onLine = (line: string): void => {
    // This host has printed the same settings.
    if (!/^join: (the DNS address for|containers .* can reach each other|wrote compose\/)/.test(line))
      say(`${name}: ${line.replace(/^join: /, '')}`)
  }
  if (!(await other.machine.run(script, { input: `${token}\n`, onLine })).ok)
    fail(
      `setting up ${name} failed (see above), and the hosts after it were skipped. Run this script again to continue from ${name}`,
    )
}
