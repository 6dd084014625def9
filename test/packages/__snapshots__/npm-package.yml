the npm package the agent goes on when its files are replaced, and says that it has to be restarted:
  - Could not load part of the agent's code. Restart the agent.
