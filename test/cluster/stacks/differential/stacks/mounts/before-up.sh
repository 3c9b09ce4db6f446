# Git stores neither owners nor most modes, so the files are created here.
umask 022
printf 'REVISION=1\nPASSWORD=swordfish\n' >.env
mkdir -p empty settings outer own writable/inner writable/vacant shipped/inner shipped/vacant
for file in shared.conf edited.conf public.conf own.conf private.key settings/file outer/replaced outer/other own/file \
  writable/file writable/.hidden writable/private writable/inner/file shipped/file shipped/private shipped/.hidden shipped/inner/file; do
  echo "first $file" >$file
done
printf '#!/bin/sh\necho executed\n' | tee script.sh shipped/script.sh >writable/script.sh
chmod 755 script.sh shipped/script.sh writable/script.sh
chmod 600 private.key shipped/private writable/private
ln -s file shipped/link
ln -s file writable/link
chown -hR 1000:1000 .
