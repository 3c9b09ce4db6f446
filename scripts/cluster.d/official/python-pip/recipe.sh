# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
# Test hosts reach no package index. pip finds the frameworks installed, and can install Debian's wheels.
debian_add python3 python3-venv python3-wheel-whl gunicorn uvicorn python3-flask python3-fastapi python3-django tzdata
ln -s /usr/bin/python3 usr/local/bin/python
sed -i '1c#!/usr/bin/env python' usr/bin/{gunicorn,uvicorn}
CONFIG='{"Cmd": ["python3"],
  "Env": ["PYTHONPATH=/usr/lib/python3/dist-packages", "PIP_NO_INDEX=1", "PIP_FIND_LINKS=/usr/share/python-wheels"]}'
