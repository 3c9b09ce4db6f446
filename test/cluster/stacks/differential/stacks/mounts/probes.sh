access() { for path; do see "mode of $path" stat -c %a "$path"; see "owner of $path" stat -c %u:%g "$path"; done; }
contents() { for path; do see "content of $path" cat "$path"; done; }
lists() { for path; do see "files in $path" ls -A "$path"; done; }
writes() { for path; do can "writes $path" append "$path"; done; }
options() { awk -v path="$1" '$2 == path { print $4 }' /proc/mounts | tr , '\n' | grep -E '^(r[ow]|no|size)'; }

writer() {
  cd /image
  if [ "$1" = 2 ]; then
    contents named/new anonymous/new missing/new empty/new writable/new writable/file writable/inner/file \
      /files/shared.conf /files/edited.conf /short/new /tmp/new
    return
  fi
  lists named anonymous missing empty writable
  access named anonymous missing empty writable writable/file writable/private writable/script.sh /files/shared.conf /short /long /run/secrets/restricted
  see 'link in writable' readlink writable/link
  for path in /short /long; do see "options of $path" options $path; done
  writes named/new anonymous/new missing/new empty/new writable/new writable/file writable/inner/new \
    /files/shared.conf /files/edited.conf /short/new /tmp/new
  can 'deletes mounted file' rm /files/edited.conf
  can 'changes owner of mounted file' chown 1000:50 /files/edited.conf
  mark written
}

reader() {
  after written
  contents /named/new /writable/new /inner/new /file /shared.conf
  writes /named/other /writable/other /inner/other /file
}

# Shoal starts this service once or twice more, depending on timing, so all its runs share a number.
[ "$service" != watcher ] || run=1
watcher() {
  after update
  contents /settings/file /settings/added
  can 'is restarted for an edit' has watcher.2
}

owner() {
  cd /image
  contents shipped/file /files/public.conf /from_file /files/own.conf
  if [ "$1" = 2 ]; then
    can 'sees deleted file' test -e shipped/.hidden
    return
  fi
  on_stop() { see 'edited file without restart' cat /files/public.conf; }
  lists shipped /outer /run/secrets
  contents shipped/link shipped/inner/file /outer/replaced /files/private.key /files/inline /run/secrets/*
  access shipped shipped/file shipped/private /files/* /own /from_file /run/secrets/*
  see 'link in shipped' readlink shipped/link
  for path in shipped/script.sh /files/script.sh; do see "runs $path" $path; done
  writes shipped/new /outer/new /files/public.conf /files/own.conf /own/file /own/new /from_file /run/secrets/from_file
}
