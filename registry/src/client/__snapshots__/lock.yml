a lock is kept while its session is renewed, and lost when that ends:
  - another client released it or took it over
a lock counts as lost when the agent says nothing for as long as a session lives:
  - its session could not be renewed for 15s
