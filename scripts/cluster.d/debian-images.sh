# shellcheck shell=bash
# Images of real programs, built on demand from Debian packages, so tests need no outside registry. Each also contains busybox.
# Packages are only unpacked, so each recipe writes its own configuration. README.md describes the images.
# An IMAGE is one of the minimal images in this file, or official/NAME (see official-images.sh).

readonly DEBIAN_IMAGES='nginx redis postgres python musl'

debian_image_check() { # NAME
  [[ " $DEBIAN_IMAGES " == *" $1 "* ]] || usage_error "unknown image '$1'. Choose from: $DEBIAN_IMAGES"
}

# Prints the image's directory in the cache. Its name includes a hash of the recipe, so a change to that rebuilds the image.
debian_image_directory() { # IMAGE
  local sources=("$PARTS"/{debian-images.sh,resolve.c})
  [[ $1 != official/* ]] || sources+=("$PARTS"/{official-images.sh,official/base/*,"$1"/*})
  echo "$CACHE/images/$1-$(cat "${sources[@]}" | sha256sum | cut -c 1-8)"
}

# A recipe fills the working directory, and sets CONFIG to the image's configuration as JSON. The result is a directory with
# config.json, the layers named by their digests, and the lists "layers", "packages" and, if the layer is compressed, "blobs".
debian_image_build() { # IMAGE
  local image work layer
  image=$(debian_image_directory "$1")
  work=$image.work
  [[ ! -d $image ]] || return 0
  (
    create_and_lock "$work"
    [[ ! -d $image ]] || exit 0
    note "building the image $1"
    umask 022
    rm -rf "${work:?}"/*
    mkdir -p "$work"/{root,image}
    cd "$work/root" || exit
    : >../image/packages
    if [[ $1 == official/* ]]; then official_recipe "$1"; else "recipe_$1"; fi
    tar --create --file ../layer.tar --sort name --mtime @0 --numeric-owner .
    if [[ $1 != official/* ]]; then
      # Otherwise skopeo would compress it again for each push.
      gzip --fast --keep --no-name ../layer.tar
      debian_image_add_blob ../layer.tar.gz ../image layer.v1.tar+gzip >../image/blobs
    fi
    layer=$(debian_image_add_blob ../layer.tar ../image layer.v1.tar)
    echo "$layer" >>../image/layers
    jq . <<<"$CONFIG" >../image/config.json
    mv ../image "$image"
  )
  rm -rf "$work"
}

# Moves FILE into DIRECTORY under its digest, and prints its OCI descriptor.
debian_image_add_blob() { # FILE DIRECTORY TYPE
  local digest
  digest=$(sha256sum <"$1" | cut -d ' ' -f 1)
  echo "{\"mediaType\": \"application/vnd.oci.image.$3\", \"digest\": \"sha256:$digest\", \"size\": $(stat -c %s "$1")}"
  mv "$1" "$2/$digest"
}

# Pushes a built image to the registry on MACHINE. The tag is also a label, so that each tag has its own digest.
debian_image_copy() ( # IMAGE MACHINE REPOSITORY:TAG [SKOPEO-OPTION...]
  local image config format=--format=v2s2 blobs=blobs
  # Compressing these large layers would take longer than sending them.
  [[ $1 != official/* ]] || format=--preserve-digests blobs=layers
  image=$(debian_image_directory "$1")
  cd "$(mktemp -d)" || exit
  trap 'rm -rf "$PWD"' EXIT
  ln -s "$image"/* .
  jq --arg architecture "$(dpkg --print-architecture)" --arg tag "${3##*:}" --slurpfile layers layers '{
    $architecture, os: "linux", created: "1970-01-01T00:00:00Z", rootfs: {type: "layers", diff_ids: [$layers[].digest]},
    config: (. + {
      Env: (["PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8"] + .Env),
      Labels: {"org.opencontainers.image.version": $tag}
    })
  }' config.json >tagged.json
  config=$(debian_image_add_blob tagged.json . config.v1+json)
  jq --slurp --argjson config "$config" \
    '{schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", $config, layers: .}' "$blobs" >manifest.json
  host_net "$2" skopeo copy --quiet --dest-tls-verify=false "$format" "${@:4}" "dir:$PWD" "docker://127.0.0.1:5000/$3"
)

debian_image_push() { # NAME HOST
  debian_image_copy "$1" "$2" "test/$1:1" --dest-authfile "$DATA/$2/docker-client/config.json" ||
    die "cannot push test/$1:1 to $2" "$(self logs "$2" agent)"
}

# Makes the working directory a root file system with busybox and the packages.
debian_unpack() { # PACKAGE...
  local directory
  debian_add busybox "$@"
  # Since Debian 13, packages have their files only in /usr.
  for directory in bin lib lib64; do [[ -e $directory || ! -d usr/$directory ]] || ln -s "usr/$directory" "$directory"; done
  chroot . /bin/busybox --install -s /bin
  mkdir -p etc root usr/local/bin
  install -d -m 1777 tmp
  printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/:/bin/false >etc/passwd
  printf '%s\n' root:x:0: nogroup:x:65534: >etc/group
}

# Unpacks the packages and their dependencies, except for large ones that are not used and those that the image already has.
debian_add() { # PACKAGE...
  local packages
  # With an empty status file, apt lists every dependency, including those installed on this machine.
  packages=$(apt-get install --simulate --no-install-recommends -o Dir::State::status=/dev/null "$@" |
    awk '$1 == "Inst" && $2 !~ /^(libllvm|libz3|perl|libperl|locales|dpkg|debconf|iproute2|systemd)/ { print $2 }' |
    grep -vxFf ../image/packages) || die "apt-get cannot find $*" 'apt-get update'
  # shellcheck disable=SC2086 # one word per package
  debian_extract $packages
}

# Unpacks the packages without their dependencies.
debian_extract() { # PACKAGE...
  local package
  debian_download ../packages "$@"
  for package in ../packages/*.deb; do dpkg-deb --extract "$package" .; done
  printf '%s\n' "$@" >>../image/packages
  rm -rf ../packages usr/share/{doc,man,info,locale,lintian} usr/lib/*/gconv usr/lib/postgresql/*/lib/{bitcode,llvmjit*}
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
    "Env": ["PGHOST=/tmp", "PGDATA=/var/lib/postgresql/data"]}'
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
