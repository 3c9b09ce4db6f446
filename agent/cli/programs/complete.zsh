# Completes a command line in zsh. It works like complete.sh, and also shows descriptions.
# completion.ts puts two functions before it: _shoal_is_command PATH, and _shoal_look_up PATH, which sets `offers` and `lists`.
_shoal() {
  local at="" word list
  local -a offers lists
  for word in "${words[@]:1:$((CURRENT-2))}"; do
    if _shoal_is_command "${at:+$at }$word"; then at="${at:+$at }$word"; fi
  done
  _shoal_look_up "$at"
  for list in $lists; do offers+=(${(f)"$(shoal --timeout 2s $=list 2>/dev/null | tail -n +2 | cut -d ' ' -f 1)"}); done
  _describe shoal offers || _files
}
_shoal "$@"
