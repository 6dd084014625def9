backup ls ends with the summary that it prints for all projects:
  - |-
    SERVICE   TIME                   AGE         SIZE   REVISION   STORED ON
    db        YYYY-MM-DDTHH:MM:SSZ   2 seconds   0 kB   1          host2
    db        YYYY-MM-DDTHH:MM:SSZ   6 hours     0 kB   1          host2
    db        YYYY-MM-DDTHH:MM:SSZ   12 hours    0 kB   1          host2

    PROJECT   REACH      KEEP-BACKUPS   SIZE ON HOSTS    GROWTH PER DAY
    shop      12 hours   1y             24 MB on host2   8 MB
