# shellcheck shell=bash disable=SC2034 # the other files use these variables
# Errors and the progress of long steps.

# How the user can call this script from their directory.
TRY=$REPO/scripts/try
[[ $PWD != "$REPO" ]] || TRY=scripts/try
printf -v TRY %q "$TRY"
readonly TRY SUDO_TRY="sudo $TRY"

die() { # CAUSE [NEXT-STEP]
  printf 'error: %s\n' "$1" >&2
  if [[ -n ${2-} ]]; then printf 'next: %s\n' "$2" >&2; fi
  exit "${DIE_CODE:-1}"
}

# Says what a step is doing.
note() { printf '%s\n' "$1" >&2; }
elapsed() { printf '%d:%02d' $((SECONDS / 60)) $((SECONDS % 60)); }
indent() { sed 's/^./       &/'; }

# Runs COMMAND as a step. Its standard output is shown when it ends. Its standard error is a log, whose last line is shown as
# progress, and whose end is shown if it fails. The title has the time since the script started.
# NEXT_STEP replaces the advice after a failure.
step() { # TITLE COMMAND...
  local work ticker status
  work=$(mktemp -d)
  : >"$work/log"
  printf '[%s] %s\n' "$(elapsed)" "$1"
  step_ticker "$work" &
  ticker=$!
  # A trap runs when the command has ended. That lets apt and scripts/cluster finish what must not be cut short.
  trap 'status=130' INT TERM
  # Inside "||", bash would ignore the errors of the command's own commands.
  set +e
  (set -e && "${@:2}") </dev/null >"$work/out" 2>>"$work/log"
  : "${status:=$?}"
  set -e
  trap - INT TERM
  : >"$work/done"
  wait "$ticker" || true
  indent <"$work/out"
  ((status == 0 || status == 130)) || tail -n 30 "$work/log" | indent >&2
  rm -rf "$work"
  ((status != 130)) || DIE_CODE=130 die 'interrupted' "${NEXT_STEP-$SUDO_TRY continues, and $SUDO_TRY down removes the hosts}"
  ((status == 0)) || die "this step failed: $1" "${NEXT_STEP-fix the error above, then run $SUDO_TRY again. $SUDO_TRY down starts afresh}"
}

# A terminal gets one line that changes every second. A file or a pipe gets a new line every 10 seconds.
step_ticker() { # DIRECTORY
  # It must outlive Ctrl-C, to clear its line.
  trap '' INT
  local shown=$SECONDS interval=10 format='[%s]   %.110s\n' columns line
  if [[ -t 1 && ${TERM-dumb} != dumb ]]; then
    { read -r _ columns < <(stty size <&3 2>/dev/null); } 3>&1 || true
    interval=1 format="\r\e[K[%s]   %.$((${columns:-0} > 20 ? columns - 12 : 68))s"
  fi
  until [[ -e $1/done ]] || ! kill -0 $$ 2>/dev/null; do
    nap
    ((SECONDS >= shown + interval)) || continue
    shown=$SECONDS
    line=$(tail -c 2000 "$1/log" | tr '\r\t' '\n ' | tr -d '\000-\011\013-\037' | grep . | tail -n 1) || true
    # shellcheck disable=SC2059 # one of the two formats above
    printf "$format" "$(elapsed)" "${line:-working}"
  done
  ((interval > 1)) || printf '\r\e[K'
}
