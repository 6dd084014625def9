prepared queries in the store are refused under the name or the id of another, in Consul’s words:
  - prepared query 00000000-0000-4000-9000-506c61696e00 exists already
