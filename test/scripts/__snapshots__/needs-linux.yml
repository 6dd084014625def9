scripts that need Linux name Windows and other systems:
  - |
    scripts/demo.sh requires Linux, but this system is Windows. To try Rollcall on any system that has Docker, run the demo:
      docker compose -f compose/demo/compose.yml up
