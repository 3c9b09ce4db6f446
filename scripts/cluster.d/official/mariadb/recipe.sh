# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
debian_add mariadb-server zstd
rm -rf etc/mysql usr/bin/{aria_*,myisam*,mariadb-{slap,conv}}
official_user mysql 999 var/lib/mysql run/mysqld
mkdir -p etc/mysql/conf.d docker-entrypoint-initdb.d
cat >etc/mysql/my.cnf <<'CONF'
[client-server]
socket = /run/mysqld/mysqld.sock
[mariadbd]
datadir = /var/lib/mysql
pid-file = /run/mysqld/mysqld.pid
character-set-server = utf8mb4
skip-name-resolve
!includedir /etc/mysql/conf.d/
CONF
install /dev/stdin usr/local/bin/healthcheck.sh <<'CHECK'
#!/bin/sh
# Checks what --connect and --innodb_initialized check, whatever the options are.
mariadb --host 127.0.0.1 --user healthcheck --execute 'SHOW ENGINES' | grep -q '^InnoDB'
CHECK
CONFIG='{"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["mariadbd"], "ExposedPorts": {"3306/tcp": {}}, "Volumes": {"/var/lib/mysql": {}}}'
