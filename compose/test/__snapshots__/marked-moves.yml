a move says what happens to each marked mount:
  - |-
    Moving web of project shop to host2:
      - Stop shop-web-1 on host1.
      - The volume shop_cache is disposable, and starts empty on host2, with the same owner and mode. The old copy stays under another name.
      - Keep the present content of the volume shop_cache on host2 under another name.
      - The path /mnt/nas is shared, and is neither copied nor changed. host2 has a network mount (nfs4) at /mnt/nas.
      - Start shop-web-1 on host2.
    cannot ask for confirmation without a terminal. To confirm, add --yes.
a move of shared data is refused while the target lacks the share:
  - |-
    cannot move web to host2:
      - the path /mnt/nas/films is shared, but is not on a network mount on host2. Mount the share at /mnt/nas/films on host2.
