# shellcheck shell=bash disable=SC2034 # the including programs read it
# Reads the new password and then the earlier ones, each ended by a zero byte.
readarray -d '' passwords
NEW=${passwords[0]:?}
