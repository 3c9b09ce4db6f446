# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: installs and activates a version. Each has its own directory in /opt/shoal. The link "current" points to the
# version in use, and "healthy" to the last one whose agent became healthy.

# The same number as in protocol/version.ts.
readonly DATA_FORMAT=2

# Runs before the first change, so the installed version keeps running. `shoal mesh upgrade` shows only the first line of an error.
check_data_format() {
  # The agent reports a damaged file.
  grep -qs '"name":' "$STATE/mesh.json" || return 0
  format=$(sed -n 's/.*"format": *\([0-9][0-9]*\).*/\1/p' "$STATE/mesh.json")
  [ "$format" = "$DATA_FORMAT" ] ||
    die "$STATE has a data format that this version of Shoal does not know. Nothing was changed" 'install the version that wrote it'
}

# Prints a hash of all sources. It shows whether a checkout has been built already.
source_hash() {
  (
    cd "$SOURCE" || exit 1
    find agent protocol console bin install.sh package.json package-lock.json scripts/build.ts scripts/package* \
      scripts/install.d -path console/dist -prune -o -type f -print | LC_ALL=C sort | xargs sha256sum | sha256sum | cut -c 1-16
  )
}

is_release() { [ -e "$SOURCE/release.json" ]; }
is_version_installed() { [ -x "$TARGET/bin/shoal" ]; }
needs_build() { ! is_release && ! is_version_installed; }
json_field() { sed -n "s/^ *\"$2\": *\"\(.*\)\",\{0,1\}\$/\1/p" "$1" | head -n 1; } # FILE KEY

# Sets TARGET, the directory of the version to install.
choose_target() {
  if is_release; then
    id=$(json_field "$SOURCE/release.json" id)
    built_for=$(json_field "$SOURCE/release.json" platform)
    [ "$built_for" = "$PLATFORM" ] || die "this release is for $built_for, but this machine is $PLATFORM" "use the $PLATFORM archive"
  elif [ -d "$SOURCE/agent/cli" ]; then
    # The build determines the id. This file then marks the version that was built from these sources.
    BUILT_MARK=built-from-$(source_hash)
    id=$(json_field "$SOURCE/package.json" version)
    for mark in "$PREFIX"/[0-9]*/"$BUILT_MARK"; do [ ! -e "$mark" ] || id=$(basename "${mark%/*}"); done
  else
    die "$SOURCE is neither a release nor a checkout of Shoal" 'unpack a release and run its install.sh'
  fi
  case $id in '' | [!0-9]* | *[!0-9A-Za-z.+_-]*) die "the version '$id' is not valid" 'download the release again' ;; esac
  TARGET=$PREFIX/$id
}

# Orders versions like protocol/fleet/is-older-version.ts. With a tilde, sort puts a prerelease before its release.
is_older_version() { # VERSION THAN
  ! printf '%s\n' "$2" "$1" | sed 's/+.*//; s/-/~/' | LC_ALL=C sort --version-sort --check=quiet
}

# A member gets an older version than its last healthy one only if the user asks for it. A rollback returns to that one, so it passes.
check_downgrade() {
  # A host that enters a mesh takes the version of that mesh.
  is_member && [ "$REJOIN" = no ] && [ "$ALLOW_DOWNGRADE" = no ] || return 0
  # The agents have checked the version of a trial. The run that completes it finds the version in use.
  if is_trial || [ "$(readlink "$PREFIX/current" || :)" = "$TARGET" ]; then return 0; fi
  manifest=$PREFIX/healthy/release.json
  [ -e "$manifest" ] || manifest=$ETC/release.json
  [ -e "$manifest" ] || return 0
  installed=$(json_field "$manifest" version)
  if is_release; then version=$(json_field "$SOURCE/release.json" version); else version=$(json_field "$SOURCE/package.json" version); fi
  ! is_older_version "$version" "$installed" ||
    die "version $version is older than $installed, which this host last ran, and may lack security fixes. Nothing was changed" \
      "use version $installed or later. To confirm the older one, add --allow-downgrade"
}

