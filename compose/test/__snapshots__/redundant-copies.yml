old data in a prune is described in the list, the totals and the question:
  - |-
    PROJECT   TYPE         HOST    NAME                                            SIZE   SET ASIDE              COPY
    shop      backups      host1   /var/lib/rollcall-backups/shop.db               2 MB   -                      may be the only copy
    shop      image        host1   app:1                                           2 MB   -                      -
    shop      old data     host1   /srv/mail.rollcall-moved-shop-20300203T040506   2 MB   2030-02-03T04:05:06Z   may be the only copy
    shop      old volume   host1   shop_rows.rollcall-moved-shop-20300102T030405   2 MB   2030-01-02T03:04:05Z   redundant

    Total: 8 MB, or less if images share layers.
    Redundant: 2 MB. A move or a handover has copied this data completely, and that copy still exists. To delete only this data, add --redundant.
    Other old data: 2 MB. This data can have writes that exist nowhere else.
    Backups: 2 MB. The backups belong to removed projects, and can be the last copy of their data.
    Delete all of these permanently, including 2 items that may be the only copy?
    Delete all of these permanently?
