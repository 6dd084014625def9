"a configuration file with a repeated name in JSON gets a warning: only the last value counts":
  - - '/c.json: duplicate JSON keys, for which only the last value is used: "service" on line 4'
a folder of configuration files has its files read in any case of their names, and warns of those that are skipped:
  - - skipping file /c/c.conf, extension must be .hcl or .json, or -config-format must be set
    - skipping file /c/d.json~, extension must be .hcl or .json, or -config-format must be set
    - skipping /c/e.json because it is a directory; Docker creates a directory when the source file of a bind mount does not exist