# An uninstall deletes $PREFIX, but check_downgrade must still know which version has used the data.
save_version() {
  [ "$DRY_RUN" = yes ] || ! is_member || [ ! -e "$PREFIX/healthy/release.json" ] || cp "$PREFIX/healthy/release.json" "$ETC/release.json"
}

# Prepares the version in a temporary directory, then moves it into place atomically.
install_version() {
  if is_release; then verb=install; else verb=build; fi
  if is_version_installed || ! change "$verb version ${TARGET##*/}"; then
    verify_release "${TMPDIR:-/var/tmp}"
    return
  fi
  mkdir -p "$PREFIX"
  work=$(mktemp -d "$PREFIX/.build.XXXXXX")
  CLEANUP="$CLEANUP $work"
  staged=$work/.package
  verify_release "$work"
  if is_release; then copy_release; else build; fi
  TARGET=$PREFIX/$(json_field "$staged/release.json" id)
  is_version_installed || place_version
  is_release || touch "$TARGET/$BUILT_MARK"
  rm -rf "$work"
}

place_version() {
  chmod -R go=rX "$staged"
  "$staged/node/bin/node" --version >/dev/null ||
    die "this release's Node.js does not run on this machine" "it needs glibc 2.28 or later, libstdc++, libatomic, and $PREFIX mounted without noexec"
  # Otherwise a power cut could leave a version with empty files.
  find "$staged" ! -type l -exec sync {} +
  # With SELinux, the label of a program decides in which domain systemd runs it.
  ! has restorecon || restorecon -R "$staged" || :
  rm -rf "$TARGET"
  mv "$staged" "$TARGET"
}

# Every user and every joining host can read the copy, so it must not include a backup, passphrase or token next to install.sh.
readonly RELEASE_FILES='LICENSE THIRD-PARTY-NOTICES agent bin console dist ingress install.sh node node_modules package.json
  release.json release.pub release.tar.gz restic sbom.cdx.json scripts'

# Unlike mv, cp gives the files root as their owner and the SELinux label of /opt.
copy_release() {
  quietly mkdir "$staged"
  for path in $RELEASE_FILES; do
    [ ! -e "$SOURCE/$path" ] || quietly cp -R "$SOURCE/$path" "$staged/"
  done
  if [ -n "${INSTALL_SHOAL_ARCHIVE:-}" ]; then
    quietly cp "$INSTALL_SHOAL_ARCHIVE" "$staged/release.tar.gz"
  elif [ ! -e "$staged/release.tar.gz" ]; then
    say '  packing the release for hosts that join later'
    top=shoal-$(json_field "$SOURCE/release.json" version)-$PLATFORM
    mv "$staged" "$work/$top"
    staged=$work/$top
    quietly tar -czf "$work/release.tar.gz" -C "$work" "$top"
    mv "$work/release.tar.gz" "$staged/"
  fi
}

