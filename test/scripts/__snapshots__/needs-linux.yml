scripts that need Linux name Windows and other systems:
  - |
    scripts/demo.sh needs Linux, and found Windows; with Docker alone, the demo runs anywhere:
      docker compose -f compose/demo/compose.yml up
