a project with several directories refuses a missing source that Docker would not create:
  - 'Error: proxy: app needs /home/other/pw.txt, which does not exist on this machine. Restore the path. To use a file of the host instead, mount its absolute path under "volumes".'
a project with several directories gives no host an empty directory for a missing source whose copy another host uses:
  - "Error: proxy: /home/shop/pw.txt does not exist, so host2 would get an empty directory. Restore the path. Its deployed copy is /var/lib/rollcall-projects/web-shop_2/files/pw.txt on host1."
a project with several directories warns about a read-only source that has only a hidden file:
  - "Warning: /home/other/certs has no visible files, so its mount on host1 has none either."
a project with several directories keeps a deployed directory when another checkout runs a job that mounts certs:
  - 'Warning: job uses the deployed certs on host1, from another checkout. To deploy the files of this directory, run "up".'
a project with several directories keeps a deployed directory when another checkout runs a job that mounts certs/key:
  - 'Warning: job uses the deployed certs/key on host1, from another checkout. To deploy the files of this directory, run "up".'
a project with several directories refuses to replace a running container whose /opt/shop/data was renamed:
  - "Error: proxy: /opt/shop/data was on host1, and no longer exists there. Restore the data. If you have moved or deleted the data on purpose, remove the containers that mount it, and run `docker rollcall forget web-shop_2 db`."
a project with several directories refuses to replace a running container whose /srv/data was renamed:
  - "Error: proxy: /srv/data was on host1, and no longer exists there. Restore the data. If you have moved or deleted the data on purpose, remove the containers that mount it, and run `docker rollcall forget web-shop_2 db`."
a project with several directories says where a one-off container writes:
  - "Warning: what db writes to /backup stays in /var/lib/rollcall-projects/web-shop_2/files/backup on host2."
a project with several directories and ./data on host2 refuses to start empty after its directory was renamed, and starts under its old name:
  - 'Error: proxy: /home/shop is now /home/store, so db would start without its data: db of project web-shop_2 has its data in /var/lib/rollcall-projects/web-shop_2/files/data on host2. To keep the data, add "name: web-shop_2" to the Compose file. To start without the data, run "docker rollcall compose -p web-shop_2 down" and "docker rollcall forget web-shop_2".'
a project with several directories and ./data on host2 names every project that a new clone may belong to:
  - 'Warning: db starts with new data in the path ./data. Other projects have such data: blog in /var/lib/rollcall-projects/blog/files/data on host1, web-shop_2 in /var/lib/rollcall-projects/web-shop_2/files/data on host2. If this application is one of these projects, run "down", and set "name" in the Compose file to that project. Otherwise, ignore this warning.'
a project with several directories and ./data on host2 warns when it starts empty from a clone with another name:
  - 'Warning: db starts with new data in the path ./data, and db of project web-shop_2 has its data in /var/lib/rollcall-projects/web-shop_2/files/data on host2. If this is the same application under a new name, run "down", and add "name: web-shop_2" to the Compose file. Otherwise, ignore this warning.'
a project with several directories and ./data on host2 lets another project mount the data only by its path on the host:
  - "Error: proxy: job mounts /home/shop/data, but does not see there what project web-shop_2 writes. That data is in /var/lib/rollcall-projects/web-shop_2/files/data on host2. To share the data, mount that absolute path, and give job the label rollcall.host=host2."
a project with several directories and ./data on host2 does not share the data with another project of the same name:
  - 'Error: proxy: wiki would use /var/lib/rollcall-projects/web-shop_2/files/data on host2, which belongs to db from /home/shop, because both projects are named web-shop_2. If that directory is another project than /home/other, set another "name" in the Compose file. If you have renamed the service, run "docker rollcall compose down --remove-orphans" and "docker rollcall forget web-shop_2 db", which keep the data.'
a project with several directories and ./data on host2 says where the data is when another directory deploys the same service:
  - "Warning: db uses the existing data in /var/lib/rollcall-projects/web-shop_2/files/data on host2, last deployed from /home/shop. If that directory holds a different application, give each application its own project name."
a project with several directories and ./data on host2 mounts no directory that only the record names:
  - 'Error: proxy: the record of project web-shop_2 says that its data is in "/srv/other" on host2, but nothing on that host confirms this. If the directory is right, run as root on host2: mkdir -p /var/lib/rollcall-projects/.adopted/e541c52f03c4bdc43407c9292bfa1127. Otherwise, run: registry kv delete rollcall/deploy/projects/web-shop_2'