# Builds in a copy of the checkout. Tools, caches and temporary files are in that copy too, and are deleted with it.
build() (
  mkdir "$work/.tmp"
  export TMPDIR="$work/.tmp" XDG_CACHE_HOME="$work/.tmp" npm_config_cache="$work/.tmp/npm" npm_config_update_notifier=false
  export NODE_USE_SYSTEM_CA=1
  PATH=$work/.tools/bin:$PATH
  for path in agent protocol console bin scripts install.sh package.json package-lock.json .npmrc tsconfig.json LICENSE README.md; do
    [ ! -e "$SOURCE/$path" ] || cp -R "$SOURCE/$path" "$work/"
  done
  if [ -n "${INSTALL_SHOAL_NODE_MODULES:-}" ]; then
    case $(realpath "$INSTALL_SHOAL_NODE_MODULES") in
      */node_modules) ;;
      *) die 'INSTALL_SHOAL_NODE_MODULES must point to a directory named node_modules' ;;
    esac
    ln -s "$(realpath "$INSTALL_SHOAL_NODE_MODULES")" "$work/node_modules"
  else
    say '  downloading Node.js and the dependencies (about a minute)'
    if ! output=$("$work/scripts/install.d/npm-ci" "$work" "$work/.tools" 2>&1); then
      note "$output"
      die 'cannot download what a build from a checkout needs' 'check that this machine reaches the internet, or install a release instead'
    fi
  fi
  say '  compiling and packing'
  cd "$work" || exit 1
  set -- --out "$work/.release" --target "$PLATFORM"
  # nginx and restic come from Debian 12's mirror, so an offline build leaves them out too.
  grep -qsx VERSION_CODENAME=bookworm /etc/os-release || set -- "$@" --no-debian-programs
  [ -z "${INSTALL_SHOAL_NODE_MODULES:-}" ] || set -- "$@" --fast
  quietly scripts/package "$@"
  mkdir "$staged"
  mv .release/shoal-[0-9]*-"$PLATFORM".tar.gz "$staged/release.tar.gz"
  quietly tar -xzf "$staged/release.tar.gz" -C "$staged" --strip-components 1 --no-same-owner
  ! grep -q '^npm:' "$staged/node/SOURCE" ||
    note "warning: nodejs.org could not be reached, so this build runs a third party's copy of Node.js from npm. To avoid that, set SHOAL_NODE_MIRROR or install a release"
)

point_to_target() { # LINK
  ln -sfn "$TARGET" "$PREFIX/.link.new"
  mv -T "$PREFIX/.link.new" "$PREFIX/$1"
}

# Marks the version as healthy. Keeps the one before it for a manual downgrade, and deletes the others.
keep_version() {
  FALLBACK=
  before=$(readlink "$PREFIX/healthy" || :)
  if [ "$DRY_RUN" = yes ] || [ "$before" = "$TARGET" ] || skips_start; then return 0; fi
  point_to_target healthy
  for old in "$PREFIX"/[0-9]*; do
    [ "$old" = "$TARGET" ] || [ "$old" = "$before" ] || remove_version "$old"
  done
}

# Renames first, so that a half-deleted version never counts as installed.
remove_version() { # DIRECTORY
  rm -rf "$PREFIX/.build.old"
  mv "$1" "$PREFIX/.build.old"
  rm -rf "$PREFIX/.build.old"
}

# Runs when install.sh exits between activate and keep_version. The old version's own installer restores its units and services.
roll_back() {
  [ -n "$FALLBACK" ] && ! is_trial || return 0
  # This must finish even if the terminal is gone.
  set +e
  trap '' PIPE
  note "returning to version ${FALLBACK##*/}"
  exec 9>&-
  # The archive is that of the version that has failed.
  unset INSTALL_SHOAL_READY_SECONDS INSTALL_SHOAL_ARCHIVE
  if output=$(sh "$FALLBACK/install.sh" upgrade 2>&1 </dev/null); then
    remove_version "$TARGET"
    die "version ${TARGET##*/} did not become healthy, so this host returned to ${FALLBACK##*/}"
  fi
  note "$output"
  die "the previous version ${FALLBACK##*/} did not become healthy either" "fix the error above, then run: sh $FALLBACK/install.sh"
}

activate() {
  before=$(readlink "$PREFIX/healthy" || :)
  [ "$DRY_RUN" = yes ] || [ "$before" = "$TARGET" ] || [ ! -e "$before/release.json" ] || FALLBACK=$before
  if [ "$(readlink "$PREFIX/current" || :)" != "$TARGET" ] && change "use version ${TARGET##*/}"; then
    point_to_target current
    RESTART=yes
  fi
  [ "$(readlink "$LINK" || :)" = "$PREFIX/current/bin/shoal" ] && return
  change "link the shoal command into ${LINK%/*}" || return 0
  [ ! -e "$LINK" ] || [ -L "$LINK" ] || die "$LINK exists and was not created by install.sh" 'move or delete it'
  mkdir -p "${LINK%/*}"
  ln -sfn "$PREFIX/current/bin/shoal" "$LINK"
}
