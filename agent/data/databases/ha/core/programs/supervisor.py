# The main process of a replica of a highly available PostgreSQL database. It is in Python because Patroni brings that.
# It runs etcd and Patroni, and does what they leave to an operator. It needs no agent, and never decides who is primary.
#
#   run postgres [SETTING...]   Runs the replica until it gets SIGTERM. Start reading at `run`, near the end.
#   pin                         Ends failovers for good. It fails unless this replica is the primary at that moment.
#   position                    Prints the timeline and the log position that the data has reached at least, or `empty`.
#
# HA_KEY holds the certificate and the private key that the three replicas share. The cluster's name and password derive from it.
# docs/decisions/0033-highly-available-postgresql.md explains the design.
import base64
import contextlib
import hashlib
import json
import os
import pwd
import re
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import psutil
import psycopg2

KEY = os.environ.pop('HA_KEY')
PASSWORD = hashlib.sha256(('password' + KEY).encode()).hexdigest()
CLUSTER = 'shoal-cluster-' + hashlib.sha256(KEY.encode()).hexdigest()[:16]
NUMBER = int(os.environ['SHOAL_REPLICA'])
HOSTS = [f"{number}.{os.environ['SHOAL_APP']}" for number in range(3)]
PEER_URL = f'https://{HOSTS[NUMBER]}:2380'
DATA = Path(os.environ['PGDATA'])
RUN = Path('/run/shoal-ha')
STATE = Path('/var/lib/shoal-ha', CLUSTER)
PEM = str(RUN / 'key.pem')
CA = str(RUN / 'ca.pem')
# The health check passes only while this file exists.
READY = RUN / 'ready'
BIN = Path(shutil.which('postgres')).resolve().parent
ARGUMENTS = sys.argv[3:]
# A replica stops with less free space than FULL_BYTES, and starts again with ROOMY_BYTES.
FULL_BYTES = 48 << 20
ROOMY_BYTES = 256 << 20
# How long a standby may make no progress before it is cloned again.
STUCK_SECONDS = 120
# Patroni takes these settings only from etcd.
SHARED = '''wal_level max_connections max_wal_senders max_prepared_transactions max_locks_per_transaction
  track_commit_timestamp max_replication_slots max_worker_processes'''.split()
# The options of pg_basebackup. While no standby streams, Patroni lets any replication client confirm commits. With a slot,
# pg_basebackup would do so, for a copy that is neither on disk nor usable yet. wal_keep_size keeps the log that it needs.
CLONE_OPTIONS = ['checkpoint=fast', 'no-slot']
# `npm run generate` puts the text of the file here.
PATRONI = Path('./start-patroni.py').read_text()
children = {}


# --- Helpers


def log(text):
    print('shoal:', text, file=sys.stderr, flush=True)


def encode(text):
    return base64.b64encode(text.encode()).decode()


def has_data():
    return (DATA / 'global/pg_control').exists()


def own_name():
    return (STATE / 'name').read_text()


def is_running(name):
    return name in children and children[name].poll() is None


def write(path, text):
    """Replaces a file atomically, and returns whether it has changed."""
    if path.exists() and path.read_text() == text:
        return False
    with open(f'{path}.new', 'w') as file:
        file.write(text)
        file.flush()
        os.fsync(file)
    os.replace(file.name, path)
    return True


# --- Requests to etcd


def request(url, body):
    context = ssl.create_default_context(cafile=CA)
    context.load_cert_chain(PEM)
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    with opener.open(url, json.dumps(body).encode(), timeout=3) as response:
        return response.read()


def etcd(path, host='127.0.0.1', **body):
    return json.loads(request(f'https://{host}:2379/v3/{path}', body))


def key_of(name):
    return encode('/service/db/' + name)


def read(name):
    return ''.join(base64.b64decode(kv['value']).decode() for kv in etcd('kv/range', key=key_of(name)).get('kvs', []))


