"""Makes the real Patroni renew its leader lock after its lease has expired, as after a freeze, and prints the result as JSON.

Usage: lose-leader-lease.py ETCD-ADDRESS SUCCESSOR PROGRAM
SUCCESSOR is the name of a replica that takes the lock meanwhile, or empty. PROGRAM is the Python code that starts Patroni.
"""
import json
import sys

from patroni import __main__
from patroni.dcs.etcd3 import Etcd3, base64_decode

ADDRESS, SUCCESSOR, PROGRAM = sys.argv[1:]


def connect(name):
    settings = dict(scope='db', name=name, ttl=20, loop_wait=2, retry_timeout=9, host=ADDRESS, use_proxies=True)
    return Etcd3(settings)


def renew(replica):
    """Returns whether the replica believes that it is still the primary."""
    try:
        return bool(replica.update_leader(None))
    except Exception:
        return False


def main():
    old = connect('old')
    client = old._client
    client.deleteprefix('/service/')
    assert old.attempt_to_acquire_leader()
    old.get_cluster()
    assert renew(old)

    client.call_rpc('/kv/lease/revoke', {'ID': old._lease})
    if SUCCESSOR:
        assert connect(SUCCESSOR).attempt_to_acquire_leader()
    is_primary = renew(old)
    leaders = [base64_decode(node['value']) for node in client.range('/service/db/leader').get('kvs', [])]
    print(json.dumps(dict(isPrimary=is_primary, leader=''.join(leaders))))


# The program ends by calling Patroni's main function.
__main__.main = main
exec(PROGRAM, {})
