sed -i s/REVISION=1/REVISION=2/ .env
for file in edited.conf public.conf settings/file settings/added shipped/file writable/inner/file; do echo "second $file" >$file; done
rm shipped/.hidden
