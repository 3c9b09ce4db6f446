# shellcheck shell=bash
# Stand-ins for official images. Each folder of official/ has a recipe.sh, and the files that it installs from $RECIPE.
# An image has two layers: official/base, and its own.

official_recipe() { # IMAGE
  local RECIPE=$PARTS/$1 base
  if [[ $1 != official/base ]]; then
    debian_image_build official/base
    base=$(debian_image_directory official/base)
    cp "$base"/{layers,packages} ../image
    base+=/$(jq -r '.digest | ltrimstr("sha256:")' "$base/layers")
    ln "$base" ../image
    tar --extract --file "$base" ./etc/passwd ./etc/group
  fi
  mkdir -p usr/local/bin
  # shellcheck source=/dev/null
  source "$RECIPE/recipe.sh"
  [[ ! -f $RECIPE/docker-entrypoint.sh ]] || install "$RECIPE/docker-entrypoint.sh" usr/local/bin
  # Some packages contain /var/run as a directory.
  rm -rf var/run
  mkdir -p run var
  ln -s /run var/run
}

# Adds a user and a group, and creates directories that they own. Paths are relative to the root.
official_user() { # NAME ID HOME [DIRECTORY...]
  echo "$1:*:$2:$2::/$3:/bin/bash" >>etc/passwd
  echo "$1:x:$2:" >>etc/group
  install -d -o "$2" -g "$2" "${@:3}"
}

# Adds a program that Debian lacks. It must need no libraries beyond those of the base layer.
conda_add() { # PACKAGE PROGRAM
  type -P micromamba >/dev/null || die "$1 comes from conda-forge, and micromamba is missing" 'install micromamba'
  micromamba create --quiet --yes --no-deps --prefix "${PWD%/*}/conda" --override-channels --channel conda-forge "$1" >&2 ||
    die "cannot install $1 from conda-forge"
  install "../conda/bin/$2" usr/local/bin
}

# Adds packages with their own libraries in /opt/conda, and links the programs that match a pattern.
conda_add_all() { # PATTERN PACKAGE...
  local program
  type -P micromamba >/dev/null || die "$2 comes from conda-forge, and micromamba is missing" 'install micromamba'
  micromamba create --quiet --yes --always-copy --prefix "$PWD/opt/conda" --relocate-prefix /opt/conda \
    --override-channels --channel conda-forge "${@:2}" >&2 || die "cannot install $2 from conda-forge"
  rm -rf opt/conda/{conda-meta,include,man,share/{doc,man}} opt/conda/lib/*.a
  for program in opt/conda/bin/*; do [[ ! ${program##*/} =~ $1 ]] || ln -s "/$program" usr/local/bin/; done
}
