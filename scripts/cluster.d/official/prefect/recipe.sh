# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
conda_add_all '^(prefect|python)$' prefect=3 python=3.11 greenlet
mkdir -p opt/prefect root
CONFIG='{"WorkingDir": "/opt/prefect", "Env": ["LANG=C.UTF-8", "PREFECT_SERVER_ANALYTICS_ENABLED=false"]}'
