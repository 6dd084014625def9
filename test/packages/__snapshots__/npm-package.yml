the npm package the agent goes on when its files are replaced, and says that it has to be restarted:
  - "A part of the agent cannot be loaded: restart it"
