# shellcheck shell=bash
# Images of real programs, built on demand from Debian packages, so tests need no outside registry. Each also contains busybox.
# Packages are only unpacked, so each recipe writes its own configuration. README.md describes the images.

readonly DEBIAN_IMAGES='nginx redis postgres python musl'

debian_image_check() { # NAME
  [[ " $DEBIAN_IMAGES " == *" $1 "* ]] || usage_error "unknown image '$1'. Choose from: $DEBIAN_IMAGES"
}

# The file name includes a hash of the recipes, so a change to them rebuilds the images.
debian_image_archive() { # NAME
  echo "$CACHE/test-$1-$(cat "$PARTS"/{debian-images.sh,resolve.c} | sha256sum | cut -c 1-8).tar"
}

debian_image_build() { # NAME
  local archive work=$CACHE/work-$1
  archive=$(debian_image_archive "$1")
  [[ ! -s $archive ]] || return 0
  (
    create_and_lock "$work"
    [[ ! -s $archive ]] || exit 0
    note "building test/$1:1"
    umask 022
    rm -rf "${work:?}"/*
    mkdir -p "$work"/{root,archive}
    cd "$work/root" || exit
    "recipe_$1"
    debian_image_pack "$1" "$work/archive"
    mv "$work/archive.tar" "$archive"
  )
  rm -rf "$work"
}

debian_image_push() { # NAME HOST
  host_net "$2" skopeo copy --quiet --dest-tls-verify=false --dest-authfile "$DATA/$2/docker-client/config.json" \
    "docker-archive:$(debian_image_archive "$1")" "docker://127.0.0.1:5000/test/$1:1" ||
    die "cannot push test/$1:1 to $2" "$(self logs "$2" agent)"
}

# Packs the working directory as a `docker save` archive. The recipe has set CONFIG, the image's configuration as JSON.
debian_image_pack() { # NAME ARCHIVE-DIR, written to ARCHIVE-DIR.tar
  local layer
  tar --create --file "$2/layer.tar" --sort name --mtime @0 --numeric-owner .
  layer=$(sha256sum <"$2/layer.tar")
  jq --arg architecture "$(dpkg --print-architecture)" --arg layer "sha256:${layer%% *}" '{
    $architecture, os: "linux", created: "1970-01-01T00:00:00Z", rootfs: {type: "layers", diff_ids: [$layer]},
    config: ({Env: ["PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8"]} + .)
  }' <<<"$CONFIG" >"$2/config.json"
  echo "[{\"Config\":\"config.json\",\"RepoTags\":[\"test/$1:1\"],\"Layers\":[\"layer.tar\"]}]" >"$2/manifest.json"
  images_tar "$2" "$2.tar"
}

# Unpacks busybox, the packages and their dependencies into the working directory, except for large ones that are not used.
debian_unpack() { # PACKAGE...
  local packages package
  # With an empty status file, apt lists every dependency, including those installed on this machine.
  packages=$(apt-get install --simulate --no-install-recommends -o Dir::State::status=/dev/null busybox "$@" |
    awk '$1 == "Inst" && $2 !~ /^(libllvm|libz3|perl|libperl|locales|dpkg|debconf|iproute2)/ { print $2 }') ||
    die "apt-get cannot find $*" 'apt-get update'
  # shellcheck disable=SC2086 # one word per package
  debian_download ../packages $packages
  for package in ../packages/*.deb; do dpkg-deb --extract "$package" .; done
  rm -rf usr/share/{doc,man,info,locale,lintian} usr/lib/*/gconv usr/lib/postgresql/*/lib/{bitcode,llvmjit*}
  chroot . /bin/busybox --install -s /bin
  mkdir -p etc root usr/local/bin
  install -d -m 1777 tmp
  printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/:/bin/false >etc/passwd
  printf '%s\n' root:x:0: nogroup:x:65534: >etc/group
}

debian_download() { # DIRECTORY PACKAGE...
  mkdir -p "$1"
  (cd "$1" && apt-get download -qq -o APT::Sandbox::User=root "${@:2}") || die 'cannot download packages' 'apt-get update'
}

recipe_nginx() {
  debian_unpack nginx
  mkdir -p etc/nginx/conf.d var/{lib,log}/nginx www
  echo 'nginx test image' >www/index.html
  cat >etc/nginx/nginx.conf <<'CONF'
user nobody nogroup;
pid /tmp/nginx.pid;
events { worker_connections 4096; }
http {
  access_log off;
  include /etc/nginx/conf.d/*.conf;
}
CONF
  cat >etc/nginx/conf.d/default.conf <<'CONF'
server {
  listen 80;
  root /www;
  location = /whoami { return 200 "$hostname $remote_addr\n"; }
}
CONF
  CONFIG='{"Cmd": ["nginx", "-e", "stderr", "-g", "daemon off;"], "StopSignal": "SIGQUIT", "ExposedPorts": {"80/tcp": {}}}'
}

recipe_redis() {
  debian_unpack redis-server
  mkdir data
  CONFIG='{"Cmd": ["redis-server", "--protected-mode", "no"], "WorkingDir": "/data", "ExposedPorts": {"6379/tcp": {}}}'
}

recipe_postgres() {
  local program
  debian_unpack postgresql
  for program in usr/lib/postgresql/*/bin/*; do ln -s "/$program" usr/local/bin/; done
  echo postgres:x:999:999::/var/lib/postgresql:/bin/sh >>etc/passwd
  echo postgres:x:999: >>etc/group
  install -d -m 700 -o 999 -g 999 var/lib/postgresql/data
  install /dev/stdin usr/local/bin/serve <<'SERVE'
#!/bin/sh
set -e
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --no-sync --auth trust --locale C --encoding UTF8
  echo 'host all all all trust' >>"$PGDATA/pg_hba.conf"
fi
exec postgres -h '*' -k /tmp -c jit=off -c shared_buffers=16MB "$@"
SERVE
  CONFIG='{"Cmd": ["serve"], "User": "postgres", "StopSignal": "SIGINT", "ExposedPorts": {"5432/tcp": {}},
    "Env": ["PATH=/usr/local/bin:/usr/bin:/bin", "PGHOST=/tmp", "PGDATA=/var/lib/postgresql/data"]}'
}

recipe_python() {
  debian_unpack python3 python3-redis python3-psycopg2
  mkdir www
  echo 'python test image' >www/index.html
  # Without bytecode files, each start would compile the imported modules again. The timestamps in the image are not the real ones.
  chroot . /usr/bin/python3 -m compileall -q --invalidation-mode unchecked-hash /usr/lib
  CONFIG='{"Cmd": ["python3", "-u", "-m", "http.server", "--directory", "/www", "8000"], "ExposedPorts": {"8000/tcp": {}}}'
}

# The compiler, tcc, is only unpacked beside the image, so this machine needs none.
recipe_musl() {
  local package
  debian_unpack
  debian_download ../tools tcc musl-dev
  for package in ../tools/*.deb; do dpkg-deb --extract "$package" ../tools; done
  ../tools/usr/bin/tcc -static -nostdinc -nostdlib -I ../tools/usr/include/*-musl -o usr/local/bin/resolve \
    ../tools/usr/lib/*-musl/crt{1,i}.o "$PARTS/resolve.c" ../tools/usr/lib/*-musl/{libc.a,crtn.o} ../tools/usr/lib/*/tcc/libtcc1.a
  CONFIG='{"Cmd": ["sleep", "infinity"]}'
}