def sync_standbys():
    return re.findall('[^,]+', json.loads(read('sync') or '{}').get('sync_standby') or '')


def setting(name, *options):
    return subprocess.check_output([BIN / 'postgres', '-C', name, *ARGUMENTS, *options], text=True).strip()


def put_config(config, if_key, has_value):
    condition = {'target': 'VALUE', 'value': encode(has_value)} if has_value else {'target': 'VERSION', 'version': 0}
    put = {'request_put': {'key': key_of('config'), 'value': encode(json.dumps(config))}}
    if not etcd('kv/txn', compare=[{'key': key_of(if_key), **condition}], success=[put]).get('succeeded'):
        raise RuntimeError(f'the {if_key} has changed')


# --- Founding and joining a cluster


def found_cluster():
    """Prepares the data of a single server. The marker is cloned with the data, so this happens once for each key."""
    for pattern in ('*.signal', 'patroni.dynamic.json', 'shoal-cluster-*'):
        for path in DATA.glob(pattern):
            path.unlink()
    sql = f"""DROP ROLE IF EXISTS shoal_ha; CREATE ROLE shoal_ha SUPERUSER REPLICATION LOGIN PASSWORD '{PASSWORD}'"""
    options = [
        '--exit_on_error=on',
        '--password_encryption=scram-sha-256',
        '--log_min_error_statement=panic',
        '--log_statement=none',
        '--log_min_duration_statement=-1',
    ]
    subprocess.run([BIN / 'postgres', '--single', *ARGUMENTS, *options, 'postgres'], input=sql, text=True, check=True)
    write(STATE / 'founder', '')
    write(DATA / CLUSTER, '')


def ask_peers(path, **body):
    first, second = (host for host in HOSTS if host != HOSTS[NUMBER])
    try:
        return etcd(path, first, **body)
    except OSError:
        return etcd(path, second, **body)


def join_etcd():
    """Takes the place of this replica's predecessor. A learner does not count for the quorum, so a failure costs nothing."""
    for member in ask_peers('cluster/member/list')['members']:
        if PEER_URL in member['peerURLs']:
            ask_peers('cluster/member/remove', ID=member['ID'])
    return [
        member['peerURLs'][0]
        for member in ask_peers('cluster/member/add', peerURLs=[PEER_URL], isLearner=True)['members']
    ]


def start_etcd():
    is_founder = (STATE / 'founder').exists()
    urls = [PEER_URL] if is_founder or (STATE / 'etcd/member/wal').exists() else join_etcd()
    tls = dict(cert_file=PEM, key_file=PEM, trusted_ca_file=CA, client_cert_auth='true')
    options = dict(
        tls,
        **{'peer_' + name: value for name, value in tls.items()},
        name=PEER_URL,
        data_dir=STATE / 'etcd',
        logger='zap',
        log_level='error',
        auto_compaction_retention='10m',
        listen_client_urls='https://0.0.0.0:2379',
        advertise_client_urls=f'https://{HOSTS[NUMBER]}:2379',
        listen_peer_urls='https://0.0.0.0:2380',
        initial_advertise_peer_urls=PEER_URL,
        initial_cluster=','.join(f'{url}={url}' for url in urls),
        initial_cluster_token=CLUSTER,
        initial_cluster_state='new' if is_founder else 'existing',
        pre_vote='true',
        strict_reconfig_check='false',
        snapshot_count=5000,
    )
    flags = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
    # Unlike flags, these do no harm in the versions that lack them.
    env = dict(ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION='true', ETCD_UNSUPPORTED_ARCH='arm64')
    children['etcd'] = subprocess.Popen(['/usr/bin/etcd', *flags], env=env)


# --- Starting Patroni


