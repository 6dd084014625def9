/** The members of `rollcall` on other hosts, and the names by which this host's members know them, at one moment. Pure. */
import { namesInNetwork } from 'registry/projects'
import { networkName } from '../../docker/private-address.ts'
import type { LocalMember } from './local-containers.ts'
import type { Member } from './member-meta.ts'

type RemoteMember = Member & { host: string }

export class MemberNames {
  /** All addresses of the local members of `rollcall`. */
  readonly memberAddresses: ReadonlySet<string>
  readonly #remoteMembers: readonly RemoteMember[]
  readonly #membersByName: Map<string, { member: RemoteMember }[]>

  constructor(local: readonly LocalMember[], remote: readonly RemoteMember[]) {
    this.#remoteMembers = remote
    this.memberAddresses = new Set(local.flatMap(({ attachments }) => attachments.map(({ address }) => address)))
    const named = remote.flatMap((member) =>
      namesInNetwork(member, { name: networkName, aliases: member.aliases }).map((name) => ({ name, member })),
    )
    this.#membersByName = Map.groupBy(named, ({ name }) => name)
  }

  /** The members of `rollcall` on other hosts that have this name. */
  membersNamed(name: string): RemoteMember[] {
    return this.#membersByName.get(name)?.map(({ member }) => member) ?? []
  }

  /** The reverse name of a member of `rollcall` on another host. */
  memberName(address: string): string | undefined {
    const member = this.#remoteMembers.find((each) => each.address === address)
    return member && `${member.name}.${networkName}`
  }
}
