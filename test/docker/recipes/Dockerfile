# Stand-ins for the official images of PostgreSQL: Debian's version, and conda-forge's version 17.
FROM scratch AS old
ADD debian.tar /
COPY postgres.sh /
RUN install -d -m 700 -o nobody /var/lib/postgresql/data && ln -s /usr/lib/postgresql/* /postgres && chmod 644 /postgres.sh
ENV PATH=/postgres/bin:/usr/bin:/bin PGHOST=/tmp
USER nobody
STOPSIGNAL SIGINT
CMD ["sh", "/postgres.sh"]

FROM old AS new
ARG PREFIX
ADD conda.tar $PREFIX
ENV PATH=$PREFIX/bin:$PATH