def publish_settings():
    before = read('config')
    parameters = {**{name: setting(name) for name in SHARED}, 'wal_keep_size': '1GB', 'wal_keep_segments': 64}
    # A slot would be copied into every backup, and fill the disk of a server that is restored from it.
    postgresql = dict(
        use_slots=False, use_pg_rewind=True, remove_data_directory_on_rewind_failure=True, parameters=parameters
    )
    # An asynchronous standby can be ahead of the promoted one, and commits would wait until it has been rewound.
    config = dict(
        json.loads(before or '{}'),
        ttl=20,
        loop_wait=2,
        retry_timeout=9,
        primary_start_timeout=0,
        synchronous_mode=True,
        synchronous_mode_strict=True,
        synchronous_node_count=2,
        maximum_lag_on_failover=1 << 62,
        ignore_slots=[{'type': 'physical'}, {'type': 'logical'}],
        postgresql=postgresql,
    )
    put_config(config, 'config', before)


def user_settings():
    pairs = (re.sub('^(--|-c) *', '', word).split('=', 1) for word in ARGUMENTS if word != '-c')
    return {name.replace('-', '_'): value for name, value in pairs}


def write_hba():
    path = Path(user_settings().get('hba_file', DATA / 'pg_hba.conf'))
    return write(
        RUN / 'hba.conf',
        'host all,replication shoal_ha all scram-sha-256\n' + (path.read_text() if path.exists() else ''),
    )


def start_patroni():
    status = etcd('maintenance/status')
    if status.get('isLearner'):
        ask_peers('cluster/member/promote', ID=status['header']['member_id'])
    (STATE / 'founder').unlink(missing_ok=True)
    stop_postgres(0)
    # The files may be those of an interrupted rewind.
    with contextlib.suppress(subprocess.CalledProcessError):
        if has_data():
            publish_settings()
    if not read('config'):
        raise RuntimeError('the first replica has not started')
    address, login = socket.gethostbyname(socket.gethostname()), dict(username='shoal_ha', password=PASSWORD)
    # Commits wait until a lost standby has timed out, or until a standby has reported to a new primary.
    parameters = {
        'ident_file': str(DATA / 'pg_ident.conf'),
        'wal_sender_timeout': '12s',
        'wal_receiver_timeout': '12s',
        'wal_receiver_status_interval': '1s',
        'wal_retrieve_retry_interval': '2s',
        **user_settings(),
        'hba_file': str(RUN / 'hba.conf'),
    }
    base = parameters.pop('config_file', str(DATA / 'postgresql.conf'))
    # A crash recovery reads this before Patroni writes it, and must keep the log for pg_rewind.
    kept = 'wal_keep_segments = 64' if BIN.parent.name == '12' else 'wal_keep_size = 1GB'
    write(RUN / 'postgresql.conf', f"include '{base}'\n{kept}\n")
    # Without a section "bootstrap", Patroni never runs initdb.
    config = dict(
        scope='db',
        name=own_name(),
        watchdog=dict(mode='off'),
        log=dict(loggers={'patroni.__main__': 'WARNING'}),
        etcd3=dict(hosts='127.0.0.1:2379', use_proxies=True, protocol='https', cacert=CA, cert=PEM, key=PEM),
        restapi=dict(
            listen='0.0.0.0:8008',
            connect_address=address + ':8008',
            authentication=dict(login, username='shoal'),
        ),
        postgresql=dict(
            listen='0.0.0.0:5432',
            connect_address=address + ':5432',
            data_dir=str(DATA),
            bin_dir=str(BIN),
            config_dir=str(RUN),
            custom_conf=base,
            pgpass=str(RUN / 'pgpass'),
            parameters=parameters,
            basebackup=CLONE_OPTIONS,
            authentication=dict(superuser=login, replication=login),
        ),
    )
    write(RUN / 'patroni.yml', json.dumps(config))
    env = {name: value for name, value in os.environ.items() if name != 'PGPASSWORD'}
    children['patroni'] = subprocess.Popen([sys.executable, '-c', PATRONI, RUN / 'patroni.yml'], env=env)


# --- Stopping


def processes(*names):
    return [each for each in psutil.process_iter(['name', 'cmdline']) if each.info['name'] in names]


