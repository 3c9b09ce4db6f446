# shellcheck shell=bash
# Completes a command line in bash. It finds the command typed so far, and offers its subcommands, flags and resource names.
# completion.ts puts two functions before it: _shoal_is_command PATH, and _shoal_look_up PATH, which sets `words` and `lists`.
# shellcheck disable=SC2086,SC2207 # the name of a list command and the offers are split into words
_shoal() {
  local current=${COMP_WORDS[COMP_CWORD]} path="" word words list
  local -a lists=()
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    if _shoal_is_command "${path:+$path }$word"; then path="${path:+$path }$word"; fi
  done
  _shoal_look_up "$path"
  if [[ $current != -* ]]; then
    # The timeout gives up quickly if no member responds.
    for list in "${lists[@]}"; do words+=" $(shoal --timeout 2s $list 2>/dev/null | tail -n +2 | cut -d ' ' -f 1)"; done
  fi
  COMPREPLY=($(compgen -W "$words" -- "$current"))
  if [[ -z ${lists[*]} && $current == [!-]* ]]; then COMPREPLY+=($(compgen -f -- "$current")); fi
}
complete -F _shoal shoal
