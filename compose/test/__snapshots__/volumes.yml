the plugin's volumes and records removal refuses the only installation on another host until the plugin has deployed that installation:
  - 'PluginError: proxy: only plain Compose has used volume shop_data on host3, so the volume may belong to a separate installation. To delete its data, run "docker compose down -v" on host3. To keep two installations, choose another project name with -p.'
the plugin's volumes and records removal keeps unrecorded data, also when it is repeated, and removes empty copies:
  - - 'Warning: host2 has a separate volume shop_data, which was not removed. The next "up" would use its data.'
  - "PluginError: proxy: volume shop_data on host2 has data, and no record shows that the volume belongs to this project. To delete the data, run `docker --context rollcall volume rm shop_data`."
the plugin's volumes and records options never come from a record:
  - "PluginError: proxy: volume shop_data was created with a driver or options that no reachable host has. Create the volume again with `docker --context rollcall volume create`, or set its driver_opts in the Compose file."
the plugin's volumes and records records that are newer or damaged block only what they concern:
  - "PluginError: proxy: the record of project web-shop_2 is damaged: services is missing. Restore or delete the key rollcall/deploy/projects/web-shop_2 with `registry kv`."