def pg_ctl(*arguments):
    subprocess.run([BIN / 'pg_ctl', *arguments], capture_output=True)


def stop(name, seconds):
    if not is_running(name):
        return
    children[name].terminate()
    with contextlib.suppress(subprocess.TimeoutExpired):
        children[name].wait(seconds)
    children[name].kill()
    children[name].wait()


def stop_postgres(seconds):
    """PostgreSQL outlives a Patroni that has crashed or is paused."""
    stop('patroni', seconds)
    pg_ctl('stop', '--mode=fast', f'--timeout={seconds}')
    for each in processes('postgres', 'pg_basebackup', 'pg_rewind'):
        with contextlib.suppress(psutil.Error):
            each.kill()
    # After a power cut, another program may have the PID that a lock file names.
    for lock in (DATA / 'postmaster.pid', Path('/var/run/postgresql/.s.PGSQL.5432.lock')):
        lock.unlink(missing_ok=True)


# --- The work of each round of the main loop


def avoid_etcd_leadership():
    """A new leader of etcd renews all leases, so losing it together with the primary would delay the failover."""
    status = etcd('maintenance/status')
    if status['leader'] != status['header']['member_id']:
        return
    standbys = sync_standbys()
    for member in etcd('cluster/member/list')['members'] if standbys else []:
        if HOSTS[int(standbys[0].split('-')[1])] in member['peerURLs'][0]:
            etcd('maintenance/transfer-leadership', targetID=member['ID'])


def follow(leader):
    """Copies the settings that replication leaves out. Returns this standby's state on the primary."""
    url = json.loads(read('members/' + leader))['conn_url']
    limits = dict(connect_timeout=3, keepalives_idle=3, tcp_user_timeout=5000)
    with contextlib.closing(psycopg2.connect(url, user='shoal_ha', password=PASSWORD, **limits)) as connection:
        cursor = connection.cursor()
        for name in ('postgresql.conf', 'postgresql.auto.conf', 'pg_hba.conf', 'pg_ident.conf'):
            cursor.execute('SELECT pg_read_file(%s)', [name])
            if (DATA / 'postmaster.pid').exists() and write(DATA / name, cursor.fetchone()[0]):
                pg_ctl('reload')
        # A standby that has diverged keeps reconnecting, or waits without asking for the log.
        cursor.execute(
            """SELECT CASE WHEN NOT pg_is_in_recovery() THEN coalesce(max(state), 'absent') END FROM pg_stat_replication
          WHERE application_name = %s AND state <> 'startup' AND backend_start < now() - interval '5 s'""",
            [own_name()],
        )
        return cursor.fetchone()[0]


def look_after():
    """Reports whether another replica may stop, and returns this one's state."""
    leader = read('leader')
    if leader:
        write(RUN / 'leader', leader)
    state = 'primary' if leader == own_name() else leader and follow(leader)
    if state == 'primary' or state == 'streaming' and own_name() in sync_standbys():
        READY.touch()
    else:
        READY.unlink(missing_ok=True)
    if state == 'primary':
        with contextlib.suppress(OSError):
            avoid_etcd_leadership()
    return state


def clone_if_stuck(stuck):
    """Clones a standby again if it makes no progress, as when the primary no longer has the log that it needs."""
    if own_name() in sync_standbys():
        return None
    titles = ' '.join(' '.join(each.info['cmdline'] or []) for each in processes('postgres'))
    if processes('pg_basebackup', 'pg_rewind') or '--single' in titles:
        return None
    segment = max(re.findall('[0-9A-F]{24}', titles), default='')
    if stuck is None or segment > stuck[0]:
        return segment, time.monotonic()
    if time.monotonic() - stuck[1] < STUCK_SECONDS:
        return stuck
    log('this standby cannot catch up, and is cloned again')
    stop_postgres(5)
    (DATA / 'global/pg_control').unlink(missing_ok=True)
    shutil.rmtree(DATA, ignore_errors=True)


