a mounted path and the container's user warns of a Mac's data directory, until the owner has changed on the host:
  - - 'Warning: app runs as user 1000 and cannot write to ./data, which has the owner 501:20 and the mode 755 on host1. Run "sudo chown -R 1000:1000 /var/lib/rollcall-projects/shop/files/data" on host1, and restart app. If app only reads the path, mount the path with :ro.'
a mounted path and the container's user quotes the path in the remedy:
  - - "Warning: app runs as user 1000 and cannot read ./it's $HOME/key, which has the owner 501:20 and the mode 600 on host1. Run \"chmod o+r '/home/me/shop/it'\\''s $HOME/key'\" on this machine, run \"up\" again, and restart app."
