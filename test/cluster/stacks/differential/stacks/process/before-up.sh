echo 'FROM_DOTENV=dotenv' >.env
cat >service.env <<'ENV'
OVERRIDDEN=by file
export EXPORTED=yes
COMMENTED=value # comment
SINGLE='$FROM_DOTENV'
DOUBLE="$FROM_DOTENV\tend"
ENV
