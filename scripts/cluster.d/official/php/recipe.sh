# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
# Stands in for php:apache, which also uses Debian's Apache, and for composer.
debian_add apache2 libapache2-mod-php php-cli php-mysql php-bcmath composer unzip tzdata
debian_extract perl-base perl-modules-5.36
official_user www-data 33 var/www
install -d -m 1777 var/www/html run/{,lock/}apache2 var/log/apache2
ln -s /run/lock var/lock
ln -s /dev/stderr var/log/apache2/error.log
ln -s /dev/stdout var/log/apache2/access.log
ln -s /dev/stdout var/log/apache2/other_vhosts_access.log
ln -s /usr/bin/php8.2 usr/bin/php
(
  cd etc/apache2/mods-enabled || exit
  for name in access_compat alias auth{n,z}_core authz_host autoindex deflate dir env filter mime mpm_prefork negotiation php8.2 setenvif status; do
    ln -s ../mods-available/"$name".* .
  done
  ln -s ../sites-available/000-default.conf ../sites-enabled
  ln -s ../conf-available/{security,other-vhosts-access-log}.conf ../conf-enabled
)
mkdir -p usr/local/etc/php/conf.d
cp usr/lib/php/*/php.ini-production usr/local/etc/php
printf '%s\n' extension={ctype,fileinfo,iconv,intl,mbstring,mysqlnd,pdo,phar,posix,tokenizer} >usr/local/etc/php/conf.d/built-in.ini
install /dev/stdin usr/local/bin/apache2-foreground <<'SCRIPT'
#!/bin/sh
. /etc/apache2/envvars
rm -f "$APACHE_PID_FILE"
exec apache2 -DFOREGROUND "$@"
SCRIPT
# Test hosts can download nothing, so extensions are only enabled, and apt-get does nothing.
install /dev/stdin usr/local/bin/docker-php-ext-install <<'SCRIPT'
#!/bin/sh -e
for name; do
  ls /usr/lib/php/*/"$name.so"
  if [ "$name" = opcache ]; then key=zend_extension; else key=extension; fi
  echo "$key=$name" >"$PHP_INI_DIR/conf.d/docker-php-ext-$name.ini"
done
SCRIPT
ln -s /bin/true usr/local/bin/apt-get
CONFIG='{"Cmd": ["apache2-foreground"], "StopSignal": "SIGWINCH", "WorkingDir": "/var/www/html", "ExposedPorts": {"80/tcp": {}},
  "Env": ["PHP_INI_DIR=/usr/local/etc/php", "PHPRC=/usr/local/etc/php", "PHP_INI_SCAN_DIR=/usr/local/etc/php/conf.d"]}'