def keep_running():
    if not is_running('etcd'):
        start_etcd()
    if write_hba():
        pg_ctl('reload')
    free = shutil.disk_usage(DATA if DATA.exists() else DATA.parent).free
    if not is_running('patroni'):
        if free < ROOMY_BYTES:
            raise RuntimeError(f'the disk has less than {ROOMY_BYTES >> 20} MiB free')
        start_patroni()
    # PostgreSQL may stay up on a full disk, and only fail writes. A primary without a successor still serves reads.
    elif free < FULL_BYTES and (read('leader') != own_name() or sync_standbys()):
        log('the disk is full, so this replica stops')
        stop_postgres(4)


# --- The commands


def check_arguments():
    """Fails the deploy of a setting that can lose commits, or that Patroni would skip and a single server would refuse."""
    for name in ('synchronous_commit', 'fsync', 'full_page_writes'):
        try:
            value = setting(name, '-D', RUN, '--config_file=/dev/null')
        except subprocess.CalledProcessError:
            sys.exit(1)
        if value not in ('on', 'remote_apply'):
            sys.exit(f'With {name}={value}, a failover can lose commits. Remove that setting.')


def prepare():
    user = pwd.getpwnam('postgres')
    for path in (DATA, RUN, STATE):
        path.mkdir(parents=True, exist_ok=True)
        os.chown(path, user.pw_uid, user.pw_gid)
        path.chmod(0o700)
    os.initgroups('postgres', user.pw_gid)
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
    os.umask(0o077)
    os.environ['HOME'] = user.pw_dir
    check_arguments()
    write(Path(PEM), KEY)
    write(Path(CA), KEY[: KEY.rindex('-----BEGIN')])
    (DATA / 'postmaster.pid').unlink(missing_ok=True)
    if (STATE / 'name').exists():
        return
    if has_data() and not (DATA / CLUSTER).exists():
        if NUMBER > 0 or len(list(STATE.parent.glob('shoal-*'))) > 1:
            sys.exit('The volumes belong to another cluster.')
        found_cluster()
    # A replaced replica may return, and must not be taken for its successor.
    write(STATE / 'name', f'replica-{NUMBER}-{os.urandom(3).hex()}')


def run():
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: sys.exit())
    prepare()
    stuck, due, reported = None, 0, None
    try:
        while True:
            try:
                if 'patroni' in children and not is_running('patroni') and processes('postgres'):
                    stop_postgres(4)
                keep_running()
                if time.monotonic() >= due:
                    stuck, reported = clone_if_stuck(stuck) if look_after() == 'absent' else None, None
                    due = time.monotonic() + (10 if READY.exists() else 1)
            except Exception as error:
                if str(error) != reported:
                    log(f'waiting: {error}')
                stuck, reported = None, str(error)
                READY.unlink(missing_ok=True)
            time.sleep(1)
    finally:
        stop_postgres(25)
        # A primary demotes itself if the others stop first, but a backup of its volume must start as a single server.
        with contextlib.suppress(OSError):
            if (RUN / 'leader').read_text() == own_name():
                (DATA / 'standby.signal').unlink()
        stop('etcd', 5)


def pin():
    put_config(dict(json.loads(read('config')), pause=True), 'leader', own_name())


def position():
    if not has_data():
        return print('empty')
    control = subprocess.check_output([BIN / 'pg_controldata', DATA], env={}, text=True)
    if re.search(r'Backup start location: +(?!0/0+\n)\w', control) or (DATA / 'backup_label').exists():
        sys.exit('The clone is unfinished.')
    timeline = max(map(int, re.findall(r"'s (?:TimeLineID|timeline): +(\d+)", control)))
    print(
        timeline,
        max(int(high, 16) << 32 | int(low, 16) for high, low in re.findall(r'location: +(\w+)/(\w+)', control)),
    )


dict(run=run, pin=pin, position=position)[sys.argv[1]]()
