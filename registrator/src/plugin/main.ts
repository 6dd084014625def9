#!/usr/bin/env node
/** The released path of the Docker plugin, for links into a checkout. The plugin's sources are in `compose/deploy/`. */
import 'docker-rollcall/main'
