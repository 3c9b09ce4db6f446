# Checks whether the arguments are the command typed so far. It is the condition of each `complete` line that completion.ts adds.
# $__shoal_paths lists all commands.
function __shoal_at
  set -l path
  for word in (commandline -opc)[2..-1]
    if contains -- (string join ' ' $path $word) $__shoal_paths
      set path $path $word
    end
  end
  test "$path" = "$argv"
end
