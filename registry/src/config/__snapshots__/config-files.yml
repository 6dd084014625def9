"a configuration file with a repeated name in JSON gets a warning: only the last value counts":
  - - '/c.json: of a name that is there several times JSON keeps the last only: "service" in line 4'
a folder of configuration files has its files read in any case of their names, and warns of those that are skipped:
  - - skipping file /c/c.conf, extension must be .hcl or .json, or -config-format must be given
    - skipping file /c/d.json~, extension must be .hcl or .json, or -config-format must be given
    - skipping /c/e.json, a folder; Docker makes one where the file that it shall mount is missing
