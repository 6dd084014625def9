"""Lists files without any code of the product."""
import hashlib, os, stat

# XFS repeats the ACLs in its own format.
host_attributes = {'security.selinux', 'trusted.SGI_ACL_FILE', 'trusted.SGI_ACL_DEFAULT'}


def walk(path):
    yield path
    if stat.S_ISDIR(os.lstat(path).st_mode):
        for name in sorted(os.listdir(path)):
            yield from walk(path + b'/' + name)


def attributes_of(path): return sorted(set(os.listxattr(path, follow_symlinks=False)) - host_attributes)


def time_and_content(name, path, stats):
    with open(path, 'rb') as file: return f'{stats.st_mtime_ns} {stats.st_size} {hashlib.sha1(file.read()).hexdigest()}'


def listing(path, counts_links, describe_file=time_and_content):
    """With `counts_links`, a name outside of the path is a difference."""
    top = os.fsencode(path)
    entries = [(each, os.lstat(each)) for each in walk(top)]
    names_by_inode = {}
    for each, stats in entries: names_by_inode.setdefault(stats.st_ino, []).append(each[len(top):])
    lines = []
    for each, stats in entries:
        name = each[len(top):]
        same = names_by_inode[stats.st_ino]
        if stat.S_ISREG(stats.st_mode): details = describe_file(name, each, stats)
        else: details = f'{stats.st_mtime_ns} {os.readlink(each) if stat.S_ISLNK(stats.st_mode) else stats.st_rdev}'
        attributes = {key: os.getxattr(each, key, follow_symlinks=False).hex() for key in attributes_of(each)}
        links = stats.st_nlink if counts_links and not stat.S_ISDIR(stats.st_mode) else len(same)
        lines.append(f'{name} {stat.filemode(stats.st_mode)} {stats.st_uid}:{stats.st_gid} {details} {attributes} {links} of {same[0]}')
    return lines
