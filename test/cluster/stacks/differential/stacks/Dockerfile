FROM shoal-test:1 AS plain
COPY . /stacks
RUN ln -s /stacks/probe /bin/probe && chmod 1777 /tmp && chmod -R a+rX /stacks \
 && echo app:x:1000:1000::/home/app:/bin/sh >>/etc/passwd && printf 'app:x:1000:\nstaff:x:50:app\n' >>/etc/group \
 && for name in named anonymous missing empty shipped writable declared; do \
      mkdir -p /image/$name && echo image >/image/$name/from-image && chown -R app:app /image/$name && chmod 750 /image/$name; \
    done

# Has every setting that a container can inherit from its image.
FROM plain AS configured
USER app
WORKDIR /image
VOLUME /image/declared
STOPSIGNAL SIGUSR1
HEALTHCHECK --interval=1h --timeout=1m CMD echo image >>/tmp/checked
ENTRYPOINT ["probe"]
CMD ["inherited", "from the image"]
