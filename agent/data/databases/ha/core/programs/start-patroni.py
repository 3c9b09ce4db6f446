# Starts Patroni with a fix for version 3. Arguments: CONFIGURATION-FILE
#
# When Patroni 3.0.2 wakes from a freeze, it overwrites the leader key without a condition, and the new primary's commits are lost.
# Patroni 4 compares the key first, and this makes Patroni 3 do the same. Remove it with the support for Patroni 3.
# test/system/data/patroni-patch.test.ts checks with the real Patroni that the fix is needed, and that it works.
from patroni import __main__, version
from patroni.dcs.etcd3 import Etcd3Client, base64_decode

put = Etcd3Client.put


def put_unless_deposed(self, key, value, lease=None, *conditions, **options):
    # Other keys, and writes that have a condition already, pass unchanged.
    if key != '/service/db/leader' or conditions or 'create_revision' in options:
        return put(self, key, value, lease, *conditions, **options)
    own = [node for node in self.range(key, **options).get('kvs', []) if base64_decode(node['value']) == value]
    if own and put(self, key, value, lease, mod_revision=own[0]['mod_revision'], **options):
        return True
    raise RuntimeError('this replica has lost the leader lock')


if version.__version__.startswith('3.'):
    Etcd3Client.put = put_unless_deposed
__main__.main()
